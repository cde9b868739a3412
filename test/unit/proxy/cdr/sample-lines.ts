import { randomBytes } from 'node:crypto';
import { cdrLine, cdrOfCall } from '../../../../src/proxy/cdr/cdr.ts';
import { sampleRecord } from '../../dialog/sample-record.ts';

const CONTEXT = { cluster: 'edge', pod: 'edge-0', nowMs: 0, offsetMs: 0 };
const CDR = cdrOfCall(sampleRecord(), { cause: 'bye', status: 200 }, CONTEXT);

/** The CDR of an answered call. */
export function answeredLine(cdr: string, changes = {}): string {
  return cdrLine({ ...CDR, cdr, ...changes });
}

/** The CDR of a rejected call, which is hard to compress, and whose caller tries to look answered. */
export function junkLine(): string {
  const to = `"answer":"yes" ${randomBytes(1_000).toString('base64')}`;
  return cdrLine({ ...CDR, cdr: 'junk', answer: '', status: 401, to });
}
