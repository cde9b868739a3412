import { randomBytes, sign, type KeyObject } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  BASIC_CONSTRAINTS,
  ECDSA_WITH_SHA256,
  integer,
  nameOf,
  newKeys,
  objectId,
  pemOf,
  sequence,
  SUBJECT_ALT_NAME,
  tagged,
  time,
} from '../workbench/kubernetes/server/certificates.ts';

const DAY_MS = 86_400_000;
const INTEGER = 2;
const BIT_STRING = 3;
const OCTET_STRING = 4;

/** Object identifiers in hexadecimal DER. */
const KEY_USAGE = '551d0f';
const EXTENDED_KEY_USAGE = '551d25';
const NAME_CONSTRAINTS = '551d1e';
const UNASSIGNED = '883701';
const PURPOSES: Readonly<Record<string, string>> = {
  serverAuth: '2b06010505070301',
  clientAuth: '2b06010505070302',
  codeSigning: '2b06010505070303',
  sipDomain: '2b06010505070314',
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
    const limit = pathLength === undefined ? [] : [integer(pathLength)];
    return extension(BASIC_CONSTRAINTS, sequence(TRUE, ...limit));
  },
  keyUsage: (bits: number): Buffer => extension(KEY_USAGE, tagged(BIT_STRING, Buffer.from([0, bits]))),
  purpose: (name: string): Buffer =>
    extension(EXTENDED_KEY_USAGE, sequence(objectId(PURPOSES[name] ?? UNASSIGNED))),
  permittedName: (domain: string): Buffer =>
    extension(NAME_CONSTRAINTS, sequence(tagged(0xa0, sequence(generalName(`DNS:${domain}`))))),
  unknownCritical: (): Buffer => sequence(objectId(UNASSIGNED), TRUE, tagged(OCTET_STRING, TRUE)),
};

/** A certificate authority in a folder of its own, with `ca.crt`. Unlike the workbench's, it also issues chains and faulty certificates. */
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
    const altNames = extension(SUBJECT_ALT_NAME, sequence(...names.split(',').map(generalName)));
    const certificate = this.#certify(folder, keys.publicKey, [altNames, ...more], validity);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'tls.crt'), certificate + this.#chain);
    writeFileSync(join(directory, 'tls.key'), pemOf(keys.privateKey));
    return directory;
  }

  remove(): void {
    rmSync(this.directory, { recursive: true });
  }

  /** A certificate (RFC 5280 §4.1) as PEM. */
  #certify(subject: string, key: KeyObject, all: readonly Buffer[], [from, until]: Validity): string {
    const algorithm = sequence(objectId(ECDSA_WITH_SHA256));
    const nowMs = Date.now();
    const content = sequence(
      tagged(0xa0, integer(2)),
      tagged(INTEGER, Buffer.from([1]), randomBytes(8)),
      algorithm,
      nameOf({ commonName: this.#name }),
      sequence(time(nowMs + from * DAY_MS), time(nowMs + until * DAY_MS)),
      nameOf({ commonName: subject }),
      key.export({ type: 'spki', format: 'der' }),
      tagged(0xa3, sequence(...all)),
    );
    const signature = tagged(BIT_STRING, Buffer.from([0]), sign('sha256', content, this.#key));
    const base64 = sequence(content, algorithm, signature).toString('base64');
    return `-----BEGIN CERTIFICATE-----\n${base64.replace(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`;
  }
}

/** The certificate and key in a folder, as options of a TLS socket. */
export function pemIn(directory: string): { cert: string; key: string } {
  const read = (file: string): string => readFileSync(join(directory, file), 'utf8');
  return { cert: read('tls.crt'), key: read('tls.key') };
}

function extension(id: string, value: Buffer): Buffer {
  return sequence(objectId(id), tagged(OCTET_STRING, value));
}

/** Such as `DNS:a.example`, `URI:sip:a.example` or `IP:127.0.0.1`. */
function generalName(text: string): Buffer {
  const [type = ''] = text.split(':');
  const value = text.slice(type.length + 1);
  return tagged(
    NAME_TAGS[type] ?? 0,
    type === 'IP' ? Buffer.from(value.split('.').map(Number)) : Buffer.from(value),
  );
}
