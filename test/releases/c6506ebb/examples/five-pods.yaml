# Five proxies, two of which may fail at the same time. With many shards, all remaining pods share the calls of a dead pod.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: wide }
spec:
  replicas: 5
  shards: 40
  listeners:
    # Everyone may call the media server. If you know your callers, name their networks in `sources` instead.
    - { name: public, transports: [UDP, TCP], port: 5060, sources: [any], trusted: false }
    - { name: internal, transports: [UDP, TCP], port: 5070 }
  routes:
    - { from: public, to: media, via: internal }
  targets:
    - { name: media, addresses: ['127.0.0.2:5060', '127.0.0.3:5060'], probe: { intervalSeconds: 5 } }
  replication: { factor: 2 }
  rehoming: { method: Auto, legsPerSecond: 2000, perPeer: { legsPerSecond: 500, maxInFlight: 100 } }
  failover: { suspectAfter: 1s, unreadyAfter: 10s }
  rebalance: { enabled: true, maxShardsInFlight: 4 }
