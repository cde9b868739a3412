# Two proxies. One of two is no majority, so the operator is the third voter: while it is away, a pod that is left alone keeps its own calls
# and takes new ones, but cannot take over those of the other.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: pair }
spec:
  replicas: 2
  shards: 8
  listeners:
    - { name: public, transports: [UDP, TCP], port: 5060 }
    - { name: internal, transports: [UDP, TCP], port: 5070 }
  routes:
    - { from: public, to: media, via: internal }
  targets:
    - { name: media, addresses: ['127.0.0.2:5060', '127.0.0.3:5060'] }
