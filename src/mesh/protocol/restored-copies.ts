import { isBefore } from './copy-history.ts';
import type { MeshCore } from './core.ts';
import type { Forgotten, Position } from './message.ts';
import type { Peer } from './peer.ts';
import type { ShardState } from './shard-state.ts';

/** Tells a peer up to where the ends of these shards may be forgotten (protocol §6). */
export function sendForgotten(core: MeshCore, peer: Peer, states: Iterable<ShardState>): void {
  const positions: Position[] = [];
  for (const { shard, store } of states) {
    const { epoch, sequence } = store.history.forgotten;
    if (epoch > 0) positions.push({ shard, epoch, sequence, synced: false });
  }
  core.sendFrame(peer, { kind: 'forgotten', positions });
}

/** Drops the copies from disk that are older than the ends which a peer remembers: the peer has a better copy. */
export function receiveForgotten(core: MeshCore, { positions }: Forgotten, from: Peer): void {
  for (const position of positions) {
    const state = core.shards.get(position.shard);
    if (state === undefined) continue;
    const { history } = state.store;
    history.forget(position);
    if (history.isRestored && isBefore(history.complete, position)) dropRestored(core, state, from);
  }
}

function dropRestored(core: MeshCore, { shard, store, tenure }: ShardState, from: Peer): void {
  const { size } = store;
  for (const key of store.keys()) if (store.isStale(key)) store.delete(key);
  store.history.reset();
  if (store.size < size)
    core.note(
      'copies-discarded',
      { shard, pod: from.pod },
      'deleted replicas from disk, since they are too old',
    );
  if (tenure === undefined) return;
  // A new owner gathers all copies again: it has skipped the records of which it had the same version, now deleted.
  tenure.repairs.clear();
  for (const peer of core.peers.values()) if (peer.role === 'proxy') tenure.gather.add(peer.pod);
  core.wakeAt(core.nowMs);
}
