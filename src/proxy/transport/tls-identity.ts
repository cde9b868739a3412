import type { SecureContextOptions } from 'node:tls';
import { constants, type X509Certificate } from 'node:crypto';

/** The settings of all TLS connections. Renegotiation is off, because a peer could make the pod repeat handshakes. */
export const TLS_SETTINGS: SecureContextOptions = {
  minVersion: 'TLSv1.2',
  secureOptions: constants.SSL_OP_NO_RENEGOTIATION,
};

/** Whether a certificate is for a SIP domain, by a SIP URI or a DNS name (RFC 5922 §7.2). */
export function isForDomain(certificate: X509Certificate, domain: string): boolean {
  // Names that contain a comma are quoted, so none can pretend to be two.
  const names = certificate.subjectAltName?.toLowerCase().split(', ') ?? [];
  return names.includes(`uri:sip:${domain.toLowerCase()}`) || certificate.checkHost(domain) !== undefined;
}
