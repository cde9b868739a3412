// A pod that hears no other pod cannot tell whether it is isolated, or whether the others are lost and its calls depend on it alone. So it never
// closes a connection for that reason. Only a load balancer sees both sides: if it has a ready pod, the cluster goes on without this one, and
// the endpoints that it disconnects do not come back here (protocol §4).
import type { MeshReport } from '../../mesh/protocol/index.ts';
import type { Sites } from '../base/sites.ts';
import type { Core } from '../calls/core.ts';
import { StuckStreams } from '../cluster/stuck-streams.ts';

/**
 * How much longer than `suspectAfter` a pod must have been cut off before it loses its connections, in ms. Most
 * partitions end sooner. Requests outlast such a wait, whereas some phones take minutes to reconnect.
 */
const LASTING_MS = 9_000;

/** Whether a load balancer that has `readyPods` other pods should close its connections to this unready pod. */
export function shouldLoseConnections(
  { config, mesh, sites }: Pick<Core, 'config' | 'mesh' | 'sites'>,
  readyPods: number,
): boolean {
  // Without replicas, no other pod knows the calls of these connections.
  if (!(readyPods > 0) || config.replication.factor === 0) return false;
  const report = mesh.report();
  if (new StuckStreams(report, sites).isOwnFault) return mesh.ownedShards().length === 0;
  return mesh.isCutOff(mesh.suspectAfterMs + LASTING_MS) && !(sites.exist && hearsHalfOfSite(report, sites));
}

/** Whether this pod and the pods that it hears are at least half of its site. */
export function hearsHalfOfSite({ members }: MeshReport, sites: Sites): boolean {
  const others = members.filter(({ pod }) => sites.isLocal(pod));
  return 2 * (others.filter(({ alive }) => alive).length + 1) >= others.length + 1;
}
