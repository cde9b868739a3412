# All values of this chart with their defaults. Other values are rejected, except the fields of a SipCluster in `spec`.

# -- Name of the SipCluster, which is also the prefix of its pod names. Default: the name of the release.
nameOverride: ""
# -- Additional labels of the SipCluster.
labels: {}
# -- Additional annotations of the SipCluster.
annotations: {}

image:
  # -- Image of the proxies.
  repository: rehome
  # -- Tag of the image. Default: the appVersion of the chart. After a change of the image, the pods are drained and replaced one at a time.
  tag: ""
  # -- Digest such as sha256:…, which takes precedence over the tag.
  digest: ""

# -- `spec` of the SipCluster without `image`. docs/reference/crds.md and `kubectl explain sipcluster.spec` describe all fields.
spec:
  # -- Number of pods. It is ignored with `autoscaling.enabled`.
  replicas: 3
  # -- Number of shards. Calls move between pods by shard. The number can only grow.
  shards: 12
  podTemplate:
    resources:
      # -- Resource requests of the pods. Default: those of the namespace's LimitRange, or else 250m of CPU and 256Mi of memory. On a busy node, a pod with a small CPU request may get no CPU time, and its peers then consider it dead.
      requests: {}
  # -- Ports and transports for SIP on every pod. `sources` of a listener says who may call there; without it, only the targets on its side may. Many load balancers take either UDP or TCP: see `spec.service.protocols` and `spec.services`.
  listeners:
    - name: sip
      transports: [UDP, TCP]
      port: 5060
  # -- Destinations of new calls, such as `[{ from: sip, to: media, via: sip }]`. Without a route, new calls are rejected.
  routes: []
  # -- Targets of the routes, such as `[{ name: media, addresses: ['10.20.0.5:5060'] }]`.
  targets: []

autoscaling:
  # -- Create a HorizontalPodAutoscaler, and leave the number of pods to it. See docs/operate/kubernetes.md#autoscaling.
  enabled: false
  # -- Least number of pods. Three keep a quorum when one is lost.
  minReplicas: 3
  # -- Greatest number of pods, at most `spec.shards`.
  maxReplicas: 6
  # -- Average CPU use to aim at, in percent of the request. The default leaves room for the loss of one of three pods. 0 turns this target off.
  targetCPUUtilizationPercentage: 60
  # -- Average number of calls per pod to aim at. It needs an adapter that serves the metric `rehome_dialogs`. 0 turns this target off.
  targetCallsPerPod: 0
  # -- `behavior` of the autoscaler. The default waits out the load of a failover, and shrinks slowly.
  behavior:
    scaleUp:
      stabilizationWindowSeconds: 120
      policies: [{ type: Pods, value: 2, periodSeconds: 60 }]
    scaleDown:
      stabilizationWindowSeconds: 900
      policies: [{ type: Pods, value: 1, periodSeconds: 300 }]

# -- Additional DialogShards by name, such as `premium-0: { group: premium }`.
dialogShards: {}

mediaRelays:
  # -- Run media relays (rtpengine) on the network of their nodes. Routes use them with `media: relays`. See docs/configure/media.md.
  enabled: false
  # -- Namespace of the relays, which must allow the network of the nodes. An operator with `watchNamespace` must watch it. Default: that of the release.
  namespace: ""
  # -- Image with rtpengine 10 or later, which docs/configure/media.md shows how to build.
  image: ""
  # -- Secrets for pulling the image.
  imagePullSecrets: []
  # -- Number of relays, each on a node of its own. With a single one, its calls cannot move.
  replicas: 2
  # -- Labels of the nodes that may run a relay.
  nodeSelector: {}
  # -- Tolerations of the relays.
  tolerations: []
  # -- Priority class of the relays.
  priorityClassName: ""
  # -- Address for media. Behind NAT, the public address follows: `$(NODE_IP)!203.0.113.7`.
  interface: $(NODE_IP)
  ports:
    # -- First UDP port for media. Endpoints must reach the ports on the nodes of the relays; each call takes four.
    min: 20000
    # -- Last UDP port for media.
    max: 29999
  # -- UDP port for commands of the proxies. It has no authentication: close it for everyone else.
  ngPort: 2223
  # -- TCP port for probes, on the loopback address of the node.
  healthPort: 2224
  # -- How long a relay runs on at most when its pod is deleted or evicted. It stops earlier once its calls have moved or ended.
  drainSeconds: 540
  # -- Stop the relays one at a time, and as soon as they are empty, which needs bash in the image. If false, each waits for `drainSeconds`.
  hooks: true
  # -- Settings of the target: `flags` and `whenUnavailable`, as in `spec.targets[].mediaRelays`.
  settings: {}
  # -- More arguments for rtpengine.
  extraArgs: []
  # -- Resources of a relay. Without CPU time, it loses audio.
  resources:
    requests: { cpu: 500m, memory: 256Mi }

voter:
  # -- With `spec.sites`, run the voter of the site. Turn it off if the voter runs elsewhere, such as on a virtual machine.
  enabled: true
  # -- Run nothing but the voter, in a location without proxies. That needs neither the operator nor its definitions.
  alone: false
  # -- TCP and UDP port on the voter's node, in place of the Service. Choose the node with `nodeSelector`. Needs Pod Security `privileged`.
  hostPort: 0
  service:
    # -- Type of the Service through which all sites reach the voter. Its address belongs into `spec.sites.voters`.
    type: LoadBalancer
    # -- Create one load balancer for TCP and one for UDP. Give them the same address, by `loadBalancerIP` or an annotation.
    splitProtocols: false
    # -- TCP and UDP port of the Service.
    port: 7946
    # -- TCP and UDP port on the nodes. Default: Kubernetes chooses.
    nodePort: 0
    # -- Annotations of the Service. Most clouds need one to keep the load balancer internal: see examples/recipes/two-sites.
    annotations: {}
    # -- Fixed address of the load balancer, where the provider takes it from this field.
    loadBalancerIP: ""
    # -- Class of the load balancer.
    loadBalancerClass: ""
    # -- Networks that may reach the load balancer: those of the pods and voters of all sites.
    loadBalancerSourceRanges: []
    # -- `Cluster` or `Local`. The voter does not need to see the addresses of its peers.
    externalTrafficPolicy: ""
  volume:
    # -- Size of the volume with the votes, which take less than a megabyte. It cannot be changed later.
    size: 1Gi
    # -- Its storage class. Default: that of the cluster. It cannot be changed later.
    storageClassName: ""
  # -- Whether the drain of a node may evict the voter. Turn it off while another voter is down.
  evictable: true
  # -- Additional annotations of the pod.
  podAnnotations: {}
  # -- Labels of the nodes that may run the voter.
  nodeSelector: {}
  # -- Tolerations of the voter.
  tolerations: []
  # -- Priority class of the voter.
  priorityClassName: ""
  # -- Resources of the voter. Without CPU time, it renews no leases.
  resources:
    requests: { cpu: 100m, memory: 192Mi }

podMonitor:
  # -- Create a PodMonitor for the Prometheus operator, and a second one for the voter.
  enabled: false
  # -- Scrape interval.
  interval: 30s
  # -- Timeout of a scrape.
  scrapeTimeout: 10s
  # -- Labels of the PodMonitor, as required by the selector of your Prometheus.
  labels: {}
  # -- Relabelings of the target before a scrape.
  relabelings: []
  # -- Relabelings of the metrics.
  metricRelabelings: []

# -- Additional objects to install with the chart, such as a Secret. They can contain templates.
extraObjects: []
