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
