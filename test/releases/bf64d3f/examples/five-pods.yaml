# Five proxies, of which two may be lost at once. Many tags, so that the calls of a dead pod go to all that are left.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: wide }
spec:
  replicas: 5
  shards: 40
  listeners:
    - { name: public, transports: [UDP, TCP], port: 5060 }
    - { name: internal, transports: [UDP, TCP], port: 5070 }
  routes:
    - { from: public, to: media, via: internal }
  targets:
    - { name: media, addresses: ['127.0.0.2:5060', '127.0.0.3:5060'], probe: { intervalSeconds: 5 } }
  replication: { factor: 2 }
  rehoming: { method: Auto, legsPerSecond: 2000, perPeer: { legsPerSecond: 500, maxInFlight: 100 } }
  failover: { suspectAfter: 1s, unreadyAfter: 10s }
  rebalance: { enabled: true, maxTagsInFlight: 4 }
