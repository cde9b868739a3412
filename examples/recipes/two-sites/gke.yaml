# Internal load balancers for the voter on GKE. Written from its documentation, and not run there.
# Merge this into the file of the location. Reserve its loadBalancerIP first, with the purpose SHARED_LOADBALANCER_VIP.
voter:
  service:
    splitProtocols: true
    annotations:
      networking.gke.io/load-balancer-type: Internal
      # For sites in other regions.
      networking.gke.io/internal-load-balancer-allow-global-access: 'true'
