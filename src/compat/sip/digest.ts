import * as digest from '../../sip/digest.ts';

/** Hash functions of digest authentication, by algorithm name. */
export type DigestHashes = Omit<digest.DigestHashes, 'SHA-512-256'>;

/** Credentials, and the request that they authorize. */
export type DigestRequest = Omit<digest.DigestRequest, 'body'>;

/** A digest challenge: one value of WWW-Authenticate or Proxy-Authenticate (RFC 7616 §3.3). */
export interface DigestChallenge extends Pick<
  digest.DigestChallenge,
  'nonce' | 'opaque' | 'realm' | 'stale'
> {
  readonly algorithm: keyof DigestHashes;
  /** Whether the server offers qop=auth; RFC 2069 servers send no qop. */
  readonly qopAuth: boolean;
}

/** Parses a challenge; undefined unless it can be answered with MD5 or SHA-256, and without the body. */
export function parseDigestChallenge(value: string): DigestChallenge | undefined {
  const challenge = digest.parseDigestChallenge(value);
  if (challenge === undefined) return undefined;
  const { algorithm, isSession, nonce, opaque, qop, realm, stale } = challenge;
  if (algorithm === 'SHA-512-256' || isSession || qop === 'auth-int') return undefined;
  return { realm, nonce, opaque, algorithm, qopAuth: qop === 'auth', stale };
}

/** Writes the Authorization or Proxy-Authorization value for a challenge (RFC 7616 §3.4). */
export function answerDigest(
  challenge: DigestChallenge,
  request: DigestRequest,
  hashes: DigestHashes,
): string {
  const qop = challenge.qopAuth ? 'auth' : undefined;
  return digest.answerDigest(
    { ...challenge, qop, isSession: false, userhash: false, isUtf8: false },
    { ...request, body: '' },
    // The cast is safe: a challenge of this API never names SHA-512-256.
    hashes as digest.DigestHashes,
  );
}
