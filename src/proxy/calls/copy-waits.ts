import type { RemoteCopies } from '../../mesh/protocol/index.ts';
import type { TimerEntry, TimingWheel } from '../../runtime/timing-wheel.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Call } from './call.ts';

/** How long the messages of a call wait for the copy that decides a move or a replacement, in ms. */
const DECISION_TIMEOUT_MS = 500;

/**
 * The least time that a standby in another site gets to acknowledge a change, besides the round trip, in ms
 * (protocol §11).
 */
const REMOTE_PROTECT_MS = 70;

/**
 * The cap on the round trip that is added to a wait, in ms. A longer round trip was measured during a stall, and
 * waiting that long would make the callee retransmit its answer.
 */
const MAX_ROUND_TRIP_MS = 400;

export interface CopyWaitsParts {
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
}

/** How long a message waits for its copy. Only if all standbys in sync are in other sites does it wait for the WAN (protocol §11). */
export function protectTimeoutMs({ config, mesh }: CopyWaitsParts, shard: string): number {
  const limitMs = config.replication.protectTimeoutMs;
  const remote = mesh.remoteCopies(shard);
  if (remote === undefined || remote.inSync < mesh.inSyncStandbys(shard)) return limitMs;
  return Math.max(limitMs, REMOTE_PROTECT_MS) + Math.min(remote.rttMs, MAX_ROUND_TRIP_MS);
}

/** The copy that a message needs. */
interface NeededCopy {
  /** The sequence that a standby must acknowledge. */
  readonly sequence: number;
  /** Only a remote standby counts. */
  readonly isRemote?: boolean;
  readonly timeoutMs?: number;
}

/** How a wait has ended. `hopeless`: no acknowledgement can come any more. */
export type CopyOutcome = 'copied' | 'timeout' | 'hopeless';

interface Wait {
  readonly sequence: number;
  readonly timer: TimerEntry;
  readonly done: (outcome: CopyOutcome) => void;
}

/** Holds the messages of calls back until a standby has a change (promise 2). */
export class CopyWaits {
  readonly #wheel: TimingWheel;
  /** The open waits of each shard, in the order of their sequences. */
  readonly #waits = new Map<string, Wait[]>();
  readonly #remoteWaits = new Map<string, Wait[]>();
  /** By shard, the sequence up to which a standby has everything. */
  readonly #acknowledged = new Map<string, number>();

  constructor(wheel: TimingWheel) {
    this.#wheel = wheel;
  }

  isCopied(shard: string, sequence: number): boolean {
    return sequence <= (this.#acknowledged.get(shard) ?? 0);
  }

  /** Adds a step to the outbox of a call that runs when the wait for a copy is over. */
  hold({ outbox, record: { shard } }: Call, copy: NeededCopy, run: (outcome: CopyOutcome) => void): void {
    outbox.after(this.wait.bind(this, shard, copy), run);
  }

  /** Calls `done` when the wait for a copy is over. */
  wait(shard: string, copy: NeededCopy, done: (outcome: CopyOutcome) => void): void {
    const { isRemote = false, sequence, timeoutMs = DECISION_TIMEOUT_MS } = copy;
    const byShard = isRemote ? this.#remoteWaits : this.#waits;
    const waits = byShard.get(shard) ?? [];
    byShard.set(shard, waits);
    const timer = this.#wheel.set(timeoutMs, () => {
      this.#end(waits, wait, 'timeout');
    });
    const wait: Wait = { sequence, timer, done };
    waits.push(wait);
  }

  /** A standby has everything of this shard up to `sequence`. */
  acknowledged(shard: string, sequence: number): void {
    this.#acknowledged.set(shard, sequence);
    this.#endUpTo(sequence, 'copied', this.#waits.get(shard));
  }

  /** A remote standby has acknowledged more, or their number has changed. */
  remoteCopiesChanged({ acknowledged, inSync, shard }: RemoteCopies): void {
    this.#endUpTo(acknowledged, 'copied', this.#remoteWaits.get(shard));
    if (inSync === 0) this.#endUpTo(Infinity, 'hopeless', this.#remoteWaits.get(shard));
  }

  /** Releases all messages of a shard, because no acknowledgement will come. */
  releaseAll(shard: string): void {
    this.#endUpTo(Infinity, 'hopeless', this.#waits.get(shard));
    this.#endUpTo(Infinity, 'hopeless', this.#remoteWaits.get(shard));
  }

  #endUpTo(sequence: number, outcome: CopyOutcome, waits: Wait[] | undefined): void {
    while (waits?.[0] && waits[0].sequence <= sequence) this.#end(waits, waits[0], outcome);
  }

  #end(waits: Wait[], wait: Wait, outcome: CopyOutcome): void {
    waits.splice(waits.indexOf(wait), 1);
    this.#wheel.clear(wait.timer);
    wait.done(outcome);
  }
}
