import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { BoundedMap } from '../../../src/common/bounded-map.ts';

test('a bounded map keeps the newest entries that fit its count, age and bytes', () => {
  const step = fc.record({ key: fc.nat(6), value: fc.option(fc.nat(11)), waitMs: fc.nat(4) });
  fc.assert(
    fc.property(fc.array(step, { minLength: 50 }), (steps) => {
      let nowMs = 0;
      let kept = [];
      const map = new BoundedMap({
        count: 3,
        age: { ms: 8, nowMs: () => nowMs },
        bytes: { max: 10, of: (value) => value },
      });
      for (const { key, value, waitMs } of steps) {
        if (value === null) map.delete(key);
        else map.set(key, value);
        kept = kept.filter((entry) => entry.key !== key);
        if (value !== null) kept.push({ key, value, untilMs: nowMs + 8 });
        while (kept.length > 3 || kept.reduce((sum, entry) => sum + entry.value, 0) > 10) kept.shift();
        nowMs += waitMs;
        kept = kept.filter(({ untilMs }) => untilMs > nowMs);

        expect(map.get(0)).toBe(kept.find((entry) => entry.key === 0)?.value);
        expect([...map]).toEqual(kept.map((entry) => [entry.key, entry.value]));
      }
    }),
  );
});
