// Removes a withheld identity from the messages that the pod sends to a party that must not see it (RFC 3323).

import { dialledNumber, MIN_PUBLIC_DIGITS } from '../../common/phone-number.ts';
import {
  H,
  headerId,
  parseUri,
  splitList,
  uriOf,
  uriParamName,
  usersIn,
  withoutUser,
  type HeaderId,
} from '../../sip/index.ts';
import { ANONYMOUS_URI } from '../rewriting/address-rewrite.ts';
import { rulesFor, type Rewrite } from '../rewriting/rewrite.ts';
import { numberIn, unescaped } from '../addresses/uri-number.ts';

/** An identity that the receiver of a message must not see. */
export interface Withheld {
  /** URIs or header values whose users identify the anonymous party. */
  readonly addresses: readonly string[];
  /** Whether the anonymous party has asked for `user` privacy. */
  readonly hidesDetails: boolean;
  /** The rules for the receiver. */
  readonly rewrites: readonly Rewrite[];
}

/** Limits the work for one message, in which each header is searched for each withheld user. */
const MAX_USERS = 16;
const IDENTITIES: readonly HeaderId[] = [
  H.PAssertedIdentity,
  H.PPreferredIdentity,
  H.RemotePartyId,
  H.Identity,
];
/** The headers that `user` privacy removes (RFC 3323 §5.3). */
const DETAILS = /^(?:subject|s|call-info|organization|user-agent|server|(?:in-)?reply-to)$/i;
/** Headers that are kept even if they show the identity, because the message does not work without them. */
const NEEDED: ReadonlySet<HeaderId> = new Set([
  H.Via,
  H.From,
  H.To,
  H.CallId,
  H.CSeq,
  H.Route,
  H.RecordRoute,
  H.ContentType,
  H.RAck,
  H.RSeq,
  H.Event,
  H.ReferTo,
  H.Replaces,
  H.Join,
  H.TargetDialog,
  H.Authorization,
  H.ProxyAuthorization,
  H.WWWAuthenticate,
  H.ProxyAuthenticate,
]);
const FREE_TEXT: readonly HeaderId[] = [H.Other, H.Subject];
/** The parameters of the pod's Contact that do not come from the endpoint. */
const OWN_PARAMETERS = ['rh', 'transport'];

/**
 * The From value, without tag, for a caller who withholds its identity (RFC 3323 §4.1.1.3). An account name that a rule
 * has put into From stays, because trunks need it.
 */
export function anonymousFrom(from: string, { addresses, rewrites }: Withheld): string {
  const uri = uriOf(from);
  const isAccount =
    rulesFor('from', rewrites).some(({ user }) => user !== undefined) && !hasPublicNumber(from);
  return `"Anonymous" <${isAccount && !showsAny(uri, usersOf(addresses), true) ? uri : ANONYMOUS_URI}>`;
}

/**
 * Removes the headers that show a withheld identity from a message that the pod has written. This must be the last
 * edit, so that no rule or service adds such a header afterwards.
 */
export function anonymousMessage(text: string, withheld: Withheld | undefined): string {
  if (!withheld) return text;
  const end = text.indexOf('\r\n\r\n');
  const [startLine = '', ...lines] = text.slice(0, end).split(/\r\n(?![ \t])/);
  const fields = lines.map(fieldOf);
  // The receiver knows the number that it has dialled.
  const known = usersOf(fields.filter(({ id }) => id === H.To).map(({ value }) => value));
  const isRedirect = /^SIP\/2\.0 (?:3|485)/i.test(startLine);
  const users = usersOf(withheld.addresses).filter((user) => !(isRedirect && known.includes(user)));
  const kept = fields.flatMap((field) => {
    if (field.id !== H.Contact) return isShown(field, users, withheld) ? field.line : [];
    if (!isRedirect) return ownContact(field.line, users);
    const others = splitList(field.value).filter((value) => !showsAny(value, users, false));
    return others.map((value) => `Contact: ${value}`);
  });
  return [startLine, ...kept].join('\r\n') + text.slice(end);
}

interface Field {
  readonly id: HeaderId;
  readonly line: string;
  readonly name: string;
  readonly value: string;
}

function fieldOf(line: string): Field {
  const colon = line.indexOf(':');
  const name = line.slice(0, colon).trim();
  return { id: headerId(name), line, name, value: line.slice(colon + 1).trim() };
}

function isShown({ id, name, value }: Field, users: readonly string[], withheld: Withheld): boolean {
  if (NEEDED.has(id)) return true;
  if (showsAny(value, users, FREE_TEXT.includes(id))) return false;
  if (!IDENTITIES.includes(id) && !(withheld.hidesDetails && DETAILS.test(name))) return true;
  if (hasPublicNumber(value)) return false;
  return withheld.rewrites.some(({ setHeaders }) => setHeaders.some((set) => set.value === value));
}

function ownContact(line: string, users: readonly string[]): string {
  return withoutUser(
    line,
    (each) => OWN_PARAMETERS.includes(uriParamName(each)) || !showsAny(each, users, true),
  );
}

/** The users to search for. A public number is cut to its last digits, which are the same in all formats. */
function usersOf(addresses: readonly string[]): string[] {
  const users = addresses.map(userOf).filter((user) => user !== '' && user !== 'anonymous');
  const ends = users.map((user) => (/^\+?\d+$/.test(user) ? user.slice(-MIN_PUBLIC_DIGITS) : user));
  return [...new Set(ends)].slice(0, MAX_USERS);
}

function hasPublicNumber(address: string): boolean {
  return /^[+0]/.test(userOf(address));
}

function userOf(address: string): string {
  const uri = parseUri(address) ?? parseUri(uriOf(address));
  return uri ? (numberIn(uri) ?? unescaped(uri.user)) : '';
}

/** Whether a text shows the user of one of these addresses. */
export function showsParty(text: string, addresses: readonly string[]): boolean {
  return showsAny(text, usersOf(addresses), true);
}

/**
 * Whether a header value shows one of the users. A public number is found anywhere by its digits. A name or an extension
 * must be the user of a URI or, in free text, a whole word.
 */
function showsAny(value: string, users: readonly string[], isFreeText: boolean): boolean {
  const text = unescaped(value);
  const digits = dialledNumber(text);
  const words = isFreeText ? text.split(/[^\w.+-]/) : usersIn(text);
  return users.some((user) =>
    user.length === MIN_PUBLIC_DIGITS && /^\d+$/.test(user) ? digits.includes(user) : words.includes(user),
  );
}
