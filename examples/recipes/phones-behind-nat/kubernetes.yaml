# The SipCluster of docs/configure/phones.md#phones-behind-nat-with-your-registrar.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: phones }
spec:
  image: registry.example/rehome:0.10.0
  listeners:
    - { name: phones, transports: [UDP, TCP], port: 5060, sources: [any], trusted: false }
    - { name: inside, port: 5070, contact: 'sip.example.internal:5070' }   # a load balancer
  routes:
    - { from: phones, match: { methods: [REGISTER, INVITE, MESSAGE, SUBSCRIBE, PUBLISH] }, to: servers, via: inside, media: relays }
  targets:
    - { name: servers, addresses: ['10.0.0.9:5060'] }
    - { name: relays, service: { name: rtpengine, port: ng }, mediaRelays: {} }
  registrations:
    expires: 25s           # phones notice a dead pod soon
    registrarExpires: 1h   # the registrar is asked once an hour
