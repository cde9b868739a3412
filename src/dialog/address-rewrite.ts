import { bracketed } from '../common/host-port.ts';
import type { NumberFormat } from '../common/phone-number.ts';
import { PrefixIndex } from '../common/prefix-index.ts';
import {
  parseNameAddr,
  parseUri,
  splitUser,
  uriBracket,
  uriOf,
  uriParamName,
  uriParams,
  withDomain,
  withoutUriParam,
  withQuotedName,
  withUri,
  withUriParam,
  withUriParams,
  withUser,
  withVerstat,
  type SipUri,
} from '../sip/index.ts';
import { globalNumberIn, numberIn, withClearNumber, withNumber, type UserOfUri } from './uri-number.ts';

/** How one address is changed. */
export interface AddressRewrite {
  /** The URI of another field of the first request, whose user replaces the given one. */
  readonly copied?: string | undefined;
  readonly format?: NumberFormat | undefined;
  /** The number of a URI in that format; undefined unless it is a public one. A copy of a record lacks it. */
  readonly formatted?: ((uri: UserOfUri) => string | undefined) | undefined;
  /** The first entry whose `strip` is the beginning of a telephone number, and whose `length` is that of its digits, applies. */
  readonly prefixes: readonly {
    readonly strip: string;
    readonly add: string;
    readonly length?: number | undefined;
  }[];
  /** Set in the copy of a record that has left out a long list. */
  readonly lacksPrefixes?: boolean | undefined;
  readonly user?: string | undefined;
  /** Host name or address, an IPv6 address without brackets. */
  readonly domain?: string | undefined;
  /** Names of URI parameters, or beginnings and an asterisk. */
  readonly removeParameters?: readonly string[] | undefined;
  /** URI parameters, as `name` or `name=value`. */
  readonly setParameters?: readonly string[] | undefined;
  /** The `verstat` of a header's address after all rules, instead of the given one; '' for none. */
  readonly verstat?: string | undefined;
  /** Its display name, as it is written. */
  readonly name?: string | undefined;
  /** Parameters that a service has given to the number in the Request-URI. */
  readonly numberParameters?: readonly string[] | undefined;
}

/** The addresses of a request that have rules. */
export type Rewritten =
  | 'assertedIdentity'
  | 'diversion'
  | 'from'
  | 'history'
  | 'preferredIdentity'
  | 'referrer'
  | 'remoteParty'
  | 'requestUri'
  | 'to';

/** RFC 3323 §4.1.1.3 */
const ANONYMOUS_HOST = 'anonymous.invalid';
/** The URI of a caller who withholds its identity. */
export const ANONYMOUS_URI = `sip:anonymous@${ANONYMOUS_HOST}`;

/** Longer lists of prefixes get an index, and are not copied with each call. */
export const MAX_SHORT_PREFIXES = 64;

type Prefixes = AddressRewrite['prefixes'];

const indexes = new WeakMap<Prefixes, PrefixIndex>();

const TEL = 'tel:';
/** What emergency calls and other services are dialled by (RFC 5031). */
const SERVICE_URN = /^urn:service:[-.a-z0-9]+$/i;

/** A URI after these rules, in order; undefined if one of them cannot be applied to it. */
export function uriAfter(
  uri: string,
  rules: readonly AddressRewrite[],
  which: Rewritten,
): string | undefined {
  return rules.reduce<string | undefined>((given, rule) => {
    if (given === undefined) return undefined;
    const parsed = partsOf(given);
    return parsed ? sipUriAfter(parsed, rule, which) : otherUriAfter(given, rule, which);
  }, uri);
}

/** A header value with one address after these rules; undefined if it is malformed, or a rule cannot be applied to its URI. */
export function addressAfter(
  value: string,
  rules: readonly AddressRewrite[],
  which: Rewritten,
): string | undefined {
  if (rules.length === 0) return value;
  // The target must find the same URI as the pod, whatever the display name contains.
  const address = parseNameAddr(value) ? value : withQuotedName(value);
  const uri = parseNameAddr(address)?.uri;
  const changed = uri === undefined || uri === '*' ? undefined : uriAfter(uri, rules, which);
  if (changed === undefined) return undefined;
  const name = rules.findLast((rule) => rule.name !== undefined)?.name;
  const rewritten = withName(changed === uri ? address : withUri(address, changed), name);
  const verstat = rules.findLast((rule) => rule.verstat !== undefined)?.verstat;
  return verstat === undefined ? rewritten : withVerstat(rewritten, verstat);
}

function withName(address: string, name: string | undefined): string {
  if (name === undefined) return address;
  const inBrackets = withUri(address, uriOf(address));
  return `${name} ${inBrackets.slice(uriBracket(inBrackets))}`;
}

type UriParts = Pick<SipUri, 'host' | 'scheme' | 'text' | 'user'>;

/** An earlier rule may have put a name into a tel URI, which the parser does not accept. */
function partsOf(text: string): UriParts | undefined {
  const isTel = text.startsWith(TEL);
  return (
    parseUri(text) ?? (isTel ? { scheme: 'tel', user: text.slice(TEL.length), host: '', text } : undefined)
  );
}

