/** Whether the character code is a space, a tab, or part of the line break in a folded header field. */
export function isWhitespace(code: number): boolean {
  return code === 32 || code === 9 || code === 13 || code === 10;
}

/** First position from `at` on that is not white space, at most `end`. */
export function skipWhitespace(text: string, at: number, end: number): number {
  while (at < end && isWhitespace(text.charCodeAt(at))) at++;
  return at;
}

/** Position of the first space or tab; the length of the text when there is none. */
export function indexOfWhitespace(text: string): number {
  const at = text.search(/[ \t]/);
  return at < 0 ? text.length : at;
}

/** Position after the last character before `end` that is not white space, at least `start`. */
export function trimEnd(text: string, start: number, end: number): number {
  while (end > start && isWhitespace(text.charCodeAt(end - 1))) end--;
  return end;
}

/** The text from `start` to `end` without white space around it. */
export function cutTrimmed(text: string, start: number, end: number): string {
  const first = skipWhitespace(text, start, end);
  return text.slice(first, trimEnd(text, first, end));
}

/** The value on one line: a fold becomes one space (RFC 3261 §7.3.1). */
export function unfolded(value: string): string {
  if (!value.includes('\n')) return value;
  const lines = value.split('\r\n').map((line) => line.trim());
  return lines.join(' ');
}

/** The value with each line break, lone CR or lone LF as one space, so that it cannot add a header field. */
export function onOneLine(value: string): string {
  return value.includes('\r') || value.includes('\n') ? value.replace(/[\r\n]+[ \t]*/g, ' ') : value;
}

/** Position of a delimiter from `from` on; the length of the text when there is none. */
export function indexOrEnd(text: string, character: string, from: number): number {
  const at = text.indexOf(character, from);
  return at < 0 ? text.length : at;
}
