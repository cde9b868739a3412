/** Values to test a chart with. */
export interface ValuesCase {
  name: string;
  chart: 'rehome-operator' | 'rehome-cluster';
  values: Record<string, unknown>;
}

const EVERYWHERE = [{ operator: 'Exists' }];

const TO_MEDIA = {
  listeners: [
    { name: 'public', transports: ['UDP', 'TCP'], port: 5060 },
    { name: 'internal', transports: ['UDP'], port: 5070 },
  ],
  routes: [{ from: 'public', to: 'media', via: 'internal' }],
  targets: [
    { name: 'media', addresses: ['10.20.0.5:5060'] },
    {
      name: 'pbx',
      service: { name: 'pbx', namespace: 'voice', port: 'sip' },
      credentials: { secretName: 'trunk' },
    },
  ],
};

/** `spec.sites` of a site with the name fra. */
export const SITES = {
  self: 'fra',
  keysSecretName: 'rehome-sites',
  voters: [
    { site: 'fra', mesh: 'voter.fra.example:7946' },
    { site: 'ams', mesh: '10.2.0.250:7946' },
    { site: 'par', mesh: '[2001:db8::7]:7946' },
  ],
} as const;

/** Media relays need the network of their nodes, which Pod Security `restricted` forbids. */
export const MEDIA_RELAYS: ValuesCase = {
  name: 'cluster, media relays',
  chart: 'rehome-cluster',
  values: {
    spec: {
      ...TO_MEDIA,
      routes: [{ from: 'public', to: 'media', via: 'internal', media: 'relays' }],
    },
    mediaRelays: {
      enabled: true,
      image: 'registry.example/rtpengine:10',
      replicas: 3,
      drainSeconds: 120,
      imagePullSecrets: [{ name: 'registry' }],
      nodeSelector: { media: 'yes' },
      tolerations: EVERYWHERE,
      priorityClassName: 'system-cluster-critical',
      interface: '$(NODE_IP)!203.0.113.7',
      ports: { max: 21_999 },
      settings: { flags: ['no-port-latching'], whenUnavailable: 'Bypass' },
      extraArgs: ['--delete-delay=0'],
      resources: { limits: { memory: '1Gi' } },
    },
  },
};

