import { describe, expect, test } from '@jest/globals';
import { sharingNotes } from '../../../src/proxy/admin/problems/load-problems.ts';
import { LASTING_FAILURES } from './lasting-failures.ts';
import { PBX } from './sip-network.ts';
import { Surge } from './surge.ts';

/** Calls a second. One pod alone carries 30, and refuses calls at this rate. */
const TOO_MANY = 42;

async function started(settings = {}, layout = {}, transport: 'UDP' | 'TCP' = 'UDP'): Promise<Surge> {
  const surge = new Surge(1, transport, settings, layout);
  await surge.start();
  return surge;
}

const passedBy = ({ run }: Surge): number[] => run.pods.map((pod) => run.proxy(pod).pod.sharing.recent);
const refusedBy = ({ run }: Surge): number[] =>
  run.pods.map((pod) => run.proxy(pod).pod.overloadRefusals.recent);

/** Offers calls to A alone, and returns the pods that have had any of them. */
async function takersOf(surge: Surge): Promise<string[]> {
  const takers = new Set<string>();
  for (const pod of surge.run.pods) surge.run.proxy(pod).pod.calls.onAdded(() => takers.add(pod));
  await surge.offer(TOO_MANY, 4, ['A']);
  return [...takers].sort();
}

describe('a busy pod', () => {
  test.each(['UDP', 'TCP'] as const)(
    'passes on a steady share of its new calls over %s, and stops when it has time again',
    async (transport) => {
      const surge = await started({}, {}, transport);
      const steps = [await surge.offer(TOO_MANY, 8, ['A'])];
      for (let count = 0; count < 3; count++) {
        const [before] = passedBy(surge);
        steps.push(await surge.offer(TOO_MANY, 3, ['A']));
        const share = (passedBy(surge)[0] - before) / (3 * TOO_MANY);
        expect(share).toBeGreaterThan(0.6);
        expect(share).toBeLessThan(0.95);
      }
      await surge.run.run(4_000);
      const passed = passedBy(surge);
      await surge.offer(10, 3, ['A']);
      expect(steps.map(({ inTime }) => inTime)).toEqual(steps.map(({ offered }) => offered));
      expect([refusedBy(surge), passedBy(surge)]).toEqual([
        [0, 0, 0],
        [passed[0], 0, 0],
      ]);
      const metrics = await surge.run.proxy('A').pod.runtime.metrics.text();
      expect(metrics).toContain(`\nrehome_calls_passed_on_total ${passed[0]}\n`);
      expect(sharingNotes('A', passed[0])).toEqual([
        { kind: 'CallsPassedOn', subject: 'A', isNote: true, what: expect.stringContaining(`${passed[0]}`) },
      ]);
    },
    120_000,
  );

  test('that is slower than the others, as after its start, has them take what it cannot', async () => {
    const surge = await started();
    surge.run.proxy('A').loop.messageMs *= 2;
    const step = await surge.offer(TOO_MANY / 2, 6, ['A']);
    await surge.run.run(2_000);
    expect(passedBy(surge)[0]).toBeGreaterThan(step.offered / 4);
    expect(step.inTime).toBe(step.offered);
  }, 120_000);

  test('lets no pod take a call that a route rejects', async () => {
    const routes = [
      { from: 'public', match: { requestUri: '900*' }, reject: { status: 403 } },
      { from: 'public', to: 'pbx', via: 'trunk' },
    ];
    const surge = await started({ routes });
    await surge.offer(TOO_MANY, 4, ['A']);
    const blocked = [];
    for (let count = 0; count < 20; count++) {
      blocked.push(surge.run.call('A', { number: '9001' }));
      await surge.offer(TOO_MANY, 0.1, ['A']);
    }
    await surge.run.run(2_000);
    expect(passedBy(surge)[0]).toBeGreaterThan(100);
    expect(blocked.filter(({ callee, caller }) => callee ?? caller)).toEqual([]);
  }, 120_000);

  test.each(['A', 'B'])(
    'loses no call that is up or rings when %s is killed',
    async (victim) => {
      const surge = await started();
      const calls = [];
      for (let count = 0; count < 6 * TOO_MANY; count++) {
        calls.push(surge.run.call('A', { ringMs: 500 }));
        await surge.run.run(1_000 / TOO_MANY);
      }
      expect(passedBy(surge)[0]).toBeGreaterThan(100);
      surge.run.world.node(victim).crash();
      await surge.run.run(8_000);
      // A slow pod is often without its lease for a moment, and then acts for no call.
      for (const pod of surge.run.pods) surge.run.proxy(pod).loop.messageMs = 0;
      await surge.run.run(1_000);
      expect(calls.map((call) => surge.run.actors(call).length)).toEqual(calls.map(() => 1));
    },
    120_000,
  );
});

