import type { MeshCore } from './core.ts';
import type { Evidence } from './evidence.ts';
import type { ShardState, Tenure } from './shard-state.ts';
import type { Ownership } from './ownership.ts';
import type { ReplicationStreams } from './replication-stream.ts';

/** Dependencies of the handover. */
export interface HandoverParts {
  core: MeshCore;
  evidence: Evidence;
  ownership: Ownership;
  streams: ReplicationStreams;
}

/**
 * How long the receiver has to claim the shard before the owner claims it again (protocol §5). A new pod on a busy node may
 * need longer, so each further try takes twice as long.
 */
const RECEIVER_TIMEOUT_MS = 2000;
const RECEIVER_TIMEOUT_MOST_MS = 8000;

/** The owner's side of a planned move (protocol §5). */
export class Handover {
  readonly #core: MeshCore;
  readonly #evidence: Evidence;
  readonly #ownership: Ownership;
  readonly #streams: ReplicationStreams;

  constructor({ core, evidence, ownership, streams }: HandoverParts) {
    this.#core = core;
    this.#evidence = evidence;
    this.#ownership = ownership;
    this.#streams = streams;
  }

  /** Pauses the shard and releases it to `pod`; returns the reason if that is not possible. */
  begin(state: ShardState, pod: string): string | undefined {
    const { tenure } = state;
    if (tenure === undefined) return 'this pod does not own the shard';
    if (tenure.phase !== 'active') return `the shard is ${tenure.phase}`;
    if (!this.#ownership.mayAct(state)) return 'this pod does not hold the lease';
    if (tenure.streams.get(pod)?.state !== 'synced') return `${pod} is not in sync`;
    this.#streams.flush(state, tenure);
    tenure.phase = 'paused';
    tenure.pausedAtMs = this.#core.nowMs;
    state.release = { epoch: tenure.epoch, to: pod, sequence: tenure.flushed };
    this.#core.emit({ kind: 'paused', shard: state.shard, epoch: tenure.epoch, to: pod });
    this.#core.broadcast(this.#core.greetedPeers(), {
      kind: 'release',
      shard: state.shard,
      ...state.release,
    });
    this.#core.wakeAt(this.#core.nowMs + receiverTimeoutMs(tenure));
    return undefined;
  }

  /** Claims the shard again if the receiver has not, or is dead. */
  tick(state: ShardState): void {
    const { tenure } = state;
    if (tenure?.phase !== 'paused' || tenure.renewAtMs < Infinity) return;
    const expiresAtMs = tenure.pausedAtMs + receiverTimeoutMs(tenure);
    const receiver = state.release?.to ?? '';
    if (this.#core.nowMs < expiresAtMs && this.#evidence.alive(receiver)) {
      this.#core.wakeAt(expiresAtMs);
      return;
    }
    this.#core.note(
      'handover-expired',
      { shard: state.shard },
      `${receiver} did not claim the shard in time`,
    );
    tenure.expiredHandovers++;
    tenure.renewAtMs = this.#core.nowMs;
  }
}

function receiverTimeoutMs({ expiredHandovers }: Tenure): number {
  return Math.min(RECEIVER_TIMEOUT_MOST_MS, RECEIVER_TIMEOUT_MS * 2 ** expiredHandovers);
}
