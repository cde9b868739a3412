import { maskSecrets } from '../../dialog/privacy/mask-secrets.ts';
import { splitList, uriBracket, uriOf } from '../../sip/index.ts';

/** Longer strings from endpoints are cut off. */
const MAX_TEXT = 256;
/** A longer list of identities is cut off. RFC 3325 §9.1 allows two. */
const MAX_ADDRESSES = 4;
const SEPARATOR = ', ';
/** The length of the quotes around a display name, and of the space after it. */
const AROUND_NAME = 3;
/** The start of a UTF-8 sequence without its end. */
const CUT_CHARACTER = /(?:[\xc0-\xff]|[\xe0-\xff][\x80-\xbf]|[\xf0-\xff][\x80-\xbf]{2})$/;
/**
 * Matches values that need no search for secrets, as most do: words, or an address without password, parameters and
 * token.
 */
const PLAIN = /^[^:=]{0,32}(?::[^:=@]{0,32}@[^:=@]{1,32}(?::\d+\W?)?)?$/;

/**
 * Masks the secrets in a string from an endpoint, and shortens it for a CDR or a list. Masking comes first, because a
 * secret that is cut off would not be recognised.
 */
export function textOf(text: string): string {
  return text && unmaskedTextOf(withoutSecrets(text));
}

function withoutSecrets(text: string): string {
  return PLAIN.test(text) ? text : maskSecrets(text);
}

/**
 * Shortens a string from an endpoint without masking it, as a Call-ID needs, by which calls are looked up. It also
 * decodes UTF-8, since SIP messages are read as Latin-1 so that no byte is lost.
 */
export function unmaskedTextOf(text: string): string {
  const bounded = cut(text, MAX_TEXT);
  return /[\u0080-\u00ff]/.test(bounded) ? Buffer.from(bounded, 'latin1').toString() : bounded;
}

/** An address of an endpoint. If it is too long, it loses the end of its display name first, and the start of its URI last. */
export function addressOf(value: string): string {
  return unmaskedTextOf(shortened(withoutSecrets(value), MAX_TEXT));
}

/**
 * A list of addresses from an endpoint, masked for a CDR. If it is too long, each address is cut to the same length.
 */
export function addressesOf(list: string): string {
  if (list.length <= MAX_TEXT) return textOf(list);
  const values = splitList(withoutSecrets(list)).slice(0, MAX_ADDRESSES);
  const room = Math.floor((MAX_TEXT + SEPARATOR.length) / values.length) - SEPARATOR.length;
  return unmaskedTextOf(values.map((value) => shortened(value, room)).join(SEPARATOR));
}

function shortened(value: string, room: number): string {
  if (value.length <= room) return value;
  const open = uriBracket(value);
  if (open < 0) return cut(value, room);
  const uri = uriOf(value);
  if (uri.length + 2 > room) return `<${cut(uri, room - 2)}>`;
  const address = cut(value.slice(open), room);
  const whole = value.slice(0, open).trim();
  const name = cut(whole.startsWith('"') ? whole.slice(1, -1) : whole, room - address.length - AROUND_NAME);
  // A backslash that has lost its character would escape the closing quote.
  const closed = name.replace(/\\.?/gs, (pair) => (pair.length === 2 ? pair : ''));
  return closed === '' ? address : `"${closed}" ${address}`;
}

function cut(text: string, room: number): string {
  return text.length <= room ? text : text.slice(0, Math.max(0, room)).replace(CUT_CHARACTER, '');
}
