import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Call } from './call.ts';

/**
 * How long after a change a pod looks whether its lease was renewed since, which shows that it is not cut off from its
 * standbys by a partition. In ms.
 */
export const LEASE_PROOF_MS = 1_000;

export interface LeaseProofParts {
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
}

/**
 * Whether a change at `sinceMs` may be unknown to the next owner. In a partition, the streams to the standbys break
 * before the lease ends, so for a short time the pod cannot tell that case from having no standby.
 */
export function mayBePartitioned(
  { config, mesh, monotonicMs }: LeaseProofParts,
  { record }: Call,
  sinceMs: number,
): boolean {
  // The steps of a transfer need a remote standby, if there are any.
  const remote = record.transfer && mesh.remoteCopies(record.shard);
  if (config.replication.factor === 0 || (remote?.inSync ?? mesh.inSyncStandbys(record.shard)) > 0)
    return false;
  const ageMs = monotonicMs() - sinceMs;
  return mesh.alivePods().length > 0 && (ageMs < LEASE_PROOF_MS || !mesh.isRenewed(record.shard, ageMs));
}
