import { expect, test } from '@jest/globals';
import { PodStatuses } from '../../../../../src/proxy/failover/rebalance/pod-statuses.ts';

const STATUS = { orders: 'digest', mayRebalance: true, doneMove: '' };

/** Two pods, of which the first announces its status to the second. */
function twoPods() {
  const seen = { nowMs: 0, messages: 0 };
  const common = { monotonicMs: () => seen.nowMs, orders: { digest: 'digest' } };
  const other = new PodStatuses({ ...common, mesh: { pod: 'edge-1' } });
  const broadcast = (status) => {
    seen.messages++;
    other.learn('edge-0', status);
  };
  const mesh = { pod: 'edge-0' };
  const own = new PodStatuses({ ...common, mesh, messenger: { broadcast } });
  return { own, other, seen };
}

test('a status that does not change is sent in every other round, and never expires at the other pods', () => {
  const { own, other, seen } = twoPods();
  for (let round = 0; round < 10; round++) {
    own.announce(STATUS);
    seen.nowMs += 1_000;
    expect(other.of('edge-0')).toMatchObject(STATUS);
  }
  expect(seen.messages).toBe(5);
});

test('a change is sent at once', () => {
  const { own, other } = twoPods();
  own.announce(STATUS);
  own.announce({ ...STATUS, mayRebalance: false });
  expect(other.of('edge-0')).toMatchObject({ mayRebalance: false });
});

test('the status of a pod that has fallen silent expires', () => {
  const { own, other, seen } = twoPods();
  own.announce(STATUS);
  seen.nowMs += 3_000;
  expect(other.of('edge-0')).toBeUndefined();
});
