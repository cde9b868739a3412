# The SipCluster of docs/configure/phones.md#calls-from-browsers.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: web }
spec:
  image: registry.example/rehome:0.10.0
  listeners:
    - name: browsers
      transports: [WSS]
      port: 8443
      sources: [any]
      trusted: false
      origins: ['https://phone.example']    # whose pages may connect
      tls: { secretNames: [sip-example] }   # a certificate for the host in the URL of the WebSocket
      endpoints: { media: WebRTC }
    - { name: inside, port: 5070 }
  routes:
    - { from: browsers, to: servers, via: inside, media: relays }
  targets:
    - { name: servers, addresses: ['10.0.0.9:5060'] }
    - { name: relays, service: { name: rtpengine, port: ng }, mediaRelays: {} }
