import { printable } from '../common/printable.ts';
import { podNameOf } from '../schema/base/member-id.ts';
import type { DialogReport, DialogsReport, LegReport } from '../schema/reports/pod-report.ts';
import { countText, durationText } from './list-text.ts';
import { table, TERMINAL_COLUMNS } from './table.ts';

const HEADER = ['POD', 'STATE', 'AGE', 'TARGET', 'LEG', 'FROM / TO', 'ADDRESS', 'TRANSPORT'];
const WIDE_HEADER = [
  'POD',
  'SHARD',
  'OWNER',
  'STATE',
  'AGE',
  'LEG',
  'FROM / TO',
  'ADDRESS',
  'CALL-ID',
  'SENDS TO',
  'RE-HOME',
  'REMOTE TARGET',
  'MEDIA RELAY',
  'TARGET',
  'TRANSPORT',
];
const WIDE_LEGEND =
  'OWNER is the pod that acts for the call, and SENDS TO the pod that the endpoint sends its requests to.\n' +
  '"in 2" is the epoch of the shard, which grows with each new owner.\n';
const STATES = { early: 'ringing', confirmed: 'answered' } as const;

/** A table of calls that fits a terminal, with a sentence under each leg that is not at rest. */
export function callsText(reports: readonly DialogsReport[]): string {
  const calls = reports.flatMap(({ pod, dialogs }) => dialogs.map((dialog) => ({ pod, dialog })));
  const rows = calls.flatMap(({ dialog, pod }) => callRows(pod, dialog));
  const notes = calls.flatMap(({ dialog }) => dialog.legs.map((leg) => noteOn(leg, dialog)));
  const lines = table(HEADER, rows, TERMINAL_COLUMNS).split(/(?<=\n)/);
  const noted = lines.map((line, index) => {
    const note = notes[index - 1] ?? '';
    return note === '' ? line : `${line}  ^ ${printable(note)}\n`;
  });
  return `${noted.join('')}${countsText(reports)}`;
}

/** A table of calls with all that pods report. */
export function wideCallsText(reports: readonly DialogsReport[]): string {
  const rows = reports.flatMap(({ pod, dialogs }) => dialogs.flatMap((dialog) => wideRows(pod, dialog)));
  return `${table(WIDE_HEADER, rows)}${countsText(reports)}${rows.length > 0 ? WIDE_LEGEND : ''}`;
}

function countsText(reports: readonly DialogsReport[]): string {
  const lines = reports.map(({ dialogs, pod, total }) => {
    const isOutdated = dialogs.some(({ target }) => target === undefined);
    const count = countText({ pod, total, shown: dialogs.length, end: 'first' }, 'call');
    return `${count}${isOutdated ? '; this pod is of an earlier release, which reports no targets' : ''}\n`;
  });
  return lines.join('');
}

/** A row for each leg; what is common to both stands in the first. */
function callRows(pod: string, { ageSeconds, legs, state, target = '' }: DialogReport): string[][] {
  const common = [podNameOf(pod), STATES[state], durationText(ageSeconds), target];
  return legs.map(({ address, party, side, transport }, index) => [
    ...(index === 0 ? common : common.map(() => '')),
    side,
    party,
    address,
    transport,
  ]);
}

function noteOn(leg: LegReport, { owner }: DialogReport): string {
  const { attempts, awaitedSeconds, home, rehomeResult, rehoming, side, status } = leg;
  const pod = podNameOf(owner);
  if (leg.leftAlone) return 'is left alone, because another site may still carry the call';
  if (awaitedSeconds !== undefined) return resultText(leg);
  if (rehomeResult === 'refused') return `has refused to send to ${pod}, with ${status} (${attempts} tries)`;
  if (rehomeResult === 'unreached')
    return `does not answer the request to send to ${pod} (${attempts} tries)`;
  if (rehoming) return `is being told to send to ${pod}`;
  return [owner, ''].includes(home.pod) ? '' : `the ${side} may still send to ${podNameOf(home.pod)}`;
}

function wideRows(pod: string, dialog: DialogReport): string[][] {
  const { shard, owner, epoch, state, ageSeconds, relay, target = '' } = dialog;
  const common = [podNameOf(pod), shard, `${podNameOf(owner)} in ${epoch}`, state, `${ageSeconds} s`];
  return dialog.legs.map((leg, index) => [
    ...(index === 0 ? common : common.map(() => '')),
    leg.side,
    leg.party,
    leg.address,
    leg.callId,
    `${podNameOf(leg.home.pod)} in ${leg.home.epoch}`,
    resultText(leg),
    leg.remoteTarget,
    ...(index === 0 ? [relay, target] : ['', '']),
    leg.transport,
  ]);
}

function resultText(leg: LegReport): string {
  const { attempts, awaitedSeconds, leftAlone, rehoming, side, rehomeResult, status } = leg;
  if (leftAlone) return 'left alone';
  if (awaitedSeconds !== undefined) return `waiting for the ${side} to reconnect (${awaitedSeconds} s)`;
  if (rehomeResult === 'settled') return rehoming ? 'under way' : '';
  return `${rehomeResult}${status === 0 ? '' : ` ${status}`} (${attempts} tries)`;
}
