import { afterEach, expect, jest, test } from '@jest/globals';
import { awaitDeparture } from '../../../../src/cli/cordon/move-harm.ts';
import { PageError } from '../../../../src/cli/pods/ask-pods.ts';
import { restartProcesses } from '../../../../src/cli/restart/restart-processes.ts';
import { restartSipCluster } from '../../../../src/cli/restart/restart-sip-cluster.ts';

const since = '2027-01-01T00:00:00Z';
const DOWN = { kind: 'TargetDown', severity: 'critical', subject: 'pbx', what: 'pbx is down', since };
const BAD_FILE = { ...DOWN, kind: 'FileUnusable', what: 'accounts.csv is bad' };
const PATH = {
  kind: 'PathBroken',
  severity: 'note',
  subject: '192.0.2.1:5060 of target pbx',
  what: 'no path',
  since,
};
const serverIn = (state) => ({
  targets: [{ target: 'pbx', names: ['192.0.2.1:5060'], reach: [{ state, hasConnected: false }] }],
});
const STEPPED_BACK = { ready: false, reason: 'stepped back', steppedBack: true };

afterEach(() => jest.restoreAllMocks());

/** A console whose pauses take no real time. */
function newContext() {
  let nowMs = 0;
  jest.spyOn(Date, 'now').mockImplementation(() => nowMs);
  const pause = (ms) => Promise.resolve((nowMs += ms));
  return { interrupted: new AbortController().signal, pause, stdout: { write: () => true }, waits: true };
}

/** `statusOf` gets the name of a pod, and the time since its restart; NaN before it. */
async function restartWith(
  statusOf,
  { context = newContext(), isForced = false, witness, check = () => '' } = {},
) {
  const restarts = new Map();
  const pods = ['a', 'b', 'c'].map((pod) => ({
    name: pod,
    isWitness: pod === witness,
    put: async (path) => (path === '/restart' ? restarts.set(pod, Date.now()) : check(pod)),
    read: () => {
      const usual = {
        pod,
        role: 'proxy',
        boot: String(restarts.has(pod)),
        ready: true,
        reason: '',
        shards: [],
        targets: [],
        peers: [],
        problems: [],
        brake: '',
        callsOnConnections: 0,
      };
      const status = { ...usual, ...statusOf(pod, Date.now() - restarts.get(pod)) };
      return Promise.resolve(
        JSON.stringify({ settled: status.ready, unsettledReason: status.reason, ...status }),
      );
    },
  }));
  const error = await restartProcesses(pods, context, isForced).catch(({ message }) => message);
  return [[...restarts.keys()].join(), error];
}

test('no proxy restarts while the last one has an unusable file', async () => {
  expect(await restartWith((pod) => pod === 'c' && { problems: [BAD_FILE] })).toEqual([
    '',
    expect.stringMatching(/^c could not start .*accounts.csv is bad/),
  ]);
});

test.each([false, true])(
  'no proxy restarts if the last one could not start (forced: %s)',
  async (isForced) => {
    const check = (pod) => pod === 'c' && Promise.reject(new PageError(409, 'a table is refused'));
    expect(await restartWith(() => ({}), { check, isForced })).toEqual([
      '',
      'c: a table is refused\nno pod is restarted',
    ]);
  },
);

test.each([
  ['pbx is down', (_, ageMs) => ageMs >= 7000 && { problems: [DOWN] }],
  ['no path', (_, ageMs) => (ageMs >= 7000 ? { notes: [PATH] } : serverIn('reached'))],
  ['mesh stuck', (_, ageMs) => ageMs >= 0 && { settled: false, unsettledReason: 'mesh stuck' }],
  ['stepped back', (_, ageMs) => ageMs >= 0 && STEPPED_BACK],
  ['no accounts', (_, ageMs) => ageMs >= 0 && { ready: false, reason: 'no accounts' }],
])('a restart stops at the first proxy if that says "%s"', async (text, statusOf) => {
  expect(await restartWith(statusOf)).toEqual(['a', expect.stringContaining(`a: ${text}; no further pod`)]);
});

test.each([
  ['a problem from before', (pod) => pod === 'a' && { problems: [DOWN] }],
  ['a problem that all proxies get', () => Date.now() > 3000 && { problems: [DOWN] }],
  ['a pod that had stepped back before', (pod) => pod === 'b' && STEPPED_BACK],
  [
    'a broken path that its pod had yet to find again',
    (pod, ageMs) => pod === 'a' && (ageMs >= 7000 ? { notes: [PATH] } : serverIn('silent')),
  ],
  [
    'a warning',
    (_, ageMs) => ageMs >= 0 && { problems: [{ ...DOWN, kind: 'ServerDown', severity: 'warning' }] },
  ],
  ['a file that was just corrected', () => Date.now() < 10_000 && { problems: [BAD_FILE] }],
])('a restart is not stopped by %s', async (_, statusOf) => {
  expect(await restartWith(statusOf)).toEqual(['a,b,c', undefined]);
});

