# Three proxies on three nodes. Start them with: rehome local -f examples/local.yaml
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge }
spec:
  replicas: 3
  shards: 12
  listeners:
    # Everyone may call the media server. If you know your callers, name their networks in `sources` instead.
    - { name: public, transports: [UDP, TCP], port: 5060, sources: [any], trusted: false }
    - { name: internal, transports: [UDP, TCP], port: 5070 }
  routes:
    - { from: public, to: media, via: internal }
  targets:
    # Address of your media server or PBX.
    - { name: media, addresses: ['127.0.0.2:5060'] }
