# The file of all four proxies. Each has its name and address in the environment: see docs/configure/sites.md.
cluster: edge
pod: $(POD_NAME)
dataDir: .data/$(POD_NAME)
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
sites: { takeoverAfter: 5s }
listeners:
  # Name the networks of your callers in `sources`.
  - { name: public, bind: $(POD_IP), transports: [UDP, TCP], sources: [127.0.0.0/8], trusted: false }
  - { name: internal, bind: $(POD_IP), port: 5070, transports: [UDP, TCP] }
routes:
  - { from: public, match: { requestUri: 'pbx*' }, to: pbx, via: internal }
  - { from: public, to: hosted, via: internal }
targets:
  # Each site has a server of its own, and prefers it.
  - { name: pbx, addresses: ['127.0.0.19:5060;site=fra', '127.0.0.29:5060;site=ams'] }
  # This server is in no site, so its calls outlive any of them.
  - { name: hosted, addresses: ['127.0.0.2:5060'] }
http: { bind: '$(POD_IP):9090' }
