import { createSecureContext } from 'node:tls';
import type { X509Certificate } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { FileError, readTextFile, type TextFile } from '../../runtime/text-file.ts';
import { areSwapped, certificatesIn, privateKeyIn } from './pem.ts';
import { TLS_SETTINGS } from './tls-identity.ts';

/** Names of the files with certificate and key: as in a Secret of Kubernetes, and as certbot has them. */
const SECRET_NAMES = ['tls.crt', 'tls.key'] as const;
const CERTBOT_NAMES = ['fullchain.pem', 'privkey.pem'] as const;

/** A certificate with its chain, and its key, as PEM. */
export interface CertificateAndKey {
  readonly cert: string;
  readonly key: string;
  /** The certificate itself, which comes first in the chain. */
  readonly certificate: X509Certificate;
}

/** The parsed content of a directory whose files are valid. */
export interface Opened<Value> {
  readonly value: Value;
  /** Why handshakes may fail although the files can be used, for example because the certificate has expired. */
  readonly flaw: string | undefined;
}

/** How one kind of directory is opened. Both steps fail with FileError. */
export interface DirectoryKind<Files, Value> {
  read(directory: string): Promise<Files>;
  parse(files: Files, nowMs: number): Opened<Value>;
}

/** The files with a certificate and with its key. */
export type IdentityFiles = readonly [certificate: TextFile, key: TextFile];

/** A directory with a certificate and its key. */
export const IDENTITY_DIRECTORY: DirectoryKind<IdentityFiles, CertificateAndKey> = {
  read: readIdentity,
  parse: parseIdentity,
};

/** A directory with CA certificates. Its parsed value is their PEM text. */
export const AUTHORITY_DIRECTORY: DirectoryKind<TextFile, string> = {
  read: (directory) => readTextFile(join(directory, 'ca.crt')),
  parse: parseAuthorities,
};

async function readIdentity(directory: string): Promise<IdentityFiles> {
  const [certificate, key] = await namesIn(directory);
  return [await readTextFile(join(directory, certificate)), await readTextFile(join(directory, key))];
}

async function namesIn(directory: string): Promise<readonly [string, string]> {
  // If the directory cannot be listed, the default names are used: reading the first file then reports the error.
  const present = await readdir(directory).catch((): string[] => [...SECRET_NAMES]);
  const pairs = [SECRET_NAMES, CERTBOT_NAMES];
  const names =
    pairs.find((pair) => pair.every((name) => present.includes(name))) ??
    pairs.find((pair) => pair.some((name) => present.includes(name)));
  if (names !== undefined) return names;
  const hint = present.some((name) => /\.(?:p12|pfx)$/i.test(name))
    ? ': convert its PKCS#12 file to PEM with "openssl pkcs12 -nodes"'
    : '';
  const wanted = pairs.map((pair) => pair.join(' and ')).join(', nor ');
  throw new FileError(`${directory} has neither ${wanted}${hint}`, false);
}

function parseIdentity([ofCertificate, ofKey]: IdentityFiles, nowMs: number): Opened<CertificateAndKey> {
  const { path } = ofCertificate;
  if (areSwapped(ofCertificate, ofKey))
    throw new FileError(
      `key and certificate are swapped: ${path} has the key, ${ofKey.path} the certificate`,
    );
  const found = certificatesIn(ofCertificate);
  const chain = found.filter((each) => each !== undefined);
  const [own, ...issuers] = chain.map(({ certificate }) => certificate);
  if (own === undefined || chain.length < found.length) throw new FileError(damageOf(path, found));
  const { key, pem } = privateKeyIn(ofKey);
  if (!own.checkPrivateKey(key))
    throw new FileError(
      issuers.some((each) => each.checkPrivateKey(key))
        ? `the chain in ${path} is in the wrong order: put the certificate of the key first, then its issuers`
        : `the key in ${ofKey.path} belongs to another certificate than the one in ${path}`,
    );
  const value = { cert: chain.map((each) => each.pem).join(''), key: pem, certificate: own };
  checkUsable(value, path);
  const ownIssuers = issuers.filter((each) => own.checkIssued(each));
  const flaw =
    outdated(`the certificate in ${path}`, [own], nowMs) ??
    outdated(`the intermediate certificate in ${path}`, ownIssuers, nowMs);
  return { value, flaw };
}

/** Throws FileError if OpenSSL refuses the certificate by a rule of its own, such as the minimum key length. */
function checkUsable({ cert, key }: CertificateAndKey, path: string): void {
  try {
    createSecureContext({ ...TLS_SETTINGS, cert, key });
  } catch (error) {
    const { reason = String(error) } = error as { reason?: string };
    const cause = reason.includes('key too small') ? 'its key is too short; RSA needs 2048 bits' : reason;
    throw new FileError(`the certificate in ${path} cannot be used for TLS: ${cause}`);
  }
}

function parseAuthorities(file: TextFile, nowMs: number): Opened<string> {
  const found = certificatesIn(file);
  const intact = found.filter((each) => each !== undefined);
  if (intact.length === 0) throw new FileError(damageOf(file.path, found));
  const certificates = intact.map(({ certificate }) => certificate);
  const flaw =
    intact.length < found.length
      ? damageOf(file.path, found)
      : outdated(`the CA certificate in ${file.path}`, certificates, nowMs);
  return { value: intact.map(({ pem }) => pem).join(''), flaw };
}

function damageOf(path: string, found: readonly unknown[]): string {
  const which =
    found.length === 1 ? 'the certificate' : `certificate ${String(found.indexOf(undefined) + 1)}`;
  return `${which} in ${path} is damaged or cut off`;
}

/** A message that the certificates have expired or are not yet valid. Undefined if one is valid now, or there is none. */
function outdated(what: string, certificates: readonly X509Certificate[], nowMs: number): string | undefined {
  const causes = certificates.map(({ validFrom, validTo }) => {
    const [from, to] = [new Date(validFrom), new Date(validTo)];
    if (nowMs > to.getTime()) return `${what} expired on ${to.toISOString()}`;
    return nowMs < from.getTime() ? `${what} is not yet valid, only from ${from.toISOString()}` : undefined;
  });
  return causes.includes(undefined) ? undefined : causes[0];
}
