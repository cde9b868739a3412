import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { PodDetails, ShardStatus } from '../../../../src/schema/reports/pod-report.ts';
import { runStatus } from '../../../../src/cli/status/command.ts';
import { PODS } from '../../../../src/kube/kinds.ts';
import { TestCluster, type Ran } from '../cluster.ts';
import { FakePod } from '../fake-pod.ts';
import { IDLE_POD } from '../idle-pod.ts';

function run(argv: readonly string[]): Promise<Ran> {
  return new TestCluster().run('status', runStatus, argv);
}

const pods: FakePod[] = [];
afterEach(async () => {
  await Promise.all(pods.splice(0).map((pod) => pod.stop()));
});

async function serve(status: number, body: string): Promise<string> {
  const pod = await FakePod.start(status, body);
  pods.push(pod);
  return pod.url;
}

function shard(changes: Partial<ShardStatus>): ShardStatus {
  return {
    shard: 'edge-00',
    owner: 'edge-0',
    epoch: 3,
    role: 'owner',
    acting: true,
    inSync: true,
    standbys: ['edge-1', 'edge-2'],
    standbysInSync: ['edge-1'],
    copies: 0,
    ...changes,
  };
}

function report(pod: string, changes: Partial<PodDetails> = {}): PodDetails {
  return {
    ...IDLE_POD,
    pod,
    cluster: 'edge',
    boot: 'b',
    roster: { number: 1, majority: 2, conflict: false },
    members: [
      { pod: 'edge-1', role: 'proxy', alive: true, linked: true, voter: true },
      { pod: 'edge-2', role: 'proxy', alive: false, linked: false, voter: true },
    ],
    shards: [],
    dialogs: { early: 2, confirmed: 41 },
    legs: { home: 80, away: 6 },
    transactions: 0,
    timers: 0,
    heldMessages: 0,
    targets: [],
    ...changes,
  };
}

function cellsBesidePods(rows: string[]): string[][] {
  return rows.filter((row) => !/^$|^POD +ROLE|^\S+ +proxy /.test(row)).map((row) => row.split(/ {2,}/));
}

