import { describe, expect, it } from '@jest/globals';
import { LONGEST_OUTAGE_MS } from '../../../../../src/mesh/protocol/index.ts';
import { EDIT } from '../../../../../src/proxy/base/edit-key.ts';
import { MAX_PROLONGED_ENDS, RecordEnds } from '../../../../../src/proxy/calls/ending/record-ends.ts';

const OUTAGE = { beganMs: 5_000, leftMs: 3_600_000 };

/** `end` ends a dialog during an outage, and returns how much longer the mesh remembers that. */
function duringOutage(): {
  clock: { nowMs: number };
  end: (createdMs: number, answeredMs: number) => number | undefined;
} {
  const clock = { nowMs: 0 };
  let last: number | undefined;
  const ends = new RecordEnds({
    mesh: { [EDIT]: { end: (_shard, _key, longerMs) => void (last = longerMs) } },
    monotonicMs: () => clock.nowMs,
    siteReach: { awaitedFor: (wallMs) => (wallMs <= OUTAGE.beganMs ? OUTAGE.leftMs : 0) },
  });
  const end = (createdMs: number, answeredMs: number): number | undefined => {
    ends.end('T', { id: 'call', createdMs, answeredMs });
    return last;
  };
  return { clock, end };
}

describe('RecordEnds', () => {
  it('prolongs only the ends of calls and subscriptions from before the outage', () => {
    const { end } = duringOutage();
    expect([end(1_000, 2_000), end(6_000, 7_000)]).toEqual([OUTAGE.leftMs, 0]);
    expect([end(1_000, 0), end(6_000, 0)]).toEqual([OUTAGE.leftMs, 0]);
  });

  it('prolongs a bounded number of ends within the longest outage', () => {
    const { clock, end } = duringOutage();
    for (let count = 1; count < MAX_PROLONGED_ENDS; count++) end(1_000, 2_000);
    expect([end(1_000, 2_000), end(1_000, 2_000)]).toEqual([OUTAGE.leftMs, 0]);
    clock.nowMs = LONGEST_OUTAGE_MS;
    expect(end(1_000, 2_000)).toBe(OUTAGE.leftMs);
  });
});
