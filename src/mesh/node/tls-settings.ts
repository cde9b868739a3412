import { createSecureContext, type ConnectionOptions, type TlsOptions } from 'node:tls';
import type { KeyRing } from './key-ring.ts';
import { HANDSHAKE_TIMEOUT_MS } from './link.ts';

/** A pre-shared key with forward secrecy. TLS 1.3 does not have this cipher suite. */
const SUITE = {
  ciphers: 'ECDHE-PSK-CHACHA20-POLY1305',
  minVersion: 'TLSv1.2',
  maxVersion: 'TLSv1.2',
} as const;

/** Settings of a server that accepts every key of the ring. */
export function serverSettings(keys: KeyRing): TlsOptions {
  return {
    ...SUITE,
    handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    pskCallback: (_socket, identity) => keys.find(identity)?.secret ?? null,
  };
}

/** Settings of a client that uses the first key of the ring. The key authenticates both ends, so there are no certificates. */
export function clientSettings(keys: KeyRing): ConnectionOptions {
  return {
    secureContext: createSecureContext(SUITE),
    pskCallback: () => ({ psk: keys.first.secret, identity: keys.first.id }),
    checkServerIdentity: () => undefined,
  };
}
