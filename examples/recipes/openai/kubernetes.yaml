# The SipCluster of docs/configure/trunks.md#openai-realtime-sip.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge, namespace: telephony }
spec:
  image: registry.example/rehome:0.10.0
  hostNetwork: true
  listeners:
    - { name: outside, port: 5060, sources: [198.51.100.5], advertise: { from: NodeExternalIP } }
    - { name: secure, port: 5061, transports: [TLS], endpoints: { media: SRTP } }
  routes:
    - { from: outside, to: openai, via: secure, media: relays }
  targets:
    - name: openai
      addresses: ['sip.api.openai.com;transport=tls']
      requestHost: Own
      rewrite:
        requestUri: { user: proj_example, removeParameters: ['*'], setParameters: [transport=tls] }
        to: { user: proj_example, removeParameters: ['*'] }
        setHeaders: [{ name: X-Called-Number, value: '{called}' }]
    - { name: trunk, addresses: ['198.51.100.5:5060'], probe: {}, requestHost: Own }
    - { name: relays, addresses: ['10.0.0.31:2223'], mediaRelays: {} }
