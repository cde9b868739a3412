import type { X509Certificate } from 'node:crypto';

/** Tags in DER: of the extensions in a certificate (RFC 5280 §4.1), and of two types. */
const EXTENSIONS = 0xa3;
const BOOLEAN = 1;
const INTEGER = 2;
const LONG_LENGTH = 0x80;

/** Object identifiers, as their encoding in hex. */
const BASIC_CONSTRAINTS = '551d13';
const KEY_USAGE = '551d0f';
/**
 * The extensions that a certificate may mark as critical: basicConstraints, keyUsage, subjectAltName, nameConstraints,
 * certificatePolicies and extKeyUsage.
 */
const UNDERSTOOD: readonly string[] = [BASIC_CONSTRAINTS, KEY_USAGE, '551d11', '551d1e', '551d20', '551d25'];

/** The bit of digitalSignature in the first byte of keyUsage. */
const DIGITAL_SIGNATURE = 0x80;

/** What the extensions of a certificate say, as far as Node.js does not tell. */
export interface CertificateExtensions {
  /** A certificate with an unknown critical extension must be refused (RFC 5280 §4.2). */
  readonly hasUnknownCritical: boolean;
  /** Whether its key may sign a handshake (RFC 5280 §4.2.1.3). */
  readonly maySign: boolean;
  /** How many CAs may follow below it (RFC 5280 §4.2.1.9). */
  readonly maxPathLength: number;
}

interface DerValue {
  readonly tag: number;
  readonly content: Buffer;
}

/** Reads the extensions of a certificate. Throws RangeError if they are not in DER. */
export function extensionsOf({ raw }: X509Certificate): CertificateExtensions {
  const [signed] = membersOf(raw);
  const listed = valuesIn(signed?.content).find(({ tag }) => tag === EXTENSIONS);
  const extensions = membersOf(listed?.content).map(({ content }) => {
    const [id, ...rest] = valuesIn(content);
    const isCritical = rest.some((each) => each.tag === BOOLEAN && each.content.some((byte) => byte !== 0));
    return { id: id?.content.toString('hex') ?? '', isCritical, value: rest.at(-1)?.content };
  });
  const valueOf = (wanted: string): Buffer | undefined => extensions.find(({ id }) => id === wanted)?.value;
  const [usage] = valuesIn(valueOf(KEY_USAGE));
  const length = membersOf(valueOf(BASIC_CONSTRAINTS)).find(({ tag }) => tag === INTEGER)?.content;
  return {
    hasUnknownCritical: extensions.some(({ id, isCritical }) => isCritical && !UNDERSTOOD.includes(id)),
    // A bit string begins with the number of its unused bits.
    maySign: usage === undefined || (usage.content.readUInt8(1) & DIGITAL_SIGNATURE) !== 0,
    maxPathLength: length?.readIntBE(0, length.length) ?? Infinity,
  };
}

/** The members of the sequence that these bytes encode. */
function membersOf(bytes: Buffer | undefined): DerValue[] {
  return valuesIn(valuesIn(bytes)[0]?.content);
}

/** The values that follow each other in these bytes (X.690 §8.1). */
function valuesIn(bytes: Buffer = Buffer.alloc(0)): DerValue[] {
  const values: DerValue[] = [];
  for (let at = 0; at < bytes.length;) {
    const first = bytes.readUInt8(at + 1);
    const lengthBytes = first < LONG_LENGTH ? 0 : first - LONG_LENGTH;
    const start = at + 2 + lengthBytes;
    const end = start + (first < LONG_LENGTH ? first : bytes.readUIntBE(at + 2, lengthBytes));
    if (end > bytes.length) throw new RangeError('a value is cut off');
    values.push({ tag: bytes.readUInt8(at), content: bytes.subarray(start, end) });
    at = end;
  }
  return values;
}
