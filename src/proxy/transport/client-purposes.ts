import type { X509Certificate } from 'node:crypto';
import type { OtherPurpose } from '../../schema/proxy-config.ts';
import { extensionsOf } from './certificate-extensions.ts';
import { certificatesIn } from './pem.ts';

/** Extended key usages (RFC 5280 §4.2.1.12, RFC 5924 §3.1). */
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
const OTHER_PURPOSES: Readonly<Record<OtherPurpose, string>> = {
  serverAuth: '1.3.6.1.5.5.7.3.1',
  sipDomain: '1.3.6.1.5.5.7.3.20',
};

/** The longest chain, with its root. Each link costs the check of a signature. */
const MAX_CHAIN = 8;
const MIN_RSA_BITS = 2_048;

/**
 * Judges the clients for which OpenSSL reports INVALID_PURPOSE. It reports only the last error of a chain, so that one hides the result of all
 * earlier checks: the way to a trusted root, the size of the client's key, and the extensions. They are repeated here. The later checks have
 * passed, among them name constraints and the strength of signatures; they count because this class builds the same chain as OpenSSL.
 */
export class ClientPurposes {
  readonly #purposes: readonly string[];
  readonly #authorities: readonly X509Certificate[];

  /** `authorities`: the trusted CA certificates, as PEM. */
  constructor(others: readonly OtherPurpose[], authorities: string) {
    this.#purposes = [CLIENT_AUTH, ...others.map((name) => OTHER_PURPOSES[name])];
    this.#authorities = certificatesIn({ path: '', text: authorities }).flatMap((each) =>
      // OpenSSL's own format may restrict a CA in ways that are not visible here.
      each === undefined || each.pem.includes('BEGIN TRUSTED') ? [] : [each.certificate],
    );
  }

  /** What is wrong with the certificate of a client, which comes with those that it has sent along; undefined if it is accepted. */
  problemOf(client: X509Certificate, nowMs: number): string | undefined {
    const chain = this.#chainOf(client, nowMs);
    if (chain === undefined) return 'no valid chain leads from the certificate to a trusted CA';
    if ((client.publicKey.asymmetricKeyDetails?.modulusLength ?? Infinity) < MIN_RSA_BITS)
      return 'the key of the certificate is too short';
    if (
      chain.every((each) => allows(each, [CLIENT_AUTH])) ||
      !chain.every((each) => allows(each, this.#purposes))
    )
      return 'the certificate or one of its CAs is not for an accepted purpose';
    try {
      return chain.every(keepsConstraints)
        ? undefined
        : 'the chain breaks a constraint of one of its certificates';
    } catch {
      return 'the extensions of a certificate cannot be read';
    }
  }

  /** From the client to a trusted root. As in OpenSSL, trusted issuers come first, and only trusted ones may follow them. */
  #chainOf(client: X509Certificate, nowMs: number): X509Certificate[] | undefined {
    const shown = shownBy(client);
    const chain: X509Certificate[] = [];
    let next: X509Certificate | undefined = client;
    while (next !== undefined && chain.length < MAX_CHAIN && isValidAt(next, nowMs)) {
      const last: X509Certificate = next;
      chain.push(last);
      if (isSelfIssued(last))
        return this.#authorities.some(({ raw }) => raw.equals(last.raw)) ? chain : undefined;
      const candidates = this.#authorities.includes(last)
        ? this.#authorities
        : [...this.#authorities, ...shown];
      next = candidates.find((each) => last.checkIssued(each) && isValidAt(each, nowMs));
      if (next && !last.verify(next.publicKey)) return undefined;
    }
    return undefined;
  }
}

/** The certificates that a client has sent after its own. */
function shownBy(client: X509Certificate): X509Certificate[] {
  const shown: X509Certificate[] = [];
  for (let next = client.issuerCertificate; next && shown.length < MAX_CHAIN; next = next.issuerCertificate)
    shown.push(next);
  return shown;
}

function isValidAt({ validFrom, validTo }: X509Certificate, nowMs: number): boolean {
  return Date.parse(validFrom) <= nowMs && nowMs <= Date.parse(validTo);
}

/** OpenSSL may end a chain at such a certificate. It ignores case, spacing and some order in names, and this ignores no less. */
function isSelfIssued(certificate: X509Certificate): boolean {
  const { issuer, subject } = certificate.toLegacyObject();
  const plain = (name: object = {}): string =>
    Object.values(name)
      .flat()
      .map((value) =>
        String(value)
          .toLowerCase()
          .replace(/[^\p{L}\p{N}]/gu, ''),
      )
      .sort()
      .join();
  return plain(issuer) === plain(subject);
}

/** A certificate that names no purposes allows all. Node.js has the extended key usage in `keyUsage`. */
function allows(certificate: X509Certificate, purposes: readonly string[]): boolean {
  const named = certificate.keyUsage as readonly string[] | undefined;
  return named?.some((each) => purposes.includes(each)) ?? true;
}

/** RFC 5280 §6.1.4 (k) to (o). The client has the depth 0. */
function keepsConstraints(certificate: X509Certificate, depth: number): boolean {
  const { hasUnknownCritical, maxPathLength, maySign } = extensionsOf(certificate);
  if (hasUnknownCritical) return false;
  return depth === 0 ? maySign : certificate.ca && depth - 1 <= maxPathLength;
}
