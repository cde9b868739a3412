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
  const server = { names: [], health: 'up', state: 'up', calls: 1200, why: '', paused: false };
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
  expect(lines.filter((line) => /^edge-2 .* 192.0.2.10$|registered by edge-1$/.test(line))).toHaveLength(2);
  expect(lines.join()).not.toMatch(/shard|epoch|roster|never tried/i);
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

test('--check is critical if no pod is ready, even if no pod lists a problem, and not while one pod is', async () => {
  const cordoned = PODS.map((pod) => report(pod, { ready: false, reason: 'cordoned' }));
  expect((await status(cordoned, '--check'))[0]).toBe('CRITICAL: no pod accepts new calls; cordoned');
  expect((await status([report('edge-0'), ...cordoned.slice(1)], '--check'))[0]).toMatch(/^OK/);
});

test('a dead carrier is one problem with its results', async () => {
  const problems = [
    entry('TargetUnregistered', 'carrier', 'not registered'),
    entry('TargetDown', 'carrier', 'target carrier is down'),
    entry('TargetFailing', 'carrier', 'its calls have failed'),
  ];
  expect((await status(PODS.map((pod) => report(pod, { problems })))).slice(0, 5)).toEqual([
    'Target carrier does not work.',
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
    'No pod takes new calls. Live calls keep their audio, but are not protected.',
    '',
    'CRITICAL: edge-0 and edge-1 are down. There is no quorum.',
  ]);
  expect(lines.join('\n')).toMatch(/^Out of service: 1 of 1 shards/m);
});

