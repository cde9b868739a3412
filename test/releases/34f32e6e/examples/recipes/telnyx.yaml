# docs/configure/recipes/telnyx.md without Kubernetes. Start it on each machine, with the name and address of its pod:
#   POD_NAME=edge-0 POD_IP=127.0.0.11 rehome proxy --config telnyx.yaml
# First replace the key, all addresses that begin with 127 (docs/start/static-mode.md), and the values that the recipe names.
cluster: edge
pod: $(POD_NAME)
dataDir: .data/telnyx/$(POD_NAME)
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
  - { name: outside, bind: $(POD_IP), port: 5060 } # behind NAT, add advertise: { address: PUBLIC_ADDRESS }
  - { name: inside, bind: $(POD_IP), port: 5070, sources: [10.0.0.0/8], dialing: { country: US } }
routes:
  - { from: outside, match: { requestUri: '+13125550*' }, to: servers, via: inside } # your numbers
  - { from: inside, to: trunk, via: outside }
targets:
  - name: trunk
    addresses: ['sip.telnyx.com;transport=udp']
    sources: [192.76.120.10, 64.16.250.10] # both addresses of the region
    credentials: { directory: /etc/rehome/telnyx } # has the files username and password
    requestHost: Own
    callsPerSecond: 50
    rewrite:
      requestUri: { format: E164 }
      to: { format: E164 }
      identities: { format: E164 }
      setHeaders: [{ name: X-Telnyx-Username, value: acme }]
  - { name: servers, addresses: ['10.0.0.21:5060'] }
