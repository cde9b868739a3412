import { hash } from 'node:crypto';

/** A secret shared by the members of the mesh. Its id is sent in clear text. */
export interface MeshKeyBytes {
  readonly id: string;
  readonly secret: Uint8Array;
}

/** Size of a block of SHA-256. */
export const BLOCK_BYTES = 64;

/** A key with the precomputed inner and outer blocks of HMAC-SHA256 (RFC 2104 §2). */
export interface RingKey extends MeshKeyBytes {
  readonly inner: Buffer;
  readonly outer: Buffer;
}

/** The accepted keys. Connections and datagrams use the first one. */
export class KeyRing {
  #first: RingKey;
  #keys: ReadonlyMap<string, RingKey>;

  /** Throws RangeError if there is no key. */
  constructor(keys: readonly MeshKeyBytes[]) {
    this.#keys = new Map(keys.map((key) => [key.id, prepare(key)]));
    const [first] = this.#keys.values();
    if (first === undefined) throw new RangeError('a mesh needs at least one key');
    this.#first = first;
  }

  /** Creates a ring from the keys of the config. */
  static of(keys: readonly { readonly id: string; readonly secret: string }[]): KeyRing {
    return new KeyRing(keys.map(({ id, secret }) => ({ id, secret: Buffer.from(secret) })));
  }

  /** Takes over the keys of another ring; open streams stay. */
  replaceBy(other: KeyRing): void {
    this.#first = other.#first;
    this.#keys = other.#keys;
  }

  /** The key for new connections and datagrams. */
  get first(): RingKey {
    return this.#first;
  }

  /** Ids in order, that of the first key at the start. */
  get ids(): string[] {
    return [...this.#keys.keys()];
  }

  /** The key with that id. */
  find(id: string): RingKey | undefined {
    return this.#keys.get(id);
  }
}

function prepare(key: MeshKeyBytes): RingKey {
  const block = Buffer.alloc(BLOCK_BYTES);
  block.set(key.secret.length > BLOCK_BYTES ? hash('sha256', key.secret, 'buffer') : key.secret);
  return { id: key.id, secret: key.secret, inner: padded(block, 0x36), outer: padded(block, 0x5c) };
}

function padded(block: Buffer, pad: number): Buffer {
  return Buffer.from(block.map((byte) => byte ^ pad));
}
