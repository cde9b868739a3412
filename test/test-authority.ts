import { generateKeyPairSync, randomBytes, sign, type KeyObject } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const DAY_MS = 86_400_000;
const SEQUENCE = 0x30;
const SET = 0x31;
const INTEGER = 2;
const BIT_STRING = 3;
const OCTET_STRING = 4;
const UTF8_STRING = 12;
const UTC_TIME = 23;

/** Object identifiers with their tag and length. */
const ECDSA_WITH_SHA256 = Buffer.from('06082a8648ce3d040302', 'hex');
const COMMON_NAME = Buffer.from('0603550403', 'hex');
const BASIC_CONSTRAINTS = Buffer.from('0603551d13', 'hex');
const SUBJECT_ALT_NAME = Buffer.from('0603551d11', 'hex');
const KEY_USAGE = Buffer.from('0603551d0f', 'hex');
const EXTENDED_KEY_USAGE = Buffer.from('0603551d25', 'hex');
const NAME_CONSTRAINTS = Buffer.from('0603551d1e', 'hex');
const UNASSIGNED = Buffer.from('0603883701', 'hex');
/** All but the last byte of a purpose, which is in `PURPOSES`. */
const PURPOSE_PREFIX = Buffer.from('06082b060105050703', 'hex');
const PURPOSES: Readonly<Record<string, number>> = {
  serverAuth: 1,
  clientAuth: 2,
  codeSigning: 3,
  sipDomain: 20,
};
const TRUE = Buffer.from('0101ff', 'hex');

/** Tags of a GeneralName (RFC 5280 §4.2.1.6). */
const NAME_TAGS: Readonly<Record<string, number>> = { DNS: 0x82, URI: 0x86, IP: 0x87 };

/** From and until when a certificate is valid, in days from now. */
type Validity = readonly [from: number, until: number];

const VALID: Validity = [-1, 20];

/** How a certificate differs from the usual one. */
export interface CertificateOptions {
  /** Of an authority: the one above it. Without one, it is a root. */
  readonly issuer?: TestAuthority;
  /** Those of a server come in addition to its names. An authority has only these, by default that it is one. */
  readonly extensions?: readonly Buffer[];
  readonly keys?: { privateKey: KeyObject; publicKey: KeyObject };
}

/** Extensions of certificates (RFC 5280 §4.2.1). */
export const extensions = {
  ca: (pathLength?: number): Buffer => {
    const limit = pathLength === undefined ? [] : [der(INTEGER, Buffer.from([pathLength]))];
    return extension(BASIC_CONSTRAINTS, der(SEQUENCE, TRUE, ...limit));
  },
  keyUsage: (bits: number): Buffer => extension(KEY_USAGE, der(BIT_STRING, Buffer.from([0, bits]))),
  purpose: (name: string): Buffer =>
    extension(EXTENDED_KEY_USAGE, der(SEQUENCE, PURPOSE_PREFIX, Buffer.from([PURPOSES[name] ?? 0]))),
  permittedName: (domain: string): Buffer =>
    extension(NAME_CONSTRAINTS, der(SEQUENCE, der(0xa0, der(SEQUENCE, generalName(`DNS:${domain}`))))),
  unknownCritical: (): Buffer => der(SEQUENCE, UNASSIGNED, TRUE, der(OCTET_STRING, TRUE)),
};

/** A certificate authority in a folder of its own, with `ca.crt`. */
export class TestAuthority {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'authority-'));
  readonly certificate: string;
  readonly #name: string;
  readonly #key: KeyObject;
  /** The certificates from this one up to the root, without that. */
  readonly #chain: string;

  constructor(name = 'Test Authority', validity: Validity = VALID, options: CertificateOptions = {}) {
    const { issuer, extensions: own = [extensions.ca()], keys = newKeys() } = options;
    this.#name = name;
    this.#key = keys.privateKey;
    this.certificate = (issuer ?? this).#certify(name, keys.publicKey, own, validity);
    this.#chain = issuer ? this.certificate + issuer.#chain : '';
    writeFileSync(join(this.directory, 'ca.crt'), this.certificate);
  }

  /** Writes `tls.crt` and `tls.key` for these names, such as `DNS:a.example`, and returns their folder. */
  issue(folder: string, names: string, validity: Validity = VALID, options: CertificateOptions = {}): string {
    const { extensions: more = [], keys = newKeys() } = options;
    const directory = join(this.directory, folder);
    const altNames = extension(SUBJECT_ALT_NAME, der(SEQUENCE, ...names.split(',').map(generalName)));
    const certificate = this.#certify(folder, keys.publicKey, [altNames, ...more], validity);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'tls.crt'), certificate + this.#chain);
    writeFileSync(join(directory, 'tls.key'), keys.privateKey.export({ type: 'pkcs8', format: 'pem' }));
    return directory;
  }

  remove(): void {
    rmSync(this.directory, { recursive: true });
  }

  /** A certificate (RFC 5280 §4.1) as PEM. */
  #certify(subject: string, key: KeyObject, all: readonly Buffer[], [from, until]: Validity): string {
    const algorithm = der(SEQUENCE, ECDSA_WITH_SHA256);
    const nowMs = Date.now();
    const content = der(
      SEQUENCE,
      der(0xa0, der(INTEGER, Buffer.from([2]))),
      der(INTEGER, Buffer.from([1]), randomBytes(8)),
      algorithm,
      distinguishedName(this.#name),
      der(SEQUENCE, utcTime(nowMs + from * DAY_MS), utcTime(nowMs + until * DAY_MS)),
      distinguishedName(subject),
      key.export({ type: 'spki', format: 'der' }),
      der(0xa3, der(SEQUENCE, ...all)),
    );
    const signature = der(BIT_STRING, Buffer.from([0]), sign('sha256', content, this.#key));
    const base64 = der(SEQUENCE, content, algorithm, signature).toString('base64');
    return `-----BEGIN CERTIFICATE-----\n${base64.replace(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`;
  }
}

/** The certificate and key in a folder, as options of a TLS socket. */
export function pemIn(directory: string): { cert: string; key: string } {
  const read = (file: string): string => readFileSync(join(directory, file), 'utf8');
  return { cert: read('tls.crt'), key: read('tls.key') };
}

function newKeys(): { privateKey: KeyObject; publicKey: KeyObject } {
  return generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
}

/** A value in DER: tag, length and content. */
function der(tag: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  // Go accepts only the shortest form of a length.
  const long = length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  const size = length < 0x80 ? [length] : long;
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

function distinguishedName(name: string): Buffer {
  return der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, der(UTF8_STRING, Buffer.from(name)))));
}

function utcTime(atMs: number): Buffer {
  const digits = new Date(atMs).toISOString().replace(/\D/g, '').slice(2, 14);
  return der(UTC_TIME, Buffer.from(`${digits}Z`));
}

function extension(id: Buffer, value: Buffer): Buffer {
  return der(SEQUENCE, id, der(OCTET_STRING, value));
}

/** Such as `DNS:a.example`, `URI:sip:a.example` or `IP:127.0.0.1`. */
function generalName(text: string): Buffer {
  const [type = ''] = text.split(':');
  const value = text.slice(type.length + 1);
  return der(
    NAME_TAGS[type] ?? 0,
    type === 'IP' ? Buffer.from(value.split('.').map(Number)) : Buffer.from(value),
  );
}
