import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { FileError, type TextFile } from '../../runtime/text-file.ts';

/** One textual encoding (RFC 7468 §2). */
interface Block {
  readonly label: string;
  /** Without indentation, and with plain line ends. */
  readonly pem: string;
}

const BLOCK = /-----BEGIN ([A-Z\d ]+)-----((?:(?!-----).)*)(?:-----END \1-----)?/gs;
const CERTIFICATE = /^(?:X509 |TRUSTED )?CERTIFICATE$/;
const PRIVATE_KEY = /PRIVATE KEY$/;

/** What a file has instead of what it should have, by the label of a block. */
const OTHER_CONTENTS: readonly (readonly [label: RegExp, what: string])[] = [
  [PRIVATE_KEY, 'a private key'],
  [CERTIFICATE, 'a certificate'],
  [/CERTIFICATE REQUEST$/, 'a certificate signing request'],
  [/PUBLIC KEY$/, 'a public key'],
  [/^PKCS7$/, 'a PKCS#7 bundle, which "openssl pkcs7 -print_certs" converts'],
];

/** First bytes of a SEQUENCE in DER or BER, whose longer lengths do not decode, and of one that begins with version 3 (RFC 7292 §4). */
const SEQUENCE = '0(?:[\\x00-\\x7f]|\\ufffd.{0,3})';
const PKCS12 = new RegExp(`^${SEQUENCE}\\x02\\x01\\x03`, 's');
const DER = new RegExp(`^${SEQUENCE}[0\\x02\\x06]`, 's');

/** A certificate, and its encoding as the file has it. */
export interface PemCertificate {
  readonly certificate: X509Certificate;
  readonly pem: string;
}

/** The certificates in a file, in its order; undefined for each damaged one. Throws FileError if there is none. */
export function certificatesIn(file: TextFile): (PemCertificate | undefined)[] {
  const blocks = blocksIn(file, CERTIFICATE);
  if (blocks.length === 0) throw lacking(file, 'certificate', 'openssl x509 -inform der');
  return blocks.map(({ pem }) => {
    try {
      return { certificate: new X509Certificate(pem), pem };
    } catch {
      return undefined;
    }
  });
}

/** The first private key in a file. Throws FileError. */
export function privateKeyIn(file: TextFile): { key: KeyObject; pem: string } {
  const { path } = file;
  const [block] = blocksIn(file, PRIVATE_KEY);
  if (block === undefined) throw lacking(file, 'private key', 'openssl pkey -inform der');
  const { label, pem } = block;
  if (label === 'ENCRYPTED PRIVATE KEY' || pem.includes('Proc-Type: 4,ENCRYPTED'))
    throw new FileError(`the key in ${path} is encrypted: remove its passphrase with "openssl pkey"`);
  if (label === 'OPENSSH PRIVATE KEY') throw new FileError(`${path} has a key for SSH, not for TLS`);
  try {
    return { key: createPrivateKey(pem), pem };
  } catch {
    throw new FileError(`the key in ${path} is damaged or cut off`);
  }
}

/** Whether a file has a private key and no certificate, and the other one a certificate and no private key. */
export function areSwapped(ofCertificate: TextFile, ofKey: TextFile): boolean {
  const hasOnly = (file: TextFile, label: RegExp, other: RegExp): boolean =>
    blocksIn(file, label).length > 0 && blocksIn(file, other).length === 0;
  return hasOnly(ofCertificate, PRIVATE_KEY, CERTIFICATE) && hasOnly(ofKey, CERTIFICATE, PRIVATE_KEY);
}

function blocksIn({ text }: TextFile, wanted: RegExp): Block[] {
  return [...text.matchAll(BLOCK)]
    .filter(([, label = '']) => wanted.test(label))
    .map(([, label = '', body = '']) => {
      const lines = body.split(/[\r\n]+/).map((line) => line.trim());
      const content = lines.filter((line) => line !== '').join('\n');
      return { label, pem: `-----BEGIN ${label}-----\n${content}\n-----END ${label}-----\n` };
    });
}

function lacking(file: TextFile, wanted: string, converter: string): FileError {
  const { path, text } = file;
  if (text.trim() === '') return new FileError(`${path} is empty`);
  if (PKCS12.test(text))
    return new FileError(`${path} is PKCS#12, not PEM: convert it with "openssl pkcs12 -nodes"`);
  if (DER.test(text)) return new FileError(`${path} is DER, not PEM: convert it with "${converter}"`);
  const [, other] = OTHER_CONTENTS.find(([label]) => blocksIn(file, label).length > 0) ?? [];
  if (other !== undefined) return new FileError(`${path} has no ${wanted}, but ${other}`);
  // "-----BEGIN" in Base64, as after copying the data of a Secret.
  if (text.trimStart().startsWith('LS0tLS1CRUdJ'))
    return new FileError(`${path} is PEM that was encoded as Base64 once more: decode it with "base64 -d"`);
  return new FileError(`${path} has no ${wanted} in PEM format, which begins with -----BEGIN`);
}
