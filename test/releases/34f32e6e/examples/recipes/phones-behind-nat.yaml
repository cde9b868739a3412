# docs/configure/recipes/phones-behind-nat.md without Kubernetes. As it is, it runs on one machine, from the top folder of Rehome:
#   for n in 0 1 2; do POD_NAME=edge-$n POD_IP=127.0.0.1$((n+1)) bin/rehome proxy --config examples/recipes/phones-behind-nat.yaml & done
# For real use, replace the key and all addresses that begin with 127 (docs/start/static-mode.md).
cluster: phones
pod: $(POD_NAME)
dataDir: .data/phones-behind-nat/$(POD_NAME)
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
  - { name: phones, bind: $(POD_IP), transports: [UDP, TCP], port: 5060, sources: [any], trusted: false }
  # The registrar sends its calls to this contact. It is edge-0; use a load balancer or a virtual IP that leads to any living pod.
  - { name: inside, bind: $(POD_IP), port: 5070, contact: '127.0.0.11:5070' }
routes:
  - from: phones
    match: { methods: [REGISTER, INVITE, MESSAGE, SUBSCRIBE, PUBLISH] }
    to: servers
    via: inside
    media: relays
targets:
  - { name: servers, addresses: ['127.0.0.2:5060'] }
  - { name: relays, addresses: ['127.0.0.5:2223'], mediaRelays: {} } # listen-ng of rtpengine
registrations:
  expires: 25s # phones notice a dead pod soon
  registrarExpires: 1h # the registrar is asked once an hour
