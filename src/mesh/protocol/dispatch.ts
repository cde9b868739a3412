import { decode } from '../../common/codec.ts';
import { receiveBulkRead } from './bulk.ts';
import type { MeshCore } from './core.ts';
import type { BrokenCode } from './frame.ts';
import { Guests } from './guests.ts';
import type { MeshParts } from './mesh-parts.ts';
import type { Hello, Message, StreamMessage, Table } from './message.ts';
import { meshMessage } from './message-codec.ts';
import type { Peer } from './peer.ts';
import { receiveForgotten } from './restored-copies.ts';

/** A message about the copies of one shard. */
type CopyMessage = Extract<StreamMessage, { shard: string }>;

/** Passes each message to the part that handles it. */
export class Dispatch {
  readonly #core: MeshCore;
  readonly #parts: MeshParts;
  readonly #guests: Guests;

  constructor(parts: MeshParts) {
    this.#core = parts.core;
    this.#parts = parts;
    this.#guests = new Guests(parts);
  }

  /** Handles a datagram. */
  receiveDatagram(pod: string, bytes: Uint8Array): void {
    const message = decode(meshMessage, bytes);
    const peer = this.#core.peers.get(pod);
    if (peer === undefined) this.#guests.receiveDatagram(pod, message);
    else if (typeof message !== 'string') this.#receiveProbeMessage(peer, message);
    else if (message !== 'kind') this.#core.note('probe-broken', { pod }, message);
  }

  #receiveProbeMessage(peer: Peer, message: Message): void {
    const { membership, claims, voter } = this.#parts;
    switch (message.kind) {
      case 'probe':
        membership.receiveProbe(peer, message);
        break;
      case 'probeResponse':
        membership.receiveResponse(peer, message);
        break;
      case 'voteRequest':
        if (membership.isOutOfTouch(peer)) break;
        claims.yieldToRival(peer, message);
        voter.receiveRequest(peer, message);
        break;
      case 'voteResponse':
        claims.receiveVotes(peer, message);
        break;
      default:
        this.#core.note('probe-broken', { pod: peer.pod }, `${message.kind} is not allowed in a datagram`);
    }
  }

  /** Handles a frame of a stream. Frames before the peer's hello come from its former process and are ignored. */
  receiveFrame(peer: Peer, bytes: Uint8Array): BrokenCode | undefined {
    const message = decode(meshMessage, bytes);
    const isExpired = this.#count(peer, typeof message === 'string' ? undefined : message.kind);
    if (typeof message === 'string') return message === 'kind' ? undefined : message;
    if (message.kind !== 'hello' && peer.link?.greeted !== true) return undefined;
    if (message.kind === 'siteList') this.#parts.lists?.receive(peer, message);
    else if (this.#core.guests.has(peer.pod)) this.#guests.receive(peer, message);
    else if (message.kind === 'hello') this.#receiveHello(peer, message);
    else this.#receiveMessage(peer, message, isExpired);
    return undefined;
  }

  /**
   * Counts a frame for the stream's flow control and expiry, even if the frame is then ignored. Returns whether it is
   * expired.
   */
  #count(peer: Peer, kind: Message['kind'] | undefined): boolean {
    if (kind === 'inventory' || kind === 'records') {
      this.#core.sendFrame(peer, { kind: 'bulkRead' });
    } else if (kind === 'bulkRead') {
      receiveBulkRead(this.#core, peer);
      this.#parts.repairs.resume(peer);
    }
    const expired = peer.link?.expired;
    if (!expired || expired.unread === 0) return false;
    expired.unread--;
    return true;
  }

  #receiveHello(peer: Peer, message: Hello): void {
    const { membership, roster, streams } = this.#parts;
    membership.receiveHello(peer, message.boot, message.voterId);
    if (peer.link !== undefined) peer.link.isGuestThere = message.guest;
    roster.bindPeer(peer);
    peer.heldShards = new Set(message.positions.map((position) => position.shard));
    const positions = new Map(message.positions.map((position) => [position.shard, position]));
    for (const state of this.#core.shards.values()) streams.resume(state, peer, positions.get(state.shard));
    this.#core.emit({ kind: 'linked', pod: peer.pod });
    membership.reportLiveness(peer);
    this.#core.wakeAt(this.#core.nowMs);
  }

  #receiveMessage(peer: Peer, message: Message, isExpired: boolean): void {
    const { roster, streams, standby } = this.#parts;
    switch (message.kind) {
      case 'roster':
        roster.receive(peer, message);
        break;
      case 'table':
        this.#receiveTable(peer, message);
        break;
      case 'payload':
        this.#core.emit({
          kind: 'payload',
          from: peer.pod,
          bytes: message.bytes,
          ...(isExpired && { isExpired }),
        });
        break;
      case 'ack':
        for (const position of message.positions) {
          const state = this.#core.shards.get(position.shard);
          if (state !== undefined) streams.receiveAck(state, peer, position);
        }
        break;
      case 'forgotten':
        receiveForgotten(this.#core, message, peer);
        break;
      case 'heartbeat':
        standby.heartbeat(peer, message);
        break;
      default:
        if ('shard' in message) this.#receiveCopyMessage(peer, message);
    }
  }

  #receiveTable(peer: Peer, { owners }: Table): void {
    const { ownership } = this.#parts;
    for (const { shard, owner } of owners) {
      const state = this.#core.shard(shard);
      if (state !== undefined && !ownership.ignores(state, owner, peer)) ownership.learn(state, owner);
    }
  }

  /** Handles a message about the copies of a shard, from its owner or from a pod that holds a copy. */
  #receiveCopyMessage(peer: Peer, message: CopyMessage): void {
    const { ownership, repairs, standby, streams } = this.#parts;
    const state = this.#core.shards.get(message.shard);
    switch (message.kind) {
      case 'records':
        if (state?.tenure?.epoch === message.epoch) repairs.receiveRecords(state, peer, message);
        else standby.receive(peer, message);
        break;
      case 'inventory':
        if (state !== undefined) repairs.receiveInventory(state, peer, message);
        break;
      case 'reject':
        if (state !== undefined) ownership.receiveReject(state, peer, message);
        break;
      case 'resync':
        if (state?.tenure?.epoch === message.epoch) streams.receiveResync(state, peer);
        break;
      default:
        standby.receive(peer, message);
    }
  }
}
