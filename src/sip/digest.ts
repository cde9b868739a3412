import { splitList } from './header-list.ts';
import { quote, unquote } from './quoted-string.ts';

/** A hash function of a text with one character for each byte. It returns lower-case hex. */
export type HexHash = (text: string) => string;

const ALGORITHMS = ['MD5', 'SHA-256', 'SHA-512-256'] as const;
/** In the order of preference: `auth-int` fails if anything on the way changes the body. */
const QOPS = ['auth', 'auth-int'] as const;

/** Hash functions of digest authentication, by algorithm name (RFC 8760 §2.1). */
export type DigestHashes = Readonly<Record<(typeof ALGORITHMS)[number], HexHash>>;

/** A digest challenge in WWW-Authenticate or Proxy-Authenticate (RFC 7616 §3.3). */
export interface DigestChallenge {
  readonly realm: string;
  readonly nonce: string;
  readonly opaque: string | undefined;
  readonly algorithm: keyof DigestHashes;
  /** Whether the name of the algorithm ends with `-sess`. */
  readonly isSession: boolean;
  /** The qop that we prefer among those that the server offers. RFC 2069 servers offer no qop. */
  readonly qop: (typeof QOPS)[number] | undefined;
  /** Whether only the nonce had expired: the credentials were correct. */
  readonly stale: boolean;
  /** Whether the server takes a hash in place of the user name. */
  readonly userhash: boolean;
  /** Whether the server says `charset=UTF-8`, and so expects user name and password in Unicode's form NFC (RFC 7616 §4). */
  readonly isUtf8: boolean;
}

/** Credentials, and the request that they authorize. All texts have one character for each byte, as messages do. */
export interface DigestRequest {
  readonly username: string;
  readonly password: string;
  readonly method: string;
  /** The Request-URI. */
  readonly uri: string;
  readonly body: string;
  /** Number of requests sent with this nonce, including this one. */
  readonly nonceCount: number;
  /** Client nonce: an unpredictable text. */
  readonly cnonce: string;
}

/** The lookbehind lets a name match only from its start; otherwise a long word without value takes quadratic time. */
const PARAMETER = /(?<![\w-])([\w-]+)\s*=\s*("(?:[^"\\]|\\.)*"|[^\s,"]+)/g;
/** A scheme and the start of its first parameter. */
const SCHEME = /^[\w-]+\s+[\w-]/;
const SESSION = '-sess';
const NONCE_COUNT_DIGITS = 8;

/** The challenges in one header value. Some servers join them with commas, as HTTP allows (RFC 7235 §4.1). */
export function splitChallenges(value: string): string[] {
  const challenges: string[][] = [];
  for (const element of splitList(value)) {
    if (SCHEME.test(element)) challenges.push([element]);
    else challenges.at(-1)?.push(element);
  }
  return challenges.map((elements) => elements.join(', '));
}

/** Parses a challenge; undefined when it is malformed or its scheme, algorithm or qop is not supported. */
export function parseDigestChallenge(value: string): DigestChallenge | undefined {
  const named = parametersOf(value);
  const inLowerCase = (name: string): string | undefined => named.get(name)?.toLowerCase();
  const [realm, nonce] = [named.get('realm'), named.get('nonce')];
  // MD5 is the default (RFC 3261 §22.4, RFC 7616 §3.3).
  const variant = inLowerCase('algorithm') ?? 'md5';
  const isSession = variant.endsWith(SESSION);
  const algorithm = ALGORITHMS.find((each) => each.toLowerCase() + (isSession ? SESSION : '') === variant);
  // A `-sess` algorithm needs a cnonce, which is sent only with a qop. So `auth` is assumed if no qop is offered.
  const offered = inLowerCase('qop')?.split(/[\s,]+/) ?? (isSession ? ['auth'] : undefined);
  const qop = QOPS.find((each) => offered?.includes(each));
  if (algorithm === undefined || realm === undefined || nonce === undefined) return undefined;
  if (offered !== undefined && qop === undefined) return undefined;
  return {
    realm,
    nonce,
    opaque: named.get('opaque'),
    algorithm,
    isSession,
    qop,
    stale: inLowerCase('stale') === 'true',
    userhash: inLowerCase('userhash') === 'true',
    isUtf8: inLowerCase('charset') === 'utf-8',
  };
}

