import { QUOTE } from './character-codes.ts';
import { parseParameters } from './parameters.ts';
import { afterQuoted, quote } from './quoted-string.ts';
import { isAbsoluteUri, isSipScheme, parseUri, type SipUri } from './uri.ts';
import { indexOrEnd, skipWhitespace } from './whitespace.ts';

/** The address in a From, To, Contact, Route or Refer-To value (RFC 3261 §20.10). */
export interface NameAddr {
  /** The URI as written; `*` in the Contact that removes all bindings. */
  readonly uri: string;
  /** The same URI parsed; undefined unless it is a SIP, SIPS or tel URI. */
  readonly sipUri: SipUri | undefined;
}

/** Parses one address with its header parameters; undefined when any part of it is malformed. */
export function parseNameAddr(value: string): NameAddr | undefined {
  if (value === '*') return { uri: '*', sipUri: undefined };
  const nameEnd = value.charCodeAt(0) === QUOTE ? afterQuoted(value, 0) : 0;
  const open = bracketOf(value, nameEnd);
  return open < 0 ? parseAddrSpec(value) : parseBracketed(value, nameEnd, open);
}

/** The URI in an address as written, without validation; '' when there is none. */
export function uriOf(value: string): string {
  const open = uriBracket(value);
  const uri = value.slice(open + 1, uriEnd(value, open));
  return open < 0 ? uri.trim() : uri;
}

/**
 * The address with another URI; its display name and header parameters stay. The URI is put in brackets, or else its
 * parameters would belong to the header.
 */
export function withUri(value: string, uri: string): string {
  const open = uriBracket(value);
  const rest = value.slice(uriEnd(value, open));
  return open < 0 ? `<${uri}>${rest}` : value.slice(0, open + 1) + uri + rest;
}

/** The address with all that precedes the bracket of its URI as a quoted display name. */
export function withQuotedName(value: string): string {
  const open = uriBracket(value);
  return open > 0 ? `${quote(value.slice(0, open).trim())} ${value.slice(open)}` : value;
}

/** Position of the bracket before the URI of an address, -1 for none. */
export function uriBracket(value: string): number {
  return bracketOf(value, value.charCodeAt(0) === QUOTE ? afterQuoted(value, 0) : 0);
}

/** Position after the URI. If the angle bracket is not closed, the URI counts as empty. */
function uriEnd(value: string, open: number): number {
  const end = value.indexOf(open < 0 ? ';' : '>', open);
  if (end >= 0) return end;
  return open < 0 ? value.length : open + 1;
}

/** A From or To value with a tag; '' stands for no tag yet (RFC 3261 §8.1.1.2). Some phones write that as `;tag=`. */
export function withTag(value: string, tag: string): string {
  if (tag === '') return value;
  return value.endsWith(NO_TAG) ? value + tag : value + NO_TAG + tag;
}

const NO_TAG = ';tag=';

/** Position of the bracket before the URI, -1 for none. A bracket after a semicolon belongs to a header parameter. */
function bracketOf(value: string, nameEnd: number): number {
  const open = value.indexOf('<', nameEnd);
  if (open <= nameEnd) return open;
  const semicolon = value.indexOf(';', nameEnd);
  return semicolon >= 0 && semicolon < open ? -1 : open;
}

function parseBracketed(value: string, nameEnd: number, open: number): NameAddr | undefined {
  const close = value.indexOf('>', open);
  const isName =
    nameEnd > 0
      ? skipWhitespace(value, nameEnd, open) === open || QUOTED_TWICE.test(value.slice(0, open))
      : open === 0 || TOKENS.test(value.slice(0, open));
  if (close < 0 || !isName || parseParameters(value, close + 1) === undefined) return undefined;
  return parseAddress(value.slice(open + 1, close));
}

/** An unquoted display name: tokens (RFC 3261 §25.1), and non-ASCII characters, which real phones fail to quote. */
const TOKENS = /^[-\w.!%*+`'~\s\x80-\xff]*$/;

/** A display name in doubled quotes, `""Alice""`, as some phones send it. */
const QUOTED_TWICE = /^""[^"<>,;]*""\s*$/;

/** RFC 3261 §20: without brackets, semicolons start header parameters; commas and question marks are not allowed. */
function parseAddrSpec(value: string): NameAddr | undefined {
  const end = indexOrEnd(value, ';', 0);
  const uri = value.slice(0, end).trim();
  if (uri.includes('?') || uri.includes(',') || parseParameters(value, end) === undefined) return undefined;
  return parseAddress(uri);
}

/** Parses the URI of an address; undefined when it is malformed. */
export function parseAddress(uri: string): NameAddr | undefined {
  const sipUri = parseUri(uri);
  return sipUri !== undefined || (!isSipScheme(uri) && isAbsoluteUri(uri)) ? { uri, sipUri } : undefined;
}
