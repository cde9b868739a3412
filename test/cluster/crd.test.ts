import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { KubeObject } from '../../src/schema/resources/object-type.ts';
import type { Condition } from '../../src/schema/status/status-schema.ts';
import { MAX_EPOCH } from '../../src/common/epoch.ts';
import { ChartApi } from './chart-api.ts';
import { outputOf, type Ended, untilCrdsEstablished } from './chart-tools.ts';
import { fullShardSpec, fullSpec } from './full-spec.ts';

const START_MS = 120_000;
const STEP_MS = 60_000;
const api = new ChartApi();
/** The first `kubectl apply -f crds`. It stores the whole definition in an annotation, whose length is limited. */
let created: Ended | undefined;

const kubectl = (...args: string[]): Promise<string> => outputOf(api.kubectl(args));
const apply = (object: unknown, ...args: string[]): Promise<Ended> =>
  api.kubectl(['apply', '-f', '-', ...args], JSON.stringify(object));

function object(kind: string, name: string, spec: unknown): KubeObject & { spec: unknown } {
  return { apiVersion: 'sip.rehome.dev/v1alpha1', kind, metadata: { name }, spec };
}

const cluster = (name: string, spec: unknown = fullSpec(name)): object => object('SipCluster', name, spec);
const shard = (name: string, spec: unknown = fullShardSpec()): object => object('DialogShard', name, spec);

async function read<T>(kind: string, name: string): Promise<T> {
  return JSON.parse(await kubectl('get', kind, name, '-o', 'json')) as T;
}

/** Writes `status` as the operator does. */
function writeStatus(kind: string, name: string, status: unknown): Promise<Ended> {
  const patch = JSON.stringify({ status });
  return api.kubectl(['patch', kind, name, '--subresource=status', '--type=merge', '-p', patch]);
}

beforeAll(async () => {
  await api.start();
  created = await api.kubectl(['apply', '-f', 'crds']);
  await untilCrdsEstablished((args) => api.kubectl(args));
}, START_MS);
afterAll(() => api.stop());

test(
  'both definitions are accepted without a warning, and can be applied again',
  async () => {
    expect(created).toMatchObject({ code: 0, stderr: '' });
    const { code, stdout, stderr } = await api.kubectl(['apply', '-f', 'crds']);
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout.trim().split('\n')).toEqual([
      'customresourcedefinition.apiextensions.k8s.io/dialogshards.sip.rehome.dev unchanged',
      'customresourcedefinition.apiextensions.k8s.io/sipclusters.sip.rehome.dev unchanged',
    ]);
    for (const name of ['sipclusters', 'dialogshards']) {
      const { status } = await read<{ status: { conditions: Condition[] } }>('crd', `${name}.sip.rehome.dev`);
      const seen = status.conditions.map((each) => `${each.type} ${each.status}`).sort();
      expect(seen).toEqual(['Established True', 'NamesAccepted True']);
    }
  },
  STEP_MS,
);

test(
  'the API server fills in the defaults of a new object',
  async () => {
    await outputOf(apply(cluster('defaults', { listeners: [{ name: 'public' }] })));
    const { spec } = await read<{ spec: Record<string, unknown> }>('sipc', 'defaults');
    expect(spec).toMatchObject({
      replicas: 3,
      shards: 12,
      deletionWait: '30s',
      hostNetwork: false,
      routes: [],
      targets: [],
      listeners: [{ name: 'public', transports: ['UDP'], port: 5060, advertise: { from: 'PodIP' } }],
      rehoming: { method: 'Reinvite', perPeer: { maxInFlight: 200 } },
      service: { enabled: true, type: 'ClusterIP', externalTrafficPolicy: 'Local' },
      drain: { taints: expect.arrayContaining(['karpenter.sh/disrupted']) },
    });
    await outputOf(apply(shard('a', { clusterRef: 'defaults' })));
    expect((await read<{ spec: unknown }>('dsh', 'a')).spec).toEqual({
      clusterRef: 'defaults',
      group: '',
      preferredPods: [],
    });
  },
  STEP_MS,
);

test(
  'the names of clusters and shards are checked',
  async () => {
    for (const name of ['a.b', '3com', 'a'.repeat(49)])
      expect((await apply(cluster(name))).stderr).toContain(
        'the name must have at most 48 lower-case letters',
      );
  },
  STEP_MS,
);