/** Parameters of a Digest challenge, names in lower case; empty for another scheme. */
function parametersOf(value: string): Map<string, string> {
  const named = new Map<string, string>();
  if (!/^\s*Digest\s/i.test(value)) return named;
  for (const [, name = '', text = ''] of value.matchAll(PARAMETER))
    named.set(name.toLowerCase(), unquote(text));
  return named;
}

/** The credentials in Authorization or Proxy-Authorization (RFC 7616 §3.4). A missing parameter is ''. */
export type DigestAnswer = Readonly<
  Record<'algorithm' | 'cnonce' | 'nc' | 'nonce' | 'qop' | 'realm' | 'response' | 'uri' | 'username', string>
>;

export function parseDigestAnswer(authorization: string): DigestAnswer {
  const named = parametersOf(authorization);
  const valueOf = (name: string): string => named.get(name) ?? '';
  return {
    algorithm: valueOf('algorithm').toUpperCase() || 'MD5',
    cnonce: valueOf('cnonce'),
    nc: valueOf('nc'),
    nonce: valueOf('nonce'),
    qop: valueOf('qop'),
    realm: valueOf('realm'),
    response: valueOf('response').toLowerCase(),
    uri: valueOf('uri'),
    username: valueOf('username'),
  };
}

/** The `response` that credentials must have, with `qop=auth` or none. `secret` is the hash of `username:realm:password`. */
export function expectedResponse(
  answer: DigestAnswer,
  method: string,
  secret: string,
  hash: HexHash,
): string {
  const { cnonce, nc, nonce, qop, uri } = answer;
  const counted = qop === '' ? [] : [nc, cnonce, qop];
  return hash([secret, nonce, ...counted, hash(`${method}:${uri}`)].join(':'));
}

/** Writes the value of WWW-Authenticate or Proxy-Authenticate (RFC 7616 §3.3). */
export function writeChallenge({
  algorithm,
  nonce,
  realm,
  stale,
}: Pick<DigestChallenge, 'algorithm' | 'nonce' | 'realm' | 'stale'>): string {
  return `Digest realm=${quote(realm)}, nonce="${nonce}", qop="auth", algorithm=${algorithm}${stale ? ', stale=true' : ''}`;
}

/** What the Authorization values of one user to one challenge have in common: user name, realm and nonce. */
export function digestIdentity(authorization: string): string {
  const named = parametersOf(authorization);
  return JSON.stringify(['username', 'realm', 'nonce'].map((name) => named.get(name) ?? ''));
}

/** Writes the Authorization or Proxy-Authorization value for a challenge (RFC 7616 §3.4). */
export function answerDigest(
  challenge: DigestChallenge,
  request: DigestRequest,
  hashes: DigestHashes,
): string {
  const { algorithm, isSession, nonce, opaque, qop, realm, userhash } = challenge;
  const { body, cnonce, method, password, uri, username } = request;
  const hash = (...parts: string[]): string => hashes[algorithm](parts.join(':'));
  const nc = request.nonceCount.toString(16).padStart(NONCE_COUNT_DIGITS, '0');
  const account = hash(username, realm, password);
  const secret = isSession ? hash(account, nonce, cnonce) : account;
  const requested = qop === 'auth-int' ? hash(method, uri, hash(body)) : hash(method, uri);
  const response = qop ? hash(secret, nonce, nc, cnonce, qop, requested) : hash(secret, nonce, requested);
  const parts = [
    userhash ? `username="${hash(username, realm)}"` : userParameter(username, challenge),
    `realm=${quote(realm)}`,
    `nonce=${quote(nonce)}`,
    `uri=${quote(uri)}`,
    `response="${response}"`,
    `algorithm=${algorithm}${isSession ? SESSION : ''}`,
    ...(opaque === undefined ? [] : [`opaque=${quote(opaque)}`]),
    ...(qop ? [`qop=${qop}`, `nc=${nc}`, `cnonce=${quote(cnonce)}`] : []),
    ...(userhash ? ['userhash=true'] : []),
  ];
  return `Digest ${parts.join(', ')}`;
}

/**
 * Writes the username parameter. A server that names its charset knows RFC 7616, and gets a non-ASCII name in the
 * notation of RFC 8187. Other servers get the name in quotes, where SIP allows UTF-8 (RFC 3261 §25.1).
 */
function userParameter(username: string, { isUtf8 }: DigestChallenge): string {
  if (!isUtf8 || /^[ -~]*$/.test(username)) return `username=${quote(username)}`;
  const escape = (byte: string): string =>
    `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  return `username*=UTF-8''${username.replace(/[^\w!#$&+.^`|~-]/g, escape)}`;
}
