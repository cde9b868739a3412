# Values for helm/rehome-cluster: a carrier and two PBXs, all outside the Kubernetes cluster.
# They send to the addresses of the nodes, which `rehome status -o wide` lists, and must accept requests from each of those addresses.
# With hostNetwork, no NAT stands between a pod and its peers. Each of the three pods needs a node of its own, the operator's chart needs
# policy.hostNetwork, and the namespace needs the Pod Security level `privileged`.
image: { repository: registry.example/rehome }
spec:
  hostNetwork: true
  listeners:
    - name: public
      port: 5060
      sources: [192.0.2.0/24]
      advertise: { from: HostIP }   # NodeExternalIP on cloud nodes with public addresses
    - name: internal
      port: 5070
      sources: [10.0.0.0/24]
      advertise: { from: HostIP }
  targets:
    - { name: carrier, addresses: [192.0.2.10] }
    - { name: pbx, addresses: [10.0.0.21, 10.0.0.22], probe: {} }
  routes:
    - { from: public, to: pbx, via: internal }
    - { from: internal, to: carrier, via: public }
