# Two proxies, with the operator as the third voter. If a proxy fails while the operator is down, the other one keeps its calls and accepts
# new ones, but cannot take over the calls of the failed one.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: pair }
spec:
  replicas: 2
  shards: 8
  listeners:
    # Everyone may call the media server. If you know your callers, name their networks in `sources` instead.
    - { name: public, transports: [UDP, TCP], port: 5060, sources: [any], trusted: false }
    - { name: internal, transports: [UDP, TCP], port: 5070 }
  routes:
    - { from: public, to: media, via: internal }
  targets:
    - { name: media, addresses: ['127.0.0.2:5060', '127.0.0.3:5060'] }