describe('rehome status', () => {
  test('prints pods and shards with -o wide', async () => {
    const url = await serve(200, JSON.stringify(report('edge-0', { shards: [shard({})] })));
    const ran = await run(['--url', url, '-o', 'wide']);
    expect(ran).toMatchObject({ code: 0, stderr: expect.stringContaining('edge-1: was not asked') });
    expect(ran.stdout.split('\n')).toEqual([
      expect.stringMatching(/^Calls work, but are not protected/),
      '',
      'Calls: 41 answered, 2 ringing, not counting edge-1, edge-2. Pods: 1 of 3 ready, 1 unknown.',
      expect.stringContaining('may still send to their former pod: 6'),
      '',
      'POD     ROLE   READY    ANSWERED  RINGING  TO RE-INVITE  SHARDS  OTHER PODS UP  VERSION  REASON',
      'edge-0  proxy  yes      41        2        6             1       1 of 2         0.9.0',
      expect.stringMatching(/^edge-1 +proxy +unknown +was not asked/),
      expect.stringMatching(/^edge-2 +proxy +down /),
      '',
      'SHARD    POD     EPOCH  IN SERVICE  REPLICAS ON',
      'edge-00  edge-0  3      yes         edge-1, (edge-2)',
      expect.stringContaining('A shard is'),
      '',
    ]);
  });

  test('prints the state of the highest epoch, preferably by its owner', async () => {
    const stale = await serve(200, JSON.stringify(report('edge-0', { shards: [shard({})] })));
    const bystander = await serve(
      200,
      JSON.stringify(
        report('edge-2', { shards: [shard({ owner: 'edge-1', epoch: 4, role: 'standby', acting: false })] }),
      ),
    );
    const owner = await serve(
      200,
      JSON.stringify(
        report('edge-1', {
          shards: [shard({ owner: 'edge-1', epoch: 4, standbys: [], standbysInSync: [] })],
        }),
      ),
    );
    const all = await run(['--url', `${stale},${bystander}`, '--url', owner, '-o', 'wide']);
    expect(all.stdout).toMatch(/^edge-00 {2}edge-1 {2}4 {6}yes$/m);
    const without = await run(['--url', `${stale},${bystander}`, '-o', 'wide']);
    expect(without.stdout).toMatch(/^edge-00 {2}edge-1 {2}4 {6}not asked +not asked$/m);
  });

  test('finds the witness, but does not fail if its HTTP port is closed', async () => {
    const witness = await FakePod.start(
      200,
      JSON.stringify(report('edge-w', { role: 'witness', members: [], problems: [] })),
    );
    const members = [{ pod: 'edge-w', role: 'witness', alive: true, linked: true, voter: true }];
    const httpAddresses = { 'edge-w': new URL(witness.url).host };
    const url = await serve(200, JSON.stringify(report('edge-0', { members, httpAddresses, problems: [] })));
    const found = await run(['--url', url]).finally(() => witness.stop());
    expect(found.stdout).toMatch(/^edge-w +witness +yes /m);
    expect(await run(['--url', url])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^edge-w +witness +unknown /m),
    });
  });

  test('prints why a pod is not ready', async () => {
    const url = await serve(200, JSON.stringify(report('edge-0', { ready: false, reason: 'isolated' })));
    expect((await run(['--url', url])).stdout).toMatch(/ no .* isolated$/m);
  });

  test('prints the reports of the pods with -o json', async () => {
    const body = report('edge-0');
    const url = await serve(200, JSON.stringify(body));
    const ran = await run(['--url', url, '-o', 'json']);
    expect(JSON.parse(ran.stdout)).toEqual([body]);
  });

  test('fails if a pod does not answer, but prints the others', async () => {
    const gone = await FakePod.start(200, '');
    const closed = gone.url;
    await gone.stop();
    const url = await serve(200, JSON.stringify(report('edge-0')));
    const ran = await run(['--url', `${closed},${url}`]);
    expect(ran.code).toBe(1);
    expect(ran.stderr).toContain(`${closed}: connect ECONNREFUSED`);
    expect(ran.stdout).toContain('edge-0');
  });

  test.each([
    [500, 'internal error', 'HTTP 500 internal error'],
    [200, '<html>', 'the answer is not JSON'],
  ])('fails if a pod answers %i %s', async (status, body, message) => {
    const ran = await run(['--url', await serve(status, body)]);
    expect(ran).toMatchObject({ code: 1, stdout: '' });
    expect(ran.stderr).toContain(message);
  });

  test('takes a URL without a scheme', async () => {
    const url = await serve(200, JSON.stringify(report('edge-0')));
    expect(await run(['--url', url.replace('http://', '')])).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('edge-1: was not asked'),
    });
  });

  test.each(['ftp://127.0.0.1:9090', '127.0.0.1:99999'])('refuses the URL %s', async (url) => {
    const { code, stderr } = await run(['--url', url]);
    expect(code).toBe(2);
    expect(stderr).toContain(`not a URL: ${url}; write it as HOST:PORT or http://HOST:PORT`);
  });

  describe('without --url', () => {
    const pod = (name: string, cluster: string): string => `
{ apiVersion: v1, kind: Pod, metadata: { name: ${name}, labels: { sip.rehome.dev/cluster: ${cluster} } }, spec: { containers: [] } }
---`;
    let cluster: TestCluster;
    beforeEach(async () => {
      cluster = new TestCluster();
      await cluster.apply(`${pod('edge-10', 'edge')}${pod('edge-2', 'edge')}${pod('core-0', 'core')}`);
      for (const name of ['edge-10', 'edge-2', 'core-0']) {
        const patch = [{ op: 'add', path: '/status', value: { podIP: '10.0.0.1' } }] as const;
        await cluster.api.patch(PODS, { namespace: 'default', name }, patch, { subresource: 'status' });
        cluster.pages.set(`${name}:9090/debug/status`, JSON.stringify(report(`${name}.0a1b2c3d`)));
      }
    });

    test('asks the proxies of the namespace through the API server, and names them as kubectl does', async () => {
      const { stdout, code } = await cluster.run('status', runStatus, []);
      expect(code).toBe(0);
      expect(stdout.match(/^\S+-\d+(?= )/gm)).toEqual(['core-0', 'edge-2', 'edge-10']);
    });

    test('asks those of one SipCluster', async () => {
      const { stdout } = await cluster.run('status', runStatus, ['core']);
      expect(stdout.match(/^\S+-\d+(?= +proxy +yes)/gm)).toEqual(['core-0']);
      const none = await cluster.run('status', runStatus, ['nix']);
      expect(none).toEqual({ code: 0, stdout: '', stderr: 'No proxies found.\n' });
    });

    test('prints the state again with --watch whenever it has changed, until Ctrl-C', async () => {
      let rounds = 0;
      cluster.onPause = () => {
        rounds += 1;
        if (rounds === 2) cluster.pages.delete('core-0:9090/debug/status');
        if (rounds === 4) cluster.interrupt();
      };
      const { code, stdout } = await cluster.run('status', runStatus, ['core', '--watch']);
      expect(code).toBe(0);
      expect(stdout).toMatch(/\nCalls: [^]*\n\ncore-0: error trying to reach the pod\n$/);
      expect(stdout.match(/^core-0/gm)).toHaveLength(2);
    });
  });
});

