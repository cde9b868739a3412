import type { MeshCore } from './core.ts';
import type { Inventory, Records } from './message.ts';
import type { Peer } from './peer.ts';

/*
 * Flow control for the parts of comparisons, which have up to 150 kB each (protocol §6). All shards share one window, because a stream with
 * too many unsent bytes is closed.
 */

/** Number of parts that may be unread on a stream. */
const WINDOW = 8;

/** Sends a part now, or when the peer has read enough earlier ones. */
export function sendBulk(core: MeshCore, peer: Peer, part: Inventory | Records): void {
  peer.link?.waitingBulk.push(part);
  sendWaiting(core, peer);
}

/** Whether a part would be sent now. */
export function hasRoomForBulk({ link }: Peer): boolean {
  return link !== undefined && link.unreadBulk < WINDOW;
}

/** The peer has read a part. */
export function receiveBulkRead(core: MeshCore, peer: Peer): void {
  if (peer.link === undefined || peer.link.unreadBulk === 0) return;
  peer.link.unreadBulk--;
  sendWaiting(core, peer);
}

/** Drops the waiting parts of a shard, because another comparison has begun. */
export function dropBulk({ link }: Peer, shard: string): void {
  if (link !== undefined) link.waitingBulk = link.waitingBulk.filter((part) => part.shard !== shard);
}

function sendWaiting(core: MeshCore, peer: Peer): void {
  const { link } = peer;
  if (link === undefined) return;
  for (const part of link.waitingBulk.splice(0, WINDOW - link.unreadBulk)) {
    link.unreadBulk++;
    core.sendFrame(peer, part);
  }
}
