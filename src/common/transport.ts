/** The transports of SIP (RFC 3261 §18, RFC 7118), as a Via names them. The order is part of the format of copies. */
export const TRANSPORTS = ['UDP', 'TCP', 'TLS', 'WS', 'WSS'] as const;

/** A transport of SIP. */
export type Transport = (typeof TRANSPORTS)[number];

/** Port of SIP (RFC 3261 §19.1.2). */
export const SIP_PORT = 5060;

/** The default of `limits.connections`. */
export const DEFAULT_CONNECTIONS = 20_000;

const DEFAULT_PORTS: Readonly<Record<string, number>> = { TLS: 5061, WS: 80, WSS: 443 };

/** The port of a URI or Via that names none (RFC 3261 §18.2.2, §19.1.2; RFC 6455 §3). */
export function defaultPort(transport: string): number {
  return DEFAULT_PORTS[transport] ?? SIP_PORT;
}

/** The protocol of the socket that carries a transport. */
export function socketProtocol(transport: Transport): 'UDP' | 'TCP' {
  return transport === 'UDP' ? 'UDP' : 'TCP';
}

/** Whether a transport is encrypted. */
export function isSecure(transport: Transport): boolean {
  return transport === 'TLS' || transport === 'WSS';
}

/** Whether this is a WebSocket. */
export function isWebSocket(transport: Transport): boolean {
  return transport === 'WS' || transport === 'WSS';
}

/** A transport over TCP. */
export type StreamTransport = Exclude<Transport, 'UDP'>;
