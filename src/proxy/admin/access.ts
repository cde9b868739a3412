import type { IncomingMessage } from 'node:http';
import { areEqualSecrets } from '../../runtime/equal-secrets.ts';
import { isFromBrowser, isFromPage, namesForeignHost } from './web-pages.ts';

/** What a page needs to be protected from. */
export interface Protection {
  /** Whether only clients with access may use it. */
  readonly isPrivate?: true;
  /** Whether a request for it changes something. */
  readonly changes?: true;
}

/** Who has sent a request. */
export interface Client {
  readonly request: IncomingMessage;
  readonly hasToken: boolean;
  /** Whether it has the token, or runs on the machine of the pod. */
  readonly hasAccess: boolean;
}

/** `given` is the token of the request, and `token` that of the pod. */
export function clientOf(request: IncomingMessage, given: string | null, token: string | undefined): Client {
  const { localAddress, remoteAddress = '' } = request.socket;
  const isLocal = remoteAddress !== '' && (remoteAddress === localAddress || isLoopback(remoteAddress));
  const hasToken = given !== null && token !== undefined && areEqualSecrets(given, token);
  return { request, hasToken, hasAccess: isLocal || hasToken };
}

/** Why a client may not use a page; undefined if it may. */
export function refusalOf({ changes, isPrivate }: Protection, client: Client): string | undefined {
  const { headers } = client.request;
  if (isPrivate && !client.hasAccess) return 'only for clients on the machine of the pod, or with its token';
  if (changes && isFromPage(headers)) return 'not for web pages';
  if (client.hasToken) return undefined;
  if (changes && isFromBrowser(headers))
    return 'not for web pages; a client with the headers of a browser needs the token';
  if (isPrivate && namesForeignHost(headers))
    return 'name the pod by its IP address or as localhost, or give its token';
  return undefined;
}

function isLoopback(address: string): boolean {
  return address === '::1' || /^(?:::ffff:)?127\./.test(address);
}
