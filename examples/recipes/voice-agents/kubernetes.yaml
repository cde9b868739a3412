# The SipCluster of docs/configure/pbxs-and-voice-agents.md#voice-agents.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: voice }
spec:
  image: registry.example/rehome:0.10.0
  listeners:
    - { name: outside, port: 5060, hostPort: true, advertise: { from: NodeExternalIP } }
    - { name: inside, port: 5070, transports: [UDP, TCP], contact: Service, contactTransports: [UDP, TCP] }
  routes:
    - { from: outside, to: servers, via: inside }
    - { from: inside, to: trunk, via: outside }
  targets:
    - name: servers
      service: { name: livekit-sip, port: 5060 }
      balance: LeastCalls
      timeouts: { ringing: 6s, answer: 30s }
      maxCallsPerAddress: 50   # what one server can carry
      probe: { intervalSeconds: 1, timeoutSeconds: 1 }
      whenServerLost: Replace
      whenServerDrains: Replace
      transfers: Handle
    - name: trunk
      probe: {}
      addresses: ['198.51.100.5:5060']
      requestHost: Own
      rewrite: { diversion: { copyFrom: FirstCalled } }
