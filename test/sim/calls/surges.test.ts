import { expect, test } from '@jest/globals';
import { Surge } from './surge.ts';

/** Calls a second. The first test shows that the pods carry this rate, and not a quarter more. */
const CAPACITY = 70;

async function started(transport: 'UDP' | 'TCP'): Promise<Surge> {
  const surge = new Surge(1, transport);
  await surge.start();
  return surge;
}

function refusalsOf({ run }: Surge): number {
  return run.pods.reduce((sum, pod) => sum + run.proxy(pod).pod.overloadRefusals.recent, 0);
}

test('pods refuse nothing up to their capacity', async () => {
  const surge = await started('UDP');
  const full = await surge.offer(CAPACITY, 8);
  expect(refusalsOf(surge)).toBe(0);
  const beyond = await surge.offer(1.25 * CAPACITY, 8);
  await surge.run.run(2_000);
  expect(full.inTime).toBeGreaterThanOrEqual(0.95 * full.offered);
  expect(beyond.inTime).toBeLessThan(0.95 * beyond.offered);
}, 120_000);

test.each([
  ['UDP', 4, 0.5],
  ['TCP', 2, 0.7],
] as const)(
  'over %s, a surge of %i times the capacity harms no established call, and the pods recover',
  async (transport, factor, share) => {
    const surge = await started(transport);
    const during = await surge.offer(factor * CAPACITY, 12);
    const after = await surge.offer(CAPACITY / 2, 6);
    await surge.run.run(2_000);
    expect(during.inTime / 12).toBeGreaterThanOrEqual(share * CAPACITY);
    expect(Math.max(...during.infosMs)).toBeLessThan(2_000);
    expect(after.inTime).toBeGreaterThanOrEqual(0.95 * after.offered);
    const refused = surge.run.sip.wire.filter(({ message }) => message.status === 503);
    expect(refusalsOf(surge)).toBe(new Set(refused.map(({ message }) => message.call)).size);
  },
  120_000,
);

test('a kill at 80 % of the capacity loses no established call', async () => {
  const surge = await started('UDP');
  const { run, talkers } = surge;
  await surge.offer(0.8 * CAPACITY, 3);
  await run.run(300);
  run.world.node('A').crash();
  const after = await surge.offer(0.8 * CAPACITY, 10, ['B', 'C']);
  await run.run(2_000);
  expect(Math.max(...after.infosMs.slice(-talkers.length))).toBeLessThan(2_000);
  expect(talkers.map((call) => run.actors(call).length)).toEqual(talkers.map(() => 1));
}, 120_000);

test('a pod at a third of its capacity refuses nothing after a pause', async () => {
  const surge = await started('UDP');
  await surge.offer(CAPACITY / 3, 2);
  surge.run.proxy('A').loop.stop(4_000);
  await surge.offer(CAPACITY / 3, 12);
  expect(refusalsOf(surge)).toBe(0);
}, 120_000);
