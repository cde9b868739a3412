import { CodecReader, NO_BYTES } from './codec-reader.ts';
import { CodecWriter, END, HEADER_LENGTH, KEY_STEP, Kind, VERSION } from './codec-writer.ts';

/*
 * A binary codec for messages that are described by tables of fields. Readers skip fields that they do not know, and take those that are
 * missing as empty. So two versions understand each other as long as ids are never used for something else.
 */

/** Longer lists are malformed, so that a small message cannot allocate much memory. */
const MAX_ITEMS = 65_536;
/** The one writer that all messages share. They are encoded one after the other. */
const writer = new CodecWriter();

/** How the values of a field are written and read. */
export interface FieldType<T> {
  /** The default value, which is not written; undefined if `create` makes the value of a missing field. */
  readonly absent: T | undefined;
  readonly create?: (() => T) | undefined;
  /** Whether the field occurs once for each item, so that `read` gets the list so far. */
  readonly isList?: boolean;
  write(id: number, value: T): void;
  read(reader: CodecReader, kind: number, list?: T): T;
}

/** The id and type of each member. Ids are append-only, and unique within the struct. */
export type Fields<T> = { readonly [Name in keyof T]-?: readonly [id: number, type: FieldType<T[Name]>] };

/** The fields of an object whose type follows from them. */
type Table = Readonly<Record<string, readonly [id: number, type: FieldType<unknown>]>>;

/** What a field or message of this type holds. */
export type Decoded<Type> =
  Type extends FieldType<infer T> ? T : Type extends MessageType<infer T> ? T : never;

/** The object that a table describes. Its `optional` members may be left out. */
type Shape<T extends Table> = {
  -readonly [Name in keyof T as undefined extends Decoded<T[Name][1]> ? never : Name]: Decoded<T[Name][1]>;
} & { -readonly [Name in keyof T]?: Decoded<T[Name][1]> };

/** A non-negative safe integer; others are written as 0. */
export const uint: FieldType<number> = {
  absent: 0,
  write: (id, value) => {
    writer.field(id * KEY_STEP + Kind.Number, value > 0 ? value : 0);
  },
  read: readNumber,
};

export const flag: FieldType<boolean> = {
  absent: false,
  write: (id, value) => {
    uint.write(id, value ? 1 : 0);
  },
  read: (reader, kind) => readNumber(reader, kind) === 1,
};

export const text: FieldType<string> = {
  absent: '',
  write: (id, value) => {
    writer.text(id, value);
  },
  read: (reader, kind) => reader.text(kind),
};

/** A string that often equals another one in the same message, and is then written only once. */
export const sharedText: FieldType<string> = {
  ...text,
  write: (id, value) => {
    writer.sharedText(id, value);
  },
};

/** A byte array, which is read as a view of the message. */
export const bytes: FieldType<Uint8Array> = {
  absent: NO_BYTES,
  write: (id, value) => {
    writer.bytes(id, value);
  },
  read: (reader, kind) => {
    if (kind === Kind.Bytes) return reader.bytes();
    reader.fail();
    return NO_BYTES;
  },
};

/** One of a few values, whose order is append-only. Unknown ones are read as the first. */
export function oneOf<const T extends string | number>(first: T, ...others: T[]): FieldType<T> {
  const values = [first, ...others];
  return {
    absent: first,
    write: (id, value) => {
      uint.write(id, values.indexOf(value));
    },
    read: (reader, kind) => values[readNumber(reader, kind)] ?? first,
  };
}

/** A member of a struct that may be undefined, and is then not written. */
export function optional<T>(type: FieldType<T>): FieldType<T | undefined> {
  return { ...type, absent: undefined, create: undefined };
}

export function list<T>(item: FieldType<T>): FieldType<T[]> {
  return {
    absent: undefined,
    create: () => [],
    isList: true,
    write: (id, values) => {
      for (const value of values) item.write(id, value);
    },
    read: (reader, kind, values = []) => {
      // `push` would reserve room for 17 items, and most lists have one.
      if (values.length === 0) return [item.read(reader, kind)];
      if (values.length < MAX_ITEMS) values.push(item.read(reader, kind));
      else reader.fail();
      return values;
    },
  };
}

/**
 * A nested object. `empty` returns a new one whose fields all have the value of a missing field. It is optional, and makes decoding faster.
 */
export function struct<T extends object>(fields: Fields<T>, empty?: () => T): FieldType<T> {
  const body = new StructBody(fields, {}, empty);
  return {
    absent: undefined,
    create: body.create,
    write: (id, value) => {
      writer.number(id * KEY_STEP + Kind.Struct);
      body.write(value);
    },
    read: (reader, kind) => {
      if (kind !== Kind.Struct) reader.fail();
      return body.read(reader);
    },
  };
}

/** A {@link struct} whose type follows from its fields. */
export function shape<T extends Table>(fields: T, empty?: () => Shape<T>): FieldType<Shape<T>> {
  return struct<object>(fields, empty) as FieldType<Shape<T>>;
}

