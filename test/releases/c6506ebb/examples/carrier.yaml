# Calls from a carrier to an office PBX. New calls arrive at cloud load balancers, the trunk requires a password, and the PBX is a
# Service. The pods are spread over zones and have CPU requests. The Secret needs the fields `username` and `password`. The operator
# must allow the Secret: `policy.secrets: [trunk]` in its chart.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata:
  name: carrier
spec:
  replicas: 3
  podTemplate:
    resources:
      requests: { cpu: 500m, memory: 192Mi }
      limits: { memory: 512Mi }
    topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
  listeners:
    - name: public
      transports: [UDP, TCP]
      port: 5060
      # The address that you give both load balancers. A request that the carrier repeats after a pod's death reaches a living pod.
      contact: 203.0.113.10:5060
      # Pods send from the addresses of their nodes. Each pod needs a node of its own; without a spare node, a rollout replaces the
      # pods in place.
      hostPort: true
      advertise: { from: NodeExternalIP }
      # Nobody else may call.
      sources: [192.0.2.0/24]
    # Without `sources`, only the targets on this side may call: the PBX, but not the trunk.
    - name: internal
      port: 5070
      contact: Service
  # Many providers refuse UDP and TCP in one load balancer.
  service:
    type: LoadBalancer
    listeners: [public]
    protocols: [UDP]
    loadBalancerSourceRanges: [192.0.2.0/24]
  services:
    - name: tcp
      type: LoadBalancer
      listeners: [public]
      protocols: [TCP]
      loadBalancerSourceRanges: [192.0.2.0/24]
    # The PBX sends its calls to carrier-internal:5070.
    - name: internal
      listeners: [internal]
  keys:
    rotateEvery: 720h
  targets:
    - name: pbx
      service: { name: pbx, port: 5060 }
    - name: trunk
      addresses: ['sip.carrier.example:5060;transport=tcp']
      credentials: { secretName: trunk }
  routes:
    - from: public
      to: pbx
      via: internal
    - from: internal
      to: trunk
      via: public
