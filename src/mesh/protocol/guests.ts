import type { DecodeFailure } from '../../common/codec.ts';
import type { MeshCore } from './core.ts';
import type { MeshParts } from './mesh-parts.ts';
import type { Message } from './message.ts';
import type { Peer } from './peer.ts';

/**
 * Handles what guests send (protocol §7): processes with a valid key that are neither members nor configured peers. Most are former
 * members that were given up while they were partitioned. They learn roster and owners, forward messages and hand over their copies, but
 * nothing that they claim about owners, votes and rosters counts.
 */
export class Guests {
  readonly #core: MeshCore;
  readonly #parts: MeshParts;

  constructor(parts: MeshParts) {
    this.#core = parts.core;
    this.#parts = parts;
  }

  /** Answers probes, and ignores claims. */
  receiveDatagram(pod: string, message: Message | DecodeFailure): void {
    if (typeof message === 'string' || message.kind === 'voteRequest')
      this.#core.note('probe-stranger', { pod }, `${pod} is not a member`);
    else if (message.kind === 'probe') this.#parts.membership.answerStranger(pod, message);
  }

  /** Handles a message of a guest's stream. */
  receive(guest: Peer, message: Message): void {
    const { membership, repairs } = this.#parts;
    const state = 'shard' in message ? this.#core.shards.get(message.shard) : undefined;
    if (message.kind === 'hello') {
      membership.receiveHello(guest, message.boot, message.voterId);
      guest.heldShards = new Set(message.positions.map((position) => position.shard));
      this.#core.wakeAt(this.#core.nowMs);
    } else if (message.kind === 'payload') {
      this.#core.emit({ kind: 'payload', from: guest.pod, bytes: message.bytes });
    } else if (message.kind === 'inventory' && state !== undefined) {
      repairs.receiveInventory(state, guest, message);
    } else if (message.kind === 'records' && state?.tenure?.epoch === message.epoch) {
      repairs.receiveRecords(state, guest, {
        ...message,
        items: message.items.filter((item) => !item.ended),
      });
    }
  }
}
