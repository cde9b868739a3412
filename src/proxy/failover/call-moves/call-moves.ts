import { changeShard } from '../../../dialog/messages/epoch-cseq.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { CopyOutcome, CopyWaits } from '../../calls/copy-waits.ts';
import type { Operations } from '../../calls/operations/operations.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ShardTable } from '../../cluster/placement.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { MovedCalls } from '../takeover/moved-calls.ts';

export interface CallMoveParts {
  readonly copies: CopyWaits;
  readonly mesh: MeshView;
  readonly moved: MovedCalls;
  readonly operations: Operations;
  readonly siteReach: SiteReach;
  readonly shards: ShardTable;
  readonly writer: CallWriter;
}

/** How a move ended. `interrupted`: it can be tried again, unless the call has ended or another pod acts for it. */
export type MoveResult = 'moved' | 'failed' | 'interrupted';

/** Moves single calls to other pods: each changes to a shard of that pod (protocol §5). */
export class CallMoves {
  readonly #parts: CallMoveParts;

  constructor(parts: CallMoveParts) {
    this.#parts = parts;
  }

  /**
   * Whether a call can move to `pod` now. Nothing may be under way in the call that a move would disturb, a standby
   * must be in sync to learn of the move, and `pod` must own a shard. A pod that has just started owns none.
   */
  mayMove(call: Call, pod: string): boolean {
    const { mesh, operations } = this.#parts;
    const { shard } = call.record;
    const isReady = operations.mayBegin(call, 'change') && mesh.isUp(pod) && this.#hasStandby(call);
    return isReady && this.#shardsAt(pod, shard).length > 0;
  }

  /**
   * Chooses one of `pods` whose shard for this call has its home in the pod's site. Calls spread evenly over such pods.
   */
  homePodFor(call: Call, pods: readonly string[]): string | undefined {
    const { siteReach } = this.#parts;
    const able = pods.filter((pod) => {
      const shard = this.#shardFor(call, pod);
      return shard !== undefined && siteReach.isHome(shard, pod);
    });
    return able[parseInt(call.record.id.slice(-6, -3), 16) % able.length];
  }

  /** Moves a call to a shard of `pod`. Check `mayMove` first. */
  move(call: Call, pod: string, settled: (result: MoveResult, reason: string) => void): void {
    const { copies, mesh, moved, operations, siteReach, writer } = this.#parts;
    const { record } = call;
    const { id, shard, version } = record;
    const to = this.#shardFor(call, pod);
    if (to === undefined) {
      settled('failed', 'the call has been in all shards of the pod before');
      return;
    }
    const next = writer.edit(call, (own) => changeShard(own, to, mesh.ownerOf(to)?.epoch ?? 0));
    const offer = (done: (outcome: CopyOutcome) => void): void => {
      moved.offer(shard, next);
      const sequence = writer.saveDeparture(shard, next, true) ?? Infinity;
      copies.hold(call, { sequence, isRemote: siteReach.mayHaveRemoteCopy(record) }, done);
    };
    operations.runBrief(call, offer, (outcome, mayGoOn) => {
      const isOffered = moved.withdraw(shard, id);
      const isUnchanged = mayGoOn && record.version === version && mesh.ownerOf(to)?.pod === pod;
      if (outcome === 'copied' && isOffered && isUnchanged) {
        moved.leave(shard, next, next.version);
        settled('moved', '');
        return;
      }
      if (isOffered && call.phase.name !== 'ended') writer.supersede(call, next.version);
      settled('interrupted', '');
    });
  }

  /** Whether a call cannot move until a lasting network partition is over. */
  awaitsHealing(call: Call): boolean {
    const { siteReach } = this.#parts;
    return siteReach.isAnyGone && siteReach.mayHaveRemoteCopy(call.record) && !this.#hasStandby(call);
  }

  /**
   * Whether a standby would learn of the move. If the call may have a remote copy, it must be a remote standby: after
   * taking the shard over without knowing of the move, that standby could move the call a second time.
   */
  #hasStandby({ record }: Call): boolean {
    const { mesh, siteReach } = this.#parts;
    if (siteReach.mayHaveRemoteCopy(record)) return (mesh.remoteCopies(record.shard)?.inSync ?? 0) > 0;
    return mesh.inSyncStandbys(record.shard) > 0;
  }

  /**
   * Chooses the shard of `pod` for a call. Shards that the call was in before are left out, because their copies say
   * that the call has left.
   */
  #shardFor({ record }: Call, pod: string): string | undefined {
    const { formerShards, id, shard } = record;
    const free = this.#shardsAt(pod, shard).filter((each) => !formerShards.includes(each));
    // Call ids are random, so the calls spread over all these shards.
    return free[parseInt(id.slice(-4), 16) % free.length];
  }

  /**
   * The shards of `pod` in the same group as `shard`. A shard whose home is another site would take the call along when
   * it returns home, so it is the last choice.
   */
  #shardsAt(pod: string, shard: string): string[] {
    const { mesh, shards, siteReach } = this.#parts;
    const all = shards.inGroup(shards.groupOf(shard)).filter((each) => mesh.ownerOf(each)?.pod === pod);
    const atHome = all.filter((each) => siteReach.isHome(each, pod));
    return atHome.length > 0 || !siteReach.isNear(pod) ? atHome : all;
  }
}
