import { expect, jest, test } from '@jest/globals';
import { CopyStore } from '../../../../src/mesh/protocol/copy-store.ts';
import { Rehearsal } from '../../../../src/mesh/protocol/index.ts';

/** Runs a rehearsal, and returns the number of records that were taken over. */
function rehearse(): number {
  let seed = 1;
  const steps = new Rehearsal(() => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647).run();
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

test('the survivors of a rehearsal take over all records', () => {
  expect(rehearse()).toBe(80);
});

test('the new standbys of a rehearsal get the ends of both shards', () => {
  const received = jest.spyOn(CopyStore.prototype, 'endAll');
  rehearse();
  const withEnds = received.mock.calls.filter(([parts]) => parts.some(({ length }) => length > 0));
  expect(withEnds).toHaveLength(2);
  received.mockRestore();
});
