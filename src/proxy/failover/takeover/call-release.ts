import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { CdrWriter } from '../../cdr/cdr-writer.ts';
import type { CopyWaits } from '../../calls/copy-waits.ts';
import type { FormerCalls } from '../../calls/former-calls.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { MovedCalls } from './moved-calls.ts';

/** How often this pod checks whether it has kept the calls of a lost shard long enough, in ms. */
const EXPIRY_MS = 100;

export interface CallReleaseParts {
  readonly calls: Calls;
  readonly cdrs: CdrWriter;
  readonly closer: CallCloser;
  readonly copies: CopyWaits;
  readonly formerCalls: FormerCalls;
  readonly mesh: MeshView;
  readonly moved: MovedCalls;
  readonly writer: CallWriter;
}

/** Gives up the calls of shards that this pod loses. It still finishes open exchanges, and forwards late messages (protocol §5). */
export class CallRelease {
  readonly #runtime: Runtime;
  readonly #parts: CallReleaseParts;

  constructor(runtime: Runtime, parts: CallReleaseParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    const expiry = new RepeatedTask(runtime.wheel, EXPIRY_MS, () => this.#expire());
    parts.formerCalls.onAdded(expiry.wake.bind(expiry));
  }

  /**
   * Called when a handover begins. Ends the copies of calls that are about to end, so that the next owner does not get
   * them.
   */
  paused(shard: string): void {
    for (const { phase, record } of this.#parts.calls.values()) {
      if (phase.name !== 'ending' || record.shard !== shard) continue;
      this.#parts.cdrs.draft(record);
      this.#parts.closer.endCopies(shard, record);
    }
  }

  /** Gives up these calls, since another pod now owns their shard. */
  release(shard: string, calls: readonly Call[]): void {
    const { copies, formerCalls, moved } = this.#parts;

    formerCalls.add(shard, calls, this.#runtime.monotonicMs());
    moved.ownerChanged(shard);

    copies.releaseAll(shard);
  }

  /**
   * Called when a new owner is known. If it is another pod, it gets the records of the calls that this pod still
   * finishes.
   */
  ownerChanged(shard: string): void {
    const { formerCalls, mesh, moved, writer } = this.#parts;
    moved.ownerChanged(shard);
    if (!mesh.owns(shard)) for (const call of formerCalls.finishing(shard)) writer.save(call, 'now');
  }

  /** Forgets the calls whose time is over; returns whether others are left. */
  #expire(): boolean {
    const { closer, formerCalls, moved } = this.#parts;
    for (const call of formerCalls.takeExpired(this.#runtime.monotonicMs()))
      if (!moved.has(call.record.id)) closer.release(call);
    return !formerCalls.isEmpty;
  }
}
