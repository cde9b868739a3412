import { expect, test } from '@jest/globals';
import { MemoryBudget } from '../../../../../src/runtime/memory-budget.ts';
import { TransactionLimits } from '../../../../../src/proxy/b2bua/admission/transaction-limits.ts';

test.each([
  { count: 99, bytes: 999, newCall: true, inCall: true },
  { count: 100, bytes: 0, newCall: false, inCall: true },
  { count: 0, bytes: 1000, newCall: false, inCall: true },
  { count: 125, bytes: 0, newCall: false, inCall: false },
  { count: 0, bytes: 1250, newCall: false, inCall: false },
])('$count transactions of $bytes bytes leave room for a new call: $newCall, in a call: $inCall', (row) => {
  const limits = new TransactionLimits(
    { limits: { transactions: 100, transactionBytes: 1000 } },
    row,
    new MemoryBudget(),
  );
  expect([limits.hasRoom(), limits.hasRoom(0)]).toEqual([row.newCall, row.inCall]);
});

test('without a number of bytes, transactions may take a part of the heap', () => {
  const limits = new TransactionLimits(
    { limits: { transactions: 100 } },
    { count: 0, bytes: 1_000_000 },
    new MemoryBudget(),
  );
  expect(limits.hasRoom()).toBe(true);
});

test('one call may take a fiftieth of the memory', () => {
  const limits = new TransactionLimits(
    { limits: { transactions: 100, transactionBytes: 1000 } },
    { count: 0, bytes: 0 },
    new MemoryBudget(),
  );
  expect([limits.hasRoom(20), limits.hasRoom(21)]).toEqual([true, false]);
});

test('when calls have filled the pod, only requests of calls with few open transactions are accepted', () => {
  const memory = new MemoryBudget();
  memory.open('calls', () => memory.shares.pool);
  const limits = new TransactionLimits(
    { limits: { transactions: 100 } },
    { count: 0, bytes: memory.shares.transactions },
    memory,
  );
  expect([limits.hasRoom(), limits.hasRoom(100_000), limits.hasRoom(5_000)]).toEqual([false, false, true]);
});
