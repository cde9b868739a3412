# The SipCluster of docs/configure/least-cost-routing.md.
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
      dialing: { country: DE, areaCode: '30' }
  targets:
    - { name: budget, addresses: [192.0.2.3], probe: {} }
    - { name: standard, addresses: [192.0.2.4], probe: {} }
    - { name: premium, addresses: [192.0.2.5], probe: {} }
    - { name: servers, service: { name: pbx, port: 5060 } }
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
        decks: [{ target: budget, configMap: budget }, { target: standard, configMap: standard }]
      overflow: [premium]
      timeouts: { ringing: 8s }
      rewrite:
        requestUri: { format: E164 }
        to: { format: E164 }
        identities: { format: E164 }
      via: outside
