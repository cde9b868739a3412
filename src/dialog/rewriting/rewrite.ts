// Applies the rewrite rules of routes, targets and services to whole messages: removes and sets headers, and picks the
// rules for each address. `address-rewrite.ts` changes the single addresses.

import type { Dialing } from '../../common/phone-number.ts';
import {
  H,
  HeaderFilter,
  headerName,
  MessageEdit,
  parseMessage,
  SipMessage,
  withTag,
  type HeaderId,
  type HeaderLine,
} from '../../sip/index.ts';
import {
  addressAfter,
  ANONYMOUS_URI,
  uriAfter,
  type AddressRewrite,
  type Rewritten,
} from './address-rewrite.ts';
import { isOwnHeader } from '../messages/own-headers.ts';
import { hasPlaceholder } from './placeholders.ts';

/** How requests are changed on their way to a target. */
export interface Rewrite {
  readonly requestUri?: AddressRewrite | undefined;
  readonly from?: AddressRewrite | undefined;
  readonly to?: AddressRewrite | undefined;
  readonly assertedIdentity?: AddressRewrite | undefined;
  readonly preferredIdentity?: AddressRewrite | undefined;
  readonly diversion?: AddressRewrite | undefined;
  /** Default rules for all headers that name the caller. The rule for a single header overrides them field by field. */
  readonly identities?: AddressRewrite | undefined;
  /** With a `format`, how the sender and the target write numbers. */
  readonly sender?: Dialing | undefined;
  readonly receiver?: Dialing | undefined;
  /** Header names. A name that ends with an asterisk matches as a prefix. */
  readonly removeHeaders: readonly string[];
  readonly setHeaders: readonly { readonly name: string; readonly value: string }[];
  /** Headers that are set only in the initial request, and so are not replicated. A name may occur several times. */
  readonly firstHeaders?: readonly HeaderLine[] | undefined;
}

/** Headers that a request may have several times, and that the record of a call does not have for its callee. */
const IN_HEADERS: readonly (readonly [HeaderId, Rewritten])[] = [
  [H.PAssertedIdentity, 'assertedIdentity'],
  [H.PPreferredIdentity, 'preferredIdentity'],
  [H.RemotePartyId, 'remoteParty'],
  [H.Diversion, 'diversion'],
  [H.HistoryInfo, 'history'],
  [H.ReferredBy, 'referrer'],
];

/** The fields of a rewrite that have the rules for an address. */
export const ADDRESSES = [
  'requestUri',
  'from',
  'to',
  'assertedIdentity',
  'preferredIdentity',
  'diversion',
  'identities',
] as const;

/** The rewrite with other rules for each address that has some. */
export function withAddresses(
  rewrite: Rewrite,
  change: (rule: AddressRewrite, which: (typeof ADDRESSES)[number]) => AddressRewrite,
): Rewrite {
  const changed = { ...rewrite };
  for (const which of ADDRESSES) {
    const rule = rewrite[which];
    if (rule) changed[which] = change(rule, which);
  }
  return changed;
}

/** Caches the `HeaderFilter` for each list of `removeHeaders` in use. */
const filters = new WeakMap<readonly string[], HeaderFilter>();

/** A URI after all rules for `which`, in order; undefined if one of them cannot be applied to it. */
export function rewriteUri(uri: string, rewrites: readonly Rewrite[], which: Rewritten): string | undefined {
  return uriAfter(uri, rulesFor(which, rewrites), which);
}

/** The value of From or To after all rules for `which`. If a rule cannot be applied, the value becomes anonymous. */
export function rewriteAddress(value: string, rewrites: readonly Rewrite[], which: Rewritten): string {
  if (rewrites.length === 0) return value;
  return addressAfter(value, rulesFor(which, rewrites), which) ?? `<${ANONYMOUS_URI}>`;
}

/** The name of the first part of a request that the rules cannot be applied to, such as `From`; undefined for none. */
export function unrewritablePart(given: SipMessage, rewrites: readonly Rewrite[]): string | undefined {
  if (rewrites.length === 0) return undefined;
  const request = withoutRemoved(given, rewrites);
  const fails = (which: Rewritten, values: readonly string[]): boolean => {
    const rules = rulesFor(which, rewrites);
    return values.some((value) => addressAfter(value, rules, which) === undefined);
  };
  if (rewriteUri(request.requestUri, rewrites, 'requestUri') === undefined) return 'Request-URI';
  // The tag is written again without its quotes, and could then pass for a second address.
  if (fails('from', [request.from, withTag('<sip:any>', request.fromTag)])) return 'From';
  if (fails('to', [request.to])) return 'To';
  const found = IN_HEADERS.find(
    ([header, which]) =>
      !isOfOthers(which) && request.has(header) && fails(which, request.list(header).filter(mayHaveUri)),
  );
  return found && headerName(found[0]);
}

/** An unquoted display name with a comma is split into a value without a URI and one with it. */
function mayHaveUri(value: string): boolean {
  return [':', '<', '@'].some((sign) => value.includes(sign));
}

