import { expect, it } from '@jest/globals';
import type { DialogRecord } from '../../../../../src/dialog/record/record.ts';
import { encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import { CallRoom } from '../../../../../src/proxy/b2bua/admission/call-room.ts';
import { MemoryBudget } from '../../../../../src/runtime/memory-budget.ts';
import { sharesOf } from '../../../../../src/runtime/memory-shares.ts';
import { sampleRecord } from '../../../dialog/sample-record.ts';
import { fakeRuntime, ManualClock, newCallTable } from '../../fakes.ts';

const SHARES = sharesOf(16 * 1024 * 1024);
const LONG = 'x'.repeat(10_000);

/** Adds calls while there is room, and returns the length of their encoded records. */
function fill(change: (record: DialogRecord) => void, factor: number, callBytes?: number): number {
  const calls = newCallTable(fakeRuntime(new ManualClock()));
  const config = { limits: { callBytes, maxDialogs: 200_000 }, replication: { factor } };
  const room = new CallRoom(config, calls, new MemoryBudget(SHARES));
  let encoded = 0;
  while (room.hasRoom()) {
    const record = { ...sampleRecord(), id: String(calls.size) };
    change(record);
    calls.add(record, { name: 'up' });
    encoded += encodeRecord(record).length;
  }
  for (const call of [...calls.values()]) calls.remove(call);
  expect(calls.copyBytes).toBe(0);
  return encoded;
}

function withLongRoute({ legs: [caller] }: DialogRecord): void {
  caller.routeSet = [LONG];
}

function withLongOffer({ legs: [caller, callee] }: DialogRecord): void {
  caller.sdpReceived = callee.sdpSent = LONG;
}

it.each([
  ['routes', 2, withLongRoute],
  ['routes', 4, withLongRoute],
  ['session descriptions', 2, withLongOffer],
])('calls with long %s are accepted until %d copies of each fill their share', (_, factor, change) => {
  expect((factor * fill(change, factor)) / SHARES.copies).toBeCloseTo(1, 1);
});

it('limits.callBytes lifts the limit on copies', () => {
  expect(fill(withLongRoute, 2, 2 * SHARES.copies)).toBeGreaterThan(SHARES.copies);
});
