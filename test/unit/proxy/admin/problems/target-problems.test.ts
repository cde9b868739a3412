import { expect, test } from '@jest/globals';
import { clusterProblems } from '../../../../../src/proxy/admin/problems/cluster-problems.ts';
import { ProblemList } from '../../../../../src/proxy/admin/problems/problem-list.ts';
import { targetProblems } from '../../../../../src/proxy/admin/problems/target-problems.ts';
import { CallWorld } from '../../../../sim/calls/call-world.ts';

async function watched() {
  const world = new CallWorld(1, 1, {}, { forPhones: { sources: ['192.0.2.1'] } });
  await world.run(4_000);
  const { pod } = world.proxy('A');
  const problems = new ProblemList(pod.runtime);
  problems.watch(clusterProblems(pod), () =>
    targetProblems({ ...pod, targetTls: { failures: { reports: [] } } }),
  );
  problems.start();
  const call = async (statuses, pauseMs) => {
    for (const status of statuses) {
      world.call('A', { status });
      await world.run(pauseMs);
    }
    return problems.last;
  };
  return { call, world, problems };
}

test.each([403, 500, 503])('a target that answers %d to one call a minute is a problem', async (status) => {
  const { call } = await watched();
  expect(await call([status, status], 60_000)).toEqual([]);
  const [first] = await call([status], 60_000);
  expect(first).toMatchObject({ kind: 'TargetFailing', what: expect.stringContaining('3 of its last 3') });
  expect(await call([status], 30_000)).toMatchObject([{ since: first.since }]);
  expect(await call([200, 200, 200, 200], 5_000)).toEqual([]);
});

test('busy and unknown subscribers are no problem of their target', async () => {
  const { call } = await watched();
  expect(await call([486, 404, 480, 603, 486, 404], 5_000)).toEqual([]);
});

test('a list has a limit for each kind, waits for what may pass, and puts the worst first', async () => {
  const { problems, world } = await watched();
  const many = Array.from({ length: 50 }, (_, index) => ({
    kind: 'ServerDown',
    subject: `s${index}`,
    what: 'a\nb',
  }));
  problems.watch(() => [...many, { kind: 'NoCopy', what: 'none' }]);
  await world.run(3_000);
  expect(problems.last.map(({ kind }) => kind)).toEqual(Array(10).fill('ServerDown'));
  expect(problems.last[0].what).not.toContain('\n');
  await world.run(6_000);
  expect(problems.last[0].kind).toBe('NoCopy');
});

function problemsWith({ failures = [], relays = [], servers = [] }) {
  return targetProblems({
    chooser: { failing: [] },
    relays: { reports: relays, unavailable: relays.filter(({ up }) => !up).map(({ address }) => address) },
    targetRegistrations: { reports: [] },
    targets: {
      reports: servers.map((address) => ({
        target: 't',
        address,
        names: [address],
        state: 'up',
        health: 'up',
      })),
    },
    targetTls: { failures: { reports: failures } },
  });
}

test.each([
  [['a'], 'critical'],
  [['a', 'b'], 'warning'],
])('an expired certificate at one of the servers %j is %s, and needs a renewal', (servers, severity) => {
  const failures = [{ target: 't', address: 'a', why: 'expired', code: 'CERT_HAS_EXPIRED' }];
  expect(problemsWith({ failures, servers })).toMatchObject([
    { kind: 'TlsFailing', severity, advice: { action: expect.stringContaining('renew its certificate') } },
  ]);
});

test.each([
  [2, 'critical'],
  [3, 'warning'],
])('one dead media relay of %i is %s', (length, severity) => {
  const relays = Array.from({ length }, (_, at) => ({ target: 'relays', address: `r${at}`, up: at > 0 }));
  expect(problemsWith({ relays })).toMatchObject([{ kind: 'RelayDown', severity }]);
});