describe('no call is passed on', () => {
  test('by a pod with time to spare, also after a burst and a pause', async () => {
    const surge = await started();
    await surge.offer(12, 4, ['A']);
    await surge.offer(100, 0.1, ['A']);
    await surge.offer(12, 3, ['A']);
    surge.run.proxy('A').loop.stop(400);
    await surge.offer(12, 3, ['A']);
    expect(passedBy(surge)).toEqual([0, 0, 0]);
  }, 120_000);

  test('by a pod that was busy with other work until the call came', async () => {
    const surge = await started();
    for (let count = 0; count < 30; count++) {
      surge.run.proxy('A').loop.stop(95);
      await surge.run.run(100);
    }
    expect(surge.run.proxy('B').pod.serviceStates.spareOf('A')).toBeLessThan(0.3);
    await surge.offer(50, 0.1, ['A']);
    await surge.run.run(1_000);
    expect(passedBy(surge)).toEqual([0, 0, 0]);
  }, 120_000);

  test('if it has waited through a stall', async () => {
    const surge = await started();
    await surge.offer(TOO_MANY, 4, ['A']);
    surge.run.proxy('A').loop.stop(1_500);
    const passed = passedBy(surge);
    await surge.offer(5, 1.4, ['A']);
    await surge.run.run(600);
    expect(passed[0]).toBeGreaterThan(0);
    expect(passedBy(surge)).toEqual(passed);
  }, 120_000);

  test('if it is an emergency call', async () => {
    const surge = await started();
    surge.number = '112';
    expect(await takersOf(surge)).toEqual(['A']);
  }, 120_000);

  test('a second time, by a pod that such calls have made busy', async () => {
    const surge = await started();
    surge.run.proxy('B').loop.messageMs *= 3;
    await surge.offer(TOO_MANY, 6, ['A']);
    expect(surge.run.proxy('A').pod.serviceStates.spareOf('B')).toBeLessThan(0.3);
    expect(passedBy(surge).map((calls) => calls > 0)).toEqual([true, false, false]);
  }, 120_000);

  test.each([
    ['callsPerSecond', ['A']],
    ['clusterCallsPerSecond', ['A', 'B', 'C']],
  ])(
    'if another pod would count the rate of its fallback target by itself: %s',
    async (rate, takers) => {
      const targets = [
        { name: 'pbx', addresses: [PBX] },
        { name: 'spare', addresses: ['10.0.9.8:5060'], [rate]: 5 },
      ];
      const routes = [{ from: 'public', to: 'pbx', overflow: ['spare'], via: 'trunk' }];
      expect(await takersOf(await started({ routes, targets }))).toEqual(takers);
    },
    120_000,
  );

  test('to a cordoned pod', async () => {
    const surge = await started();
    surge.run.proxy('B').pod.placement.isCordoned = true;
    expect(await takersOf(surge)).toEqual(['A', 'C']);
  }, 120_000);

  test('to a pod without room', async () => {
    const surge = await started();
    surge.run.configureOne('C', { limits: { maxDialogs: 2 } });
    expect(await takersOf(surge)).toEqual(['A', 'B']);
  }, 120_000);

  test('to another site', async () => {
    const surge = await started({}, { sites: { A: 'one', B: 'one', C: 'two' }, isRouted: true });
    expect(await takersOf(surge)).toEqual(['A', 'B']);
  }, 120_000);

  test('to a pod without a shard of its group', async () => {
    const surge = await started();
    for (const pod of surge.run.pods) {
      const { shards } = surge.run.proxy(pod).pod;
      shards.replace(shards.all.map((shard) => ({ shard, group: shard.startsWith('B') ? 'other' : '' })));
    }
    expect(await takersOf(surge)).toEqual(['A', 'C']);
  }, 120_000);

  test('to a pod that does not reach its target', async () => {
    const targets = [{ name: 'pbx', addresses: [PBX], probe: {} }];
    const surge = await started({ targets, rehoming: { stepBack: false } });
    LASTING_FAILURES.noSip(surge.run, { pod: 'B', forMs: 300_000 });
    await surge.run.run(30_000);
    expect(await takersOf(surge)).toEqual(['A', 'C']);
  }, 120_000);
});

describe('passing calls on does not raise', () => {
  const RATE = 36;

  test.each([
    ['the rate of a target', { targets: [{ name: 'pbx', addresses: [PBX], callsPerSecond: RATE }] }],
    ['the rate of a source', { limits: { callsPerSecondPerSource: RATE } }],
  ])(
    '%s',
    async (_name, settings) => {
      const surge = await started(settings);
      const { inTime } = await surge.offer(1.4 * RATE, 12, ['A']);
      await surge.run.run(2_000);
      expect(passedBy(surge)[0]).toBeGreaterThan(100);
      expect(inTime).toBeLessThanOrEqual(RATE * 13);
    },
    120_000,
  );

  test('the calls of a source', async () => {
    const limit = 150;
    const surge = await started({ limits: { callsPerSource: limit } });
    const calls = [];
    for (let count = 0; count < 2 * limit; count++) {
      calls.push(surge.run.call('A'));
      await surge.run.run(20);
    }
    await surge.run.run(3_000);
    expect(passedBy(surge)[0]).toBeGreaterThan(30);
    // As with `maxCalls`, the calls that are on their way or not yet announced do not count.
    expect(calls.filter(({ caller }) => caller).length).toBeLessThan(1.2 * limit);
  }, 120_000);
});
