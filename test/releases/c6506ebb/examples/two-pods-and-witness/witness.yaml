# The witness votes and handles no calls. A small machine is sufficient. It should not fail together with a proxy.
cluster: edge
pod: witness
role: witness
dataDir: .data/witness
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
http: { bind: '127.0.0.13:9090' }
