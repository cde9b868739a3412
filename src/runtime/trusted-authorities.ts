import type { SecureContextOptions } from 'node:tls';

/**
 * The options of a TLS client that trusts each certificate of a CA file, as kubectl does: a root, an intermediate, or the
 * server's own. OpenSSL alone would insist on a root. Without a file, the system's roots are trusted.
 */
export function trusting(ca: SecureContextOptions['ca']): SecureContextOptions {
  return ca === undefined ? {} : { ca, allowPartialTrustChain: true };
}
