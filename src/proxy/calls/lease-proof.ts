import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Call } from './call.ts';

/** A lease that still holds so long after a change was renewed since, so the standbys are not merely partitioned. In ms. */
const LEASE_PROOF_MS = 1_000;

export interface LeaseProofParts {
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
}

/** Whether a change at `sinceMs` may be unknown to the next owner: the streams to the standbys break before the lease ends. */
export function mayBePartitioned(
  { config, mesh, monotonicMs }: LeaseProofParts,
  { record }: Call,
  sinceMs: number,
): boolean {
  // The steps of a transfer need a remote standby, if there are any.
  const remote = record.transfer && mesh.remoteCopies(record.shard);
  if (config.replication.factor === 0 || (remote?.inSync ?? mesh.inSyncStandbys(record.shard)) > 0)
    return false;
  return mesh.alivePods().length > 0 && monotonicMs() - sinceMs < LEASE_PROOF_MS;
}
