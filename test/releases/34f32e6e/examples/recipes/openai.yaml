# docs/configure/recipes/openai.md without Kubernetes. Start it on each machine, with the name and address of its pod:
#   POD_NAME=edge-0 POD_IP=127.0.0.11 rehome proxy --config openai.yaml
# First replace the key, all addresses that begin with 127 (docs/start/static-mode.md), and the values that the recipe names.
cluster: edge
pod: $(POD_NAME)
dataDir: .data/openai/$(POD_NAME)
roster:
  members:
    - { pod: edge-0, mesh: '127.0.0.11:7946' }
    - { pod: edge-1, mesh: '127.0.0.12:7946' }
    - { pod: edge-2, mesh: '127.0.0.13:7946' }
mesh:
  keys:
    # Change this key. Anyone who knows it can read and take over calls.
    - { id: first, secret: an-example-that-everyone-knows }
http: { bind: '$(POD_IP):9090' }
listeners:
  - { name: outside, bind: $(POD_IP), port: 5060, sources: [198.51.100.5] } # behind NAT, add advertise
  - { name: secure, bind: $(POD_IP), port: 5061, transports: [TLS], endpoints: { media: SRTP } }
routes:
  - { from: outside, to: openai, via: secure, media: relays }
  - { from: secure, match: { requestUri: '+1*' }, to: trunk, via: outside, media: relays } # where transfers may go
targets:
  - name: openai
    addresses: ['sip.api.openai.com;transport=tls']
    requestHost: Own
    transfers: Handle
    rewrite:
      requestUri: { user: proj_example, removeParameters: ['*'], setParameters: [transport=tls] }
      to: { user: proj_example, removeParameters: ['*'] }
      setHeaders: [{ name: X-Called-Number, value: '{called}' }]
  - { name: trunk, addresses: ['198.51.100.5:5060'], requestHost: Own }
  - { name: relays, addresses: ['10.0.0.31:2223'], mediaRelays: {} }
