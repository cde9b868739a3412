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
const TRUE = Buffer.from('0101ff', 'hex');

/** Tags of a GeneralName (RFC 5280 §4.2.1.6). */
const NAME_TAGS: Readonly<Record<string, number>> = { DNS: 0x82, URI: 0x86, IP: 0x87 };

/** From and until when a certificate is valid, in days from now. */
type Validity = readonly [from: number, until: number];

const VALID: Validity = [-1, 20];

/** A certificate authority in a folder of its own, with `ca.crt`. */
export class TestAuthority {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'authority-'));
  readonly certificate: string;
  readonly #name: string;
  readonly #key: KeyObject;

  constructor(name = 'Test Authority', validity: Validity = VALID) {
    const { privateKey, publicKey } = newKeys();
    this.#name = name;
    this.#key = privateKey;
    this.certificate = this.#certify(
      name,
      publicKey,
      extension(BASIC_CONSTRAINTS, der(SEQUENCE, TRUE)),
      validity,
    );
    writeFileSync(join(this.directory, 'ca.crt'), this.certificate);
  }

  /** Writes `tls.crt` and `tls.key` for these names, such as `DNS:a.example`, and returns their folder. */
  issue(folder: string, names: string, validity: Validity = VALID): string {
    const directory = join(this.directory, folder);
    const { privateKey, publicKey } = newKeys();
    const altNames = extension(SUBJECT_ALT_NAME, der(SEQUENCE, ...names.split(',').map(generalName)));
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'tls.crt'), this.#certify(folder, publicKey, altNames, validity));
    writeFileSync(join(directory, 'tls.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }));
    return directory;
  }

  remove(): void {
    rmSync(this.directory, { recursive: true });
  }

  /** A certificate (RFC 5280 §4.1) as PEM. */
  #certify(subject: string, key: KeyObject, extensions: Buffer, [from, until]: Validity): string {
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
      der(0xa3, der(SEQUENCE, extensions)),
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
  const size = length < 0x80 ? [length] : [0x82, length >> 8, length & 0xff];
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
