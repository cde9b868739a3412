import { flat, H, parseNameAddr, type SipMessage } from '../../sip/index.ts';

/** Each call to the target carries the route, and each pod gets it. */
const MAX_BYTES = 2_000;

/**
 * The Service-Route in the 2xx to a REGISTER, in the order in which requests pass it (RFC 3608 §6.1); undefined if it is too
 * long, or has anything but SIP URIs. A part of a route is of no use.
 */
export function serviceRouteIn(response: SipMessage): string[] | undefined {
  const values = response.list(H.ServiceRoute);
  return values.join('').length <= MAX_BYTES && values.every(isRoute) ? values.map(flat) : undefined;
}

function isRoute(value: string): boolean {
  const scheme = parseNameAddr(value)?.sipUri?.scheme;
  return scheme === 'sip' || scheme === 'sips';
}
