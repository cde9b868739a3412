# Two proxies on one address, told apart by their ports: both use the address of their node, edge-0 with the ports below, edge-1 with each of
# them 100 higher. A pod is deleted before its successor is made, which gets its name and so its ports. The operator is the third voter.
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
    - { name: public, transports: [UDP, TCP], port: 5060 }
    - { name: internal, transports: [UDP, TCP], port: 5070 }
  routes:
    - { from: public, to: media, via: internal }
  targets:
    - { name: media, addresses: ['127.0.0.2:5060'] }
  rollout: { maxSurge: 0 }
