# Calls from a carrier to the PBX of an office: an address of the cloud for new calls, a trunk that asks for a password, a PBX that
# is a Service, and pods that are spread over zones and have their share of CPU. The Secret holds `username` and `password`.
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
      # What belongs to a call comes straight to its pod, by the node.
      hostPort: true
      advertise: { from: NodeExternalIP }
    - name: internal
      port: 5070
  service:
    type: LoadBalancer
    listeners: [public]
    loadBalancerSourceRanges: [192.0.2.0/24]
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
      match: { source: [192.0.2.0/24] }
      to: pbx
      via: internal
    - from: internal
      to: trunk
      via: public