test('rehome status lists failed registrations and TLS handshakes, each cause once', async () => {
  const why = 'its certificate has expired';
  const status = report('edge-0', {
    targetRegistrations: [
      { target: 'carrier', registered: false, why: `TLS to 192.0.2.1:5061 fails: ${why}` },
      { target: 'second', registered: true, why: '' },
    ],
    tlsFailures: [
      { target: 'carrier', address: '192.0.2.1:5061', why },
      { target: 'pbx', address: '192.0.2.2:5061', why },
    ],
  });
  const { stdout } = await run(['--url', await serve(200, JSON.stringify(status)), '-o', 'wide']);
  const rows = stdout.slice(stdout.indexOf('TARGET')).trim().split('\n');
  expect(cellsBesidePods(rows)).toEqual([
    ['TARGET', 'POD', 'PROBLEM'],
    ['carrier', 'edge-0', `not registered: TLS to 192.0.2.1:5061 fails: ${why}`],
    ['pbx', 'edge-0', `TLS to 192.0.2.2:5061 fails: ${why}`],
  ]);
});

test('rehome status shows targets, registrations and relays, and names the pods where they disagree', async () => {
  const carrier = {
    target: 'carrier',
    address: '192.0.2.1:5060',
    health: 'up',
    state: 'up',
    calls: 7,
    why: '',
    paused: false,
  } as const;
  const pbx = { ...carrier, target: 'pbx', health: 'unprobed', paused: true } as const;
  const agent = { ...carrier, target: 'agents', state: 'draining', drains: 'cordoned' } as const;
  const mediaRelays = [{ target: 'relays', address: '192.0.2.7:2223', up: true }];
  const reports = [
    report('edge-0', {
      targets: [carrier, pbx, agent],
      mediaRelays,
      targetRegistrations: [{ target: 'carrier', registered: true, why: '' }],
    }),
    report('edge-1', {
      targets: [{ ...carrier, health: 'down', state: 'unready', why: 'no answer' }, pbx, agent],
      mediaRelays,
    }),
    report('edge-2'),
  ];
  const urls = await Promise.all(reports.map((each) => serve(200, JSON.stringify(each))));
  const { code, stdout } = await run(['--url', urls.join(','), '-o', 'wide']);
  expect(code).toBe(0);
  const rows = stdout.slice(stdout.indexOf('TARGET')).trim().split(/\n+/);
  expect(cellsBesidePods(rows)).toEqual([
    ['TARGET', 'ADDRESS', 'CALLS', 'HEALTH', 'REGISTRATION'],
    [
      'carrier',
      '192.0.2.1:5060',
      '7',
      'up for edge-0; unready (no answer) for edge-1',
      'registered by edge-0',
    ],
    ['pbx', '192.0.2.1:5060', '7', 'paused (503)'],
    ['agents', '192.0.2.1:5060', '7', 'draining (cordoned)'],
    ['MEDIA RELAYS', 'ADDRESS', 'HEALTH'],
    ['relays', '192.0.2.7:2223', 'up'],
  ]);
});

test('a note is shown after the verdict, and leaves the exit code of --check at 0', async () => {
  const texts = { what: 'a scanner calls', cost: 'None.', action: 'Nothing.', since: '' };
  const notes = [{ kind: 'CallsRefused', severity: 'note', subject: 'no_route', ...texts }];
  const url = await serve(200, JSON.stringify(report('edge-0', { members: [], problems: [], notes })));
  expect(await run(['--url', url, '--check'])).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^OK: no problems.*\nNOTE: a scanner calls/),
  });
  expect(JSON.parse((await run(['--url', url, '--check', '-o', 'json'])).stdout)).toEqual([]);
  expect((await run(['--url', url])).stdout).toMatch(/^Calls work.*\n\nNOTE: a scanner calls.*\n\n/);
});
