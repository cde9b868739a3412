import { expect, it } from '@jest/globals';
import { pendingLimit } from '../../../../../src/proxy/b2bua/dispatch/pending-limit.ts';
import { MemoryBudget } from '../../../../../src/runtime/memory-budget.ts';
import { sharesOf } from '../../../../../src/runtime/memory-shares.ts';

const MIB = 1024 * 1024;

it.each([
  [512, 0, 16],
  [4096, 0, 16],
  [256, 0, 8],
  [512, 176, 4],
])('in %d MiB, of which calls take %d, pending requests may take %d', (memory, calls, limit) => {
  const budget = new MemoryBudget(sharesOf(memory * MIB));
  budget.open('calls', () => calls * MIB);
  expect(pendingLimit(budget, () => 0)()).toBe(limit * MIB);
});
