# The SipCluster of docs/configure/pbxs-and-voice-agents.md#several-pbxs-behind-one-trunk.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: farm }
spec:
  image: registry.example/rehome:0.10.0
  listeners:
    - { name: outside, port: 5060, hostPort: true, advertise: { from: NodeExternalIP } }
    - { name: inside, port: 5070, contact: Service }
  routes:
    - { from: outside, to: servers, via: inside }
    - { from: inside, to: trunk, via: outside }
  targets:
    - name: servers
      service: { name: pbxs, port: sip }
      balance: LeastCalls
      probe: { intervalSeconds: 5, timeoutSeconds: 2, failureThreshold: 2 }
      whenServerLost: HangUp # ends the calls of a PBX that has died
    - { name: trunk, addresses: ['198.51.100.5:5060'], probe: {}, requestHost: Own }
