import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { ROOT } from '../../../scripts/repository.ts';
import { HeapGrowth } from '../../../src/runtime/heap-growth.ts';
import { ManualClock } from '../proxy/fakes.ts';

const MIB = 2 ** 20;

test('the heap may grow as far as the rate of messages needs it', () => {
  const clock = new ManualClock();
  let [messages, youngMib, flags] = [0, 8, ''];
  const heap = { youngBytes: () => youngMib * MIB, setFlags: (text) => (flags = text) };
  const growth = new HeapGrowth(clock, heap);
  growth.follow(() => messages);
  const growthAt = (perSecond) => {
    messages += perSecond;
    clock.advance(1000);
    return flags.match(/\d+/g)?.map(Number);
  };
  expect(growthAt(50)).toBeUndefined();
  expect(growthAt(300)).toEqual([2, 50]);
  youngMib = 32;
  expect(growthAt(300)).toEqual([1, 50]);
  expect(growthAt(5000)).toEqual([2, 0]);
  expect(growthAt(0)).toEqual([1, 50]);
  growth.expectLoad();
  expect(growthAt(0)).toEqual([2, 0]);
  expect(growthAt(0)).toEqual([1, 50]);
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
  const options = ['--min-semi-space-size=4', '--max-semi-space-size=32', '--no-allocation-site-pretenuring'];
  const [small, busy] = JSON.parse(
    execFileSync(process.execPath, [...options, '--expose-gc', '--input-type=module'], {
      input: program,
      encoding: 'utf8',
    }),
  );
  expect(small).toBeLessThanOrEqual(8 * MIB);
  expect(busy).toBeGreaterThanOrEqual(32 * MIB);
});