test('the first line says that calls cannot be hung up, unless other pods act for the shards of an isolated pod', async () => {
  const problems = [entry('ShardsOutOfService', '', 'shards that no pod acts for: s0'), down('edge-0')];
  const shards = [{ shard: 's0', owner: 'edge-0', epoch: 1, role: 'standby' }];
  const firstLine = async (...reports) => (await status(reports))[0];
  expect(await firstLine(...withoutFirst({ problems, shards }))).toMatch(
    /^Some calls cannot be held or hung up/,
  );
  expect(await firstLine(...withoutFirst({ problems, shards, ready: false }))).toBe(
    'No pod takes new calls. Live calls keep their audio, but some cannot be held or hung up.',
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
  ['PathBroken', 'critical', /^Calls work, but are not all protected/],
  ['PathBroken', 'warning', /^Calls work, and/],
])('with %s as %s, the first line matches %s', async (kind, severity, verdict) => {
  const list = { [severity === 'note' ? 'notes' : 'problems']: [entry(kind, 'x', 'text', { severity })] };
  expect((await status(PODS.map((pod) => report(pod, list))))[0]).toMatch(verdict);
});

const SERVER = { health: 'unprobed', state: 'up', calls: 0, why: '', paused: false };
const serverOf = (target, address, more) => ({ ...SERVER, target, address, names: [address], ...more });
const trafficOf = (target, more) => ({ target, callsPerSecond: 1, failuresPerSecond: 0, ...more });
const lineOf = (lines, start) => lines.find((line) => line.startsWith(start)).split(/  +/);

test('the ASR and the ACD weigh each pod by its calls, and leave out a pod without figures', async () => {
  const figures = [
    { attempts: 90, asr: 0.5, ended: 30, acdSeconds: 100 },
    { attempts: 10, asr: 1, ended: 10, acdSeconds: 200 },
    {},
  ];
  const reports = PODS.map((pod, at) => report(pod, { traffic: [trafficOf('carrier', figures[at])] }));
  expect(lineOf(await status(reports), 'carrier').slice(4, 7)).toEqual(['3.0', '55 %', '2m05s']);
  const text = '3.0 calls/s, ASR 55 %, ACD 2m05s';
  expect((await status(reports, '-o', 'wide')).join('\n')).toContain(text);
  const watched = reports.map((last) => ({ name: last.pod, last, problem: '' }));
  expect(clusterView(watched, '', []).targets[0].traffic).toBe(text);
});

test.each([
  [[], 'not probed'],
  [[0, 1], 'responds'],
  [[1], 'last call failed'],
  [[2, 1, 0], 'calls fail'],
])(
  'a server without a probe, whose last calls at the pods have had %j faults, shows "%s"',
  async (faults, health) => {
    const reports = PODS.map((pod, at) =>
      report(pod, {
        targets: [serverOf('carrier', 'sbc:5060')],
        traffic:
          at < faults.length
            ? [trafficOf('carrier', { servers: [{ name: 'sbc:5060', faults: faults[at] }] })]
            : [],
      }),
    );
    expect(lineOf(await status(reports), 'carrier')[3]).toBe(health);
  },
);

test('a failing target without recent traffic is not shown as not probed', async () => {
  const problems = [entry('TargetFailing', 'carrier', 'its calls have failed')];
  const reports = PODS.map((pod) => report(pod, { problems, targets: [serverOf('carrier', 'sbc:5060')] }));
  expect(lineOf(await status(reports), 'carrier')[3]).toBe('calls fail');
});

const [BEFORE, SINCE, AFTER] = ['00', '01', '02'].map((minute) => `2027-01-06T10:${minute}:00.000Z`);

test.each([
  [{ asr: 0, lost: 9 }, { answeredAt: BEFORE }, 'Calls to it fail.'],
  [{ asr: 0, lost: 9 }, { answeredAt: AFTER }, 'Calls to it fail. Other calls work.'],
  [{ asr: 0, wentOnTo: ['pbx'] }, { answeredAt: AFTER }, 'Its calls go on to pbx.'],
  [{ asr: 0, lost: 2, wentOnTo: ['pbx'] }, {}, 'Its calls go on to pbx, but some have failed.'],
  [{}, { answeredAt: AFTER }, 'Other calls work.'],
])('with %j at a dead target, and %j at another, the first line adds "%s"', async (dead, other, text) => {
  const problems = [entry('TargetDown', 'carrier', 'target carrier is down', { since: SINCE })];
  const traffic = [trafficOf('carrier', dead), trafficOf('pbx', other)];
  const [first] = await status(PODS.map((pod) => report(pod, { problems, traffic })));
  expect(first).toBe(`Target carrier does not work. ${text}`);
});

test('calls do not go on to a target that is down too', async () => {
  const problems = ['carrier', 'pbx'].map((target) => entry('TargetDown', target, 'down'));
  const traffic = [trafficOf('carrier', { asr: 0, wentOnTo: ['pbx'] })];
  const [first] = await status(PODS.map((pod) => report(pod, { problems, traffic })));
  expect(first).toBe('Targets carrier and pbx do not work. Calls to them fail.');
});

test('the calls of a dead pod that have dropped, or have not moved, are counted apart', async () => {
  const problems = [down('edge-0', { count: 20, dropped: 3, unmoved: 1 })];
  expect((await status(withoutFirst({ problems })))[2]).toBe(
    'WARNING: edge-0 is down. Of its calls, 40 have moved, 6 have dropped and 2 have not moved yet.',
  );
});

test.each([
  ['200 targets', (at) => `trunk-${at}`],
  ['one target with 200 servers', () => 'farm'],
])('a sound cluster with %s and three notes fits into 24 lines', async (_, targetOf) => {
  const targets = Array.from({ length: 200 }, (_each, at) =>
    serverOf(targetOf(at), `10.0.0.${at}:5060`, { calls: at, restartsUnnoticed: 'it accepts every request' }),
  );
  const notes = ['a', 'b', 'c'].map((rule) =>
    entry('CallsRefused', rule, 'a scanner calls', { severity: 'note' }),
  );
  const lines = await status(PODS.map((pod) => report(pod, { targets, notes })));
  expect(lines.length).toBeLessThanOrEqual(24);
  expect(lines.join('\n')).toMatch(/^trunk-199 [^]*^Not shown: 19\d targets|^farm +200 servers +19900 /m);
});

test('among 200 targets, an idle one with a fault is shown', async () => {
  const targets = Array.from({ length: 200 }, (_, at) =>
    serverOf(`trunk-${at}`, `10.0.0.${at}:5060`, { calls: at, paused: at === 0 }),
  );
  expect(lineOf(await status(PODS.map((pod) => report(pod, { targets }))), 'trunk-0')[3]).toBe(
    'paused (503)',
  );
});