test(
  'advertise.map must have entries for the pods of the cluster',
  async () => {
    const map = { 'edge-0': '192.0.2.1', 'edge-1': '192.0.2.2' };
    const listeners = [{ name: 'public', advertise: { from: 'Map', map } }];
    await outputOf(apply(cluster('edge', { replicas: 2, listeners })));
    const other = await apply(cluster('core', { replicas: 2, listeners }));
    expect(other.stderr).toContain('advertise.map needs an entry for every pod, by its name');
    const third = await api.kubectl(['scale', 'sipcluster', 'edge', '--replicas=3']);
    expect(third.stderr).toContain('advertise.map needs an entry for every pod');
  },
  STEP_MS,
);

test(
  'a cluster keeps its site, and names only sites that have a voter',
  async () => {
    const voters = ['fra', 'ams', 'par'].map((site) => ({ site, mesh: `${site}.example:7946` }));
    const listeners = [{ name: 'public' }];
    const withSites = (name: string, sites: object): object =>
      cluster(name, { listeners, sites: { self: 'fra', voters, keysSecretName: 'keys', ...sites } });
    await outputOf(apply(withSites('joined', {})));
    await outputOf(apply(withSites('joined', { drainTo: 'ams' })));
    await outputOf(apply(cluster('alone', { listeners })));
    for (const changed of [
      withSites('joined', { self: 'ams' }),
      cluster('joined', { listeners }),
      withSites('alone', {}),
    ])
      expect((await apply(changed)).stderr).toContain('cannot join, leave or change its site');
    expect((await apply(withSites('typo', { self: 'fr' }))).stderr).toContain(
      'self must be the site of a voter',
    );
    for (const drainTo of ['fra', 'lon'])
      expect((await apply(withSites('joined', { drainTo }))).stderr).toContain(
        'drainTo must be the site of a voter',
      );
  },
  STEP_MS,
);

test(
  'rejects fewer shards, another clusterRef, a long name of a DialogShard and a repeated preferred pod',
  async () => {
    await outputOf(apply(cluster('grown')));
    const fewer = await apply(cluster('grown', { ...fullSpec('grown'), shards: 11 }));
    expect(fewer.stderr).toContain('shards can only grow');
    await outputOf(apply(cluster('grown', { ...fullSpec('grown'), shards: 13 })));
    await outputOf(apply(shard('kept')));
    const moved = await apply(shard('kept', { ...fullShardSpec(), clusterRef: 'other' }));
    expect(moved.stderr).toContain('clusterRef cannot be changed: create another DialogShard');
    const long = await apply(shard('x'.repeat(64)));
    expect(long.stderr).toContain('the name must have at most 63 characters');
    const twice = await apply(shard('twice', { ...fullShardSpec(), preferredPods: ['a', 'b', 'a'] }));
    expect(twice.stderr).toContain('preferredPods: a pod can be listed only once');
  },
  STEP_MS,
);

test(
  'kubectl can scale a cluster below its replication.factor, but not above its shards',
  async () => {
    await outputOf(apply(cluster('scaled')));
    await outputOf(writeStatus('sipc', 'scaled', { replicas: 3, selector: 'sip.rehome.dev/cluster=scaled' }));
    const scale = [
      'get',
      '--raw',
      '/apis/sip.rehome.dev/v1alpha1/namespaces/default/sipclusters/scaled/scale',
    ];
    const { spec, status } = JSON.parse(await kubectl(...scale)) as { spec: unknown; status: unknown };
    expect({ spec, status }).toEqual({
      spec: { replicas: 3 },
      status: { replicas: 3, selector: 'sip.rehome.dev/cluster=scaled' },
    });
    await kubectl('scale', 'sipcluster', 'scaled', '--replicas=2');
    expect((await read<{ spec: { replicas: number } }>('sipc', 'scaled')).spec.replicas).toBe(2);
    const raised = await api.kubectl([
      'patch',
      'sipc',
      'scaled',
      '--type=merge',
      '-p',
      '{"spec":{"replication":{"factor":3}}}',
    ]);
    expect(raised.stderr).toContain('replication.factor must be below replicas');
    const tooMany = await api.kubectl(['scale', 'sipcluster', 'scaled', '--replicas=13']);
    expect(tooMany.stderr).toContain('replicas must be at most shards');
  },
  STEP_MS,
);

