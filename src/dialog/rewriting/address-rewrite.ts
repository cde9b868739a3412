// Applies the rewrite rules of a route or target to one URI or address: its user or number, domain, parameters and
// display name.

import { bracketed } from '../../common/host-port.ts';
import type { NumberFormat } from '../../common/phone-number.ts';
import { PrefixIndex } from '../../common/prefix-index.ts';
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
} from '../../sip/index.ts';
import {
  globalNumberIn,
  numberIn,
  withClearNumber,
  withNumber,
  type UserOfUri,
} from '../addresses/uri-number.ts';

/** How one address is changed. */
export interface AddressRewrite {
  /** A URI from another field of the initial request. Its user replaces the user of this address. */
  readonly copied?: string | undefined;
  readonly format?: NumberFormat | undefined;
  /** Writes the number of a URI in `format`; undefined unless the number is public. Replicas lack this function. */
  readonly formatted?: ((uri: UserOfUri) => string | undefined) | undefined;
  /**
   * Prefix rules. The first entry applies whose `strip` begins the number, and whose `length`, if set, is its digit
   * count.
   */
  readonly prefixes: readonly {
    readonly strip: string;
    readonly add: string;
    readonly length?: number | undefined;
  }[];
  /** Set in a replica of a record if `prefixes` was too long to be replicated. */
  readonly lacksPrefixes?: boolean | undefined;
  readonly user?: string | undefined;
  /** Host name or address, an IPv6 address without brackets. */
  readonly domain?: string | undefined;
  /** Names of URI parameters. A name that ends with an asterisk matches as a prefix. */
  readonly removeParameters?: readonly string[] | undefined;
  /** URI parameters, as `name` or `name=value`. */
  readonly setParameters?: readonly string[] | undefined;
  /** Replaces the `verstat` of a header's address, after all other rules; '' removes it. */
  readonly verstat?: string | undefined;
  /** The new display name of a header's address, as it is to be written. */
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

/**
 * Replaces the user by the user of `copied`. `verstat` and `phone-context` describe the former number, and are removed.
 */
function withCopiedUser(uri: UriParts, { copied }: AddressRewrite): UriParts {
  const source = copied === undefined ? undefined : partsOf(copied);
  if (!source || (userOf(source) === userOf(uri) && globalNumberIn(uri) === undefined)) return uri;
  const bare = withoutUriParam(withoutUriParam(uri.text, 'verstat'), 'phone-context');
  return partsOf(withUser(uri.scheme === 'tel' ? TEL : bare, userOf(source))) ?? uri;
}

function userOf(uri: UriParts): string {
  return globalNumberIn(uri) ?? withoutHash(splitUser(uri.user)[0] ?? '');
}

/** Escapes `#`, which a user part may not contain (RFC 3261 §25.1). */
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

/**
 * Removes and sets the parameters that a rule names. In a SIP URI, the parameters of a number stand in the user part
 * (RFC 3261 §19.1.6), so a parameter that is found there is replaced there.
 */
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

/**
 * Applies a rule to a URI that is not SIP, SIPS or tel. It has neither user nor domain, so it is only replaced as a
 * whole.
 */
function otherUriAfter(uri: string, rule: AddressRewrite, which: Rewritten): string | undefined {
  const { domain, user } = rule;
  if (user !== undefined && domain !== undefined)
    return withParametersOf(`sip:${withoutHash(user)}@${bracketed(domain)}`, rule);
  const isService = (which === 'requestUri' || which === 'to') && SERVICE_URN.test(uri);
  return isService || (user === undefined && domain === undefined) ? uri : undefined;
}
