# One of two proxies. With the vote of the witness, a single proxy still has a majority.
cluster: edge
pod: edge-0
dataDir: .data/edge-0
roster:
  number: 1
  members:
    - { pod: edge-0, mesh: '127.0.0.11:7946' }
    - { pod: edge-1, mesh: '127.0.0.12:7946' }
    - { pod: witness, role: witness, mesh: '127.0.0.13:7946' }
mesh:
  keys:
    # Change this key. Anyone who knows it can read and take over calls.
    - { id: first, secret: an-example-that-everyone-knows }
listeners:
  # Everyone may call the media server. If you know your callers, name their networks in `sources` instead.
  - { name: public, bind: 127.0.0.11, transports: [UDP, TCP], sources: [any], trusted: false }
  - { name: internal, bind: 127.0.0.11, port: 5070, transports: [UDP, TCP] }
routes:
  - { from: public, to: media, via: internal }
targets:
  - { name: media, addresses: ['127.0.0.2:5060'] }
replication: { factor: 1 }
http: { bind: '127.0.0.11:9090' }
