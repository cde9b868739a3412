import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { runPlan } from '../../../../src/cli/plan/command.ts';
import { SIP_CLUSTERS } from '../../../../src/kube/kinds.ts';
import { TestCluster, type Ran } from '../cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'rehome-plan-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const route = (requestUri: string): object => ({
  from: 'public',
  match: { requestUri },
  to: 'pbx',
  via: 'public',
});
const PBX = { name: 'pbx', addresses: ['192.0.2.9'] };
const SPEC = {
  listeners: [{ name: 'public', sources: ['192.0.2.1', '192.0.2.2'] }],
  routes: [route('+1*'), route('+2*')],
  targets: [PBX],
};

function manifest(changes: object = {}): Record<string, unknown> {
  const spec = { ...SPEC, ...changes };
  return { apiVersion: 'sip.rehome.dev/v1alpha1', kind: 'SipCluster', metadata: { name: 'edge' }, spec };
}

function file(name: string, content: unknown): string {
  writeFileSync(join(folder, name), JSON.stringify(content));
  return join(folder, name);
}

function run(argv: string[], cluster = new TestCluster()): Promise<Ran> {
  return cluster.run('plan', (line, context) => runPlan(line, context, 0), argv);
}

function compare(before: unknown, after: unknown, ...options: string[]): Promise<Ran> {
  return run(['-f', file('new.yaml', after), '--from', file('old.yaml', before), ...options]);
}

/** The rows of the table, with single bars between the cells. */
function rows({ stdout }: Ran): string[] {
  const cells = stdout.split('\n').map((line) => line.split(/ {2,}/));
  return cells
    .filter(({ length }) => length === 3)
    .slice(1)
    .map((row) => row.join('|'));
}

describe('rehome plan --from', () => {
  it.each([
    [{ log: { level: 'debug' } }, 'log.level|applies live|info -> debug'],
    [
      { listeners: [{ name: 'public', sources: ['192.0.2.2'] }] },
      'listeners[public].sources|applies live|removed 192.0.2.1',
    ],
    [{ routes: [route('+1*'), route('+3*')] }, 'routes[1].match.requestUri|applies live|+2* -> +3*'],
    [{ routes: [route('+2*'), route('+1*')] }, 'routes|applies live|reordered'],
    [
      { routes: [route('+0*'), ...SPEC.routes] },
      'routes[0]|applies live|added: {from: public, match: {requestUri: +0*}, to: pbx, via: public}',
    ],
    [{ image: 'rehome:2' }, 'image|replaces pods|rehome:0.10.0 -> rehome:2'],
    [
      { listeners: [{ ...SPEC.listeners[0], port: 5080 }] },
      'listeners[public].port|replaces pods|5060 -> 5080',
    ],
    [{ listeners: [...SPEC.listeners, { name: 'lan', port: 5070 }] }, 'listeners[lan]|replaces pods|added'],
  ])('shows %j as %s', async (change, row) => {
    const ran = await compare(manifest(), manifest(change));
    expect(rows(ran)).toEqual([row]);
    expect(ran.stdout).toContain(row.includes('replaces') ? 'connections are closed' : 'No pod is replaced');
    expect(ran.code).toBe(0);
  });

  it('finds no change in another spelling, or in a default that is written out', async () => {
    const { stdout } = await compare(manifest(), manifest({ sip: { t1: '0.5s' }, log: { level: 'INFO' } }));
    expect(stdout).toContain('SipCluster edge: no changes\n');
  });

  it('replaces pods for a new Secret, but not for one that they mount', async () => {
    const trunk = (name: string): object => ({ ...PBX, name, credentials: { secretName: 'login' } });
    const one = manifest({ targets: [PBX, trunk('a')] });
    expect(rows(await compare(manifest(), one))).toEqual([
      'targets[a]|applies live|added',
      'mount of Secret login|replaces pods|added',
    ]);
    const { stdout } = await compare(one, manifest({ targets: [PBX, trunk('a'), trunk('b')] }), '-o', 'json');
    expect(JSON.parse(stdout)).toMatchObject([{ replacesPods: false, changes: [{ field: 'targets[b]' }] }]);
  });

  it('refuses a change that the operator would reject', async () => {
    const { code, stderr } = await compare(manifest(), manifest({ shards: 6 }));
    expect([code, stderr]).toEqual([2, expect.stringContaining('spec.shards')]);
  });
});

