import { EQUALS, QUOTE, SEMICOLON } from './character-codes.ts';
import { afterQuoted, unquote } from './quoted-string.ts';
import { indexOrEnd, isWhitespace, skipWhitespace, trimEnd } from './whitespace.ts';

/** The bit in which the cases of an ASCII letter differ. */
const LOWER_CASE = 0x20;

/** Positions of one parameter in a string; a quoted value includes its quotes. */
interface Span {
  /** Position of the semicolon. */
  start: number;
  nameStart: number;
  nameEnd: number;
  /** -1 when the parameter has no value. */
  valueStart: number;
  valueEnd: number;
  /** Position of the next semicolon or the end of the text. */
  end: number;
}

/** The `;name=value` parameters of a header value (RFC 3261 §7.3.1). */
export class Parameters {
  readonly #text: string;

  /** `text` starts with the first semicolon; '' stands for no parameters. */
  constructor(text: string) {
    this.#text = text;
  }

  /** Value of the parameter without quotes, '' when it has none; undefined when the parameter is absent. */
  get(name: string): string | undefined {
    return findValue(this.#text, 0, name);
  }
}

const NO_PARAMETERS: Parameters = new Parameters('');

/** Parses the parameters from position `at` to the end of a header value; undefined when they are malformed. */
export function parseParameters(value: string, at: number): Parameters | undefined {
  const start = skipWhitespace(value, at, value.length);
  if (start >= value.length) return NO_PARAMETERS;
  const text = value.slice(start);
  return PLAIN_PARAMETERS.test(text) || areParameters(text) ? new Parameters(text) : undefined;
}

/**
 * An unquoted parameter value: any characters but white space and delimiters, or nothing. This allows more than the
 * token and host of RFC 3261, because real phones send such tags.
 */
const PLAIN = '[^\\s",;<>]*';
const PLAIN_NAME = '[^\\s",;<>=]+';
const PLAIN_PARAMETERS = new RegExp(`^(?:;${PLAIN_NAME}(?:=${PLAIN})?)+$`);
const PLAIN_NAME_ONLY = new RegExp(`^${PLAIN_NAME}$`);
const PLAIN_VALUE = new RegExp(`^${PLAIN}$`);

/** The slow check of a parameter list. Unlike `PLAIN_PARAMETERS`, it accepts quoted values and white space. */
function areParameters(text: string): boolean {
  if (text.charCodeAt(0) !== SEMICOLON) return false;
  for (let at = 0; at < text.length;) {
    const span = spanAt(text, at);
    if (!isWellFormed(text, span)) return false;
    at = span.end;
  }
  return true;
}

/**
 * Value of a header parameter such as `tag`, without quotes; '' when it has none, undefined when it is absent. The rest
 * of the header value is not validated.
 */
export function headerParam(value: string, name: string): string | undefined {
  return findValue(value, headerParamsStart(value), name);
}

/** The header parameters as written, from their first semicolon on; '' when there are none or they are malformed. */
export function headerParams(value: string): string {
  const start = headerParamsStart(value);
  return start === value.length || parseParameters(value, start) === undefined ? '' : value.slice(start);
}

/** The header value with the parameter replaced in place, or added at the end. */
export function withParam(value: string, name: string, parameter: string): string {
  const written = `;${name}=${parameter}`;
  const span = findSpan(value, headerParamsStart(value), name);
  return span === undefined ? value + written : value.slice(0, span.start) + written + value.slice(span.end);
}

/** The header value without the parameter, however often it occurs. */
export function withoutParam(value: string, name: string): string {
  let kept = '';
  let from = 0;
  let span = findSpan(value, headerParamsStart(value), name);
  while (span !== undefined) {
    kept += value.slice(from, trimEnd(value, from, span.start));
    from = span.end;
    span = findSpan(value, from, name);
  }
  return from === 0 ? value : kept + value.slice(from);
}

/** Position of the semicolon before the first header parameter, which follows the angle brackets if there are any. */
function headerParamsStart(value: string): number {
  const from = value.charCodeAt(0) === QUOTE ? afterQuoted(value, 0) : 0;
  const semicolon = indexOrEnd(value, ';', from);
  const open = value.indexOf('<', from);
  if (open < 0 || open > semicolon) return semicolon;
  return indexOrEnd(value, ';', indexOrEnd(value, '>', open));
}

function findValue(text: string, from: number, name: string): string | undefined {
  const valueStart = from + name.length + 2;
  if (text.startsWith(name, from + 1) && text.charCodeAt(valueStart - 1) === EQUALS) {
    const end = indexOrEnd(text, ';', valueStart);
    const isBare = text.charCodeAt(valueStart) > QUOTE && !isWhitespace(text.charCodeAt(end - 1));
    if (isBare) return text.slice(valueStart, end);
  }
  const span = findSpan(text, from, name);
  return span === undefined ? undefined : valueOf(text, span);
}

function findSpan(text: string, from: number, name: string): Span | undefined {
  if (!mayHave(text, from, name)) return undefined;
  for (let at = from; at < text.length;) {
    const span = spanAt(text, at);
    if (span.nameEnd - span.nameStart === name.length && isSameName(text, span, name)) return span;
    at = span.end;
  }
  return undefined;
}

/** Whether a parameter starts with the first letter of `name`. Most look-ups are for absent parameters, and end here. */
function mayHave(text: string, from: number, name: string): boolean {
  const letter = name.charCodeAt(0) | LOWER_CASE;
  for (let at = from; at < text.length; at = indexOrEnd(text, ';', at + 1))
    if ((text.charCodeAt(skipWhitespace(text, at + 1, text.length)) | LOWER_CASE) === letter) return true;
  return false;
}

function isSameName(text: string, span: Span, name: string): boolean {
  return (
    text.startsWith(name, span.nameStart) ||
    text.slice(span.nameStart, span.nameEnd).toLowerCase() === name.toLowerCase()
  );
}

/** The parameter that starts with the semicolon at `start`. */
function spanAt(text: string, start: number): Span {
  const nameStart = skipWhitespace(text, start + 1, text.length);
  const semicolon = indexOrEnd(text, ';', nameStart);
  const equals = equalsBefore(text, nameStart, semicolon);
  if (equals < 0) {
    const nameEnd = trimEnd(text, nameStart, semicolon);
    return { start, nameStart, nameEnd, valueStart: -1, valueEnd: -1, end: semicolon };
  }
  const valueStart = skipWhitespace(text, equals + 1, text.length);
  const isQuoted = text.charCodeAt(valueStart) === QUOTE;
  const end = isQuoted ? indexOrEnd(text, ';', afterQuoted(text, valueStart)) : semicolon;
  const nameEnd = trimEnd(text, nameStart, equals);
  return { start, nameStart, nameEnd, valueStart, valueEnd: trimEnd(text, valueStart, end), end };
}

/** Position of the equals sign between `from` and `end`, -1 for none. */
function equalsBefore(text: string, from: number, end: number): number {
  for (let at = from; at < end; at++) if (text.charCodeAt(at) === EQUALS) return at;
  return -1;
}

function valueOf(text: string, span: Span): string {
  if (span.valueStart < 0) return '';
  const value = text.slice(span.valueStart, span.valueEnd);
  return text.charCodeAt(span.valueStart) === QUOTE ? unquote(value) : value;
}

function isWellFormed(text: string, span: Span): boolean {
  if (!PLAIN_NAME_ONLY.test(text.slice(span.nameStart, span.nameEnd))) return false;
  if (span.valueStart < 0) return true;
  if (text.charCodeAt(span.valueStart) === QUOTE) return afterQuoted(text, span.valueStart) === span.valueEnd;
  return PLAIN_VALUE.test(text.slice(span.valueStart, span.valueEnd));
}