/** Typical installations: defaults, everything enabled, one namespace, without definitions, and hostNetwork. */
export const VALUES_CASES: readonly ValuesCase[] = [
  { name: 'operator, defaults', chart: 'rehome-operator', values: {} },
  {
    name: 'operator, everything on',
    chart: 'rehome-operator',
    values: {
      replicaCount: 3,
      image: {
        repository: 'registry.example/rehome',
        digest: `sha256:${'0'.repeat(64)}`,
        pullPolicy: 'Always',
      },
      imagePullSecrets: [{ name: 'registry' }],
      logLevel: 'debug',
      rbac: { finalizers: false },
      policy: {
        privileged: true,
        hostNetwork: true,
        capabilities: ['NET_ADMIN'],
        priorityClasses: ['*'],
        serviceAccounts: ['sip/edge'],
        secrets: ['trunk'],
      },
      serviceAccount: { name: 'rehome', annotations: { 'example.com/role': 'rehome' } },
      podDisruptionBudget: { maxUnavailable: '50%' },
      networkPolicy: {
        httpFrom: [{ namespaceSelector: { matchLabels: { monitoring: 'true' } } }],
        voteFrom: [{ ipBlock: { cidr: '10.0.0.0/24' } }],
        votePorts: 5,
      },
      podMonitor: {
        enabled: true,
        interval: '15s',
        labels: { release: 'prometheus' },
        relabelings: [{ targetLabel: 'team', replacement: 'telephony' }],
      },
      serviceMonitor: { enabled: true, metricRelabelings: [{ regex: 'pod', action: 'labeldrop' }] },
      prometheusRule: { enabled: true, labels: { release: 'prometheus' } },
      grafanaDashboard: { enabled: true, annotations: { grafana_folder: 'Telephony' } },
      extraVolumes: [{ name: 'scratch', emptyDir: {} }],
      extraVolumeMounts: [{ name: 'scratch', mountPath: '/scratch' }],
      commonLabels: { team: 'telephony' },
      deploymentAnnotations: { 'example.com/owner': 'telephony' },
      podLabels: { tier: 'control' },
      podAnnotations: { 'example.com/scrape': 'true' },
      nodeSelector: { 'kubernetes.io/os': 'linux' },
      tolerations: EVERYWHERE,
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/arch', operator: 'Exists' }] }],
          },
        },
      },
      topologySpreadConstraints: [
        { maxSkew: 1, topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'ScheduleAnyway' },
      ],
      priorityClassName: 'system-cluster-critical',
      extraEnv: [{ name: 'TZ', value: 'UTC' }],
      extraArgs: ['--identity', 'one'],
    },
  },
  {
    name: 'operator, one namespace, no cluster-wide rights',
    chart: 'rehome-operator',
    values: {
      watchNamespace: 'default',
      rbac: { nodes: false, aggregate: false },
      crds: { enabled: false },
      policy: { admission: false },
    },
  },
  {
    name: 'operator, nothing that may be left out',
    chart: 'rehome-operator',
    values: {
      replicaCount: 1,
      crds: { enabled: false },
      rbac: { create: false },
      serviceAccount: { create: false },
      podDisruptionBudget: { enabled: false },
      networkPolicy: { enabled: false },
      fullnameOverride: 'small',
      resources: {},
    },
  },
  { name: 'cluster, defaults', chart: 'rehome-cluster', values: {} },
  {
    name: 'cluster, one pod, no copies, a default taken away',
    chart: 'rehome-cluster',
    values: {
      spec: {
        ...TO_MEDIA,
        replicas: 1,
        shards: 1,
        podTemplate: { resources: { requests: { cpu: '1', memory: null }, limits: { cpu: '2' } } },
        replication: { factor: 0 },
      },
    },
  },
  {
    name: 'cluster, everything on',
    chart: 'rehome-cluster',
    values: {
      nameOverride: 'edge',
      labels: { team: 'telephony' },
      annotations: { 'example.com/owner': 'telephony' },
      image: { repository: 'registry.example/rehome', tag: '9.9.9' },
      spec: {
        ...TO_MEDIA,
        replicas: 5,
        shards: 40,
        nodeSelector: { 'kubernetes.io/os': 'linux' },
        replication: { factor: 2 },
        limits: { maxDialogs: 200_000 },
        rollout: { maxSurge: 1 },
        podTemplate: {
          labels: { tier: 'edge' },
          annotations: { 'example.com/scrape': 'true' },
          resources: { requests: { cpu: '500m', memory: '512Mi' }, limits: { memory: '1Gi' } },
          affinity: {
            nodeAffinity: {
              preferredDuringSchedulingIgnoredDuringExecution: [
                { weight: 1, preference: { matchExpressions: [{ key: 'sip', operator: 'Exists' }] } },
              ],
            },
          },
          tolerations: EVERYWHERE,
          topologySpreadConstraints: [
            { maxSkew: 1, topologyKey: 'topology.kubernetes.io/zone', whenUnsatisfiable: 'ScheduleAnyway' },
          ],
          priorityClassName: 'system-cluster-critical',
          serviceAccountName: 'edge',
          imagePullPolicy: 'Always',
          imagePullSecrets: ['registry'],
          env: [
            { name: 'TZ', value: 'UTC' },
            { name: 'ZONE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
          ],
          securityContext: {
            runAsNonRoot: true,
            runAsUser: 2000,
            seccompProfile: { type: 'RuntimeDefault' },
          },
          containerSecurityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ['ALL'] },
          },
        },
        service: {
          type: 'LoadBalancer',
          listeners: ['public'],
          annotations: { 'example.com/lb': 'internal' },
          labels: { entry: 'sip' },
          externalTrafficPolicy: 'Local',
          loadBalancerClass: 'example.com/lb',
          loadBalancerSourceRanges: ['198.51.100.0/24'],
        },
        keys: { rotateEvery: '720h' },
        deletionWait: '1m',
        drain: { taints: ['node.kubernetes.io/unschedulable', 'example.com/going'] },
        networkPolicy: { enabled: false },
      },
      dialogShards: { 'premium-0': { group: 'premium', preferredPods: ['edge-0'] }, 'premium-1': {} },
      podMonitor: { enabled: true, labels: { release: 'prometheus' } },
    },
  },
  {
    name: 'cluster, a site with its voter',
    chart: 'rehome-cluster',
    values: { spec: { ...TO_MEDIA, sites: SITES } },
  },
  {
    name: 'cluster, a voter with a Service for each protocol',
    chart: 'rehome-cluster',
    values: {
      spec: { sites: SITES },
      voter: { alone: true, service: { splitProtocols: true, loadBalancerIP: '10.1.0.250' } },
    },
  },
  {
    name: 'cluster, a voter alone with everything on',
    chart: 'rehome-cluster',
    values: {
      spec: {
        sites: SITES,
        podTemplate: { imagePullSecrets: ['registry'], securityContext: { runAsUser: 2000 } },
      },
      voter: {
        alone: true,
        service: {
          nodePort: 30_946,
          annotations: { 'example.com/lb': 'internal' },
          loadBalancerClass: 'example.com/lb',
          loadBalancerSourceRanges: ['10.0.0.0/8'],
          externalTrafficPolicy: 'Local',
        },
        volume: { size: '2Gi', storageClassName: 'regional' },
        evictable: false,
        podAnnotations: { 'example.com/scrape': 'true' },
        nodeSelector: { 'kubernetes.io/os': 'linux' },
        tolerations: EVERYWHERE,
        priorityClassName: 'system-cluster-critical',
      },
    },
  },
  {
    name: "cluster, the nodes' network",
    chart: 'rehome-cluster',
    values: {
      spec: { ...TO_MEDIA, hostNetwork: true, rollout: { maxSurge: 0 }, service: { enabled: false } },
    },
  },
];
