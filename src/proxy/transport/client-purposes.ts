import type { X509Certificate } from 'node:crypto';
import type { OtherPurpose } from '../../schema/config/proxy-config.ts';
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
const NO_CHAIN = 'no valid chain leads from the certificate to a trusted CA';

/**
 * Verifies the client certificates for which OpenSSL reports INVALID_PURPOSE. OpenSSL reports only the last error of a
 * chain, so this error hides the results of all earlier checks: the path to a trusted root, the size of the client's key,
 * and the extensions. Those checks are repeated here. OpenSSL's later checks have passed: dates, name constraints and the
 * strength of signatures. But they hold only for the chain that OpenSSL has built, which Node.js does not show. So this
 * class never chooses between issuers, and accepts a client only if every chain that OpenSSL can have built is good.
 */
export class ClientPurposes {
  readonly #purposes: readonly string[];
  readonly #authorities: readonly X509Certificate[];
  /** The CA certificates in OpenSSL's TRUSTED format, which may restrict a CA in ways that are not visible here. */
  readonly #restricted: readonly X509Certificate[];

  /** `authorities`: the trusted CA certificates, as PEM. */
  constructor(others: readonly OtherPurpose[], authorities: string) {
    const all = certificatesIn({ path: '', text: authorities }).filter((each) => each !== undefined);
    this.#purposes = [CLIENT_AUTH, ...others.map((name) => OTHER_PURPOSES[name])];
    this.#authorities = all.map(({ certificate }) => certificate);
    this.#restricted = all
      .filter(({ pem }) => pem.includes('BEGIN TRUSTED'))
      .map(({ certificate }) => certificate);
  }

  /** What is wrong with a client's certificate, or with the chain that the client has sent; undefined if it is accepted. */
  problemOf(client: X509Certificate): string | undefined {
    const sent = sentBy(client);
    if (sent.length > MAX_CHAIN) return 'the client has sent too many certificates';
    const shown = sent.filter((each) => !isAmong([client, ...this.#authorities], each));
    // OpenSSL may take a certificate that is not a CA's for an issuer, while `checkIssued` does not.
    if (!shown.every(({ ca }) => ca))
      return 'the client has sent along a certificate that is not that of a CA';
    return this.#problemAbove(client, [], shown);
  }

  /** Follows the issuers of `last` to a trusted root. As in OpenSSL, trusted issuers come first, and only trusted ones may follow them. */
  #problemAbove(
    last: X509Certificate,
    below: readonly X509Certificate[],
    shown: readonly X509Certificate[],
  ): string | undefined {
    const chain = [...below, last];
    if (chain.length > MAX_CHAIN || isAmong(this.#restricted, last)) return NO_CHAIN;
    if (isSelfIssued(last)) return isAmong(this.#authorities, last) ? this.#problemIn(chain) : NO_CHAIN;
    const trusted = issuersOf(last, this.#authorities);
    const issuers = trusted.length > 0 ? trusted : issuersOf(last, shown);
    if (trusted.length === 0 && issuers.length > 1)
      return 'the client has sent more than one issuer of a certificate';
    if (issuers.length === 0 || !issuers.every(({ publicKey }) => last.verify(publicKey))) return NO_CHAIN;
    // A trusted CA may have been renewed. OpenSSL has taken one of its certificates, so each of them must pass.
    return issuers
      .map((issuer) => this.#problemAbove(issuer, chain, trusted.length > 0 ? [] : shown))
      .find((problem) => problem !== undefined);
  }

  /** Checks the key size, purposes and constraints of a chain that leads from the client to a trusted root. */
  #problemIn(chain: readonly X509Certificate[]): string | undefined {
    if ((chain[0]?.publicKey.asymmetricKeyDetails?.modulusLength ?? Infinity) < MIN_RSA_BITS)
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
}

/** The certificate of a client and the issuers that it has sent along, cut off after `MAX_CHAIN` + 1 certificates. */
function sentBy(client: X509Certificate): X509Certificate[] {
  const sent = [client];
  for (let next = client.issuerCertificate; next && sent.length <= MAX_CHAIN; next = next.issuerCertificate)
    sent.push(next);
  return sent;
}

/** The different certificates that may have issued this one, whatever their dates. */
function issuersOf(certificate: X509Certificate, candidates: readonly X509Certificate[]): X509Certificate[] {
  const issuers = candidates.filter((each) => certificate.checkIssued(each));
  return issuers.filter((each, index) => !isAmong(issuers.slice(0, index), each));
}

function isAmong(certificates: readonly X509Certificate[], { raw }: X509Certificate): boolean {
  return certificates.some((each) => each.raw.equals(raw));
}

/**
 * Whether issuer and subject are the same, so that OpenSSL may end a chain here. OpenSSL ignores case, spacing and some
 * order in names, and this comparison ignores at least as much.
 */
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

/** Whether a certificate meets RFC 5280 §6.1.4 (k) to (o) at this depth in its chain. The client's has the depth 0. */
function keepsConstraints(certificate: X509Certificate, depth: number): boolean {
  const { hasUnknownCritical, maxPathLength, maySign } = extensionsOf(certificate);
  if (hasUnknownCritical) return false;
  return depth === 0 ? maySign : certificate.ca && depth - 1 <= maxPathLength;
}
