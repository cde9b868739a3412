import { END, HEADER_LENGTH, KEY_STEP, Kind } from './codec-writer.ts';

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/** What a missing byte array is read as. */
export const NO_BYTES: Uint8Array = new Uint8Array(0);

/** Reads what `CodecWriter` wrote. It never throws: malformed input gives 0 or '' and clears `ok`. */
export class CodecReader {
  ok = true;
  readonly #message: Uint8Array;
  /** Positions of the next field, text and byte array, and where fields and bytes end. */
  #at: number;
  readonly #fieldsEnd: number;
  #text = '';
  #textAt = 0;
  #bytesAt: number;
  readonly #shared: string[] = [];

  /** The caller has checked the version, and that the header is complete. */
  constructor(message: Uint8Array) {
    this.#message = message;
    this.#at = HEADER_LENGTH;
    this.#fieldsEnd = this.#at + this.#uint32(1);
    this.#bytesAt = this.#fieldsEnd + this.#uint32(5);
    if (this.#bytesAt <= message.length) this.#decodeText();
    else this.fail();
  }

  /** Whether everything was read and nothing was malformed. */
  get isComplete(): boolean {
    const isAtEnd = this.#at === this.#fieldsEnd && this.#bytesAt === this.#message.length;
    return this.ok && isAtEnd && this.#textAt === this.#text.length;
  }

  /** Marks the message as malformed. All further reads return nothing. */
  fail(): void {
    this.ok = false;
    this.#at = this.#fieldsEnd;
  }

  number(): number {
    let value = 0;
    let weight = 1;
    while (this.#at < this.#fieldsEnd) {
      const byte = this.#message[this.#at++] ?? 0;
      value += (byte & 127) * weight;
      if (byte < 128) {
        if (Number.isSafeInteger(value)) return value;
        break;
      }
      weight *= 128;
    }
    this.fail();
    return 0;
  }

  /** Reads the value of a text field of any kind. */
  text(kind: number): string {
    const number = this.number();
    if (kind === Kind.Text) return this.#takeText(number);
    if (kind === Kind.SharedText) {
      const text = this.#takeText(number);
      this.#shared.push(text);
      return text;
    }
    const text = kind === Kind.Reference ? this.#shared[number] : undefined;
    if (text === undefined) this.fail();
    return text ?? '';
  }

  /** Reads a byte array as a view of the message. */
  bytes(): Uint8Array {
    const length = this.number();
    if (length > this.#message.length - this.#bytesAt) {
      this.fail();
      return NO_BYTES;
    }
    this.#bytesAt += length;
    return this.#message.subarray(this.#bytesAt - length, this.#bytesAt);
  }

  /** Skips the value of an unknown field. */
  skip(kind: number): void {
    let depth = this.#skipValue(kind);
    while (depth > 0 && this.ok) {
      const key = this.number();
      depth += key === END ? -1 : this.#skipValue(key % KEY_STEP);
    }
  }

  /** Skips one plain value and returns 0, or returns 1 if a nested struct begins. */
  #skipValue(kind: number): number {
    if (kind === Kind.Struct) return 1;
    if (kind === Kind.Number) this.number();
    else if (kind === Kind.Bytes) this.bytes();
    else this.text(kind);
    return 0;
  }

  #takeText(length: number): string {
    const end = this.#textAt + length;
    if (end > this.#text.length) {
      this.fail();
      return '';
    }
    const text = this.#text.slice(this.#textAt, end);
    this.#textAt = end;
    return text;
  }

  #decodeText(): void {
    if (this.#bytesAt === this.#fieldsEnd) return;
    try {
      this.#text = decoder.decode(this.#message.subarray(this.#fieldsEnd, this.#bytesAt));
    } catch {
      this.fail();
    }
  }

  #uint32(at: number): number {
    let value = 0;
    for (let index = at; index < at + 4; index++) value = value * 256 + (this.#message[index] ?? 0);
    return value;
  }
}
