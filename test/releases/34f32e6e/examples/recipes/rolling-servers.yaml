# docs/configure/recipes/rolling-servers.md without Kubernetes. As it is, it runs on one machine, from the top folder of Rehome:
#   for n in 0 1 2; do POD_NAME=edge-$n POD_IP=127.0.0.1$((n+1)) bin/rehome proxy --config examples/recipes/rolling-servers.yaml & done
# For real use, replace the key and all addresses that begin with 127 (docs/start/static-mode.md).
cluster: edge
pod: $(POD_NAME)
dataDir: .data/rolling-servers/$(POD_NAME)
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
  - { name: outside, bind: $(POD_IP), port: 5060, sources: [any], trusted: false }
  - { name: inside, bind: $(POD_IP), port: 5070 }
routes:
  - { from: outside, to: servers, via: inside }
targets:
  - name: servers
    addresses: ['127.0.0.21:5060', '127.0.0.22:5060', '127.0.0.23:5060']
    balance: CallId
    probe: { intervalSeconds: 1, timeoutSeconds: 1 }
    whenServerDrains: Wait
    whenServerLost: HangUp
