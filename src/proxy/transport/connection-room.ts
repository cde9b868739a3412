import { subscriberOf } from '../../common/ip-address.ts';
import { SourceQueue } from '../../common/source-queue.ts';
import { Tally } from '../../common/tally.ts';
import type { StreamTransport } from '../../common/transport.ts';
import type { Descriptors } from '../../runtime/descriptors.ts';
import { MemoryBudget, type MemoryAccount } from '../../runtime/memory-budget.ts';
import { BufferLimit } from './buffer-limit.ts';
import { connectionBytes } from './connection-bytes.ts';
import type { TcpLimits } from './tcp-limits.ts';

/** The limit that a connection has reached. */
type RoomReason =
  | 'handshake_limit'
  | 'tcp_buffer_limit'
  | 'tcp_connection_limit'
  | 'tcp_descriptor_limit'
  | 'tcp_memory_limit'
  | 'tcp_source_limit';

/** What the room knows of the rest of the pod. */
export interface RoomParts {
  readonly descriptors?: Pick<Descriptors, 'forConnections'>;
  readonly memory?: MemoryBudget;
  /** Connections with targets count as in use from the start, and always get room: all calls depend on them. */
  readonly isTarget?: (address: string) => boolean;
}

/**
 * Connections that share a limit: either those that peers have caused at a listener, or those that it opened for
 * requests.
 */
export class ConnectionGroup {
  size = 0;
  readonly bySource: Tally = new Tally();
  readonly unused: SourceQueue<Slot> = new SourceQueue();
}

/** What one connection takes of the limits. Only `ConnectionRoom` changes a slot, except for `close`. */
export interface Slot {
  readonly group: ConnectionGroup;
  readonly address: string;
  readonly source: string;
  transport: StreamTransport;
  /** Whether a call or a registration may depend on the connection. If not, it may be closed for a new connection. */
  isInUse: boolean;
  isFree: boolean;
  bytes: number;
  handshakeBytes: number;
  close: () => void;
}

/**
 * Enforces a pod's limits on connections: their number, memory and file descriptors. At a limit, a new connection evicts an
 * unused connection of a source that has more unused ones. So a flood of connections keeps no phone out, and ends no call.
 */
export class ConnectionRoom {
  readonly buffers: BufferLimit;
  /** One object for all listeners, which read it at each use. */
  readonly limits: TcpLimits;
  /** How many connections were refused or closed for lack of descriptors. */
  descriptorRefusals = 0;
  readonly #descriptors: RoomParts['descriptors'];
  readonly #reached: (reason: RoomReason, address: string) => void;
  readonly #isTarget: (address: string) => boolean;
  readonly #memory: MemoryAccount;
  readonly #unused = new SourceQueue<Slot>();
  readonly #handshakes = new SourceQueue<Slot>();
  #size = 0;
  #bytes = 0;
  #handshakeBytes = 0;

