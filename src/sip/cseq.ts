import { decimal } from '../common/decimal.ts';
import { methodIn } from './method.ts';
import { isToken } from './token.ts';
import { indexOfWhitespace } from './whitespace.ts';

/** The CSeq header field (RFC 3261 §20.16). */
export interface CSeq {
  number: number;
  method: string;
}

/** Parses `number method`; undefined when it is malformed or the number is 2^31 or more. */
export function parseCSeq(value: string): CSeq | undefined {
  const end = indexOfWhitespace(value);
  const number = decimal(value.slice(0, end));
  const method = methodIn(value, end + 1, value.length).trimStart();
  return number !== undefined && isToken(method) ? { number, method } : undefined;
}

const CSEQ_METHOD = /\ncseq[ \t]*:\s*\d+\s+(\S+)/i;

/** The method in the CSeq of a message, found without parsing it; '' if it has none. */
export function cseqMethodIn(text: string): string {
  return CSEQ_METHOD.exec(text)?.[1] ?? '';
}
