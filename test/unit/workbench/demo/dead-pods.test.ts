import { expect, test } from '@jest/globals';
import { DeadPods } from '../../../../workbench/demo/dead-pods.ts';

test('a step that kills a pod also affects the requests that were on their way, and later steps do not', () => {
  const dead = new DeadPods();
  dead.note(5001, []);
  expect([dead.affectedSince(5000), dead.affectedSince(9000)]).toEqual([4001, 9000]);
});