/** A kind of message. */
export interface MessageType<T> {
  write(value: T): void;
  /** Undefined if the message has an unknown kind. */
  read(reader: CodecReader): T | undefined;
}

/** Messages that all have the same fields; `empty` as in {@link struct}. */
export function record<T extends object>(fields: Fields<T>, empty?: () => T): MessageType<T> {
  return new StructBody(fields, {}, empty);
}

/** The id and fields of each kind of message. Ids are append-only. */
type Kinds = Readonly<Record<string, readonly [id: number, fields: Table]>>;

/** A message of any of these kinds. */
type OneOfKinds<T extends Kinds> = { [K in keyof T & string]: { kind: K } & Shape<T[K][1]> }[keyof T &
  string];

/** Messages of several kinds, which their member `kind` distinguishes. */
export function union<T extends Kinds>(kinds: T): MessageType<OneOfKinds<T>> {
  const entries = Object.entries(kinds).map(([kind, [id, fields]]) => ({
    id,
    kind,
    body: new StructBody<object>(fields, { kind }),
  }));
  const byId = new Map(entries.map((entry) => [entry.id, entry.body]));
  const byKind = new Map(entries.map((entry) => [entry.kind, entry]));
  return {
    write: (value) => {
      const entry = byKind.get(value.kind);
      writer.number(entry?.id ?? 0);
      entry?.body.write(value);
    },
    read: (reader) => byId.get(reader.number())?.read(reader) as OneOfKinds<T> | undefined,
  };
}

/** Encodes a message after `prefixLength` bytes, which the caller fills in. Many messages share one ArrayBuffer. */
export function encode<T>(type: MessageType<T>, value: T, prefixLength = 0): Uint8Array {
  writer.begin(prefixLength);
  type.write(value);
  return writer.finish(prefixLength);
}

/** Why a message cannot be decoded: another version of the layout, an unknown kind, or malformed data. */
export type DecodeFailure = 'version' | 'kind' | 'malformed';

/** Decodes a message; never throws. */
export function decode<T extends object>(type: MessageType<T>, message: Uint8Array): T | DecodeFailure {
  if (message.length < HEADER_LENGTH) return 'malformed';
  if (message[0] !== VERSION) return 'version';
  const reader = new CodecReader(message);
  const value = type.read(reader);
  if (value === undefined) return reader.ok ? 'kind' : 'malformed';
  return reader.isComplete ? value : 'malformed';
}

interface Field {
  readonly name: string;
  readonly id: number;
  readonly type: FieldType<unknown>;
  readonly absent: unknown;
}

/** Writes and reads the members of an object. */
class StructBody<T extends object> {
  readonly #fields: readonly Field[];
  readonly #byId: (Field | undefined)[] = [];
  readonly #byName: ReadonlyMap<string, Field>;
  /** Returns what an object without any field is read as. */
  readonly create: () => T;

  /** `constants`: members that are not written. */
  constructor(fields: Fields<T>, constants: object, empty?: () => T) {
    this.#fields = Object.entries<readonly [number, FieldType<unknown>]>(fields).map(
      ([name, [id, type]]): Field => ({ name, id, type, absent: type.absent }),
    );
    for (const field of this.#fields) {
      if (this.#byId[field.id] !== undefined)
        throw new RangeError(`field id ${String(field.id)} is used twice`);
      this.#byId[field.id] = field;
    }
    this.#byName = new Map(this.#fields.map((field) => [field.name, field]));
    this.create = empty ?? (emptyOf(this.#fields, constants) as () => T);
  }

  /**
   * Uses `for in`, which is several times faster than reading each field by name, above all if the members are in field
   * order.
   */
  write(value: T): void {
    const fields = this.#fields;
    let index = 0;
    for (const name in value) {
      let field = fields[index];
      if (field?.name === name) index++;
      else field = this.#byName.get(name);
      const member: unknown = value[name];
      if (field !== undefined && member !== field.absent) field.type.write(field.id, member);
    }
    writer.number(END);
  }

  read(reader: CodecReader): T {
    const value = this.create() as Record<string, unknown>;
    for (let key = reader.number(); key !== END; key = reader.number()) {
      const kind = key % KEY_STEP;
      const field = this.#byId[(key - kind) / KEY_STEP];
      if (field === undefined) {
        reader.skip(kind);
        continue;
      }
      const { name, type } = field;
      value[name] = type.isList === true ? type.read(reader, kind, value[name]) : type.read(reader, kind);
    }
    return value as T;
  }
}

function emptyOf(fields: readonly Field[], constants: object): () => object {
  const template = { ...constants, ...Object.fromEntries(fields.map(({ name, absent }) => [name, absent])) };
  const created = fields.filter(({ type }) => type.create !== undefined);
  return () => {
    const value: Record<string, unknown> = { ...template };
    for (const { name, type } of created) value[name] = type.create?.();
    return value;
  };
}

function readNumber(reader: CodecReader, kind: number): number {
  if (kind === Kind.Number) return reader.number();
  reader.fail();
  return 0;
}
