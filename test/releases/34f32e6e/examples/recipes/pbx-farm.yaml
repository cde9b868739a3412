# docs/configure/recipes/pbx-farm.md without Kubernetes. As it is, it runs on one machine, from the top folder of Rehome:
#   for n in 0 1 2; do POD_NAME=edge-$n POD_IP=127.0.0.1$((n+1)) bin/rehome proxy --config examples/recipes/pbx-farm.yaml & done
# For real use, replace the key and all addresses that begin with 127 (docs/start/static-mode.md).
cluster: farm
pod: $(POD_NAME)
dataDir: .data/pbx-farm/$(POD_NAME)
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
  - { name: outside, bind: $(POD_IP), port: 5060 }
  - { name: inside, bind: $(POD_IP), port: 5070 }
routes:
  - { from: outside, to: servers, via: inside }
  - { from: inside, to: trunk, via: outside }
targets:
  - name: servers
    addresses: ['127.0.0.21:5060', '127.0.0.22:5060', '127.0.0.23:5060']
    balance: LeastCalls
    probe: { intervalSeconds: 5, timeoutSeconds: 2, failureThreshold: 2 }
    whenServerLost: HangUp # ends the calls of a PBX that has died
  - { name: trunk, addresses: ['127.0.0.3:5060'], requestHost: Own }
