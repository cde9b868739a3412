import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { ROOT } from '../../../scripts/repository.ts';
import { HeapGrowth } from '../../../src/runtime/heap-growth.ts';
import { ManualClock } from '../proxy/fakes.ts';

const MIB = 2 ** 20;

/** A heap of `oldMib` under a load. `run` returns the growth that V8 was last told: the young generation's factor, and a percentage. */
function heapOf(oldMib: number) {
  const clock = new ManualClock();
  const state = { youngMib: 2, oldMib, idleMs: 0, messages: 0, flags: '' };
  const growth = new HeapGrowth(clock, {
    sizes: () => ({ youngBytes: state.youngMib * MIB, oldBytes: state.oldMib * MIB }),
    setFlags: (text) => (state.flags = text),
  });
  growth.follow({ idleMs: () => state.idleMs }, () => state.messages);
  const run = (seconds: number, { survivingMib = 0, perSecond = 0, idleMs = 700 }) => {
    for (let left = seconds - 1; left >= 0; left--) {
      // A collection follows every other second, and in the last one.
      state.oldMib = left % 2 === 0 ? oldMib : oldMib + survivingMib;
      state.messages += perSecond;
      state.idleMs += idleMs;
      clock.advance(1000);
    }
    return state.flags.match(/\d+/g)?.map(Number);
  };
  return { growth, run, state };
}

test('messages that leave nothing behind do not enlarge the heap, whatever their rate', () => {
  expect(heapOf(100).run(60, { perSecond: 5000 })).toBeUndefined();
});

test.each([
  { oldMib: 100, survivingMib: 0.5, percent: 15 },
  { oldMib: 80, survivingMib: 1, percent: 25 },
  { oldMib: 200, survivingMib: 7, percent: 50 },
])(
  'an old generation of $oldMib MiB that gains $survivingMib MiB a second may grow by $percent percent',
  ({ oldMib, percent, survivingMib }) => {
    expect(heapOf(oldMib).run(60, { survivingMib })?.[1]).toBe(percent);
  },
);

test('the young generation doubles while much survives it, but not beyond 32 MiB', () => {
  const { run, state } = heapOf(200);
  state.youngMib = 8;
  expect(run(60, { survivingMib: 1 })).toBeUndefined();
  expect(run(60, { survivingMib: 20 })).toEqual([2, 50]);
  state.youngMib = 32;
  expect(run(2, { survivingMib: 20 })).toEqual([1, 50]);
});

test('V8 sizes the heap by itself while messages leave the pod no idle time', () => {
  const { run } = heapOf(100);
  expect(run(15, { perSecond: 5000, idleMs: 0 })).toEqual([2, 0]);
  expect(run(15, { perSecond: 5000 })).toEqual([1, 15]);
});

test('neither a short burst nor work without messages counts as a shortage of CPU time', () => {
  expect(heapOf(100).run(4, { perSecond: 5000, idleMs: 0 })).toBeUndefined();
  expect(heapOf(100).run(60, { idleMs: 0 })).toBeUndefined();
});

test('a takeover lets the heap grow at once, for some seconds', () => {
  const { growth, run } = heapOf(100);
  growth.expectLoad();
  expect(run(0, {})).toEqual([2, 0]);
  expect(run(9, {})).toEqual([2, 0]);
  expect(run(1, {})).toEqual([1, 15]);
});

test('V8 follows these flags in a running process', () => {
  const program = `
    import { getHeapSpaceStatistics } from 'node:v8';
    import { HeapGrowth, keepHeapSmall } from '${ROOT}src/runtime/heap-growth.ts';
    const kept = new Array(100_000);
    function youngBytesAfterWork() {
      for (let count = 0; count < 5_000_000; count++) kept[count % kept.length] = { count };
      // On a busy machine, V8 adds pages beyond the capacity, which stay until the next collection.
      gc({ type: 'minor' });
      return getHeapSpaceStatistics().find((each) => each.space_name === 'new_space').space_size;
    }
    keepHeapSmall();
    const small = youngBytesAfterWork();
    new HeapGrowth({ nowMs: () => 0 }).expectLoad();
    console.log(JSON.stringify([small, youngBytesAfterWork()]));`;
  const options = ['--min-semi-space-size=1', '--max-semi-space-size=32', '--no-allocation-site-pretenuring'];
  const [small, busy] = JSON.parse(
    execFileSync(process.execPath, [...options, '--expose-gc', '--input-type=module'], {
      input: program,
      encoding: 'utf8',
    }),
  );
  expect(small).toBeLessThanOrEqual(8 * MIB);
  expect(busy).toBeGreaterThanOrEqual(32 * MIB);
});
