# An internal load balancer for the voter on AKS. Written from its documentation, and not run there.
# Merge this into the file of the location, whose loadBalancerIP both Services share.
voter:
  service:
    splitProtocols: true
    annotations:
      service.beta.kubernetes.io/azure-load-balancer-internal: 'true'
