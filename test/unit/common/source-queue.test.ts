import { expect, it } from '@jest/globals';
import { SourceQueue } from '../../../src/common/source-queue.ts';
import fc from '../../fast-check.ts';

it('the next item is the oldest of a source that has most, after any additions and deletions', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.boolean(), fc.nat(15)), { maxLength: 100 }), (steps) => {
      const queue = new SourceQueue<number>();
      const items = new Set<number>();
      const ofSource = (source: number): number[] => [...items].filter((item) => item % 4 === source);
      for (const [adds, item] of steps) {
        if (adds) queue.add(item, String(item % 4));
        else queue.delete(item);
        items[adds ? 'add' : 'delete'](item);
        const lists = [0, 1, 2, 3].map(ofSource);
        const most = Math.max(...lists.map(({ length }) => length));
        expect(queue.most).toBe(most);
        expect(lists.filter(({ length }) => length === most).map(([oldest]) => oldest)).toContain(queue.next);
      }
    }),
  );
});
