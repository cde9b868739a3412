# The SipCluster of docs/configure/trunks.md#telnyx.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge, namespace: telephony }
spec:
  image: registry.example/rehome:0.10.0
  listeners:
    - { name: outside, port: 5060, hostPort: true, advertise: { from: NodeExternalIP } }
    - { name: inside, port: 5070, contact: Service, dialing: { country: US } }
  routes:
    - { from: outside, match: { requestUri: '+13125550*' }, to: servers, via: inside } # your numbers
    - { from: inside, to: trunk, via: outside }
  targets:
    - name: trunk
      addresses: ['sip.telnyx.com;transport=udp']
      sources: [192.76.120.10, 64.16.250.10] # both addresses of the region
      probe: {}
      credentials: { secretName: telnyx }
      requestHost: Own
      clusterCallsPerSecond: 20
      rewrite:
        requestUri: { format: E164 }
        to: { format: E164 }
        identities: { format: E164 }
        setHeaders: [{ name: X-Telnyx-Username, value: acme }]
    - { name: servers, service: { name: pbx, port: 5060 } }
