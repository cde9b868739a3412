# The third site. Its vote gives either of the other two a majority. It carries no calls, so a small machine is sufficient.
cluster: edge
pod: par-0
role: witness
dataDir: .data/par-0
roster:
  number: 1
  members:
    - { pod: fra-0, site: fra, mesh: '127.0.0.11:7946' }
    - { pod: fra-1, site: fra, mesh: '127.0.0.12:7946' }
    - { pod: ams-0, site: ams, mesh: '127.0.0.21:7946' }
    - { pod: ams-1, site: ams, mesh: '127.0.0.22:7946' }
    - { pod: par-0, site: par, mesh: '127.0.0.31:7946', role: witness }
mesh:
  keys:
    # Change this key. Anyone who knows it can read and take over calls.
    - { id: first, secret: an-example-that-everyone-knows }
http: { bind: '127.0.0.31:9090' }
