import { sortedBy } from '../../common/order.ts';
import { SECOND_MS } from '../../common/time-units.ts';
import type { Cdr } from '../../schema/reports/cdr.ts';
import type { CdrsReport } from '../../schema/reports/pod-report.ts';
import { countText, durationText, localTimeText } from '../output/list-text.ts';
import { tableOf, TERMINAL_COLUMNS, withNotes, type Columns } from '../output/table.ts';
import { endOf, judgeEnded, notesOf, reasonIn } from './call-judgement.ts';

const COLUMNS: Columns<Cdr> = {
  BEGAN: ({ start }) => localTimeText(new Date(start), new Date()),
  TALK: talkOf,
  FROM: ({ from }) => userOf(from),
  TO: ({ to }) => userOf(to),
  TARGET: ({ target }) => target,
  'IN>OUT': (cdr) => [cdr.sourceTransport, cdr.destinationTransport].filter(Boolean).join('>'),
  STATUS: ({ status, statusLine }) => statusLine || String(status),
  END: endOf,
};

function columnsFor(calls: readonly Cdr[]): Columns<Cdr> {
  return calls.some(({ account }) => account) ? { ...COLUMNS, ACCOUNT: ({ account }) => account } : COLUMNS;
}

/** The lines under a call in the wide list, which would not fit a screen as columns. */
function detailsOf(cdr: Cdr): string[] {
  const packets = cdr.mediaRelay && `${cdr.callerPackets}/${cdr.calleePackets}`;
  const lines: Record<string, string | number>[] = [
    { from: cdr.from, at: cdr.source, media: cdr.callerMedia },
    { to: cdr.to, at: cdr.destination, media: cdr.calleeMedia },
    { 'Call-ID': cdr.callId, pods: cdr.pods.join(','), codec: cdr.codec },
    { relay: cdr.mediaRelay, packets, MOS: cdr.mos ?? '' },
    { 'callee said': cdr.calleeStatusLine, Reason: cdr.reason, diagnosis: cdr.diagnosis },
    { tried: triedIn(cdr), row: cdr.row, rate: cdr.rate },
    { ...cdr.headers, ...cdr.fields },
  ];
  return lines.map((facts) => namedFacts(facts).join('  '));
}

function triedIn({ attempts }: Cdr): string {
  return attempts.length < 2 ? '' : attempts.map(({ status, target }) => `${target} ${status}`).join(', ');
}

/** The last revision of each CDR, sorted by start. Two pods may have written the CDR of one call. */
export function newestCdrs(reports: readonly CdrsReport[]): Cdr[] {
  const all = sortedBy(
    reports.flatMap(({ cdrs }) => cdrs),
    ({ revision }) => [revision],
  );
  return sortedBy(new Map(all.map((cdr) => [cdr.cdr, cdr])).values(), ({ start }) => [Date.parse(start)]);
}

/** The time from answer to end, with `~` if the end is a guess. */
export function talkOf({ answer, durationMs, endGuessed }: Cdr): string {
  return answer === '' ? '' : (endGuessed ? '~' : '') + durationText(Math.round(durationMs / SECOND_MS));
}

/** A table of ended calls that fits a terminal. */
export function endedCallsText(reports: readonly CdrsReport[]): string {
  const calls = newestCdrs(reports);
  const notes = calls.map((cdr) =>
    [reasonIn(cdr), ...notesOf(judgeEnded(cdr).findings)].map((note) => note && `^ ${note}`),
  );
  return withNotes(tableOf(calls, columnsFor(calls), TERMINAL_COLUMNS), notes) + countsText(reports);
}

/** A table of ended calls, with lines for addresses and media under each. */
export function wideEndedCallsText(reports: readonly CdrsReport[]): string {
  const calls = newestCdrs(reports);
  return withNotes(tableOf(calls, columnsFor(calls)), calls.map(detailsOf)) + countsText(reports);
}

function countsText(reports: readonly CdrsReport[]): string {
  const lines = reports.map((report) => {
    const count = countText(report, 'ended call', report.cdrs.length, 'last');
    const hasOlder = report.cdrs.some(({ end }) => end < report.keptSince);
    const older = hasOlder ? ', with older ones from former pods or from disk' : '';
    return `${count}; complete since ${localTimeText(new Date(report.keptSince), new Date())}${older}\n`;
  });
  return lines.join('');
}

/** The user or number in a header value, or else its host. */
export function userOf(address: string): string {
  const uri = /<([^<>]*)>[^<>]*$/.exec(address)?.[1] ?? address;
  return uri.replace(/^\w+:/, '').replace(/[@;].*/s, '');
}

/** Each fact that has a value, after its name. */
export function namedFacts(facts: Readonly<Record<string, string | number>>): string[] {
  return Object.entries(facts).flatMap(([name, value]) => (value ? `${name} ${value}` : []));
}
