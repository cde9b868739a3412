import { COLON, CR, LF, SPACE, TAB } from './character-codes.ts';
import { H, headerIdIn, type HeaderId } from './header-names.ts';
import { ParseFailure } from './parse-failure.ts';
import { isTokenCode } from './token.ts';
import { cutTrimmed, unfolded } from './whitespace.ts';

/** Maximum number of header fields in a message. */
export const MAX_HEADER_LINES = 200;

/** Longest start line or header field in bytes, folded lines included. */
export const MAX_LINE_LENGTH = 16_384;

/** Positions of the header fields in a message: field `i` spans `starts[i]` to `starts[i + 1]`, line break included. */
export interface HeaderTable {
  ids: HeaderId[];
  /** One entry more than `ids`: the last is the empty line before the body. */
  starts: number[];
  colons: number[];
  /** False if no header field is folded over several lines. */
  mayHaveFolds: boolean;
}

/** Buffers that each call fills and then copies: copying the exact size is faster than growing an array. */
const IDS = new Array<HeaderId>(MAX_HEADER_LINES).fill(H.Other);
const STARTS = new Array<number>(MAX_HEADER_LINES + 1).fill(0);
const COLONS = new Array<number>(MAX_HEADER_LINES).fill(0);

/** Indexes the header fields from position `from` to the empty line that ends them; undefined if a line ends with LF alone. */
export function indexHeaders(text: string, from: number): HeaderTable | ParseFailure | undefined {
  let line = 0;
  let mayHaveFolds = false;
  let at = from;
  while (text.charCodeAt(at) !== CR || text.charCodeAt(at + 1) !== LF) {
    if (line === MAX_HEADER_LINES) return new ParseFailure('too-many-headers');
    STARTS[line] = at;
    const colon = indexName(text, at, line);
    COLONS[line] = colon;
    let next = nextLine(text, colon);
    while (next > 0 && isBlank(text.charCodeAt(next))) {
      mayHaveFolds = true;
      next = nextLine(text, next);
    }
    if (next < 0) return undefined;
    if (next === 0) return new ParseFailure('no-end-of-headers');
    if (next - at > MAX_LINE_LENGTH) return new ParseFailure('line-too-long');
    line++;
    at = next;
  }
  STARTS[line] = at;
  return {
    ids: IDS.slice(0, line),
    starts: STARTS.slice(0, line + 1),
    colons: COLONS.slice(0, line),
    mayHaveFolds,
  };
}

/** Stores the id of the header name at `start`; returns the position of its colon, or `start` when there is none. */
function indexName(text: string, start: number, line: number): number {
  const colon = text.indexOf(':', start);
  IDS[line] = headerIdIn(text, start, colon);
  return IDS[line] === H.Other ? indexUnknownName(text, start, line) : colon;
}

/** Indexes an unknown or malformed name, or one with white space before its colon (RFC 3261 §7.3.1). */
function indexUnknownName(text: string, start: number, line: number): number {
  let end = start;
  while (isTokenCode(text.charCodeAt(end))) end++;
  let colon = end;
  while (isBlank(text.charCodeAt(colon))) colon++;
  const isHeader = end > start && text.charCodeAt(colon) === COLON;
  IDS[line] = isHeader ? headerIdIn(text, start, end) : H.Malformed;
  return isHeader ? colon : start;
}

/** Start of the line after the one at `at`; 0 when the text ends before, -1 at a bare LF. */
function nextLine(text: string, at: number): number {
  const lineFeed = text.indexOf('\n', at);
  if (lineFeed < 0) return 0;
  return text.charCodeAt(lineFeed - 1) === CR ? lineFeed + 1 : -1;
}

function isBlank(code: number): boolean {
  return code === SPACE || code === TAB;
}

/** Value of header field `line`, trimmed and unfolded. */
export function headerValue(
  text: string,
  { starts, colons, mayHaveFolds }: HeaderTable,
  line: number,
): string {
  const value = cutTrimmed(text, (colons[line] ?? 0) + 1, (starts[line + 1] ?? 0) - 2);
  return mayHaveFolds ? unfolded(value) : value;
}
