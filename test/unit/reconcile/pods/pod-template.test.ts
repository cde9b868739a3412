import { describe, expect, it } from '@jest/globals';
import { restartHash } from '../../../../src/reconcile/pods/restart-hash.ts';
import { podOf, specOf } from '../sample-cluster.ts';

describe('the manifest of a pod', () => {
  const pod = podOf(specOf({ podTemplate: { labels: { team: 'voice' } } }));

  it('names its cluster and the hash of its template', () => {
    expect(pod.metadata).toMatchObject({
      name: 'edge-0',
      namespace: 'sip',
      labels: {
        team: 'voice',
        'sip.rehome.dev/cluster': 'edge',
        'sip.rehome.dev/pod': 'edge-0',
        'sip.rehome.dev/template-hash': expect.stringMatching(/^[0-9a-f]{16}$/) as unknown,
      },
      ownerReferences: [{ kind: 'SipCluster', name: 'edge', uid: 'cluster-uid', controller: true }],
    });
  });

  it('has a grace period for all phases of a drain, with deletionWait and relayWait', () => {
    expect(pod.spec.terminationGracePeriodSeconds).toBe(3 + 10 + 60 + 32 + 8 + 30);
    const waits = specOf({ deletionWait: '90s', relayWait: '5s' });
    expect(podOf(waits).spec.terminationGracePeriodSeconds).toBe(3 + 10 + 60 + 5 + 8 + 90);
  });

  it('allows the cluster autoscaler to evict the pod, and satisfies Pod Security restricted', () => {
    expect(pod.metadata.annotations).toMatchObject({
      'cluster-autoscaler.kubernetes.io/safe-to-evict': 'true',
    });
    expect(pod.spec).toMatchObject({
      automountServiceAccountToken: false,
      securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
      containers: [
        {
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ['ALL'] },
          },
        },
      ],
    });
  });

  it('has the fields of podTemplate', () => {
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: {} } };
    const spread = {
      maxSkew: 1,
      topologyKey: 'topology.kubernetes.io/zone',
      whenUnsatisfiable: 'DoNotSchedule',
    };
    const written = {
      podTemplate: {
        affinity,
        topologySpreadConstraints: [spread],
        tolerations: [{ key: 'sip', operator: 'Exists' }],
        priorityClassName: 'voice',
        serviceAccountName: 'pods',
        imagePullPolicy: 'Always',
        imagePullSecrets: ['pull'],
        resources: { requests: { cpu: '100m' } },
        env: [
          { name: 'NODE_OPTIONS', value: '--max-old-space-size=400' },
          { name: 'POD_IP', value: 'mine' },
        ],
        securityContext: { runAsUser: 2000 },
        containerSecurityContext: { privileged: true },
      },
      listeners: [{ name: 'public', port: 5060, hostPort: true }],
      routes: [],
    };
    const { spec, metadata } = podOf(specOf(written));
    const hash = 'sip.rehome.dev/template-hash';
    const matchLabels = { 'sip.rehome.dev/cluster': 'edge', [hash]: metadata.labels?.[hash] };
    expect(spec).toMatchObject({
      affinity,
      tolerations: [{ key: 'sip', operator: 'Exists' }],
      priorityClassName: 'voice',
      serviceAccountName: 'pods',
      imagePullSecrets: [{ name: 'pull' }],
      topologySpreadConstraints: [{ ...spread, labelSelector: { matchLabels } }],
      securityContext: { runAsUser: 2000 },
    });
    const [container] = spec.containers;
    expect(container).toMatchObject({
      imagePullPolicy: 'Always',
      resources: { requests: { cpu: '100m' } },
      securityContext: { privileged: true },
    });
    expect(container?.ports).toContainEqual({
      name: 'public-udp',
      containerPort: 5060,
      hostPort: 5060,
      protocol: 'UDP',
    });
    expect(container?.env).toContainEqual({ name: 'NODE_OPTIONS', value: '--max-old-space-size=400' });
    // The config refers to the variables of the operator.
    expect(container?.env?.filter(({ name }) => name === 'POD_IP')).toHaveLength(1);
    expect(container?.env).not.toContainEqual({ name: 'POD_IP', value: 'mine' });
  });

  it('has valid port names for any names of listeners', () => {
    const spec = specOf({
      listeners: [
        { name: 'From_Carriers.of-the-north' },
        { name: 'b--c', port: 5070 },
        { name: '9', port: 5080 },
      ],
      routes: [],
    });
    const names = (podOf(spec).spec.containers[0]?.ports ?? []).map(({ name = '' }) => name);
    for (const name of names) expect(name).toMatch(/^(?=.{1,15}$)[a-z0-9]+(-[a-z0-9]+)*$/);
    expect(new Set(names).size).toBe(7);
  });

  it('prefers another node, and less strongly another zone, unless the spec has its own anti-affinity', () => {
    const terms = podOf(specOf({})).spec.affinity.podAntiAffinity
      .preferredDuringSchedulingIgnoredDuringExecution;
    expect(terms.map(({ podAffinityTerm, weight }) => [podAffinityTerm.topologyKey, weight])).toEqual([
      ['kubernetes.io/hostname', 100],
      ['kubernetes.io/hostname', 10],
      ['topology.kubernetes.io/zone', 50],
    ]);
    expect(podOf(specOf({ podTemplate: { affinity: { podAntiAffinity: {} } } })).spec.affinity).toEqual({
      podAntiAffinity: {},
    });
  });

  it('mounts only the keys of its own cluster, and starts without missing credentials', () => {
    const credentials = { secretName: 'trunk' };
    const spec = specOf({
      targets: [{ name: 'media', addresses: ['10.0.3.10'], credentials }],
    });
    const { volumes, containers } = podOf(spec).spec;
    const secrets = volumes?.flatMap(({ secret }) => secret ?? []);
    const items = [
      { key: 'edge.mesh', path: 'mesh' },
      { key: 'edge.tokens', path: 'tokens' },
    ];
    expect(secrets).toEqual([
      { secretName: 'rehome-keys', items },
      { secretName: 'trunk', optional: true },
    ]);
    const paths = containers[0]?.volumeMounts?.map(({ mountPath }) => mountPath);
    expect(paths).toContain('/etc/rehome/credentials/trunk');
  });
});