describe('rehome plan --live', () => {
  async function planLive(pod: object): Promise<Ran> {
    const cluster = new TestCluster();
    const object = { ...manifest(), metadata: { name: 'edge', namespace: 'voice' } };
    await cluster.api.create(SIP_CLUSTERS, object);
    const conditions = [
      {
        type: 'Applied',
        status: 'True',
        reason: 'AsDesired',
        message: '',
        observedGeneration: 1,
        lastTransitionTime: '2026-11-24T12:00:00Z',
      },
    ];
    const status = { specInForce: { generation: 1, json: JSON.stringify(SPEC) }, pods: [pod], conditions };
    await cluster.api.apply(
      SIP_CLUSTERS,
      { ...object, status },
      { fieldManager: 'test', subresource: 'status' },
    );
    return run(
      ['-f', file('live.yaml', manifest({ log: { level: 'warn' } })), '--live', '-n', 'voice'],
      cluster,
    );
  }

  it('compares with the spec in force', async () => {
    const ran = await planLive({ name: 'edge-0' });
    expect(rows(ran)).toEqual(['log.level|applies live|info -> warn']);
    expect(ran.stdout).toContain('No pod is replaced');
  });

  it('names the pods that are too old to take settings', async () => {
    const { stdout } = await planLive({ name: 'edge-0', fixedSettings: true });
    expect(stdout).toContain('cannot take settings while they run, and are replaced: edge-0.');
  });

  it('says that a cluster is new', async () => {
    expect((await run(['-f', file('live.yaml', manifest()), '--live'])).stdout).toContain('it is new');
  });
});

describe('rehome plan with config files', () => {
  const CONFIG = {
    cluster: 'edge',
    pod: 'a',
    dataDir: folder,
    roster: { members: [{ pod: 'a', mesh: '127.0.0.1:7946' }] },
    mesh: { keys: [{ id: 'k', secret: 'the first of two long secrets' }] },
    listeners: [{ name: 'public', bind: '127.0.0.1' }],
  };

  it('tells a reload from a restart, and shows no secret', async () => {
    const http = { bind: '127.0.0.1:9091', token: 'the second of two long secrets' };
    const ran = await compare(CONFIG, { ...CONFIG, http, bans: { duration: '1h' } });
    expect(rows(ran)).toEqual([
      'http.bind|needs a restart|127.0.0.1:9090 -> 127.0.0.1:9091',
      'http.token|applies live|changed',
      'bans.duration|applies live|5m -> 1h',
    ]);
    expect(ran.stdout).toContain('SIGHUP');
  });

  it('reports the problems of a file, also without an earlier one', async () => {
    const invalid = await compare(CONFIG, { ...CONFIG, log: { level: 'loud' } });
    expect([invalid.code, invalid.stderr]).toEqual([2, expect.stringContaining('log.level')]);
    expect((await run(['-f', file('one.yaml', CONFIG)])).stdout).toContain('no problems');
  });
});

describe('rehome plan for a cluster on the addresses of its nodes', () => {
  const listeners = [{ ...SPEC.listeners[0], advertise: { from: 'HostIP' } }];
  const onNodes = (changes: object = {}) => manifest({ hostNetwork: true, listeners, ...changes });
  const nodes = [1, 2, 3].map((number) => ({ name: `n${number}`, addresses: [`10.1.0.${number}`] }));
  const status = { specInForce: { generation: 1, json: JSON.stringify(onNodes().spec) }, nodes };

  it.each([
    [{ replicas: 2 }, 'that came last are given up: 10.1.0.3 (node n3). The Event NodeForgotten'],
    [{ replicas: 4 }, 'add addresses of further nodes. The Event NodeRemembered'],
    [{ nodeSelector: { pool: 'sip' } }, 'If the spec no longer allows a node'],
    [{ hostNetwork: false, listeners: SPEC.listeners }, 'The addresses of all nodes are given up'],
  ])('says what %j does to them', async (changes, sentence) => {
    expect((await run(['-f', file('edited.yaml', { ...onNodes(changes), status })])).stdout).toContain(
      sentence,
    );
  });

  it('names the node that a new selector excludes, if it knows the nodes', async () => {
    const items = nodes.map(({ name }) => ({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name, labels: { pool: name === 'n2' ? 'web' : 'sip' } },
      spec: {},
    }));
    const edited = { ...onNodes({ podTemplate: { nodeSelector: { pool: 'sip' } } }), status };
    const { stdout } = await run(['-f', file('all.yaml', { kind: 'List', items: [edited, ...items] })]);
    expect(stdout).toContain('The spec no longer allows 10.1.0.2 (node n2), so');
  });

  it('says nothing about addresses for a rollout, or for a cluster with pod addresses', async () => {
    const outputs = [
      await compare(onNodes(), onNodes({ image: 'rehome:next' })),
      await compare(manifest(), manifest({ replicas: 2 })),
    ];
    for (const { stdout } of outputs) expect(stdout).not.toContain('address');
  });

  it('takes the output of kubectl get, and shows no steps for it', async () => {
    const path = file('got.yaml', {
      ...onNodes(),
      status: { ...status, pods: [{ name: 'edge-0', uid: 'a' }] },
    });
    expect(await run(['-f', path])).toMatchObject({
      code: 0,
      stdout: `SipCluster edge: no changes\n${path}: no problems\n`,
    });
  });

  it('says how to render the values of the chart', async () => {
    const { stderr } = await run(['-f', 'examples/helm-values.yaml']);
    expect(stderr).toContain(
      'helm/rehome-cluster -n NAMESPACE --no-hooks -f examples/helm-values.yaml | rehome plan -f -',
    );
  });
});
