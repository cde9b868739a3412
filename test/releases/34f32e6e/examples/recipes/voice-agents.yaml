# docs/configure/recipes/voice-agents.md without Kubernetes. As it is, it runs on one machine, from the top folder of Rehome:
#   for n in 0 1 2; do POD_NAME=edge-$n POD_IP=127.0.0.1$((n+1)) bin/rehome proxy --config examples/recipes/voice-agents.yaml & done
# For real use, replace the key and all addresses that begin with 127 (docs/start/static-mode.md).
cluster: voice
pod: $(POD_NAME)
dataDir: .data/voice-agents/$(POD_NAME)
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
  - name: inside
    bind: $(POD_IP)
    port: 5070
    transports: [UDP, TCP]
    # LiveKit SIP and drachtio need these two settings. The address must lead to any living pod, and must not be that of one pod.
    # contact: '10.0.0.100:5070'
    # contactTransports: [UDP, TCP]
routes:
  - { from: outside, to: servers, via: inside }
  - { from: inside, to: trunk, via: outside }
targets:
  - name: servers
    # For a try, start an agent at each address: node examples/voice-agent/agent.mjs 127.0.0.2 .data/conversations
    addresses: ['127.0.0.2:5060', '127.0.0.4:5060']
    balance: LeastCalls
    timeouts: { ringing: 6s, answer: 30s }
    maxCallsPerAddress: 50 # what one server can carry
    probe: { intervalSeconds: 1, timeoutSeconds: 1 }
    whenServerLost: Replace
    whenServerDrains: Replace
    transfers: Handle
  - name: trunk
    addresses: ['127.0.0.3:5060']
    requestHost: Own
    rewrite: { diversion: { copyFrom: FirstCalled } }