function sipUriAfter(uri: UriParts, rule: AddressRewrite, which: Rewritten): string {
  if (which === 'from' && uri.host === ANONYMOUS_HOST)
    return rule.user === undefined || uri.user.toLowerCase() === 'anonymous' ? uri.text : ANONYMOUS_URI;
  const renamed = withUserOf(withFormat(withCopiedUser(uri, rule), rule), rule);
  // RFC 3261 §19.1.1: `maddr` overrides the host.
  const moved =
    rule.domain === undefined ? renamed : withoutUriParam(withDomain(renamed, rule.domain), 'maddr');
  return withParametersOf(moved, rule);
}

/** What the parameters have said about the former number does not hold for another one. */
function withCopiedUser(uri: UriParts, { copied }: AddressRewrite): UriParts {
  const source = copied === undefined ? undefined : partsOf(copied);
  if (!source || (userOf(source) === userOf(uri) && globalNumberIn(uri) === undefined)) return uri;
  const bare = withoutUriParam(withoutUriParam(uri.text, 'verstat'), 'phone-context');
  return partsOf(withUser(uri.scheme === 'tel' ? TEL : bare, userOf(source))) ?? uri;
}

function userOf(uri: UriParts): string {
  return globalNumberIn(uri) ?? withoutHash(splitUser(uri.user)[0] ?? '');
}

/** RFC 3261 §25.1 */
function withoutHash(user: string): string {
  return user.replaceAll('#', '%23');
}

function withFormat(uri: UriParts, { formatted }: AddressRewrite): UriParts {
  const number = formatted?.(uri);
  if (number === undefined) return uri;
  return (
    partsOf(withParametersOf(withNumber(uri, '', number), { removeParameters: ['phone-context'] })) ?? uri
  );
}

/** A number has its parameters in the user part of a SIP URI (RFC 3261 §19.1.6). One that is there is replaced there. */
function withParametersOf(uri: string, rule: Partial<AddressRewrite>): string {
  const { numberParameters = [], removeParameters = [], setParameters = [] } = rule;
  if (numberParameters.length + removeParameters.length + setParameters.length === 0) return uri;
  const isKept = (parameter: string): boolean =>
    !removeParameters.some((pattern) => names(pattern, parameter));
  const parts = partsOf(uri);
  const isSipNumber = parts !== undefined && parts.scheme !== 'tel' && numberIn(parts) !== undefined;
  const [number, ...own] = isSipNumber ? splitUser(parts.user) : [];
  const isOfNumber = (parameter: string): boolean =>
    isSipNumber &&
    uriParamName(parameter) !== 'user' &&
    [...own, ...numberParameters].some((each) => names(uriParamName(parameter), each));
  // RFC 3261 §19.1.1: `user` describes the user part of a SIP URI.
  const fitting = [...numberParameters, ...setParameters].filter(
    (each) => uriParamName(each) !== 'user' || uri.includes('@'),
  );
  const changed = fitting
    .filter((each) => !isOfNumber(each))
    .reduce(withUriParam, withUriParams(uri, uriParams(uri).filter(isKept)));
  if (own.every(isKept) && !fitting.some(isOfNumber)) return changed;
  return withUser(
    changed,
    fitting.filter(isOfNumber).reduce(withUriParam, [number, ...own.filter(isKept)].join(';')),
  );
}

function names(pattern: string, parameter: string): boolean {
  const [name, lower] = [uriParamName(parameter.replace(/%3d/i, '=')), pattern.toLowerCase()];
  return lower.endsWith('*') ? name.startsWith(lower.slice(0, -1)) : name === lower;
}

function withUserOf(uri: UriParts, { prefixes, user }: AddressRewrite): string {
  const { scheme, text } = uri;
  // The parameters of a tel URI belong to its number, and would become part of the user in a SIP URI.
  if (user !== undefined && scheme === 'tel') return TEL + withoutHash(user);
  // `verstat` says whether the former number was verified.
  if (user !== undefined) return withoutUriParam(withUser(text, withoutHash(user)), 'verstat');
  const given = numberIn(uri) ?? '';
  const prefix = /^\+?[*#\d]+$/.test(given) ? prefixOf(given, prefixes) : undefined;
  if (prefix === undefined || prefix.strip === prefix.add) return withClearNumber(uri);
  return withNumber(uri, withoutHash(prefix.add), given.slice(prefix.strip.length));
}

function prefixOf(number: string, prefixes: Prefixes): Prefixes[number] | undefined {
  const digits = number.length - Number(number.startsWith('+'));
  if (prefixes.length <= MAX_SHORT_PREFIXES)
    return prefixes.find(({ length = digits, strip }) => length === digits && number.startsWith(strip));
  const index = indexes.get(prefixes) ?? new PrefixIndex(prefixes);
  indexes.set(prefixes, index);
  return prefixes[index.firstOf(number, digits)];
}

/** A URI of another scheme has neither user nor domain: it can only be replaced as a whole. */
function otherUriAfter(uri: string, rule: AddressRewrite, which: Rewritten): string | undefined {
  const { domain, user } = rule;
  if (user !== undefined && domain !== undefined)
    return withParametersOf(`sip:${withoutHash(user)}@${bracketed(domain)}`, rule);
  const isService = (which === 'requestUri' || which === 'to') && SERVICE_URN.test(uri);
  return isService || (user === undefined && domain === undefined) ? uri : undefined;
}
