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
      transports: [TLS]
      port: 5061
    - name: inside
      port: 5070
      contact: Service
  targets:
    - name: trunk
      addresses: ['sip.carrier.example;transport=tls']
      tls: { caSecretName: carrier-ca }       # only if the carrier has its own CA
      probe: {}
      credentials: { secretName: carrier }
      register: { address: 4930123@carrier.example, via: outside }
      timeouts: { ringing: 15s }
    - name: servers
      service: { name: pbx, port: 5060 }
  routes:
    - { from: outside, to: servers, via: inside }
    - { from: inside, to: trunk, via: outside }
