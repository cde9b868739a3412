# Two proxies with different ports on the same address, which is that of their node. edge-0 has the ports below, and edge-1 adds 100 to each.
# A replacement gets the name and the ports of its predecessor, so it starts after that is deleted. The operator is the third voter.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge }
spec:
  replicas: 2
  shards: 8
  hostNetwork: true
  portStep: 100
  nodeSelector: { kubernetes.io/hostname: node-0 }
  listeners:
    # Everyone may call the media server. If you know your callers, name their networks in `sources` instead.
    - { name: public, transports: [UDP, TCP], port: 5060, sources: [any], trusted: false }
    - { name: internal, transports: [UDP, TCP], port: 5070 }
  routes:
    - { from: public, to: media, via: internal }
  targets:
    - { name: media, addresses: ['127.0.0.2:5060'] }
  rollout: { maxSurge: 0 }
