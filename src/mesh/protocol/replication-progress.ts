import type { MeshCore } from './core.ts';
import type { ShardState, Tenure } from './shard-state.ts';

/** Reports the number of standbys in sync, and the highest sequence that one of them has acknowledged, if these have changed. */
export function reportProgress(core: MeshCore, { shard }: ShardState, tenure: Tenure): void {
  if (core.site !== '') reportRemoteCopies(core, shard, tenure);
  let inSync = 0;
  for (const stream of tenure.streams.values()) if (stream.state === 'synced') inSync++;
  if (inSync !== tenure.inSyncReported) {
    tenure.inSyncReported = inSync;
    tenure.heartbeatAtMs = -Infinity;
    core.emit({ kind: 'standbys', shard, inSync });
  }
  for (const { acknowledged, pod, state } of tenure.streams.values()) {
    if (state !== 'synced' || acknowledged <= tenure.acknowledged) continue;
    tenure.acknowledged = acknowledged;
    core.emit({ kind: 'acknowledged', shard, sequence: acknowledged, pod });
  }
}

function reportRemoteCopies(core: MeshCore, shard: string, tenure: Tenure): void {
  let { acknowledged } = tenure.remote;
  let inSync = 0;
  let rttMs = Infinity;
  for (const [pod, stream] of tenure.streams) {
    if (stream.state !== 'synced' || !core.isRemote(pod)) continue;
    inSync++;
    acknowledged = Math.max(acknowledged, stream.acknowledged);
    rttMs = Math.min(rttMs, core.peers.get(pod)?.rttMs ?? 0);
  }
  if (inSync === tenure.remote.inSync && acknowledged === tenure.remote.acknowledged) return;
  tenure.remote = { inSync, acknowledged };
  core.emit({ kind: 'remoteCopies', shard, inSync, acknowledged, rttMs: inSync > 0 ? rttMs : 0 });
}
