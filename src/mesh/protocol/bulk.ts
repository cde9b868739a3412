import type { MeshCore } from './core.ts';
import type { Inventory, Records } from './message.ts';
import type { Peer } from './peer.ts';

/*
 * Flow control for the parts of comparisons, which have up to 150 kB each (protocol §6). All shards share one window, because a stream with
 * too many unsent bytes is closed.
 */

/** No further part is sent while this many bytes are unread on the stream. */
const WINDOW_BYTES = 1_000_000;

/** Sends a part now, or when the peer has read enough earlier ones. */
export function sendBulk(core: MeshCore, peer: Peer, part: Inventory | Records): void {
  peer.link?.waitingBulk.push(part);
  sendWaiting(core, peer);
}

/** Sends a part that no later frame may overtake, even if the window is full. */
export function sendBulkNow(core: MeshCore, peer: Peer, part: Inventory | Records): void {
  const { link } = peer;
  if (link === undefined) return;
  const length = core.broadcast([peer], part);
  link.unreadBulk.push(length);
  link.unreadBulkBytes += length;
}

/** Whether a part would be sent now. */
export function hasRoomForBulk({ link }: Peer): boolean {
  return link !== undefined && link.unreadBulkBytes < WINDOW_BYTES;
}

/** The peer has read a part. */
export function receiveBulkRead(core: MeshCore, peer: Peer): void {
  if (peer.link === undefined) return;
  peer.link.unreadBulkBytes -= peer.link.unreadBulk.shift() ?? 0;
  sendWaiting(core, peer);
}

/** Drops the waiting parts of a shard, because another comparison has begun. */
export function dropBulk({ link }: Peer, shard: string): void {
  if (link !== undefined) link.waitingBulk = link.waitingBulk.filter((part) => part.shard !== shard);
}

function sendWaiting(core: MeshCore, peer: Peer): void {
  while (hasRoomForBulk(peer)) {
    const part = peer.link?.waitingBulk.shift();
    if (part === undefined) return;
    sendBulkNow(core, peer, part);
  }
}