  /** `reached` is called for each connection that is refused or closed. */
  constructor(
    limits: TcpLimits,
    reached: (reason: RoomReason, address: string) => void,
    { descriptors, memory = new MemoryBudget(), isTarget = () => false }: RoomParts = {},
  ) {
    this.limits = limits;
    this.#descriptors = descriptors;
    this.#reached = reached;
    this.#isTarget = isTarget;
    this.#memory = memory.open(
      'connections',
      () => this.#bytes,
      () => limits.connectionBytes,
    );
    this.buffers = new BufferLimit(limits.bufferedBytes, (address) => {
      reached('tcp_buffer_limit', address);
    });
  }

  /** Takes room for a connection with this address; undefined if there is none. */
  take(group: ConnectionGroup, address: string, transport: StreamTransport): Slot | undefined {
    const source = subscriberOf(address);
    const full = this.#fullCountOf(group, source);
    if (full !== undefined) {
      this.#reached(full, address);
      return undefined;
    }
    const isInUse = this.#isTarget(address);
    const slot: Slot = {
      group,
      address,
      source,
      transport,
      isInUse,
      isFree: false,
      bytes: 0,
      handshakeBytes: 0,
      close: () => undefined,
    };
    this.#size++;
    group.size++;
    group.bySource.add(source, 1);
    if (!isInUse) for (const unused of [group.unused, this.#unused]) unused.add(slot, source);
    return this.#grow(slot) ? slot : undefined;
  }

  /** Takes room for a handshake that leads to this transport. If there is none, the connection is closed, and the result is false. */
  beginHandshake(slot: Slot, transport: StreamTransport, bytes: number): boolean {
    this.endHandshake(slot);
    slot.transport = transport;
    if (slot.isFree || !this.#grow(slot)) return false;
    if (slot.isInUse) return true;
    while (this.#handshakeBytes + bytes > this.limits.handshakeBytes) {
      const oldest = this.#handshakes.next;
      if (oldest === undefined) break;
      this.#close(oldest, 'handshake_limit');
    }
    slot.handshakeBytes = bytes;
    this.#handshakeBytes += bytes;
    this.#handshakes.add(slot, slot.source);
    return true;
  }

  endHandshake(slot: Slot): void {
    this.#handshakes.delete(slot);
    this.#handshakeBytes -= slot.handshakeBytes;
    slot.handshakeBytes = 0;
  }

  /** Protects a connection from being evicted for new ones. */
  markInUse(slot: Slot): void {
    if (slot.isInUse || slot.isFree) return;
    slot.isInUse = true;
    for (const unused of [slot.group.unused, this.#unused]) unused.delete(slot);
    this.#resize(slot, connectionBytes(slot.transport, true));
  }

  /** To be called when the connection has closed. */
  free(slot: Slot): void {
    if (slot.isFree) return;
    slot.isFree = true;
    this.#size--;
    slot.group.size--;
    slot.group.bySource.add(slot.source, -1);
    for (const unused of [slot.group.unused, this.#unused]) unused.delete(slot);
    this.endHandshake(slot);
    this.#resize(slot, 0);
  }

  /**
   * The limit on the number of connections that refuses a new one, if any. A full group first evicts an unused one if
   * it may.
   */
  #fullCountOf(group: ConnectionGroup, source: string): RoomReason | undefined {
    const { connections, connectionsPerSource } = this.limits;
    if (group.bySource.countOf(source) >= connectionsPerSource) return 'tcp_source_limit';
    if (group.size < connections) return undefined;
    const { next, most } = group.unused;
    if (next === undefined || most <= group.unused.countOf(source)) return 'tcp_connection_limit';
    this.#close(next, 'tcp_connection_limit');
    return undefined;
  }

  /** Gives a connection a descriptor and the memory for its transport, or closes it. */
  #grow(slot: Slot): boolean {
    this.#resize(slot, connectionBytes(slot.transport, slot.isInUse));
    for (let exceeded = this.#exceeded(); exceeded !== undefined; exceeded = this.#exceeded()) {
      const { next } = this.#unused;
      if (next !== undefined && next.source !== slot.source) {
        this.#close(next, exceeded);
        continue;
      }
      if (!slot.isInUse) this.#close(slot, exceeded);
      break;
    }
    return !slot.isFree;
  }

  /** The pod-wide limit, on memory or on descriptors, that the connections exceed now; undefined for none. */
  #exceeded(): RoomReason | undefined {
    if (this.#bytes > this.#memory.limit()) return 'tcp_memory_limit';
    return this.#size > (this.#descriptors?.forConnections ?? Infinity) ? 'tcp_descriptor_limit' : undefined;
  }

  #resize(slot: Slot, bytes: number): void {
    this.#bytes += bytes - slot.bytes;
    slot.bytes = bytes;
  }

  #close(slot: Slot, reason: RoomReason): void {
    this.free(slot);
    if (reason === 'tcp_descriptor_limit') this.descriptorRefusals++;
    this.#reached(reason, slot.address);
    slot.close();
  }
}
