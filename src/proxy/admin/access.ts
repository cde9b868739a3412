import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { isLoopback } from '../../common/ip-address.ts';
import { areEqualSecrets } from '../../runtime/equal-secrets.ts';
import { hadProxyHeader } from './balancer-connections.ts';

/** The headers with which reverse proxies, tunnels and sidecars pass a request on (RFC 7239, RFC 9110 §7.6.3, RFC 8586, and their own). */
const OF_PROXY =
  /forwarded|^via$|^cdn-loop$|(?:real|client|connecting|originating|remote)-?(?:ip|addr)|^x-envoy-/;

/** What a page needs to be protected from. */
export interface Protection {
  /** Whether only clients with access may use the page. */
  readonly isPrivate?: true;
  /** Whether a request for the page changes something. */
  readonly changes?: true;
  /** Whether the page can end calls, and so needs an admin: `http.token` is not enough. */
  readonly endsCalls?: true;
}

/** Who has sent a request. */
export interface Client {
  readonly request: IncomingMessage;
  readonly hasToken: boolean;
  /** Whether the address is that of a proxy in between, which gives no rights. */
  readonly isForwarded: boolean;
  /** Whether the client has a token. A pod without tokens accepts root and its own user on its machine instead. */
  readonly hasAccess: boolean;
  /** Whether the client has `http.adminToken`. A pod without one accepts the clients on its machine that have access. */
  readonly isAdmin: boolean;
}

/** How a pod recognises the clients that have access. */
export interface AccessRules {
  /** Gives access to the private pages from elsewhere. */
  readonly token?: string | undefined;
  /** Gives the same access as `token`, and also allows ending calls. */
  readonly adminToken?: string | undefined;
  /** An operator manages the pod. Everybody who may read the pod knows its token, so no client is an admin. */
  readonly isManaged?: boolean;
}

/**
 * Finds out what rights the sender of a request has. `given` is the token in the request. `isOwner`: the client runs as root or as
 * the pod's user, who can read its keys anyway.
 */
export function clientOf(
  request: IncomingMessage,
  given: string | null,
  { adminToken, isManaged = false, token }: AccessRules,
  isOwner: boolean,
): Client {
  const isPassedOn = isForwarded(request);
  const isLocal = isOnMachine(request) && !isPassedOn;
  const has = (secret?: string): boolean =>
    given !== null && secret !== undefined && areEqualSecrets(given, secret);
  const hasToken = has(token) || has(adminToken);
  const hasAccess = (token ?? adminToken) === undefined ? isLocal && isOwner : hasToken;
  return {
    request,
    hasToken,
    isForwarded: isPassedOn,
    hasAccess,
    isAdmin: adminToken === undefined ? isLocal && hasAccess && !isManaged : has(adminToken),
  };
}

export function isOnMachine({ socket: { localAddress, remoteAddress = '' } }: IncomingMessage): boolean {
  return remoteAddress !== '' && (remoteAddress === localAddress || isLoopback(remoteAddress));
}

/** Why a client may not use a page; undefined if it may. */
export function refusalOf(page: Protection, client: Client): string | undefined {
  if (page.isPrivate && client.isForwarded && !client.hasToken)
    return `a request through a proxy needs the http.${page.endsCalls ? 'adminToken' : 'token'} of the pod`;
  if (page.endsCalls && !client.isAdmin)
    return 'only with the http.adminToken of the pod, or from its machine if it has none; commands read REHOME_TOKEN';
  if (page.isPrivate && !client.hasAccess)
    return 'only with the http.token of the pod, or as root or its user on its machine if it has none; commands read REHOME_TOKEN';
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

/** Whether a proxy has passed a request on, so that its source address says nothing about its sender. */
function isForwarded({ headers, httpVersion, socket }: IncomingMessage): boolean {
  if (hadProxyHeader(socket)) return true;
  // By default nginx adds no header, but it asks to close a connection of HTTP/1.0, which closes anyway.
  if (httpVersion === '1.0' && headers.connection?.toLowerCase() === 'close') return true;
  return Object.keys(headers).some((name) => OF_PROXY.test(name));
}

/**
 * Whether a browser has sent a request. To a plain HTTP address it sends neither Origin nor Sec-Fetch-Site with a GET, and a page can
 * suppress Referer. But no page can remove Accept-Language.
 */
function isFromBrowser(headers: IncomingHttpHeaders): boolean {
  if (isFromNode(headers)) return false;
  const signs = [headers.origin, headers.referer, headers['sec-fetch-site'], headers['accept-language']];
  return signs.some((sign) => sign !== undefined) || /Gecko|WebKit/.test(headers['user-agent'] ?? '');
}

/** Whether a request names a host that a web site may have pointed at the pod, to read its answers (DNS rebinding). */
function namesForeignHost(headers: IncomingHttpHeaders): boolean {
  if (headers.host === undefined || isFromNode(headers)) return false;
  const host = headers.host.toLowerCase().replace(/:\d*$/, '');
  return (
    isIP(host.replace(/^\[(.*)\]$/, '$1')) === 0 && host !== 'localhost' && host !== hostname().toLowerCase()
  );
}

/**
 * Whether a request comes from the `fetch` of Node.js, which the commands use. It sends Sec-Fetch-Mode without
 * Sec-Fetch-Site. Browsers send both or neither, and pages cannot set them.
 */
function isFromNode(headers: IncomingHttpHeaders): boolean {
  return headers['sec-fetch-mode'] !== undefined && headers['sec-fetch-site'] === undefined;
}

/** Whether a request says itself that a web page has sent it. */
function isFromPage(headers: IncomingHttpHeaders): boolean {
  return (headers.origin ?? headers['sec-fetch-site']) !== undefined;
}
