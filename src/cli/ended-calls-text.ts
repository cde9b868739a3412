import { sortedBy } from '../common/order.ts';
import { SECOND_MS } from '../common/time-units.ts';
import type { Cdr } from '../schema/reports/cdr.ts';
import type { CdrsReport } from '../schema/reports/pod-report.ts';
import { countText, durationText, localTimeText } from './list-text.ts';
import { tableOf, TERMINAL_COLUMNS, type Columns } from './table.ts';

/** The fields that earlier releases lack may be missing. */
const COLUMNS: Columns<Cdr> = {
  BEGAN: ({ start }) => localTimeText(new Date(start), new Date()),
  TALK: ({ answer, durationMs }) => (answer === '' ? '' : durationText(Math.round(durationMs / SECOND_MS))),
  FROM: ({ from }) => userOf(from),
  TO: ({ to }) => userOf(to),
  TARGET: ({ target }) => target,
  'IN>OUT': (cdr) => [cdr.sourceTransport, cdr.destinationTransport].filter(Boolean).join('>'),
  STATUS: ({ status, statusLine }) => statusLine || String(status),
  END: endOf,
};

const WIDE_COLUMNS: Columns<Cdr> = {
  ...COLUMNS,
  FROM: ({ from }) => from,
  TO: ({ to }) => to,
  'CALLEE SAID': ({ calleeStatusLine }) => calleeStatusLine,
  'CALL-ID': ({ callId }) => callId,
  SOURCE: ({ source }) => source,
  DESTINATION: ({ destination }) => destination,
  PODS: ({ pods }) => pods.join(','),
  CODEC: ({ codec }) => codec,
  'CALLER MEDIA': ({ callerMedia }) => callerMedia,
  'CALLEE MEDIA': ({ calleeMedia }) => calleeMedia,
  'MEDIA RELAY': ({ mediaRelay }) => mediaRelay,
  PACKETS: (cdr) => (cdr.mediaRelay === '' ? '' : `${cdr.callerPackets}/${cdr.calleePackets}`),
};

/** A table of ended calls that fits a terminal. */
export function endedCallsText(reports: readonly CdrsReport[]): string {
  return textOf(reports, COLUMNS, TERMINAL_COLUMNS);
}

/** The same with addresses and media. */
export function wideEndedCallsText(reports: readonly CdrsReport[]): string {
  return textOf(reports, WIDE_COLUMNS, Infinity);
}

function textOf(reports: readonly CdrsReport[], columns: Columns<Cdr>, width: number): string {
  // Two pods may have written the CDR of one call.
  const byId = new Map(reports.flatMap(({ cdrs }) => cdrs).map((cdr) => [cdr.cdr, cdr]));
  const calls = sortedBy(byId.values(), ({ start }) => [Date.parse(start)]);
  const counts = reports.map(({ cdrs, keptSince, pod, total }) => {
    const count = countText({ pod, total, shown: cdrs.length, end: 'last' }, 'ended call');
    return `${count}; it remembers back to ${localTimeText(new Date(keptSince), new Date())}\n`;
  });
  return `${tableOf(calls, columns, width)}${counts.join('')}`;
}

function endOf({ cause, endedBy, rule }: Cdr): string {
  if (rule) return `${cause}: ${rule}`;
  return cause === 'bye' ? `${endedBy} hung up` : cause;
}

/** The user or number in a header value, or else its host. */
function userOf(address: string): string {
  const uri = /<([^<>]*)>[^<>]*$/.exec(address)?.[1] ?? address;
  return uri.replace(/^\w+:/, '').replace(/[@;].*/s, '');
}
