# The SipCluster of docs/configure/trunks.md#twilio-elastic-sip-trunking.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge, namespace: telephony }
spec:
  image: registry.example/rehome:0.10.0
  listeners:
    - name: outside
      transports: [TLS]
      port: 5061
      tls: { secretNames: [edge-tls] }
      hostPort: true
      advertise: { from: NodeExternalIP }
    - { name: inside, port: 5070, contact: Service, dialing: { country: US } }
  routes:
    - { from: outside, match: { requestUri: '+14155550*' }, to: servers, via: inside } # your numbers
    - { from: inside, to: trunk, via: outside }
  targets:
    - name: trunk
      addresses: ['acme.pstn.ashburn.twilio.com;transport=tls', 'acme.pstn.umatilla.twilio.com;transport=tls']
      sources: [54.172.60.0/30, 54.244.51.0/30] # the same two edges
      probe: {}
      credentials: { secretName: twilio }
      requestHost: Own
      clusterCallsPerSecond: 1 # the CPS of your trunk
      rewrite:
        requestUri: { format: E164 }
        to: { format: E164 }
        identities: { format: E164 }
    - { name: servers, service: { name: pbx, port: 5060 } }
