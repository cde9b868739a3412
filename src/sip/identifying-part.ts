import { MAX_HEADER_LINES, MAX_LINE_LENGTH } from './header-table.ts';
import type { ParseFailureCode } from './parse-failure.ts';

/** Failures of messages in which single lines are at fault. */
const OF_LINES: ReadonlySet<ParseFailureCode> = new Set<ParseFailureCode>([
  'line-too-long',
  'too-many-headers',
]);

/** The header fields that a response copies from its request (RFC 3261 §8.2.6.2). */
const COPIED = /^(?:via|v|from|f|to|t|call-id|i|cseq)[ \t]*:/i;

/** A line without a colon. It is appended so that validation rejects the shortened message as malformed. */
const MALFORMED_LINE = 'unreadable';

/**
 * What identifies a message that cannot be parsed: its start line and the header fields that a response copies, followed by
 * a malformed line. So a request gets 400 instead of silence. Undefined unless a line is too long or there are too many.
 */
export function identifyingPart(text: string, failure: ParseFailureCode): string | undefined {
  if (!OF_LINES.has(failure)) return undefined;
  const lines = text.trimStart().split('\n', MAX_HEADER_LINES);
  const head = lines.map((line) => line.trimEnd());
  const end = head.indexOf('');
  const fields = head.slice(1, end < 0 ? head.length : end);
  const copied = fields.filter((line) => line.length < MAX_LINE_LENGTH && COPIED.test(line));
  return [head[0], ...copied, MALFORMED_LINE, '', ''].join('\r\n');
}
