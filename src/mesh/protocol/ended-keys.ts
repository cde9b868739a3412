import { Bits, bucketOf, BUCKETS } from './digest.ts';

/** How long the end of a record is remembered at least (protocol §6). */
export const REMEMBER_ENDS_MS = 600_000;
/** How long the calls of a silent site may be alive there, as far as other sites wait for them, in ms (protocol §11). */
export const LONGEST_OUTAGE_MS = 7_200_000;
/** Time is cut into periods of this length, and all ends of one period are forgotten together. */
const PERIOD_MS = 60_000;
/** Ends that expire within this time of each other are forgotten together, too: delays on the network make their times differ. */
const TOLERANCE_MS = 5_000;
/** How long the first end of a period is kept. */
const KEEP_MS = REMEMBER_ENDS_MS + PERIOD_MS + 2 * TOLERANCE_MS;
/** No end is kept longer, whatever a peer says. */
const MAX_KEEP_MS = KEEP_MS + LONGEST_OUTAGE_MS;
/** Unit of stored and encoded times. */
const TICK_MS = 100;
/** An encoded time with this bit counts seconds instead. Only ends that wait for a silent site need it. */
const IN_SECONDS = 0x8000;
const TICKS_PER_SECOND = 10;
const FIRST_SLOTS = 64;
const MAX_LOAD = 0.75;
/** Slots are listed in steps of this odd number. In their own order, the hashes would pile up in one part of the receiver's table. */
const STRIDE = 17;
/** An encoded end: 8 bytes of hash, and 2 bytes for the time until it is forgotten. */
const ENTRY_LENGTH = 10;
const ENDS_PER_FRAME = 8192;
const ALL_BUCKETS = new Bits(new Uint8Array(BUCKETS / 8).fill(0xff));

/**
 * Remembers ended records (tombstones). A busy pod ends a thousand calls a second, so only the hashes of their keys are stored, in 16 to 32
 * bytes each. The pod that ends a record decides when all pods forget it. Otherwise their digests would differ most of the time.
 */
