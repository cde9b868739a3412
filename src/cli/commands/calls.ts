import { podNameOf } from '../../schema/member-id.ts';
import type { DialogReport, DialogsReport, LegReport } from '../../schema/pod-report.ts';
import { selectedCalls } from '../call-selection.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { showReports } from '../show-reports.ts';
import { table } from '../table.ts';

/** `rehome calls` */
export function runCalls(line: CommandLine, context: ConsoleContext): Promise<number> {
  const page = `/debug/dialogs${queryOf(line)}`;
  return showReports<DialogsReport>(line, context, { page, text: callsText });
}

function queryOf(line: CommandLine): string {
  const query = selectedCalls(line);
  for (const option of ['state', 'limit']) if (line.has(option)) query.set(option, line.text(option));
  if (line.has('away')) query.set('away', 'true');
  return query.size === 0 ? '' : `?${query.toString()}`;
}

/** A table of calls, and how many each pod has. */
export function callsText(reports: readonly DialogsReport[]): string {
  const rows = reports.flatMap(({ pod, dialogs }) => dialogs.flatMap((dialog) => callRows(pod, dialog)));
  const counts = reports.map(({ pod, total, dialogs }) => {
    const shown = dialogs.length < total ? `, the first ${dialogs.length} shown` : '';
    return `${podNameOf(pod)}: ${total} ${total === 1 ? 'call' : 'calls'}${shown}\n`;
  });
  const header = [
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
  ];
  return `${table(header, rows)}${counts.join('')}`;
}

/** A row for each leg; what is common to both stands in the first. */
function callRows(pod: string, dialog: DialogReport): string[][] {
  const { shard, owner, epoch, state, ageSeconds, relay } = dialog;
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
    index === 0 ? relay : '',
  ]);
}

function resultText({ attempts, awaitedSeconds, rehoming, side, rehomeResult, status }: LegReport): string {
  if (awaitedSeconds !== undefined) return `waiting for the ${side} to reconnect (${awaitedSeconds} s)`;
  if (rehomeResult === 'settled') return rehoming ? 'under way' : '';
  return `${rehomeResult}${status === 0 ? '' : ` ${status}`} (${attempts} tries)`;
}
