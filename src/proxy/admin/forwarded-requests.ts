import type { IncomingMessage } from 'node:http';

/** The headers with which reverse proxies, tunnels and sidecars pass a request on (RFC 7239, RFC 9110 §7.6.3, RFC 8586, and their own). */
const OF_PROXY =
  /forwarded|^via$|^cdn-loop$|(?:real|client|connecting|originating|remote)-?(?:ip|addr)|^x-envoy-/;

/** Whether a proxy has passed a request on, so that its source address says nothing about its sender. */
export function isForwarded({ headers, httpVersion }: IncomingMessage): boolean {
  // By default nginx adds no header, but it asks to close a connection of HTTP/1.0, which closes anyway.
  if (httpVersion === '1.0' && headers.connection?.toLowerCase() === 'close') return true;
  return Object.keys(headers).some((name) => OF_PROXY.test(name));
}
