# Calls from one network use a separate group of shards, which you can place on certain pods or move separately:
# kubectl annotate dialogshard premium-0 sip.rehome.dev/move-to=edge-1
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
    # The first matching route is used.
    - { from: public, match: { source: [127.0.0.64/26] }, to: media, via: internal, shardGroup: premium }
    - { from: public, to: media, via: internal }
  targets:
    - { name: media, addresses: ['127.0.0.2:5060'] }
---
apiVersion: sip.rehome.dev/v1alpha1
kind: DialogShard
metadata: { name: premium-0 }
spec: { clusterRef: edge, group: premium, preferredPods: [edge-0, edge-1] }
---
apiVersion: sip.rehome.dev/v1alpha1
kind: DialogShard
metadata: { name: premium-1 }
spec: { clusterRef: edge, group: premium, preferredPods: [edge-1, edge-0] }
