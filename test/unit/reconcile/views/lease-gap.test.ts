import { describe, expect, it } from '@jest/globals';
import { plan } from '../../../../src/reconcile/plan.ts';
import { settled } from '../settled.ts';

describe('after a change of the roster, owners without a lease', () => {
  it('are not reported as isolated for a moment', () => {
    const cluster = settled();
    const phases = new Set<string>();
    const number = cluster.status?.roster?.number ?? 0;
    let gaps = 0;
    cluster.change({ replicas: 2 });
    cluster.settle(300, (world) => {
      gaps += Number(world.pods.some((pod) => pod.isLeaseless === true));
      phases.add(`cluster ${world.status?.phase ?? ''}`);
      for (const { status } of world.shards) phases.add(`shard ${status?.phase ?? ''}`);
    });
    expect(cluster.status?.roster?.number).toBeGreaterThan(number);
    expect(gaps).toBeGreaterThan(0);
    expect([...phases].sort()).toEqual(['cluster Moving', 'cluster Ready', 'shard Active', 'shard Moving']);
  });

  it('are reported as isolated if it lasts', () => {
    const cluster = settled();
    for (const pod of cluster.pods) pod.isLeaseless = true;
    const observed = cluster.observed();
    const reported = plan(observed, cluster.nowMs).steps.flatMap((step) =>
      step.type === 'shardStatus' ? [step.status.phase] : [],
    );
    expect(new Set(reported)).toEqual(new Set(['Isolated']));
    const [status] = plan(observed, cluster.nowMs).steps.flatMap((step) =>
      step.type === 'clusterStatus' ? [step.status] : [],
    );
    expect(status?.phase).toBe('Degraded');
  });
});

describe('a shard without an acting owner in a planned move', () => {
  /** The reason of the condition Ready while the first owner has released the shard. */
  function readyReason(afterMs: number, isReceiverSilent = false): string | undefined {
    const cluster = settled();
    const { status = { owner: '' } } = cluster.shard('edge-00');
    const from = status.owner;
    const to = from === 'edge-0' ? 'edge-1' : 'edge-0';
    const requestedAt = new Date(cluster.nowMs).toISOString();
    Object.assign(status, { pendingMove: { cause: 'ByHand', from, to, reason: '', requestedAt } });
    const observed = cluster.observed();
    for (const pod of observed.pods) {
      Object.assign(pod.report?.status.shards[0] ?? {}, { role: 'standby', acting: false });
      if (isReceiverSilent && pod.metadata.name === to) pod.unreachableSinceMs = cluster.nowMs;
    }
    const [written = cluster.status] = plan(observed, cluster.nowMs + afterMs).steps.flatMap((step) =>
      step.type === 'clusterStatus' ? [step.status] : [],
    );
    return written?.conditions.find(({ type }) => type === 'Ready')?.reason;
  }

  it('leaves the cluster ready', () => {
    expect(readyReason(100)).toBe('AsDesired');
  });

  it('makes it unready if the move takes too long, or if the receiver does not answer', () => {
    expect([readyReason(30_000), readyReason(100, true)]).toEqual(['ShardsUnowned', 'ShardsUnowned']);
  });
});
