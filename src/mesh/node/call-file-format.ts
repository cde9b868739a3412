import { hash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { decode, encode, list, record, uint } from '../../common/codec.ts';
import { savedPart, type SavedPart } from '../protocol/index.ts';

/*
 * The format "calls on disk". A file has a header and any number of blocks:
 *
 *   header  "RHCF", version (1)
 *   block   marker (8), length of the content (4), CRC-32 of the content (4), content
 *
 * The marker lets a reader find the next block after a damaged one. It is derived from the voter id, so an endpoint cannot hide a block
 * in its SDP, and the file counts only together with the voter file whose epochs it uses.
 */

const MAGIC = 'RHCF';
const VERSION = 1;
const MARKER_LENGTH = 8;
const HEAD_LENGTH = MARKER_LENGTH + 8;
/** A longer block is damaged. */
const MAX_BLOCK_LENGTH = 4_194_304;

/** The first bytes of a file. */
export const HEADER: Buffer = Buffer.from([...Buffer.from(MAGIC), VERSION]);

/** The changes that were written to the file in one step. */
export interface Block {
  /** When the block was written, in ms since 1970. */
  wallMs: number;
  parts: SavedPart[];
}

const content = record<Block>({ wallMs: [1, uint], parts: [2, list(savedPart)] });

/** The bytes with which the blocks of this voter begin. */
export function markerOf(voterId: string): Buffer {
  return hash('sha256', `rehome calls ${voterId}`, 'buffer').subarray(0, MARKER_LENGTH);
}

/** Encodes a block with its marker, length and checksum. */
export function encodeBlock(block: Block, marker: Buffer): Uint8Array {
  const encoded = encode(content, block, HEAD_LENGTH);
  const bytes = Buffer.from(encoded.buffer, encoded.byteOffset, encoded.length);
  marker.copy(bytes);
  bytes.writeUInt32BE(bytes.length - HEAD_LENGTH, MARKER_LENGTH);
  bytes.writeUInt32BE(crc32(bytes.subarray(HEAD_LENGTH)), MARKER_LENGTH + 4);
  return bytes;
}

/** Reads a file piece by piece, and passes on each block that is whole. */
export class BlockReader {
  /** The version of the file if it is a later one. Nothing is read from such a file. */
  laterVersion: number | undefined;
  /** Bytes that belong to no valid block. A last block that is merely cut off does not count. */
  damagedBytes = 0;
  readonly #marker: Buffer;
  readonly #deliver: (block: Block) => void;
  #pending: Buffer = Buffer.alloc(0);
  #hasHeader = false;

  constructor(marker: Buffer, deliver: (block: Block) => void) {
    this.#marker = marker;
    this.#deliver = deliver;
  }

  /** Takes the next bytes of the file. */
  feed(chunk: Uint8Array): void {
    if (this.laterVersion !== undefined) return;
    this.#pending = Buffer.concat([this.#pending, chunk]);
    if (this.#hasHeader || this.#readHeader()) this.#readBlocks();
  }

  /**
   * To be called at the end of the file. Looks for further blocks after one that only seems cut off, as its length is
   * damaged.
   */
  end(): void {
    while (this.#hasHeader && this.#pending.includes(this.#marker, 1)) {
      this.#skip();
      this.#readBlocks();
    }
  }

  /** Returns whether blocks may be read. */
  #readHeader(): boolean {
    if (this.#pending.length < HEADER.length) return false;
    const header = this.#pending.subarray(0, HEADER.length);
    const version = header.readUInt8(MAGIC.length);
    if (header.toString('latin1', 0, MAGIC.length) === MAGIC && version > VERSION)
      this.laterVersion = version;
    else if (!header.equals(HEADER)) this.damagedBytes += HEADER.length;
    this.#pending = this.#pending.subarray(HEADER.length);
    this.#hasHeader = this.laterVersion === undefined;
    return this.#hasHeader;
  }

  #readBlocks(): void {
    while (this.#pending.length >= HEAD_LENGTH) {
      const pending = this.#pending;
      const length = pending.readUInt32BE(MARKER_LENGTH);
      const isPlausible =
        length <= MAX_BLOCK_LENGTH && this.#marker.equals(pending.subarray(0, MARKER_LENGTH));
      if (isPlausible && pending.length < HEAD_LENGTH + length) return;
      const block = isPlausible ? blockIn(pending.subarray(0, HEAD_LENGTH + length)) : undefined;
      if (block === undefined) {
        this.#skip();
        continue;
      }
      this.#pending = pending.subarray(HEAD_LENGTH + length);
      this.#deliver(block);
    }
  }

  /** Goes on at the next marker, or at the last bytes, which may be the start of one. */
  #skip(): void {
    const next = this.#pending.indexOf(this.#marker, 1);
    const length = next > 0 ? next : this.#pending.length - MARKER_LENGTH + 1;
    this.damagedBytes += length;
    this.#pending = this.#pending.subarray(length);
  }
}

function blockIn(bytes: Buffer): Block | undefined {
  const encoded = bytes.subarray(HEAD_LENGTH);
  if (crc32(encoded) !== bytes.readUInt32BE(MARKER_LENGTH + 4)) return undefined;
  const block = decode(content, encoded);
  return typeof block === 'string' ? undefined : block;
}
