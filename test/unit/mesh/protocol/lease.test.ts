import { describe, expect, it } from '@jest/globals';
import { Lease } from '../../../../src/mesh/protocol/lease.ts';

describe('Lease.until', () => {
  it.each([
    ['is -Infinity without any renewal', {}, 1, -Infinity],
    ['is the send time of the only vote plus the length of the lease', { B: 100 }, 1, 900],
    ['counts from the second latest renewal if two votes are needed', { B: 100, C: 300, D: 200 }, 2, 1000],
    ['is -Infinity with too few renewals', { B: 100 }, 2, -Infinity],
    ['ignores renewals of pods that are not voters', { X: 500, B: 100 }, 1, 900],
    ['is Infinity if no other vote is needed', {}, 0, Infinity],
  ])('%s', (_, renewals, votes, until) => {
    const lease = new Lease();
    for (const [voter, sentAtMs] of Object.entries(renewals)) lease.renew(voter, sentAtMs);
    expect(lease.until(['B', 'C', 'D'], votes, 800)).toBe(until);
  });

  it('ignores a late response to an older probe', () => {
    const lease = new Lease();
    lease.renew('B', 500);
    lease.renew('B', 400);
    expect(lease.until(['B'], 1, 800)).toBe(1300);
    lease.clear();
    expect(lease.until(['B'], 1, 800)).toBe(-Infinity);
  });
});
