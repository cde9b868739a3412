import { isIPv6 } from './ip-address.ts';
import { dialledNumber } from './phone-number.ts';

/** The parts of a `match.requestUri`, in lower case. In each, `*` stands for any text. */
export interface RequestUriPattern {
  /** `sips`, `tel` or `urn`; '' for any. People write `sip:` before every URI, so it is no condition. */
  readonly scheme: string;
  /** What precedes the `@`, or all after the scheme without one. */
  readonly user: string;
  /** An IPv6 address in brackets; undefined without an `@`. */
  readonly host: string | undefined;
  readonly port: string | undefined;
}

const SCHEME = /^(?:sip:|(sips|tel|urn):)?(.*)$/s;
/** A host and a port. Any other colon belongs to an IPv6 address. */
const HOST_PORT = /^([^:[]*|\[.*\]):([\d*]+)$/;

/** The star keys at the beginning of a feature code, such as `*97`, `**1`, `*31#*` or `*72*`. */
const STAR_KEYS = /^((?:sips?:|tel:)?)(\*\*?)(?=\d{1,3}(?:$|[#@]|%23)|\d{1,2}\*)/i;

/** A pattern in which the star keys of a feature code are escaped, so that they are no wildcards. */
export function withStarKeys(text: string): string {
  return text.replace(STAR_KEYS, (_, scheme: string, stars: string) => scheme + '%2a'.repeat(stars.length));
}

/** Splits a pattern into its parts. Any text has some, even if it can never match. */
export function parseRequestUriPattern(text: string): RequestUriPattern {
  const uri = withStarKeys(text.trim().replace(/^<(.*)>$/, '$1'));
  const [, scheme = '', rest = ''] = SCHEME.exec(uri.replace(/[A-Z]/g, (each) => each.toLowerCase())) ?? [];
  const at = rest.indexOf('@');
  const address = rest.slice(at + 1);
  const [, host = address, port] = HOST_PORT.exec(address) ?? [];
  if (scheme === 'urn' || (at < 0 && port === undefined))
    return { scheme, user: rest, host: undefined, port: undefined };
  const user = at < 0 ? '' : rest.slice(0, at);
  return { scheme, user, host: isIPv6(host) ? `[${host}]` : host || '*', port };
}

/** A global number, or a pattern for one, without its visual separators (RFC 3966 §5.1.1). Any other text stays. */
export function withoutSeparators(user: string): string {
  return /^\(?\+[-\d.() *]*$/.test(user) ? dialledNumber(user) : user;
}

/** The user in a pattern, up to its first wildcard. */
export function beginningOf(pattern: string): string {
  return withoutSeparators(parseRequestUriPattern(pattern).user).split('*', 1)[0] ?? '';
}
