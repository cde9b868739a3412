import { expect, test } from '@jest/globals';
import type { TakeoverReport } from '../../../../src/schema/reports/control.ts';
import type { MoveRecord } from '../../../../src/schema/resources/dialog-shard.ts';
import { lastMove } from '../../../../src/reconcile/status/last-move.ts';
import type { ShardView } from '../../../../src/reconcile/views/shard-view.ts';
import type { World } from '../../../../src/reconcile/views/world.ts';

const takeover = (epoch: number): TakeoverReport => ({
  shard: 'edge-00',
  epoch,
  claim: 'vacant',
  from: '',
  why: 'no owner is known',
  startedAtMs: 0,
  dialogs: 0,
  rehomed: 0,
  kept: 0,
  lost: 0,
});

const record = { epoch: 1, cause: 'FirstPlacement', to: 'edge-0' } as MoveRecord;

test.each([
  ['without a status', undefined, 1, 'FirstPlacement'],
  ['that never had an owner', { epoch: 0 }, 1, 'FirstPlacement'],
  ['whose first owner was reported by another pod', { epoch: 1 }, 1, 'FirstPlacement'],
  ['whose first owner needed a second epoch', { epoch: 1, owner: 'edge-1' }, 3, 'FirstPlacement'],
  ['whose owner is gone', { epoch: 1, lastMove: record }, 2, 'PodDied'],
  ['whose second owner was reported by another pod', { epoch: 2, lastMove: record }, 2, 'PodDied'],
  ['with an epoch and no recorded move', { epoch: 1 }, 2, 'PodDied'],
])('the takeover of a shard %s gets the right cause', (_, status, epoch, cause) => {
  const shard = {
    arrival: takeover(epoch),
    resource: { status },
    owner: { name: 'edge-1' },
  } as unknown as ShardView;
  const world = { observed: { cluster: {} }, pods: [] } as unknown as World;
  expect(lastMove(shard, world, new Map())?.cause).toBe(cause);
});

test.each([
  ['says so', { restarted: true, why: 'other words' }, 'PodRestarted'],
  ['denies it', { restarted: false, why: 'edge-0 is silent' }, 'PodDied'],
])('whether a dead owner has restarted follows from a new owner that %s', (_, fields, cause) => {
  const shard = {
    arrival: { ...takeover(2), claim: 'dead', ...fields },
    resource: {},
  } as unknown as ShardView;
  const world = { observed: { cluster: {} }, pods: [] } as unknown as World;
  expect(lastMove(shard, world, new Map())?.cause).toBe(cause);
});
