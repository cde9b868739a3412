import type { IncomingMessage } from 'node:http';
import { areEqualSecrets } from '../../runtime/equal-secrets.ts';
import { isForwarded } from './forwarded-requests.ts';
import { isFromBrowser, isFromPage, namesForeignHost } from './web-pages.ts';

/** What a page needs to be protected from. */
export interface Protection {
  /** Whether only clients with access may use it. */
  readonly isPrivate?: true;
  /** Whether a request for it changes something. */
  readonly changes?: true;
  /** Whether it needs more than `http.token`. */
  readonly endsCalls?: true;
}

/** Who has sent a request. */
export interface Client {
  readonly request: IncomingMessage;
  readonly hasToken: boolean;
  /** Whether the address is that of a proxy in between, which gives no rights. */
  readonly isForwarded: boolean;
  /** Whether it has the token, or runs on the machine of the pod. */
  readonly hasAccess: boolean;
  /** Whether it has `http.adminToken`, or runs there and shows no lesser token. */
  readonly isAdmin: boolean;
}

/** `given` is the token of the request, and the others are those of the pod. */
export function clientOf(
  request: IncomingMessage,
  given: string | null,
  token: string | undefined,
  adminToken?: string,
): Client {
  const { localAddress, remoteAddress = '' } = request.socket;
  const isOnMachine = remoteAddress !== '' && (remoteAddress === localAddress || isLoopback(remoteAddress));
  const isPassedOn = isForwarded(request);
  const isLocal = isOnMachine && !isPassedOn;
  const has = (secret?: string): boolean =>
    given !== null && secret !== undefined && areEqualSecrets(given, secret);
  const hasToken = has(token) || has(adminToken);
  return {
    request,
    hasToken,
    isForwarded: isPassedOn,
    hasAccess: isLocal || hasToken,
    isAdmin: has(adminToken) || (isLocal && given === null),
  };
}

/** Why a client may not use a page; undefined if it may. */
export function refusalOf(page: Protection, client: Client): string | undefined {
  if (page.isPrivate && client.isForwarded && !client.hasToken)
    return `a request through a proxy needs the http.${page.endsCalls ? 'adminToken' : 'token'} of the pod`;
  if (page.endsCalls && !client.isAdmin)
    return 'only with the http.adminToken of the pod, or from its machine without a token';
  if (page.isPrivate && !client.hasAccess)
    return 'only for clients on the machine of the pod, or with its token (http.token; commands read REHOME_TOKEN)';
  return refusalOfBrowser(page, client);
}

function refusalOfBrowser({ changes, isPrivate }: Protection, client: Client): string | undefined {
  const { headers } = client.request;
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
