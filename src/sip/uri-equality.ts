import { expandedIPv6 } from '../common/ip-address.ts';
import { headersIn, parseUri, uriParams, uriPort, uriTransport, type SipUri } from './uri.ts';

/** Parameters that make two SIP URIs differ even if only one of them has it. */
const DECISIVE: readonly string[] = ['maddr', 'method', 'transport', 'ttl', 'user'];
/** Characters that mean something else with an escape (RFC 3261 §25.1, reserved). */
const RESERVED = ';/?:@&=+$,%';

/**
 * Whether two URIs are equivalent (RFC 3261 §19.1.4, RFC 3966 §4). URIs of other schemes, and malformed ones, have to be the
 * same text. The relation is not transitive, because most parameters count only if both URIs have them.
 */
export function isSameUri(one: string, other: string): boolean {
  if (one === other) return true;
  const [first, second] = [parseUri(one), parseUri(other)];
  if (!first || first.scheme !== second?.scheme) return false;
  return (
    userInfoOf(first) === userInfoOf(second) &&
    isSameHost(first.host, second.host) &&
    first.port === second.port &&
    haveSameParameters(first, second) &&
    headersOf(first) === headersOf(second)
  );
}

/**
 * Whether two SIP URIs lead to the same user at the same host, port and transport. Unlike `isSameUri`, this ignores
 * whether defaults are written out, the case of the user, and all other parameters.
 */
export function isSameDestination(one: string, other: string): boolean {
  const destination = destinationOf(one);
  return destination !== undefined && destination === destinationOf(other);
}

function destinationOf(text: string): string | undefined {
  const uri = parseUri(text);
  if (uri === undefined || uri.scheme === 'tel') return undefined;
  const user = withoutEscapes(uri.user).toLowerCase();
  return [user, comparedHost(uri.host), uriPort(uri), uriTransport(text) ?? 'UDP'].join(' ');
}

/** User and password, whose case counts, or the number of a tel URI. */
function userInfoOf(uri: SipUri): string {
  const { scheme, text } = uri;
  if (scheme === 'tel') return uri.user.toLowerCase();
  return withoutEscapes(text.slice(scheme.length + 1, text.indexOf('@') + 1));
}

/** Whether two names or addresses, without brackets, are the same host of a URI. */
export function isSameHost(one: string, other: string): boolean {
  return comparedHost(one.toLowerCase()) === comparedHost(other.toLowerCase());
}

/** RFC 5954 §4.2: IPv6 addresses are compared by value. */
function comparedHost(host: string): string {
  return host.includes(':') ? expandedIPv6(host) : host;
}

function haveSameParameters(one: SipUri, other: SipUri): boolean {
  const [first, second] = [parametersOf(one), parametersOf(other)];
  return [...first.keys(), ...second.keys()].every((name) => {
    const counts = one.scheme === 'tel' || DECISIVE.includes(name) || (first.has(name) && second.has(name));
    return !counts || first.get(name) === second.get(name);
  });
}

function parametersOf({ text }: SipUri): Map<string, string> {
  return new Map(uriParams(text).map((parameter) => nameAndValue(withoutEscapes(parameter).toLowerCase())));
}

/** The header fields in one order, with their names in lower case. */
function headersOf({ text }: SipUri): string {
  return headersIn(text)
    .map((field) => nameAndValue(withoutEscapes(field)).join('='))
    .sort()
    .join('&');
}

function nameAndValue(text: string): [name: string, value: string] {
  const [name = '', ...value] = text.split('=');
  return [name.toLowerCase(), value.join('=')];
}

/** The text without the escapes that change nothing, and with the others in upper case. */
function withoutEscapes(text: string): string {
  return text.replace(/%([0-9a-f]{2})/gi, (escape, hex: string) => {
    const character = String.fromCharCode(parseInt(hex, 16));
    return RESERVED.includes(character) ? escape.toUpperCase() : character;
  });
}
