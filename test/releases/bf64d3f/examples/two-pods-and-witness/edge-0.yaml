# One of two proxies; the witness casts the third vote, so that one proxy and it are a majority.
cluster: edge
pod: edge-0
dataDir: .data/edge-0
roster:
  number: 1
  members:
    - { pod: edge-0, mesh: 127.0.0.11:7946 }
    - { pod: edge-1, mesh: 127.0.0.12:7946 }
    - { pod: witness, role: witness, mesh: 127.0.0.13:7946 }
mesh:
  keys:
    # Change it: who knows it can read and take over every call.
    - { id: first, secret: an-example-that-everybody-knows }
listeners:
  - { name: public, bind: 127.0.0.11, transports: [UDP, TCP] }
  - { name: internal, bind: 127.0.0.11, port: 5070, transports: [UDP, TCP] }
routes:
  - { from: public, to: media, via: internal }
targets:
  - { name: media, addresses: ['127.0.0.2:5060'] }
replication: { factor: 1 }
http: { bind: '127.0.0.11:9090' }
