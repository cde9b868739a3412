// Layout: magic and version | length of the rest (2 bytes) | cluster | sender | receiver | boot id. Names are a length byte and UTF-8.
const MAGIC = Buffer.from('RHM\x01', 'latin1');
const HEAD_BYTES = MAGIC.length + 2;
const MAX_NAMES_BYTES = 1024;

/** Identity of a process in the mesh. */
export interface MeshIdentity {
  readonly cluster: string;
  readonly pod: string;
  /** Random, new at each start. */
  readonly bootId: string;
}

/** The first bytes of a stream in each direction: the sender's identity and the pod that it means to reach. */
export interface Introduction extends MeshIdentity {
  readonly receiver: string;
}

/** Result of reading the start of a stream; `rest` are the bytes after the introduction. */
export type ReadIntroduction =
  { readonly introduction: Introduction; readonly rest: Buffer } | 'incomplete' | 'malformed';

/** Encodes the introduction of `self` to `receiver`. */
export function encodeIntroduction(self: MeshIdentity, receiver: string): Buffer {
  const names = [self.cluster, self.pod, receiver, self.bootId].flatMap((name) => {
    const bytes = Buffer.from(name);
    return [Buffer.of(bytes.length), bytes];
  });
  const head = Buffer.alloc(HEAD_BYTES);
  head.set(MAGIC);
  head.writeUInt16BE(Buffer.concat(names).length, MAGIC.length);
  return Buffer.concat([head, ...names]);
}

/** Reads the introduction from the bytes that have arrived so far. */
export function readIntroduction(bytes: Buffer): ReadIntroduction {
  const magic = bytes.subarray(0, MAGIC.length);
  if (!magic.equals(MAGIC.subarray(0, magic.length))) return 'malformed';
  if (bytes.length < HEAD_BYTES) return 'incomplete';
  const end = HEAD_BYTES + bytes.readUInt16BE(MAGIC.length);
  if (end > HEAD_BYTES + MAX_NAMES_BYTES) return 'malformed';
  if (bytes.length < end) return 'incomplete';
  const names = readNames(bytes.subarray(HEAD_BYTES, end));
  const [cluster, pod, receiver, bootId] = names;
  if (cluster === undefined || pod === undefined || receiver === undefined || bootId === undefined)
    return 'malformed';
  return { introduction: { cluster, pod, receiver, bootId }, rest: bytes.subarray(end) };
}

/** Splits the names; a newer version may append some. */
function readNames(bytes: Buffer): string[] {
  const names: string[] = [];
  let at = 0;
  while (at < bytes.length) {
    const end = at + 1 + bytes.readUInt8(at);
    if (end > bytes.length) return [];
    names.push(bytes.toString('utf8', at + 1, end));
    at = end;
  }
  return names;
}
