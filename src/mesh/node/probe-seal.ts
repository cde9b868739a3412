import { hash, timingSafeEqual } from 'node:crypto';
import type { MeshIdentity } from './introduction.ts';
import { BLOCK_BYTES, type KeyRing, type RingKey } from './key-ring.ts';
import { ReplayGuard } from './replay-guard.ts';

// Layout: version | key id | sender | receiver | boot id | counter (6 bytes) | payload | MAC. Names are a length byte and UTF-8.
const VERSION = 1;
const COUNTER_BYTES = 6;
const MAC_BYTES = 16;
const DIGEST_BYTES = 32;
/** Counters start at the wall clock time multiplied by this, so that later boots start higher. 48 bits last until 2109. */
const COUNTERS_PER_MS = 64;
/** No UDP datagram is longer. */
const MAX_PACKET_BYTES = 65_536;

/** Why a datagram is not a valid probe; docs/internals/mesh-codes.md explains each value. */
export type SealFailure = 'malformed' | 'key' | 'mac' | 'receiver' | 'replay';

/** The sender and payload of a datagram, or why it was rejected. */
export type OpenedDatagram =
  { readonly from: string; readonly payload: Uint8Array } | { readonly failure: SealFailure };

/** The state of the datagrams to one pod. */
interface Receiver {
  readonly keyId: string;
  /** The bytes before the counter, for that key. */
  readonly head: Uint8Array;
  counter: number;
}

/** Authenticates probes with a truncated HMAC-SHA256, and accepts each counter only once. */
export class ProbeSeal {
  readonly replays: ReplayGuard = new ReplayGuard();
  readonly #self: MeshIdentity;
  readonly #keys: KeyRing;
  readonly #receivers = new Map<string, Receiver>();
  readonly #firstCounter: number;
  readonly #scratch = Buffer.alloc(BLOCK_BYTES + MAX_PACKET_BYTES);
  readonly #outer = Buffer.alloc(BLOCK_BYTES + DIGEST_BYTES);
  readonly #result = Buffer.alloc(MAC_BYTES);

  constructor(self: MeshIdentity, keys: KeyRing, wallClockMs: number) {
    this.#self = self;
    this.#keys = keys;
    this.#firstCounter = wallClockMs * COUNTERS_PER_MS;
  }

  /** Creates a datagram for `receiver`. */
  seal(receiver: string, payload: Uint8Array): Buffer {
    const to = this.#receiverOf(receiver);
    const packet = this.#scratch.subarray(BLOCK_BYTES);
    packet.set(to.head);
    let at = packet.writeUIntBE(to.counter++, to.head.length, COUNTER_BYTES);
    packet.set(payload, at);
    at += payload.length;
    packet.set(this.#mac(this.#keys.first, at), at);
    return Buffer.from(packet.subarray(0, at + MAC_BYTES));
  }

  /** Verifies a datagram. The payload is a view of it. */
  open(datagram: Buffer): OpenedDatagram {
    const head = readHead(datagram);
    if (head === undefined) return { failure: 'malformed' };
    const key = this.#keys.find(head.keyId);
    if (key === undefined) return { failure: 'key' };
    const macAt = datagram.length - MAC_BYTES;
    this.#scratch.set(datagram, BLOCK_BYTES);
    if (!timingSafeEqual(this.#mac(key, macAt), datagram.subarray(macAt))) return { failure: 'mac' };
    if (head.receiver !== this.#self.pod || head.sender === this.#self.pod) return { failure: 'receiver' };
    if (!this.replays.accept(head.sender, head.boot, head.counter)) return { failure: 'replay' };
    return { from: head.sender, payload: datagram.subarray(head.end, macAt) };
  }

  #receiverOf(pod: string): Receiver {
    const known = this.#receivers.get(pod);
    const keyId = this.#keys.first.id;
    if (known?.keyId === keyId) return known;
    const head = writeHead([keyId, this.#self.pod, pod, this.#self.bootId]);
    const receiver = { keyId, head, counter: known?.counter ?? this.#firstCounter };
    this.#receivers.set(pod, receiver);
    return receiver;
  }

  /**
   * HMAC over the first `length` bytes of the packet in the scratch buffer, valid until the next call. Two one-shot hashes are faster than
   * `createHmac`, and faster as strings than as new buffers.
   */
  #mac(key: RingKey, length: number): Buffer {
    this.#scratch.set(key.inner, 0);
    this.#outer.set(key.outer, 0);
    const inner = hash('sha256', this.#scratch.subarray(0, BLOCK_BYTES + length), 'hex');
    this.#outer.write(inner, BLOCK_BYTES, 'hex');
    this.#result.write(hash('sha256', this.#outer, 'hex'), 'hex');
    return this.#result;
  }
}

function writeHead(names: readonly string[]): Uint8Array {
  const head = Buffer.alloc(1 + names.length + Buffer.byteLength(names.join('')));
  let at = head.writeUInt8(VERSION);
  for (const name of names) {
    at = head.writeUInt8(Buffer.byteLength(name), at);
    at += head.write(name, at);
  }
  return head;
}

interface Head {
  keyId: string;
  sender: string;
  receiver: string;
  boot: string;
  counter: number;
  end: number;
}

function readHead(datagram: Buffer): Head | undefined {
  if (datagram.length > MAX_PACKET_BYTES || datagram[0] !== VERSION) return undefined;
  const names: string[] = [];
  let at = 1;
  while (names.length < 4) {
    const length = datagram[at];
    if (length === undefined) return undefined;
    names.push(datagram.toString('utf8', at + 1, at + 1 + length));
    at += 1 + length;
  }
  const end = at + COUNTER_BYTES;
  if (end + MAC_BYTES > datagram.length) return undefined;
  const [keyId = '', sender = '', receiver = '', boot = ''] = names;
  return { keyId, sender, receiver, boot, counter: datagram.readUIntBE(at, COUNTER_BYTES), end };
}
