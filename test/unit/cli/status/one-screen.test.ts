import { afterEach, expect, test } from '@jest/globals';
import { runStatus } from '../../../../src/cli/status/command.ts';
import { clusterView } from '../../../../src/cli/ui/cluster-view.ts';
import { PROBLEM_KINDS } from '../../../../src/schema/reports/problem-kinds.ts';
import { TestCluster } from '../cluster.ts';
import { FakePod } from '../fake-pod.ts';
import { IDLE_POD } from '../idle-pod.ts';

const PODS = ['edge-0', 'edge-1', 'edge-2'];

const entry = (kind, subject, what, more) => ({
  cost: '',
  action: '',
  ...PROBLEM_KINDS[kind],
  kind,
  subject,
  what,
  since: '',
  ...more,
});
const NO_FAILOVER = entry('NoFailover', '', 'a second failure would stop the cluster');
const down = (pod, more) => entry('MemberDown', pod, `${pod} is down`, more);

/** `silent` has the pods that this one does not hear. Each pod owns one shard. */
function report(pod, { silent = [], ...more } = {}) {
  const others = PODS.filter((each) => each !== pod);
  const server = { health: 'up', state: 'up', calls: 1200, why: '', paused: false };
  return {
    ...IDLE_POD,
    pod,
    cluster: 'edge',
    role: 'proxy',
    version: '0.9.0',
    ready: true,
    reason: '',
    roster: { number: 2, majority: 2 },
    httpAddresses: {},
    members: others.map((each) => ({ pod: each, role: 'proxy', alive: !silent.includes(each), voter: true })),
    shards: [
      {
        shard: `of-${pod}`,
        owner: pod,
        epoch: 1,
        role: 'owner',
        acting: true,
        standbys: others,
        standbysInSync: others,
      },
    ],
    dialogs: { early: 0, confirmed: 400 },
    legs: { away: 0 },
    problems: [],
    targets: [
      { ...server, target: 'carrier', address: '198.51.100.100:5060' },
      { ...server, target: 'pbx', address: '192.168.100.100:5060' },
    ],
    traffic: [{ target: 'carrier', callsPerSecond: 12, failuresPerSecond: 2 }],
    targetRegistrations: pod === 'edge-1' ? [{ target: 'carrier', registered: true, why: '' }] : [],
    peers: [{ peer: 'target carrier', results: {} }],
    contacts: [
      {
        listener: 'public',
        transport: 'UDP',
        address: '192.0.2.10:5060',
        state: 'reached',
        holders: ['edge-2'],
      },
    ],
    ...more,
  };
}

const served = [];
afterEach(async () => {
  await Promise.all(served.splice(0).map((pod) => pod.stop()));
});

async function status(reports, ...options) {
  const pods = await Promise.all(reports.map((each) => FakePod.start(200, JSON.stringify(each))));
  served.push(...pods);
  const argv = ['--url', pods.map(({ url }) => url).join(), ...options];
  return (await new TestCluster().run('status', runStatus, argv)).stdout.trimEnd().split('\n');
}

const withoutFirst = (more) => PODS.slice(1).map((pod) => report(pod, { silent: ['edge-0'], ...more }));

test('a sound cluster fits into 24 lines of 100 columns, with its floating address and its registration', async () => {
  const lines = await status(PODS.map((pod) => report(pod)));
  expect(lines[0]).toBe('Calls work, and are protected against the failure of a pod.');
  expect(lines.length).toBeLessThanOrEqual(24);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(100);
  expect(
    lines.filter((line) => /Roster number: 2|^edge-2 .* 192.0.2.10$|registered by edge-1$/.test(line)),
  ).toHaveLength(3);
  expect(lines.join()).not.toMatch(/shard|epoch|never tried/i);
});

test('a dead pod comes before its consequences, also in --check and on the page', async () => {
  const reports = withoutFirst({ problems: [NO_FAILOVER, down('edge-0', { count: 26 })] });
  const verdict = 'Calls work, but are not protected against a further failure.';
  const story = 'edge-0 is down. Its 52 calls have moved. A second failure would stop the cluster.';
  expect((await status(reports)).slice(0, 3)).toEqual([verdict, '', `CRITICAL: ${story}`]);
  expect((await status(reports, '--check'))[0]).toBe(`CRITICAL: ${story}`);
  const view = clusterView(
    reports.map((last) => ({ name: last.pod, last, problem: '' })),
    '',
    [],
  );
  expect(view).toMatchObject({ verdict: { text: verdict }, explained: [{ what: story }] });
});