describe('blocks that are pasted from a PodSpec', () => {
  const specWith = (podTemplate: object) => podOf(specOf({ podTemplate })).spec;

  it('reach the pod as they are', () => {
    const pasted = {
      nodeSelector: { pool: 'sip' },
      imagePullSecrets: [{ name: 'registry' }],
      dnsConfig: { options: [{ name: 'ndots', value: '1' }] },
      hostAliases: [{ ip: '192.0.2.10', hostnames: ['carrier.example'] }],
    };
    expect(specWith(pasted)).toMatchObject(pasted);
  });

  it('replace no pod if they only respell the spec', () => {
    const [pool, disk] = [{ pool: 'sip' }, { disk: 'ssd' }];
    const own = specOf({
      nodeSelector: { ...pool, ...disk },
      podTemplate: { imagePullSecrets: ['registry'] },
    });
    const pasted = specOf({
      nodeSelector: pool,
      podTemplate: { nodeSelector: disk, imagePullSecrets: [{ name: 'registry' }] },
    });
    expect(restartHash(pasted)).toBe(restartHash(own));
  });

  it('keep the default spreading beside a nodeAffinity', () => {
    const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [] };
    expect(specWith({ affinity: { nodeAffinity } }).affinity).toEqual({
      podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: expect.any(Array) },
      nodeAffinity,
    });
  });

  it.each([
    [{ podTemplate: { affinity: { nodeAfinity: {} } } }, 'podTemplate.affinity.nodeAfinity'],
    [{ podTemplate: { imagePullSecrets: [{ nmae: 'a' }] } }, 'podTemplate.imagePullSecrets[0].nmae'],
    [
      { nodeSelector: { pool: 'a' }, podTemplate: { nodeSelector: { pool: 'b' } } },
      'podTemplate.nodeSelector.pool',
    ],
  ])('are refused at the place of a mistake: %j', (written, path) => {
    expect(() => specOf(written)).toThrow(path);
  });
});
