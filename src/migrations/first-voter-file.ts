/*
 * The voter file of release bf64d3f. Its fields are an id (1 byte), a length (4) and the value; the items of a list are a length and the
 * value. Empty fields are left out.
 */

const VERSION = 1;
const VOTER_ID_FIELD = 1;
const LENGTH_BYTES = 4;
const WITNESS = 1;
const decoder = new TextDecoder();

/** The content of the file, in the shape of today's. */
export interface FirstVoterState {
  voterId: string;
  roster: { number: number; resets: number; members: FirstMember[]; lost: never[] };
  grants: { shard: string; epoch: number; pod: string; boot: string }[];
  floor: { shard: string; epoch: number }[];
}

interface FirstMember {
  pod: string;
  role: 'proxy' | 'witness';
  mesh: string;
  voterId: string;
  replaced: boolean;
  formerId: string;
}

/**
 * Whether the bytes between magic and checksum have this layout. Today's has the same version, but goes on with the high byte of a length,
 * which is 0 below 16 MiB.
 */
export function isFirstLayout(content: Uint8Array): boolean {
  return content[0] === VERSION && content[1] === VOTER_ID_FIELD;
}

/** Decodes the bytes between magic and checksum; undefined if they are malformed. */
export function decodeFirstLayout(content: Uint8Array): FirstVoterState | undefined {
  try {
    const file = new Struct(content.subarray(1));
    const roster = file.struct(2);
    return {
      voterId: file.text(1),
      roster: { number: roster.number(1), resets: 0, members: roster.list(2).map(memberOf), lost: [] },
      grants: file.list(3).map((grant) => ({
        shard: grant.text(1),
        epoch: grant.number(2),
        pod: grant.text(3),
        boot: grant.text(4),
      })),
      floor: file.list(4).map((floor) => ({ shard: floor.text(1), epoch: floor.number(2) })),
    };
  } catch {
    return undefined;
  }
}

function memberOf(member: Struct): FirstMember {
  return {
    pod: member.text(1),
    role: member.number(2) === WITNESS ? 'witness' : 'proxy',
    voterId: member.text(3),
    replaced: member.number(4) === 1,
    formerId: member.text(5),
    mesh: member.text(6),
  };
}

/** Reads the fields of one struct of the file. Throws RangeError for a length beyond the end. */
class Struct {
  readonly #fields = new Map<number | undefined, Uint8Array>();

  constructor(bytes: Uint8Array = new Uint8Array(0)) {
    for (let at = 0; at < bytes.length;) {
      const value = valueAt(bytes, at + 1);
      this.#fields.set(bytes[at], value);
      at += 1 + LENGTH_BYTES + value.length;
    }
  }

  number(id: number): number {
    return bigEndian(this.#fields.get(id) ?? new Uint8Array(0));
  }

  /** A text has a length of its own inside the field. */
  text(id: number): string {
    const field = this.#fields.get(id);
    return field === undefined ? '' : decoder.decode(valueAt(field, 0));
  }

  struct(id: number): Struct {
    return new Struct(this.#fields.get(id));
  }

  list(id: number): Struct[] {
    const field = this.#fields.get(id) ?? new Uint8Array(0);
    const items: Struct[] = [];
    for (let at = 0; at < field.length;) {
      const item = valueAt(field, at);
      items.push(new Struct(item));
      at += LENGTH_BYTES + item.length;
    }
    return items;
  }
}

function valueAt(bytes: Uint8Array, at: number): Uint8Array {
  const start = at + LENGTH_BYTES;
  const end = start + bigEndian(bytes.subarray(at, start));
  if (end > bytes.length) throw new RangeError('a value is cut off');
  return bytes.subarray(start, end);
}

function bigEndian(bytes: Uint8Array): number {
  return bytes.reduce((value, byte) => value * 256 + byte, 0);
}
