# Three proxies on three nodes: rehome local -f examples/local.yaml
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge }
spec:
  replicas: 3
  shards: 12
  listeners:
    - { name: public, transports: [UDP, TCP], port: 5060 }
    - { name: internal, transports: [UDP, TCP], port: 5070 }
  routes:
    - { from: public, to: media, via: internal }
  targets:
    # Your media server or PBX.
    - { name: media, addresses: ['127.0.0.2:5060'] }
