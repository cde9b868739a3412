/*
 * Version 1 of the layout of messages, written down apart from src/common/codec.ts so that it does not change with it: the version, two
 * lengths, the fields as varints, all texts, and all byte arrays.
 */

export type Value = number | string | Uint8Array | Field[];
export type Field = [id: number, value: Value];

/** `kind` is that of a message of a union. */
export interface WireMessage {
  kind?: number;
  fields: Field[];
}

export const WIRE_VERSION = 1;

const [NUMBER, TEXT, SHARED_TEXT, REFERENCE, BYTES, STRUCT] = [0, 1, 2, 3, 4, 5];
const KEY_STEP = 8;
const HEADER_LENGTH = 9;

/** Texts must be ASCII. */
export function writeWire({ kind, fields }: WireMessage): Buffer {
  const numbers = kind === undefined ? [] : [kind];
  const texts: Uint8Array[] = [];
  const arrays: Uint8Array[] = [];
  const write = (struct: Field[]): void => {
    for (const [id, value] of struct) {
      const key = id * KEY_STEP;
      if (typeof value === 'number') numbers.push(key + NUMBER, value);
      else if (Array.isArray(value)) {
        numbers.push(key + STRUCT);
        write(value);
      } else {
        numbers.push(key + (typeof value === 'string' ? TEXT : BYTES), value.length);
        (typeof value === 'string' ? texts : arrays).push(Buffer.from(value));
      }
    }
    numbers.push(0);
  };
  write(fields);
  const [body, text] = [Buffer.from(numbers.flatMap(varint)), Buffer.concat(texts)];
  const header = Buffer.alloc(HEADER_LENGTH, WIRE_VERSION);
  header.writeUInt32BE(body.length, 1);
  header.writeUInt32BE(text.length, 5);
  return Buffer.concat([header, body, text, ...arrays]);
}

/** One line for each field of a message, such as `8.10.2 = 5060`: the ids that lead to it, and its value. Texts must be ASCII. */
export function wireLines(message: Buffer, hasKind: boolean): string[] {
  let at = HEADER_LENGTH;
  let textAt = at + message.readUInt32BE(1);
  let bytesAt = textAt + message.readUInt32BE(5);
  const shared: string[] = [];
  const number = (): number => {
    const byte = message.readUInt8(at++);
    return byte < 128 ? byte : byte - 128 + 128 * number();
  };
  const valueOf = (kind: number, count: number): unknown => {
    if (kind === NUMBER) return count;
    if (kind === REFERENCE) return shared[count];
    // A byte array may be a message, which has a test of its own.
    if (kind === BYTES) return (bytesAt += count) <= message.length ? 'bytes' : 'cut off';
    const text = `"${message.toString('latin1', textAt, (textAt += count))}"`;
    if (kind === SHARED_TEXT) shared.push(text);
    return text;
  };
  const read = (path: string): string[] => {
    const lines: string[] = [];
    for (let key = number(); key !== 0; key = number()) {
      const [id, kind] = [`${path}${Math.floor(key / KEY_STEP)}`, key % KEY_STEP];
      lines.push(...(kind === STRUCT ? read(`${id}.`) : [`${id} = ${String(valueOf(kind, number()))}`]));
    }
    return lines;
  };
  return read(hasKind ? `${number()}: ` : '');
}

function varint(value: number): number[] {
  return value < 128 ? [value] : [(value % 128) + 128, ...varint(Math.floor(value / 128))];
}
