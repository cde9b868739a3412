# docs/configure/recipes/least-cost-routing.md without Kubernetes. As it is, it runs on one machine, from the top folder of Rehome:
#   for n in 0 1 2; do POD_NAME=edge-$n POD_IP=127.0.0.1$((n+1)) bin/rehome proxy --config examples/recipes/least-cost-routing.yaml & done
# For real use, replace the key and all addresses that begin with 127 (docs/start/static-mode.md).
cluster: calls
pod: $(POD_NAME)
dataDir: .data/least-cost-routing/$(POD_NAME)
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
  - { name: inside, bind: $(POD_IP), port: 5070, dialing: { country: DE, areaCode: '30' } }
targets:
  - { name: budget, addresses: [127.0.0.3] }
  - { name: standard, addresses: [127.0.0.4] }
  - { name: premium, addresses: [127.0.0.5] }
  - { name: servers, addresses: [127.0.0.2] }
routes:
  - from: inside
    match: { requestUris: ['110', '112'] }
    to: premium
    via: outside
  - from: inside
    match: { requestUri: '+49900*' }
    reject: { status: 403 }
  - from: inside
    numbers:
      decks: [{ target: budget, file: budget.csv }, { target: standard, file: standard.csv }]
    overflow: [premium]
    timeouts: { ringing: 8s }
    rewrite:
      requestUri: { format: E164 }
      to: { format: E164 }
      identities: { format: E164 }
    via: outside
