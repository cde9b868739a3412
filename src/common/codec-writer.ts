/** How the value of a field is encoded, so that readers can skip fields that they do not know. */
export const Kind = {
  Number: 0,
  Text: 1,
  /** A string that later fields may refer to. */
  SharedText: 2,
  /** The index of a shared text that was written before. */
  Reference: 3,
  Bytes: 4,
  /** Fields of a nested struct, up to an `END`. */
  Struct: 5,
} as const;

/** Each field begins with a key, which is `id * KEY_STEP + kind`. */
export const KEY_STEP = 8;
/** Ends the fields of a struct. */
export const END = 0;
/** Version of the layout; the first byte of each message. */
export const VERSION = 1;
/** Bytes before the fields: version, length of the fields (4) and length of the strings (4). */
export const HEADER_LENGTH = 9;

/** A varint of a safe integer has at most eight bytes. */
const MAX_VARINT = 8;
/** UTF-8 needs at most three bytes for a UTF-16 unit. */
const MAX_UTF8 = 3;
/** Messages share buffers of this size: allocating one for each would take as long as encoding it. */
const BUFFER_LENGTH = 65_536;
const encoder = new TextEncoder();

/**
 * Builds messages of three parts: the fields (varints), all strings together, so that one call encodes or decodes them, and all byte
 * arrays.
 */
export class CodecWriter {
  #buffer = new Uint8Array(BUFFER_LENGTH);
  /** Where the current message starts, and where its next byte goes. */
  #start = 0;
  #at = 0;
  #text = '';
  #shared: string[] = [];
  #bytes: Uint8Array[] = [];
  #bytesLength = 0;

  /** Starts a message after `prefixLength` bytes that the caller will fill in. */
  begin(prefixLength: number): void {
    this.#text = '';
    if (this.#shared.length > 0) this.#shared = [];
    if (this.#bytes.length > 0) this.#bytes = [];
    this.#bytesLength = 0;
    this.#start = this.#at;
    this.#reserve(prefixLength + HEADER_LENGTH);
    this.#at += prefixLength + HEADER_LENGTH;
  }

  /** Writes a key and the non-negative safe integer that belongs to it. */
  field(key: number, value: number): void {
    const buffer = this.#buffer;
    const at = this.#at;
    if (key < 128 && value < 128 && at + 2 <= buffer.length) {
      buffer[at] = key;
      buffer[at + 1] = value;
      this.#at = at + 2;
      return;
    }
    this.number(key);
    this.number(value);
  }

  /** Writes a non-negative safe integer as a varint. */
  number(value: number): void {
    if (this.#at + MAX_VARINT > this.#buffer.length) this.#move(MAX_VARINT);
    let rest = value;
    while (rest >= 0x8000_0000) {
      this.#buffer[this.#at++] = (rest % 128) | 128;
      rest = Math.floor(rest / 128);
    }
    while (rest >= 128) {
      this.#buffer[this.#at++] = (rest & 127) | 128;
      rest >>>= 7;
    }
    this.#buffer[this.#at++] = rest;
  }

  text(id: number, value: string): void {
    this.field(id * KEY_STEP + Kind.Text, value.length);
    this.#text += value;
  }

  /** Writes a string, or a reference if the same string was shared before. */
  sharedText(id: number, value: string): void {
    const index = this.#shared.indexOf(value);
    if (index >= 0) {
      this.field(id * KEY_STEP + Kind.Reference, index);
      return;
    }
    this.field(id * KEY_STEP + Kind.SharedText, value.length);
    this.#shared.push(value);
    this.#text += value;
  }

  bytes(id: number, value: Uint8Array): void {
    this.field(id * KEY_STEP + Kind.Bytes, value.length);
    this.#bytes.push(value);
    this.#bytesLength += value.length;
  }

  /** Returns the message with its prefix. */
  finish(prefixLength: number): Uint8Array {
    const fieldsLength = this.#at - this.#start - prefixLength - HEADER_LENGTH;
    const textLength = this.#writeText();
    const header = this.#start + prefixLength;
    this.#buffer[header] = VERSION;
    this.#writeUint32(header + 1, fieldsLength);
    this.#writeUint32(header + 5, textLength);
    return this.#bytes.length === 0 ? this.#buffer.subarray(this.#start, this.#at) : this.#appendBytes();
  }

  /** Appends the byte arrays. If the buffer has no room for them, the message gets memory of its own. */
  #appendBytes(): Uint8Array {
    let at = this.#at - this.#start;
    const length = at + this.#bytesLength;
    const hasRoom = this.#start + length <= this.#buffer.length;
    const whole = hasRoom ? this.#buffer.subarray(this.#start, this.#start + length) : new Uint8Array(length);
    if (!hasRoom) whole.set(this.#buffer.subarray(this.#start, this.#at));
    this.#at = hasRoom ? this.#start + length : this.#start;
    for (const part of this.#bytes) {
      whole.set(part, at);
      at += part.length;
    }
    return whole;
  }

  #writeText(): number {
    if (this.#text === '') return 0;
    this.#reserve(this.#text.length * MAX_UTF8);
    const { written } = encoder.encodeInto(this.#text, this.#buffer.subarray(this.#at));
    this.#at += written;
    return written;
  }

  #writeUint32(at: number, value: number): void {
    this.#buffer[at] = value >>> 24;
    this.#buffer[at + 1] = value >>> 16;
    this.#buffer[at + 2] = value >>> 8;
    this.#buffer[at + 3] = value;
  }

  /** Makes room for that many bytes, if necessary by moving the message into a new buffer. */
  #reserve(length: number): void {
    if (this.#at + length > this.#buffer.length) this.#move(length);
  }

  #move(length: number): void {
    const message = this.#buffer.subarray(this.#start, this.#at);
    this.#buffer = new Uint8Array(Math.max(BUFFER_LENGTH, message.length * 2 + length));
    this.#buffer.set(message);
    this.#at = message.length;
    this.#start = 0;
  }
}
