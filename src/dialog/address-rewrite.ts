import { bracketed } from '../common/host-port.ts';
import { PrefixIndex } from '../common/prefix-index.ts';
import {
  isTelephoneNumber,
  parseNameAddr,
  parseUri,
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
import { numberIn, withClearNumber, withNumber } from './uri-number.ts';

/** How one address is changed. */
export interface AddressRewrite {
  /** The first entry whose `strip` is the beginning of a telephone number applies. */
  readonly prefixes: readonly { readonly strip: string; readonly add: string }[];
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
}

/** The addresses of a request that have rules. */
export type Rewritten = 'assertedIdentity' | 'diversion' | 'from' | 'requestUri' | 'to';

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
  const rewritten = changed === uri ? address : withUri(address, changed);
  const verstat = rules.findLast((rule) => rule.verstat !== undefined)?.verstat;
  return verstat === undefined ? rewritten : withVerstat(rewritten, verstat);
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
  const renamed = withUserOf(uri, rule);
  // RFC 3261 §19.1.1: `maddr` overrides the host.
  const moved =
    rule.domain === undefined ? renamed : withoutUriParam(withDomain(renamed, rule.domain), 'maddr');
  return withParametersOf(moved, rule);
}

function withParametersOf(
  uri: string,
  { removeParameters = [], setParameters = [] }: AddressRewrite,
): string {
  if (removeParameters.length === 0 && setParameters.length === 0) return uri;
  const kept = uriParams(uri).filter(
    (parameter) => !removeParameters.some((pattern) => names(pattern, parameter)),
  );
  // RFC 3261 §19.1.1: `user` describes the user part of a SIP URI.
  const fitting = setParameters.filter(
    (parameter) => uriParamName(parameter) !== 'user' || uri.includes('@'),
  );
  return fitting.reduce(withUriParam, withUriParams(uri, kept));
}

function names(pattern: string, parameter: string): boolean {
  const [name, lower] = [uriParamName(parameter), pattern.toLowerCase()];
  return lower.endsWith('*') ? name.startsWith(lower.slice(0, -1)) : name === lower;
}

function withUserOf(uri: UriParts, { prefixes, user }: AddressRewrite): string {
  const { scheme, text } = uri;
  // The parameters of a tel URI belong to its number, and would become part of the user in a SIP URI.
  if (user !== undefined && scheme === 'tel') return TEL + user;
  // `verstat` says whether the former number was verified.
  if (user !== undefined) return withoutUriParam(withUser(text, user), 'verstat');
  const given = numberIn(uri) ?? '';
  const prefix = isTelephoneNumber(given) ? prefixOf(given, prefixes) : undefined;
  if (prefix === undefined || prefix.strip === prefix.add) return withClearNumber(uri);
  return withNumber(uri, prefix.add, given.slice(prefix.strip.length));
}

function prefixOf(number: string, prefixes: Prefixes): Prefixes[number] | undefined {
  if (prefixes.length <= MAX_SHORT_PREFIXES) return prefixes.find(({ strip }) => number.startsWith(strip));
  const index = indexes.get(prefixes) ?? new PrefixIndex(prefixes.map(({ strip }) => strip));
  indexes.set(prefixes, index);
  return prefixes[index.firstOf(number)];
}

/** A URI of another scheme has neither user nor domain: it can only be replaced as a whole. */
function otherUriAfter(uri: string, rule: AddressRewrite, which: Rewritten): string | undefined {
  const { domain, user } = rule;
  if (user !== undefined && domain !== undefined)
    return withParametersOf(`sip:${user}@${bracketed(domain)}`, rule);
  const isService = (which === 'requestUri' || which === 'to') && SERVICE_URN.test(uri);
  return isService || (user === undefined && domain === undefined) ? uri : undefined;
}
