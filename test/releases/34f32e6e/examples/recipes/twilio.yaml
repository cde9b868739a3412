# docs/configure/recipes/twilio.md without Kubernetes. Start it on each machine, with the name and address of its pod:
#   POD_NAME=edge-0 POD_IP=127.0.0.11 rehome proxy --config twilio.yaml
# First replace the key, all addresses that begin with 127 (docs/start/static-mode.md), and the values that the recipe names.
cluster: edge
pod: $(POD_NAME)
dataDir: .data/twilio/$(POD_NAME)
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
  - name: outside
    bind: $(POD_IP) # behind NAT, add advertise: { address: PUBLIC_ADDRESS }
    transports: [TLS]
    port: 5061
    tls: { directories: [/etc/rehome/tls] }
  - { name: inside, bind: $(POD_IP), port: 5070, sources: [10.0.0.0/8], dialing: { country: US } }
routes:
  - { from: outside, match: { requestUri: '+14155550*' }, to: servers, via: inside } # your numbers
  - { from: inside, to: trunk, via: outside }
targets:
  - name: trunk
    addresses: ['acme.pstn.ashburn.twilio.com;transport=tls', 'acme.pstn.umatilla.twilio.com;transport=tls']
    sources: [54.172.60.0/30, 54.244.51.0/30] # the same two edges
    credentials: { directory: /etc/rehome/twilio } # has the files username and password
    requestHost: Own
    clusterCallsPerSecond: 1 # the CPS of your trunk
    rewrite:
      requestUri: { format: E164 }
      to: { format: E164 }
      identities: { format: E164 }
  - { name: servers, addresses: ['10.0.0.21:5060'] }