export class EndedKeys {
  /** A hash table with open addressing, where 0 marks a free slot. */
  #hashes: Float64Array = new Float64Array(FIRST_SLOTS);
  /** For each slot, when its end is forgotten, in ticks. */
  #expiries: Uint32Array = new Uint32Array(FIRST_SLOTS);
  #firstExpiry = Infinity;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  has(hash: number): boolean {
    return this.#hashes[this.#slotOf(hash)] !== 0;
  }

  /** How much longer an end is remembered, in whole ms; undefined if it is not known. */
  keepMs(hash: number, nowMs: number): number | undefined {
    const slot = this.#slotOf(hash);
    return this.#hashes[slot] === 0 ? undefined : this.#ticksLeft(slot, nowMs) * TICK_MS;
  }

  /** Remembers an end for `keepMs`. False if it is already known, or about to be forgotten. */
  add(hash: number, keepMs: number, nowMs: number): boolean {
    const slot = this.#slotOf(hash);
    if (this.#hashes[slot] !== 0 || keepMs <= TOLERANCE_MS) return false;
    this.#store(slot, hash, Math.floor((nowMs + Math.min(keepMs, MAX_KEEP_MS)) / TICK_MS));
    if (this.#size > MAX_LOAD * this.#hashes.length) this.#rebuild();
    return true;
  }

  /** Forgets old ends, and calls `forgotten` with the hash of each. */
  expire(nowMs: number, forgotten: (hash: number) => void): void {
    if (nowMs < this.#firstExpiry * TICK_MS) return;
    this.#hashes.forEach((hash, slot) => {
      if (hash === 0 || this.#ticksLeft(slot, nowMs) * TICK_MS > TOLERANCE_MS) return;
      this.#hashes[slot] = 0;
      this.#size--;
      forgotten(hash);
    });
    this.#rebuild();
  }

  /** Encodes the ends in these buckets that are not in `known`, in parts that fit into a frame. */
  encode(buckets: Bits, nowMs: number, known?: EndedKeys): Uint8Array[] {
    if (buckets.empty) return [];
    const hashes = this.#hashes;
    const view = new DataView(new ArrayBuffer(this.#size * ENTRY_LENGTH));
    let length = 0;
    for (let step = 0; step < hashes.length; step++) {
      const slot = (step * STRIDE) & (hashes.length - 1);
      const hash = hashes[slot] ?? 0;
      if (hash === 0 || !buckets.has(bucketOf(hash)) || known?.has(hash) === true) continue;
      this.#write(view, length, slot, nowMs);
      length += ENTRY_LENGTH;
    }
    return partsOf(new Uint8Array(view.buffer, 0, length), ENDS_PER_FRAME * ENTRY_LENGTH);
  }

  /** Encodes all ends, as `encode` does. */
  encodeAll(nowMs: number): Uint8Array[] {
    return this.encode(ALL_BUCKETS, nowMs);
  }

  /** Encodes the ends with these hashes. One that is forgotten by now becomes an entry that readers skip. */
  encodeSome(hashes: readonly number[], nowMs: number): Uint8Array {
    const view = new DataView(new ArrayBuffer(hashes.length * ENTRY_LENGTH));
    hashes.forEach((hash, index) => {
      this.#write(view, index * ENTRY_LENGTH, this.#slotOf(hash), nowMs);
    });
    return new Uint8Array(view.buffer);
  }

  /** The hashes of all ends. */
  hashes(): Float64Array {
    return this.#hashes.filter((hash) => hash !== 0);
  }

  /** Adds encoded ends, except invalid ones, and calls `added` with the hash of each new one. */
  addEncoded(bytes: Uint8Array, nowMs: number, added?: (hash: number) => void): void {
    const count = bytes.length / ENTRY_LENGTH;
    if (count > MAX_LOAD * this.#hashes.length) this.#rebuild(count);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    for (let at = 0; at + ENTRY_LENGTH <= bytes.length; at += ENTRY_LENGTH) {
      const hash = view.getFloat64(at);
      const keepMs = decodeTicks(view.getUint16(at + 8)) * TICK_MS;
      if (Number.isSafeInteger(hash) && hash > 0 && this.add(hash, keepMs, nowMs)) added?.(hash);
    }
  }

  #write(view: DataView, at: number, slot: number, nowMs: number): void {
    view.setFloat64(at, this.#hashes[slot] ?? 0);
    view.setUint16(at + 8, encodeTicks(this.#ticksLeft(slot, nowMs)));
  }

  /** The time until an end is forgotten. It is rounded down, so that pods do not keep an end alive by exchanging it. */
  #ticksLeft(slot: number, nowMs: number): number {
    return Math.max(0, (this.#expiries[slot] ?? 0) - Math.ceil(nowMs / TICK_MS));
  }

  /** The slot that has this hash, or would get it. */
  #slotOf(hash: number): number {
    const hashes = this.#hashes;
    const mask = hashes.length - 1;
    let slot = ((hash >>> 0) ^ (hash >>> 15)) & mask;
    while (hashes[slot] !== 0 && hashes[slot] !== hash) slot = (slot + 1) & mask;
    return slot;
  }

  #store(slot: number, hash: number, expiry: number): void {
    this.#hashes[slot] = hash;
    this.#expiries[slot] = expiry;
    this.#firstExpiry = Math.min(this.#firstExpiry, expiry);
    this.#size++;
  }

  /** Moves the ends into the smallest table that has room for `count` of them. */
  #rebuild(count = this.#size): void {
    const hashes = this.#hashes;
    const expiries = this.#expiries;
    let slots = FIRST_SLOTS;
    while (count > MAX_LOAD * slots) slots *= 2;
    this.#hashes = new Float64Array(slots);
    this.#expiries = new Uint32Array(slots);
    this.#firstExpiry = Infinity;
    this.#size = 0;
    for (let slot = 0; slot < hashes.length; slot++) {
      const hash = hashes[slot] ?? 0;
      if (hash !== 0) this.#store(this.#slotOf(hash), hash, expiries[slot] ?? 0);
    }
  }
}

/** How long all pods remember a record that ends on this pod now, in ms. `longerMs` is added in whole periods. */
export function keepNewEndMs(nowMs: number, longerMs = 0): number {
  return KEEP_MS - (nowMs % PERIOD_MS) + Math.ceil(longerMs / PERIOD_MS) * PERIOD_MS;
}

function encodeTicks(ticks: number): number {
  return ticks < IN_SECONDS ? ticks : IN_SECONDS + Math.floor(ticks / TICKS_PER_SECOND);
}

function decodeTicks(encoded: number): number {
  return encoded < IN_SECONDS ? encoded : (encoded - IN_SECONDS) * TICKS_PER_SECOND;
}

function partsOf(bytes: Uint8Array, partLength: number): Uint8Array[] {
  const parts: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += partLength) parts.push(bytes.subarray(at, at + partLength));
  return parts;
}
