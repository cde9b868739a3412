# Calls from one network get tags of a group of their own, which can be kept on a pod or moved by themselves:
# rehome annotate dialogshard premium-0 sip.rehome.dev/move-to=edge-1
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
    # The first match wins.
    - { from: public, match: { source: [127.0.0.64/26] }, to: media, via: internal, shardGroup: premium }
    - { from: public, to: media, via: internal }
  targets:
    - { name: media, addresses: ['127.0.0.2:5060'] }
---
apiVersion: sip.rehome.dev/v1alpha1
kind: DialogShard
metadata: { name: premium-0 }
spec: { clusterRef: edge, tag: premium-0, group: premium, preferredPods: [edge-0, edge-1] }
---
apiVersion: sip.rehome.dev/v1alpha1
kind: DialogShard
metadata: { name: premium-1 }
spec: { clusterRef: edge, tag: premium-1, group: premium, preferredPods: [edge-1, edge-0] }
