import { backOffMs } from '../../common/back-off.ts';
import type { MeshParts } from './mesh-parts.ts';
import type { ShardState, Tenure } from './shard-state.ts';

/**
 * How long the receiver has to claim the shard before the owner claims it again (protocol §5). A new pod on a busy node may
 * need longer, so each further try takes twice as long.
 */
const RECEIVER_TIMEOUT_MS = 2000;
const RECEIVER_TIMEOUT_MOST_MS = 8000;

/** Pauses the shard and releases it to `pod` (protocol §5); returns the reason if that is not possible. */
export function beginHandover(
  { core, ownership, streams }: MeshParts,
  state: ShardState,
  pod: string,
): string | undefined {
  const { tenure } = state;
  if (tenure === undefined) return 'this pod does not own the shard';
  if (tenure.phase !== 'active') return `the shard is ${tenure.phase}`;
  if (!ownership.mayAct(state)) return 'this pod does not hold the lease';
  if (tenure.streams.get(pod)?.state !== 'synced') return `${pod} is not in sync`;
  streams.flush(state, tenure);
  tenure.phase = 'paused';
  tenure.pausedAtMs = core.nowMs;
  state.release = { epoch: tenure.epoch, to: pod, sequence: tenure.flushed };
  core.emit({ kind: 'paused', shard: state.shard, epoch: tenure.epoch, to: pod });
  core.broadcast(core.greetedPeers(), {
    kind: 'release',
    shard: state.shard,
    ...state.release,
  });
  core.wakeAt(core.nowMs + receiverTimeoutMs(tenure));
  return undefined;
}

/** Claims the shard again if the receiver has not, or is dead. */
export function watchHandover({ core, evidence }: MeshParts, state: ShardState): void {
  const { tenure } = state;
  if (tenure?.phase !== 'paused' || tenure.renewAtMs < Infinity) return;
  const expiresAtMs = tenure.pausedAtMs + receiverTimeoutMs(tenure);
  const receiver = state.release?.to ?? '';
  if (core.nowMs < expiresAtMs && evidence.alive(receiver)) {
    core.wakeAt(expiresAtMs);
    return;
  }
  core.note('handover-expired', { shard: state.shard }, `${receiver} did not claim the shard in time`);
  tenure.expiredHandovers++;
  tenure.renewAtMs = core.nowMs;
}

function receiverTimeoutMs({ expiredHandovers }: Tenure): number {
  return backOffMs(RECEIVER_TIMEOUT_MS, expiredHandovers, RECEIVER_TIMEOUT_MOST_MS);
}
