import { beforeEach, describe, expect, test } from '@jest/globals';
import { ENTER } from '../../../../../src/proxy/base/edit-key.ts';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { Handovers, type PlannedMove } from '../../../../../src/proxy/failover/handover/handovers.ts';
import { SHARD } from '../../fakes.ts';
import { TestPod } from '../../test-pod.ts';

const MOVE: PlannedMove = { shard: SHARD, to: 'c', cause: 'ByHand', reason: 'a test wants it' };

let pod: TestPod;
let call: Call;
let handovers: Handovers;
let changes: number;

beforeEach(() => {
  pod = new TestPod();
  pod.mesh.setAlive('b');
  call = pod.addCall();
  changes = 0;
  const changed = (): void => {
    changes++;
  };
  handovers = new Handovers(pod.runtime, { ...pod.pod, changed });
});

/** The handovers that the mesh was asked for. */
function begun(): string[] {
  return pod.mesh.records.filter((entry) => entry.startsWith('hand over'));
}

describe('a planned move', () => {
  test('begins at once, and again every two seconds while this pod owns the shard', () => {
    handovers.plan([MOVE]);
    expect(begun()).toEqual(['hand over t to c']);
    handovers.plan([MOVE]);
    pod.clock.advance(1_900);
    expect(begun()).toHaveLength(1);
    pod.clock.advance(200);
    expect(begun()).toHaveLength(2);
  });

  test('is reported as refused for a missing lease only if that lasts', () => {
    Object.assign(pod.mesh, { hasLease: false, refusal: 'no lease' });
    handovers.plan([MOVE]);
    pod.clock.advance(3_000);
    expect(handovers.refused).toEqual([]);
    pod.clock.advance(4_000);
    expect(handovers.refused).toMatchObject([{ why: 'no lease' }]);
  });

  test('waits while 64 others are in progress', () => {
    const shards = Array.from({ length: 100 }, (_, index) => `s${String(index)}`);
    for (const shard of shards) pod.mesh.own(shard);
    handovers.plan(shards.map((shard) => ({ ...MOVE, shard })));
    for (const shard of shards.slice(0, 64))
      pod.mesh.view.update({ kind: 'paused', shard, epoch: 1, to: 'c' });
    pod.clock.advance(500);
    expect(begun()).toHaveLength(64);
    handovers.settled('s0', 'c');
    pod.clock.advance(60);
    expect(begun()).toHaveLength(65);
  });

  test('goes to a standby in sync if no pod is named', () => {
    const { shard, cause, reason } = MOVE;
    handovers.plan([{ shard, cause, reason }]);
    expect(begun()).toEqual(['hand over t to b']);
  });

  test('waits until this pod owns the shard, and is not made once it is no longer planned', () => {
    pod.mesh.lose(SHARD, 'b');
    handovers.plan([MOVE]);
    pod.clock.advance(500);
    expect(begun()).toEqual([]);
    handovers.plan([]);
    pod.mesh.own();
    pod.clock.advance(500);
    expect(begun()).toEqual([]);
  });

  test('waits for the response to a BYE, for four seconds at most', () => {
    call[ENTER]({ name: 'ending' });
    handovers.plan([MOVE]);
    pod.clock.advance(3_900);
    expect(begun()).toEqual([]);
    call[ENTER]({ name: 'up' });
    pod.clock.advance(100);
    expect(begun()).toHaveLength(1);
    handovers.plan([]);
    call[ENTER]({ name: 'ending' });
    handovers.plan([MOVE]);
    pod.clock.advance(3_900);
    expect(begun()).toHaveLength(1);
    pod.clock.advance(300);
    expect(begun()).toHaveLength(2);
  });

  test('is listed with the reason while it is refused', async () => {
    const why = 'c is not in sync';
    pod.mesh.refusal = why;
    handovers.plan([MOVE]);
    pod.clock.advance(2_100);
    expect(handovers.refused).toEqual([{ shard: SHARD, to: 'c', why }]);
    expect(changes).toBe(1);
    expect(await pod.metric('rehome_moves_total{cause="ByHand",outcome="refused"}')).toBe(1);
    pod.mesh.refusal = undefined;
    pod.clock.advance(2_100);
    expect([handovers.refused, changes]).toEqual([[], 2]);
  });

  test('is counted when the other pod has the shard, or this one has it again', async () => {
    handovers.plan([MOVE]);
    handovers.settled(SHARD, undefined);
    pod.clock.advance(2_100);
    handovers.settled(SHARD, 'c');
    handovers.settled(SHARD, 'c');
    expect(await pod.metric('rehome_moves_total{cause="ByHand",outcome="returned"}')).toBe(1);
    expect(await pod.metric('rehome_moves_total{cause="ByHand",outcome="moved"}')).toBe(1);
  });
});
