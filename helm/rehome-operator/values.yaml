# All values of this chart with their defaults. Other values are rejected.

# -- Number of operators. One of them is the leader, the others are on standby.
replicaCount: 2

image:
  # -- Image of the operator. Each SipCluster has its own image for the proxies.
  repository: rehome
  # -- Tag of the image. Default: the appVersion of the chart.
  tag: ""
  # -- Digest such as sha256:…, which takes precedence over the tag.
  digest: ""
  # -- Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
# -- Secrets for the registry, such as `[{ name: my-registry }]`.
imagePullSecrets: []

# -- Replaces the name of the chart in the names of objects.
nameOverride: ""
# -- Replaces the names of all objects.
fullnameOverride: ""
# -- Namespace of all namespaced objects. Default: that of the release.
namespaceOverride: ""

# -- Manage only the SipClusters in this namespace, with a Role instead of a ClusterRole. Default: all namespaces.
watchNamespace: ""

# -- Log level: error, warn, info or debug.
logLevel: info

crds:
  # -- Install and upgrade the CustomResourceDefinitions with this chart.
  enabled: true
  # -- Keep the CustomResourceDefinitions and all SipClusters after `helm uninstall`. With false, uninstalling ends all calls.
  keep: true

rbac:
  # -- Create the roles of the operator. With false, you must create them yourself.
  create: true
  # -- Allow the operator to read Nodes and the Leases in kube-node-lease. Without this, it does not react to cordons, taints
  # and lost nodes, and the condition NodesVisible of each SipCluster is False.
  nodes: true
  # -- Add permissions for SipClusters and DialogShards to the roles `view`, `edit` and `admin`.
  aggregate: true
  # -- Create the role `NAMESPACE:NAME-commands` for `rehome status`, `calls`, `registrations`, `trace` and `ui`, bound to nobody.
  # Its holder can send a GET to any port of any pod where it is bound, and so read calls and drain servers.
  commands: true
  # -- Allow the operator to write the finalizers of SipClusters and to delete ConfigMaps, budgets and the Secret `rehome-keys`. Needed only with the
  # admission plugin OwnerReferencesPermissionEnforcement, as on OpenShift, which asks for that before an object gets an owner.
  finalizers: true

policy:
  # -- Have the API server check the policy when a SipCluster is written (ValidatingAdmissionPolicy). The operator checks it in any case.
  admission: true
  # -- Allow SipClusters to use security contexts that Pod Security `restricted` rejects.
  privileged: false
  # -- Allow SipClusters to use `hostNetwork`.
  hostNetwork: false
  # -- Linux capabilities that SipClusters may add, such as `[NET_BIND_SERVICE]`. This list and those below can have `*` for all.
  capabilities: []
  # -- PriorityClasses that SipClusters may use.
  priorityClasses: []
  # -- ServiceAccounts that SipClusters may use, as NAME or NAMESPACE/NAME.
  serviceAccounts: []
  # -- Secrets that SipClusters may use, as NAME or NAMESPACE/NAME: credentials of targets, hooks, CDR receivers and registries, and environment variables.
  secrets: []
  # -- Secrets that SipClusters may name in `sites.keysSecretName`, as NAME or NAMESPACE/NAME, but not `*`. The operator may read Secrets of these names.
  siteSecrets: []
  # -- Hosts to which the hooks of routes and `cdr.http` may post, as HOST or NAMESPACE/HOST. HOST is written as in the URL, with its port if that has one.
  hooks: []
  # -- PersistentVolumeClaims with number tables that SipClusters may mount, as NAME or NAMESPACE/NAME.
  volumeClaims: []

serviceAccount:
  # -- Create a ServiceAccount.
  create: true
  # -- Name of the ServiceAccount. Default: the name of the other objects, or `default` if none is created.
  name: ""
  # -- Annotations of the ServiceAccount.
  annotations: {}

podDisruptionBudget:
  # -- Create a PodDisruptionBudget, so that a drain evicts one operator at a time.
  enabled: true
  # -- Number or percentage of operators that may be evicted at the same time.
  maxUnavailable: 1

networkPolicy:
  # -- Allow only pods of SipClusters to connect to the vote ports, which the operator uses as the third voter of clusters of two pods.
  enabled: true
  # -- Peers that may connect to /metrics and the probes, as in `from` of a NetworkPolicy. Default: all.
  httpFrom: []
  # -- Additional peers that may connect to the vote ports. Needed for proxies with hostNetwork, which connect from the addresses
  # of their nodes.
  voteFrom: []
  # -- Number of vote ports, starting with 7946. Each cluster of two pods needs one.
  votePorts: 100

podMonitor:
  # -- Create a PodMonitor for the Prometheus operator.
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

serviceMonitor:
  # -- Create a ServiceMonitor, for a Prometheus that selects only those.
  enabled: false
  # -- Scrape interval.
  interval: 30s
  # -- Timeout of a scrape.
  scrapeTimeout: 10s
  # -- Labels of the ServiceMonitor, as required by the selector of your Prometheus.
  labels: {}
  # -- Relabelings of the target before a scrape.
  relabelings: []
  # -- Relabelings of the metrics.
  metricRelabelings: []

prometheusRule:
  # -- Create a PrometheusRule with alerts for operators and proxies. It needs the metrics of both.
  enabled: false
  # -- Labels of the PrometheusRule, as required by the selector of your Prometheus.
  labels: {}

grafanaDashboard:
  # -- Create a ConfigMap with a dashboard for Grafana.
  enabled: false
  # -- Labels of the ConfigMap, by which the sidecar of Grafana finds it.
  labels: { grafana_dashboard: "1" }
  # -- Annotations of the ConfigMap, such as `grafana_folder: Telephony`.
  annotations: {}

# -- Additional labels of all objects.
commonLabels: {}
# -- Annotations of the Deployment.
deploymentAnnotations: {}
# -- Additional labels of the pods.
podLabels: {}
# -- Additional annotations of the pods.
podAnnotations: {}

# -- Resource requests and limits of the operator. Request as much CPU as a proxy does, or the operator loses its Lease on a busy node.
resources:
  requests: { cpu: 250m, memory: 192Mi }
  limits: { memory: 512Mi }

# -- Required labels of the nodes for the operators.
nodeSelector: {}
# -- Tolerations of the pods.
tolerations: []
# -- Affinity of the pods. Default: preferably one operator per node.
affinity: {}
# -- Topology spread constraints of the pods. The default labelSelector matches the operators of this release.
topologySpreadConstraints: []
# -- Name of a PriorityClass.
priorityClassName: ""

# -- Security context of the pods. The default complies with Pod Security `restricted`. It names no user, so that of the image
# applies, or the one that OpenShift assigns.
podSecurityContext:
  runAsNonRoot: true
  seccompProfile: { type: RuntimeDefault }
# -- Security context of the container.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }

# -- Seconds for a graceful shutdown, in which the operator releases its Lease.
terminationGracePeriodSeconds: 30

# -- Update strategy of the Deployment. During an update, another operator becomes the leader in about two seconds.
updateStrategy:
  type: RollingUpdate
  rollingUpdate: { maxUnavailable: 1, maxSurge: 1 }

# -- Additional environment variables, as in `env` of a container.
extraEnv: []
# -- Additional options of `rehome operator`.
extraArgs: []
# -- Additional volumes of the pods.
extraVolumes: []
# -- Additional volumeMounts of the container.
extraVolumeMounts: []
# -- Additional objects to install with the chart. They can contain templates.
extraObjects: []
