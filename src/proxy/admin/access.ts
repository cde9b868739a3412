import type { Socket } from 'node:net';
import { areEqualSecrets } from '../../runtime/equal-secrets.ts';

/** Whether a client may use the private pages: on the machine of the pod always, from elsewhere with the token, if there is one. */
export function hasAccess(
  { localAddress, remoteAddress = '' }: Pick<Socket, 'localAddress' | 'remoteAddress'>,
  given: string | null,
  token: string | undefined,
): boolean {
  if (remoteAddress !== '' && (remoteAddress === localAddress || isLoopback(remoteAddress))) return true;
  return given !== null && token !== undefined && areEqualSecrets(given, token);
}

function isLoopback(address: string): boolean {
  return address === '::1' || /^(?:::ffff:)?127\./.test(address);
}