test('the first line does not wait for the problems to say that a pod is missing', async () => {
  expect((await status(withoutFirst()))[0]).toBe(
    'Calls work, but are not protected against a further failure.',
  );
});

test('a planned replacement is one note', async () => {
  const notes = [NO_FAILOVER, down('edge-0')].map((each) => ({ ...each, severity: 'note' }));
  expect((await status(withoutFirst({ notes }))).slice(0, 4)).toEqual([
    'Calls work, but are not protected while a pod is being replaced.',
    '',
    expect.stringMatching(/^NOTE: edge-0/),
    '',
  ]);
  expect((await status(withoutFirst({ notes }), '--check'))[0]).toBe(
    'OK: no problems; 2 of 3 pods are ready',
  );
});

test('a dead carrier is one problem with its results', async () => {
  const problems = [
    entry('TargetUnregistered', 'carrier', 'not registered'),
    entry('TargetDown', 'carrier', 'target carrier is down'),
    entry('TargetFailing', 'carrier', 'its calls have failed'),
  ];
  expect((await status(PODS.map((pod) => report(pod, { problems })))).slice(0, 5)).toEqual([
    'Target carrier does not work. Other calls work, and are protected against the failure of a pod.',
    '',
    'CRITICAL: target carrier is down',
    '  Result: its calls have failed',
    '  Result: not registered',
  ]);
});

test('without a quorum, the dead pods come first, and the shards that are out of service appear', async () => {
  const problems = [entry('NoMajority', '', 'there is no quorum'), down('edge-0'), down('edge-1')];
  const shards = [{ shard: 's0', owner: 'edge-0', epoch: 1, role: 'none' }];
  const lines = await status([report('edge-2', { silent: PODS, ready: false, problems, shards })]);
  expect(lines.slice(0, 3)).toEqual([
    'No pod is ready for new calls, and live calls are not protected.',
    '',
    'CRITICAL: edge-0 and edge-1 are down. There is no quorum.',
  ]);
  expect(lines.join('\n')).toMatch(/SHARDS OUT OF SERVICE\nedge-0 +s0/);
});

test('the first line says that calls have no owner, unless other pods act for the shards of an isolated pod', async () => {
  const problems = [entry('ShardsOutOfService', '', 'shards that no pod acts for: s0'), down('edge-0')];
  const shards = [{ shard: 's0', owner: 'edge-0', epoch: 1, role: 'standby' }];
  const firstLine = async (...reports) => (await status(reports))[0];
  expect(await firstLine(...withoutFirst({ problems, shards }))).toMatch(/^Some calls have no owner/);
  expect(await firstLine(...withoutFirst({ problems, shards, ready: false }))).toBe(
    'No pod is ready for new calls, and some live calls have no owner.',
  );
  const isolated = report('edge-0', { problems, shards: [{ ...shards[0], shard: 'of-edge-1' }] });
  expect(await firstLine(isolated, ...withoutFirst({}))).toMatch(/^Some calls fail\./);
});

test('a pod that answers the command is not called down', async () => {
  const problems = [entry('NoMajority', '', 'there is no quorum'), down('edge-1'), down('edge-2')];
  const isolated = report('edge-0', { silent: PODS, ready: false, problems });
  const [, , story] = await status([isolated, ...withoutFirst({ problems: [NO_FAILOVER, down('edge-0')] })]);
  expect(story).toMatch(
    /^CRITICAL: edge-0 runs, but is not heard by edge-1, edge-2\..* There is no quorum at edge-0\./,
  );
  expect(story).not.toContain('is down');
});

test.each([
  ['CallsRefused', 'warning', /^Some calls fail\./],
  ['CallsRefused', 'note', /^Calls work, and/],
  ['CdrsDropped', 'critical', /^CDRs are being lost\. Calls work/],
  ['OutputFailing', 'critical', /^CDRs are being lost\. Calls work/],
  ['OutputFailing', 'warning', /^Calls work, and/],
  ['OfALaterRelease', 'critical', /^Some calls may fail\./],
  ['PathBroken', 'critical', /^Calls work, but not all are protected/],
  ['PathBroken', 'warning', /^Calls work, and/],
])('with %s as %s, the first line matches %s', async (kind, severity, verdict) => {
  const list = { [severity === 'note' ? 'notes' : 'problems']: [entry(kind, 'x', 'text', { severity })] };
  expect((await status(PODS.map((pod) => report(pod, list))))[0]).toMatch(verdict);
});
