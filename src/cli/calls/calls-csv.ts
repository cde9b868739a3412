import { printable } from '../../common/printable.ts';
import { cdrSchema } from '../../schema/reports/cdr.ts';
import type { CdrsReport, DialogsReport } from '../../schema/reports/pod-report.ts';
import { newestCdrs, userOf } from './ended-calls-text.ts';
import { liveCalls } from './live-calls-text.ts';

/** Tells a spreadsheet that the file is in UTF-8. */
const BYTE_ORDER_MARK = '\ufeff';

/** Ended calls as CSV, with the fields of their CDRs. */
export function endedCallsCsv(reports: readonly CdrsReport[]): string {
  const rows = newestCdrs(reports).map((cdr) => ({
    caller: userOf(cdr.from),
    callee: userOf(cdr.to),
    ...cdr,
    attempts: jsonOf(cdr.attempts),
    headers: jsonOf(cdr.headers),
    fields: jsonOf(cdr.fields),
  }));
  return csv(['caller', 'callee', ...Object.keys(cdrSchema.json.properties ?? {})], rows);
}

/** A field as JSON; '' if it is empty. */
function jsonOf(value: object): string {
  return Object.keys(value).length === 0 ? '' : JSON.stringify(value);
}

/** Live calls as CSV. */
export function liveCallsCsv(reports: readonly DialogsReport[]): string {
  const rows = liveCalls(reports).map(({ legs: [caller, callee], packets, ...call }) => ({
    ...call,
    ...packets,
    caller: userOf(caller.party),
    callee: userOf(callee.party),
    callId: caller.callId,
    source: caller.address,
    destination: callee.address,
  }));
  const header =
    'caller,callee,state,ageSeconds,target,callId,source,destination,callerMedia,calleeMedia,codec,relay,owner,callerPackets,calleePackets,account';
  return csv(header.split(','), rows);
}

/** Writes rows as CSV (RFC 4180). */
function csv(header: readonly string[], rows: readonly Record<string, Value>[]): string {
  const lines = [header, ...rows.map((row) => header.map((name) => cellOf(row[name])))];
  return BYTE_ORDER_MARK + lines.map((cells) => `${cells.join(',')}\r\n`).join('');
}

/** A text that may have been copied from a cell of the CSV, without the apostrophe that keeps it from being read as a number. */
export function withoutApostrophe(text: string): string {
  return text.replace(/^'(?=[-+=@\d.(])/, '');
}

type Value = string | number | boolean | readonly string[] | undefined;

/**
 * One cell of the CSV. A leading apostrophe keeps text from being run as a formula, or read as a number, which would
 * lose its plus, zeros and last digits. It is also put after a semicolon, where spreadsheets in much of Europe begin a
 * new cell, whatever the quotes.
 */
function cellOf(value: Value = ''): string {
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  const text = printable([value].flat().join(' '))
    .replaceAll(/(^|;)(?=[\s"]*[-+=@\uff0b\uff0d\uff1d\uff20])/g, "$1'")
    .replace(/^(?=[\d.(][\d\s.,/()e-]*$)/i, "'");
  return /[",;]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
