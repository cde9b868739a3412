# An internal load balancer for the voter on EKS, by the AWS Load Balancer Controller. Written from its documentation, and not run there.
# Merge this into the file of the location. Put in a subnet, its zone, and the voter's address in it.
voter:
  # A load balancer sends only to its own zones.
  nodeSelector: { topology.kubernetes.io/zone: eu-central-1a }
  service:
    loadBalancerClass: service.k8s.aws/nlb
    loadBalancerIP: ''
    loadBalancerSourceRanges: [10.0.0.0/8] # all sites
    annotations:
      service.beta.kubernetes.io/aws-load-balancer-scheme: internal
      service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: ip
      service.beta.kubernetes.io/aws-load-balancer-enable-tcp-udp-listener: 'true'
      service.beta.kubernetes.io/aws-load-balancer-subnets: subnet-0123456789abcdef0
      service.beta.kubernetes.io/aws-load-balancer-private-ipv4-addresses: 10.1.0.250
