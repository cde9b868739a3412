import type { Socket } from 'node:net';
import { timingSafeEqual } from 'node:crypto';

/** Whether a client may use the private pages: on the machine of the pod always, from elsewhere with the token, if there is one. */
export function hasAccess(
  { localAddress, remoteAddress = '' }: Pick<Socket, 'localAddress' | 'remoteAddress'>,
  given: string | null,
  token: string | undefined,
): boolean {
  if (remoteAddress !== '' && (remoteAddress === localAddress || isLoopback(remoteAddress))) return true;
  return given !== null && token !== undefined && areEqual(given, token);
}

function isLoopback(address: string): boolean {
  return address === '::1' || /^(?:::ffff:)?127\./.test(address);
}

/** Takes the same time for all strings of the right length. */
function areEqual(one: string, other: string): boolean {
  const [left, right] = [Buffer.from(one), Buffer.from(other)];
  return left.length === right.length && timingSafeEqual(left, right);
}