/** A message for a target without the headers that its rules remove. */
export function withoutRemoved(message: SipMessage, rewrites: readonly Rewrite[]): SipMessage {
  return rewrites.reduce(
    (given, { removeHeaders }) => (removeHeaders.length === 0 ? given : filterOf(removeHeaders).apply(given)),
    message,
  );
}

/**
 * Changes the addresses in further headers of a message to a target, and sets headers if it is a request. Addresses that
 * the rules cannot be applied to are left out, since a BYE or a response cannot be refused.
 */
export function rewriteHeaders(edit: MessageEdit, message: SipMessage, rewrites: readonly Rewrite[]): void {
  if (rewrites.length === 0) return;
  for (const [header, which] of IN_HEADERS) {
    const values = message.has(header) ? message.list(header) : createdIn(message, which, rewrites);
    const rules = values.length === 0 ? [] : rulesFor(which, rewrites);
    // History-Info and Referred-By keep a value that the rules cannot be applied to: no rule is meant to hide it.
    if (rules.length > 0)
      edit.setAll(
        header,
        values.flatMap((value) => addressAfter(value, rules, which) ?? (isOfOthers(which) ? value : [])),
      );
  }
  if (message.isRequest) setHeadersOf(edit, message, rewrites);
}

function setHeadersOf(edit: MessageEdit, message: SipMessage, rewrites: readonly Rewrite[]): void {
  for (const { firstHeaders, setHeaders } of rewrites) {
    // A value that still has a placeholder is skipped. That happens in a probe, which has no call to fill it in.
    for (const { name, value } of setHeaders)
      if (!isOwnHeader(name) && (firstHeaders || !hasPlaceholder(value))) edit.setNamed(name, value);
    if (firstHeaders && message.toTag === '') setLines(edit, firstHeaders);
  }
}

/** Whether this is History-Info or Referred-By, which name other parties and have no rules of their own. */
function isOfOthers(which: Rewritten): which is 'history' | 'referrer' {
  return which === 'history' || which === 'referrer';
}

/**
 * The value of a header that a first request lacks, if a rule copies its user from elsewhere. `identities` creates only P-Asserted-Identity,
 * which each later offer has, too.
 */
function createdIn(
  { isRequest, method, toTag }: SipMessage,
  which: Rewritten,
  rewrites: readonly Rewrite[],
): string[] {
  const isDue =
    toTag === '' || (which === 'assertedIdentity' && (method === 'INVITE' || method === 'UPDATE'));
  if (!isRequest || !isDue || isOfOthers(which) || which === 'remoteParty') return [];
  const rules =
    which === 'assertedIdentity' ? rulesFor(which, rewrites) : rewrites.map((rewrite) => rewrite[which]);
  const uri = rules.findLast((rule) => rule?.copied !== undefined)?.copied;
  return uri === undefined ? [] : [`<${uri}>`];
}

function setLines(edit: MessageEdit, lines: readonly HeaderLine[]): void {
  for (const header of new Set(lines.map(([each]) => each))) {
    const values = lines.filter(([each]) => each === header).map(([, value]) => value);
    if (typeof header !== 'string') edit.setAll(header, values);
    else if (!isOwnHeader(header)) edit.setNamed(header, values.join(', '));
  }
}

/** A request of the pod's own to a target, after the rules for headers. */
export function rewriteOwnRequest(text: string, rewrites: readonly Rewrite[]): string {
  const given = rewrites.length === 0 ? undefined : parseMessage(text);
  if (!(given instanceof SipMessage)) return text;
  const message = withoutRemoved(given, rewrites);
  const edit = new MessageEdit(message);
  rewriteHeaders(edit, message, rewrites);
  return edit.toString();
}

function filterOf(patterns: readonly string[]): HeaderFilter {
  const known = filters.get(patterns) ?? new HeaderFilter(patterns);
  filters.set(patterns, known);
  return known;
}

/** The rules for one address, in order. */
export function rulesFor(which: Rewritten, rewrites: readonly Rewrite[]): AddressRewrite[] {
  return rewrites.map((rewrite) => ruleFor(which, rewrite)).filter((rule) => rule !== undefined);
}

function ruleFor(which: Rewritten, rewrite: Rewrite): AddressRewrite | undefined {
  const own = isOfOthers(which) || which === 'remoteParty' ? undefined : rewrite[which];
  const { identities } = rewrite;
  if (!identities || which === 'requestUri' || which === 'to') return own;
  // Referred-By, Diversion and History-Info name other parties, so their numbers are only reformatted, never replaced.
  const { domain, formatted, prefixes } = identities;
  if (which === 'referrer') return { domain, formatted, prefixes };
  const shared = which === 'diversion' || which === 'history' ? { formatted, prefixes } : identities;
  return own ? merged(shared, own) : shared;
}

function merged(shared: AddressRewrite, own: AddressRewrite): AddressRewrite {
  const set = Object.entries(own).filter(([, value]) => value !== undefined);
  const prefixes = own.prefixes.length > 0 ? own.prefixes : shared.prefixes;
  const user = own.copied === undefined ? shared.user : undefined;
  return { ...shared, user, ...Object.fromEntries(set), prefixes };
}