test('no proxy restarts while another one is unready, except by force', async () => {
  const statusOf = (pod) => pod === 'c' && { ready: false, reason: 'no certificate' };
  expect(await restartWith(statusOf)).toEqual([
    '',
    expect.stringContaining('a may not leave yet (PodsNotReady): c must become ready first (no certificate)'),
  ]);
  expect(await restartWith(statusOf, { isForced: true })).toEqual(['a,b,c', undefined]);
});

test('a restart says at once why it does not begin', async () => {
  const written = [];
  const context = { ...newContext(), stdout: { write: (text) => written.push([Date.now(), text]) } };
  await restartWith((pod) => pod === 'c' && { ready: false, reason: 'no certificate' }, { context });
  expect(written).toEqual([
    [0, expect.stringMatching(/^waiting up to 60 s: a may not leave yet .*no certificate/)],
  ]);
});

test('a witness restarts first', async () => {
  expect(await restartWith((pod) => pod === 'c' && { role: 'witness' })).toEqual(['c,a,b', undefined]);
});

test('a witness whose HTTP port is closed is named, and holds up no proxy', async () => {
  const context = { ...newContext(), stdout: { write: jest.fn() } };
  const statusOf = (pod) => {
    if (pod === 'c') throw new Error('connect ECONNREFUSED');
  };
  expect(await restartWith(statusOf, { context, witness: 'c' })).toEqual(['a,b', undefined]);
  expect(context.stdout.write.mock.calls[0][0]).toMatch(/^c does not answer, .* restart this witness/);
});

test('a forced restart still stops at a proxy that does not come back as it was', async () => {
  const statusOf = (_, ageMs) => ageMs >= 0 && { ready: false, reason: 'no accounts' };
  expect(await restartWith(statusOf, { isForced: true })).toEqual([
    'a',
    expect.stringContaining('a: no accounts'),
  ]);
});

test.each([
  [2, /^6 calls depend on a connection that the restart will close\./],
  [0, /^pod\/a drains/],
])(
  'with %i calls on the connections of each proxy, a restart first prints %s',
  async (callsOnConnections, text) => {
    const context = { ...newContext(), stdout: { write: jest.fn() } };
    await restartWith(() => ({ callsOnConnections }), { context });
    expect(context.stdout.write.mock.calls[0][0]).toMatch(text);
  },
);

test('a cordon that has to wait fails with its reason and its remedy', async () => {
  const waiting = {
    kind: 'DrainWaiting',
    subject: 'a',
    what: 'a may not leave yet (OnlyPath)',
    action: 'Allow b.',
  };
  const status = {
    pod: 'a',
    brake: '',
    reason: '',
    peers: [],
    problems: [],
    dialogs: { confirmed: 0 },
    legs: { away: 0 },
  };
  const podWith = (fields) => [
    { name: 'a', read: () => Promise.resolve(JSON.stringify({ ...status, ...fields })) },
  ];
  const text = /^a may not leave yet \(OnlyPath\)\nAllow b\.\n/;
  await expect(awaitDeparture('a', podWith({ problems: [waiting] }), newContext())).rejects.toThrow(text);
  await expect(
    awaitDeparture('a', podWith({}), newContext(), () => Promise.resolve([waiting])),
  ).rejects.toThrow(text);
  await expect(
    awaitDeparture('a', podWith({ readiness: 'Cordoned' }), newContext()),
  ).resolves.toBeUndefined();
});

function sessionWith(statusOf) {
  const get = () =>
    Promise.resolve({
      metadata: { generation: 1 },
      spec: {},
      status: { observedGeneration: 1, ...statusOf() },
    });
  return { namespace: 'sip', api: { get, list: () => Promise.resolve({ items: [] }), patch: jest.fn(get) } };
}

test('a SipCluster is not restarted while a pod has an unusable file', async () => {
  const session = sessionWith(() => ({ problems: [{ ...BAD_FILE, pods: ['edge-0'] }] }));
  await expect(restartSipCluster(session, 'edge', newContext())).rejects.toThrow('accounts.csv is bad');
  expect(session.api.patch).not.toHaveBeenCalled();
});

test('the restart of a SipCluster outlasts a short halt, and fails at a long one', async () => {
  const done = {
    type: 'UpToDate',
    status: 'True',
    reason: 'AsDesired',
    message: '',
    lastTransitionTime: since,
  };
  const halted = { ...done, status: 'False', reason: 'RolloutHalted', message: 'pbx is down' };
  const haltedFor = (ms) => sessionWith(() => ({ conditions: [Date.now() < ms ? halted : done] }));
  await expect(restartSipCluster(haltedFor(10_000), 'edge', newContext())).resolves.toBeUndefined();
  await expect(restartSipCluster(haltedFor(60_000), 'edge', newContext())).rejects.toThrow('pbx is down');
});
