# docs/configure/recipes/carrier-trunk.md without Kubernetes. As it is, it runs on one machine, from the top folder of Rehome:
#   for n in 0 1 2; do POD_NAME=edge-$n POD_IP=127.0.0.1$((n+1)) bin/rehome proxy --config examples/recipes/carrier-trunk.yaml & done
# For real use, replace the key and all addresses that begin with 127 (docs/start/static-mode.md).
cluster: calls
pod: $(POD_NAME)
dataDir: .data/carrier-trunk/$(POD_NAME)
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
  # Behind NAT, add the public address: advertise: { address: 203.0.113.7 }
  - { name: outside, bind: $(POD_IP) }
  - { name: inside, bind: $(POD_IP), port: 5070, dialing: { country: DE } }
targets:
  - name: trunk
    addresses: [127.0.0.3]
    credentials: { directory: examples/recipes/carrier } # has the files username and password
    register: { address: 4930123@carrier.example, via: outside }
    timeouts: { ringing: 15s }
    maxCalls: 10
    rewrite:
      requestUri: { format: E164, domain: carrier.example }
      from: { user: '4930123', domain: carrier.example }
      assertedIdentity: { user: '4930123', domain: carrier.example } # of anonymous callers, too
      to: { format: E164, domain: carrier.example }
  - { name: second-trunk, addresses: [127.0.0.4] }
  - { name: servers, addresses: ['127.0.0.2:5060'] }
routes:
  - { from: outside, to: servers, via: inside }
  - { from: inside, to: trunk, overflow: [second-trunk], via: outside }
