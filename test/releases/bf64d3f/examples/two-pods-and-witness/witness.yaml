# Votes and carries no calls; a small machine will do, best where neither proxy's failure takes it along.
cluster: edge
pod: witness
role: witness
dataDir: .data/witness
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
http: { bind: '127.0.0.13:9090' }
