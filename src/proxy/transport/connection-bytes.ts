import type { StreamTransport } from '../../common/transport.ts';

/** Resident memory of an idle connection. */
const IDLE_BYTES: Readonly<Record<StreamTransport, number>> = {
  TCP: 5_000,
  WS: 7_000,
  TLS: 36_000,
  WSS: 40_000,
};
/** The memory that a peer can add to an idle connection by long or unfinished TLS records, which the pod cannot measure. */
const TLS_RECORDS_BYTES = 50_000;

/** Memory of an HTTP parser with the longest request for a WebSocket. */
export const UPGRADE_BYTES = 24_000;
/** Memory of a TLS handshake whose messages are of the usual size. */
export const TLS_HANDSHAKE_BYTES = 60_000;

/** The longest ClientHello that OpenSSL reads. It takes the memory as soon as it knows the length. */
const MAX_HELLO_BYTES = 131_396;
/** Positions in the first record of a client: its own length, and that of its message (RFC 8446 §5.1, §4). */
const RECORD_LENGTH_AT = 3;
const HELLO_LENGTH_AT = 6;
const MESSAGE_HEADER_BYTES = 4;
const HEADERS_BYTES = 9;

/**
 * Estimated memory of a connection, without unfinished messages and unread data. An unused connection counts with its
 * worst case.
 */
export function connectionBytes(transport: StreamTransport, isInUse: boolean): number {
  const mayGrow = !isInUse && (transport === 'TLS' || transport === 'WSS');
  return IDLE_BYTES[transport] + (mayGrow ? TLS_RECORDS_BYTES : 0);
}

/** Estimated memory of the TLS handshake of a client that has begun with these bytes. */
export function tlsHandshakeBytes(first: Buffer): number {
  const isKnown =
    first.length >= HEADERS_BYTES && first.readUInt16BE(RECORD_LENGTH_AT) >= MESSAGE_HEADER_BYTES;
  const helloBytes = isKnown ? first.readUIntBE(HELLO_LENGTH_AT, 3) : MAX_HELLO_BYTES;
  return TLS_HANDSHAKE_BYTES + Math.min(helloBytes, MAX_HELLO_BYTES);
}
