# Values of the chart rehome-cluster that all three locations share (docs/configure/sites.md#two-kubernetes-clusters).
image: { repository: registry.example/rehome }
spec:
  sites:
    keysSecretName: rehome-sites
    voters:
      - { site: fra, mesh: '10.1.0.250:7946' }
      - { site: ams, mesh: '10.2.0.250:7946' }
      - { site: par, mesh: '10.3.0.250:7946' }
  replicas: 2
  hostNetwork: true
  listeners:
    - name: public
      port: 5060
      advertise: { from: NodeExternalIP }
      sources: [198.51.100.0/24]
  routes:
    - { from: public, to: pbx, via: public }
  targets:
    - { name: pbx, addresses: ['203.0.113.20:5060'] }
