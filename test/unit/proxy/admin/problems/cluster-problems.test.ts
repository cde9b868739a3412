import { expect, jest, test } from '@jest/globals';
import { clusterProblems } from '../../../../../src/proxy/admin/problems/cluster-problems.ts';
import { nameProblems } from '../../../../../src/proxy/admin/problems/name-problems.ts';
import { ProblemList } from '../../../../../src/proxy/admin/problems/problem-list.ts';
import { targetProblems } from '../../../../../src/proxy/admin/problems/target-problems.ts';
import { mergedProblems } from '../../../../../src/schema/reports/listed-problem.ts';
import { CallWorld } from '../../../../sim/calls/call-world.ts';
import { LASTING_FAILURES } from '../../../../sim/calls/lasting-failures.ts';
import { byName } from '../../../../sim/calls/sim-dns.ts';
import { PBX, PHONES } from '../../../../sim/calls/sip-network.ts';

async function watched(settings = {}, layout = {}, tablesOf = () => []) {
  const world = new CallWorld(1, 3, settings, layout);
  await world.run(4_000);
  const lists = world.pods.map((name) => {
    const { pod } = world.proxy(name);
    const list = new ProblemList(pod.runtime);
    list.watch(
      clusterProblems(pod, () => tablesOf(name)),
      () => nameProblems(pod.hostNames.failing),
      () => targetProblems({ ...pod, targetTls: { failures: { reports: [] } } }),
    );
    list.start();
    return list;
  });
  const after = async (ms) => {
    await world.run(ms);
    return mergedProblems(lists.map(({ last }, index) => ({ pod: world.pods[index], problems: last }))).map(
      ({ what }) => what,
    );
  };
  return { after, world };
}

test('a pod with other routes is named, but not while the configs are being changed', async () => {
  const { after, world } = await watched();
  expect(await after(40_000)).toEqual([]);
  world.configureOne('C', { routes: [] });
  expect(await after(20_000)).toEqual([]);
  expect(await after(20_000)).toEqual(['the config of C differs from that of A, B in routes']);
  world.configure({ routes: [] });
  expect(await after(5_000)).toEqual([]);
});

test('a pod with another table is named, but not while the table is being copied', async () => {
  const digests = { A: 'new', B: 'new', C: 'old' };
  const { after } = await watched({}, {}, (pod) => [
    { path: 'number table of routes[0]', digest: digests[pod], source: 'blocked.csv' },
  ]);
  expect(await after(55_000)).toEqual([]);
  expect(await after(15_000)).toEqual([
    'the number table of routes[0] (blocked.csv) has another content at C than at A, B',
  ]);
  digests.C = 'new';
  expect(await after(6_000)).toEqual([]);
});

test('a wrong clock is named', async () => {
  const { after, world } = await watched();
  const { clock } = world.proxy('B').pod.runtime;
  const read = clock.read.bind(clock);
  jest.spyOn(clock, 'read').mockImplementation(() => ({ ...read(), systemMs: read().systemMs + 600_000 }));
  expect(await after(25_000)).toEqual([expect.stringMatching(/^the clock of B is 600 s ahead/)]);
});

test('the failures of a target are added up', async () => {
  const { after, world } = await watched({}, { forPhones: { sources: ['192.0.2.1'] } });
  for (const pod of 'AABBCC') world.call(pod, { status: 403 });
  expect(await after(6_000)).toEqual([
    'target pbx has failed 6 of its last 6 calls, last with 403: the target did not permit the call (forbidden)',
  ]);
});

test('a rule that refuses many calls of a target is named with their source', async () => {
  const { after, world } = await watched(
    {
      targets: [
        { name: 'pbx', addresses: [PBX] },
        { name: 'carrier', addresses: [PHONES] },
      ],
    },
    { forPhones: { sources: ['192.0.2.77'] } },
  );
  for (const pod of 'ABC'.repeat(4)) world.call(pod);
  expect(await after(6_000)).toEqual([
    expect.stringMatching(/12 calls .* from target carrier at \S+ on listener public.*forbidden_source/),
  ]);
  expect(await after(125_000)).toEqual([]);
});

test('a name that no longer resolves is told from a name that never has', async () => {
  const { after, world } = await watched({ targets: [{ name: 'pbx', addresses: [byName(PBX)] }] });
  for (const pod of world.pods) LASTING_FAILURES.noDns(world, { pod, forMs: 200_000 });
  expect(await after(60_000)).toEqual([expect.stringContaining('DNS no longer resolves')]);
  world.configure({ targets: [{ name: 'pbx', addresses: ['misspelt.example:5060'] }] });
  expect(await after(30_000)).toEqual([
    expect.stringContaining('the name misspelt.example of a target does not resolve in DNS'),
  ]);
});
