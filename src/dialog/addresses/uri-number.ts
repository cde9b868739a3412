import { dialledNumber, inContext, isLongNumber } from '../../common/phone-number.ts';
import { parseUri, phoneContexts, uriParam, userParams, withUser, type SipUri } from '../../sip/index.ts';

// Routes, tables, hooks, hash keys and rewriting all read the number in a URI here, so that no spelling takes it past one of them.

/** What a number is read from. */
export type UserOfUri = Pick<SipUri, 'scheme' | 'text' | 'user'>;

/** Matches `(0)`. Receivers disagree on whether it is a digit (RFC 3966 §5.1.1) or a trunk prefix that is not dialled. */
const BRACKETED_ZERO = /(?:\(|%28)(?:0|%30)(?:\)|%29)/;

/**
 * The telephone number in a URI without escapes, separators and parameters; undefined for other users. In a short one, such as `100-1`,
 * a dash counts unless the URI says that it is a number.
 */
export function numberIn({ scheme, text, user }: UserOfUri): string | undefined {
  if (scheme !== 'tel' && /^\+?\d+$/.test(user)) return user;
  const [written = ''] = unescaped(scheme === 'tel' ? text.slice('tel:'.length) : user).split(';', 1);
  const number = dialledNumber(written);
  if (/^[+0]\d/.test(number)) return number;
  if (!/^\+?[\d*#]+$/.test(number)) return undefined;
  const isEvident = number === written || written.includes('(') || isLongNumber(written);
  return isEvident || scheme === 'tel' || declaresNumber(text) ? number : undefined;
}

function declaresNumber(uri: string): boolean {
  return uriParam(uri, 'user')?.toLowerCase() === 'phone' || contextsIn(uri).length > 0;
}

/** The global number that a local one makes with the prefix in its `phone-context` (RFC 3966 §5.1.5); undefined for all others. */
export function globalNumberIn(uri: UserOfUri): string | undefined {
  const [context] = contextsIn(uri.text);
  return context === undefined ? undefined : inContext(numberIn(uri) ?? '', dialledNumber(context));
}

/** The number in a URI as a whole, which is global if its context allows; undefined for other users. */
export function wholeNumberIn(text: string): string | undefined {
  const uri = parseUri(text);
  const number = uri && (globalNumberIn(uri) ?? numberIn(uri));
  // A public number may go on with pauses and keys.
  return /^\+?\d+$|^(?:\+|0\d{6})[!-~]+$/.test(number ?? '') ? number : undefined;
}

/** The different values of `phone-context` in a URI. */
export function contextsIn(uri: string): string[] {
  if (!/phone-context|%/i.test(uri)) return [];
  return [...new Set(phoneContexts(unescaped(uri)))];
}

/** Whether a URI or an address has `(0)`. */
export function hasBracketedZero(text: string): boolean {
  return BRACKETED_ZERO.test(text);
}

/** The text of a URI. A number with `(0)` is written as the pod reads it, so that its receiver cannot read another one. */
export function withClearNumber(uri: UserOfUri): string {
  const number = hasBracketedZero(uri.text) ? numberIn(uri) : undefined;
  return number === undefined ? uri.text : withNumber(uri, '', number);
}

/** The URI with a prefix and (the rest of) a result of {@link numberIn} in place of its number, whose parameters stay. */
export function withNumber({ text, user }: UserOfUri, prefix: string, number: string): string {
  const escaped = number.replace(
    /[^\w+*,]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
  return withUser(text, prefix + escaped + userParams(user));
}

/** The text in lower case, with each escape replaced by its byte. */
export function unescaped(text: string): string {
  const plain = text.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
  return plain.toLowerCase();
}
