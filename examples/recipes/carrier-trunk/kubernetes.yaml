# The SipCluster of docs/configure/trunks.md#a-carrier-trunk-with-registration.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata:
  name: calls
  namespace: telephony
spec:
  image: registry.example/rehome:0.10.0
  replicas: 3
  listeners:
    - name: outside
      hostPort: true
      advertise: { from: NodeExternalIP }
    - name: inside
      port: 5070
      contact: Service
      dialing: { country: DE }
  targets:
    - name: trunk
      addresses: [sip.carrier.example]
      probe: {}
      credentials: { secretName: carrier }
      register: { address: 4930123@carrier.example, via: outside }
      timeouts: { ringing: 15s }
      maxCalls: 10
      rewrite:
        requestUri: { format: E164, domain: carrier.example }
        from: { user: '4930123', domain: carrier.example }
        assertedIdentity: { user: '4930123', domain: carrier.example }   # if the PBX sends one; setHeaders adds one
        to: { format: E164, domain: carrier.example }
    - name: second-trunk
      addresses: [192.0.2.20]
      probe: {}
    - name: servers
      service: { name: pbx, port: 5060 }
  routes:
    - { from: outside, to: servers, via: inside }
    - { from: inside, to: trunk, overflow: [second-trunk], via: outside }
