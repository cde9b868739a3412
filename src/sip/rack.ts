import { decimal } from '../common/decimal.ts';
import { parseCSeq } from './cseq.ts';
import { indexOfWhitespace } from './whitespace.ts';

/** The RAck header field of a PRACK (RFC 3262 §7.2). */
export interface RAck {
  /** RSeq of the provisional response that is acknowledged. */
  rseq: number;
  /** CSeq number and method of the request that the provisional response answers. */
  cseq: number;
  method: string;
}

/** Parses `rseq cseq method`; undefined when malformed. */
export function parseRAck(value: string): RAck | undefined {
  const end = indexOfWhitespace(value);
  const rseq = decimal(value.slice(0, end));
  const cseq = parseCSeq(value.slice(end).trimStart());
  if (rseq === undefined || cseq === undefined) return undefined;
  return { rseq, cseq: cseq.number, method: cseq.method };
}

/** Writes a RAck value. */
export function formatRAck({ rseq, cseq, method }: RAck): string {
  return `${String(rseq)} ${String(cseq)} ${method}`;
}