test(
  'the status is written separately from the spec, and its epochs cannot decrease',
  async () => {
    await outputOf(apply(shard('epochs')));
    await outputOf(writeStatus('dsh', 'epochs', { epoch: 7, vote: { epoch: 7 } }));
    expect((await writeStatus('dsh', 'epochs', { epoch: 6 })).stderr).toContain('epoch cannot decrease');
    const vote = await writeStatus('dsh', 'epochs', { vote: { epoch: 6 } });
    expect(vote.stderr).toContain('the epoch of a vote cannot decrease');
    for (const epoch of [MAX_EPOCH + 1, Number.MAX_SAFE_INTEGER])
      expect((await writeStatus('dsh', 'epochs', { epoch })).stderr).toContain(
        `less than or equal to ${MAX_EPOCH}`,
      );
    await outputOf(writeStatus('dsh', 'epochs', { epoch: 8 }));
    // A write of the spec does not change the status.
    await outputOf(apply({ ...shard('epochs'), status: { epoch: 1 } }));
    const { status, metadata } = await read<KubeObject & { status: unknown }>('dsh', 'epochs');
    expect([status, metadata.generation]).toEqual([{ epoch: 8, vote: { epoch: 7 } }, 1]);
  },
  STEP_MS,
);

test(
  'two field managers can each apply a listener',
  async () => {
    const listener = (name: string, port: number): unknown => ({ name, port });
    for (const [manager, each] of [
      ['one', listener('public', 5060)],
      ['two', listener('internal', 5070)],
    ] as const)
      await outputOf(
        apply(cluster('shared', { listeners: [each] }), '--server-side', `--field-manager=${manager}`),
      );
    const { spec } = await read<{ spec: { listeners: { name: string }[] } }>('sipc', 'shared');
    expect(spec.listeners.map(({ name }) => name)).toEqual(['public', 'internal']);
    const theirs = apply(
      cluster('shared', { listeners: [listener('public', 5062)] }),
      '--server-side',
      '--field-manager=two',
    );
    expect((await theirs).stderr).toContain('conflict with "one"');
  },
  STEP_MS,
);

test(
  'kubectl get shows the most important fields',
  async () => {
    await outputOf(apply(cluster('shown')));
    await outputOf(writeStatus('sipc', 'shown', { phase: 'Ready', readyReplicas: 2, dialogs: 42 }));
    await outputOf(apply(shard('shown')));
    const lastMove = { cause: 'PodDied' };
    await outputOf(
      writeStatus('dsh', 'shown', { owner: 'c-0', epoch: 4, standbys: ['c-1'], dialogs: 9, lastMove }),
    );
    const cells = async (...args: string[]): Promise<string[][]> =>
      (await kubectl('get', ...args))
        .trim()
        .split('\n')
        .map((line) => line.split(/ {2,}/));
    const clusters = await cells('sipc', 'shown');
    expect(clusters[0]).toEqual([
      'NAME',
      'READY',
      'PODS',
      'DIALOGS',
      'PHASE',
      'PROTECTED',
      'HEALTHY',
      'VERSION',
      'REASON',
      'AGE',
    ]);
    expect(clusters[1]?.slice(0, 5)).toEqual(['shown', '2', '3', '42', 'Ready']);
    const shards = await cells('dsh', 'shown');
    expect(shards[0]).toEqual(['NAME', 'OWNER', 'EPOCH', 'STANDBYS', 'DIALOGS', 'LAST MOVE', 'AGE']);
    expect(shards[1]?.slice(0, 6)).toEqual(['shown', 'c-0', '4', '["c-1"]', '9', 'PodDied']);
    expect((await cells('sipc', '-o', 'wide'))[0]).toEqual(
      expect.arrayContaining(['SHARDS', 'ACCEPTED', 'APPLIED', 'UPTODATE']),
    );
    // Both kinds are in the category.
    expect(await kubectl('get', 'rehome')).toMatch(
      /sipcluster\S+\/shown[\s\S]*dialogshard\S+\/shown|dialogshard\S+\/shown[\s\S]*sipcluster\S+\/shown/,
    );
  },
  STEP_MS,
);

test(
  'kubectl explain shows the documentation of a field',
  async () => {
    const text = (await kubectl('explain', 'sipcluster.spec.rehoming')).replaceAll(/\s+/g, ' ');
    expect(text).toContain('How endpoints learn their new address');
    expect(text).toContain('a re-INVITE with the last SDP, which every phone supports');
    expect(text).toContain('Values: Reinvite, Update, Auto');
    const all = await kubectl('explain', 'sipcluster', '--recursive');
    expect(all).toContain('trustReset\t<boolean>');
    expect((await kubectl('explain', 'dialogshard.status.epoch')).replaceAll(/\s+/g, ' ')).toContain(
      'Each new owner has a higher epoch',
    );
  },
  STEP_MS,
);
