import { podNameOf } from '../../schema/base/member-id.ts';
import type { BindingReport, BindingsReport } from '../../schema/reports/pod-report.ts';
import { queryIn } from '../call-selection.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { countText, durationText } from '../list-text.ts';
import { pageWith, showReports } from '../show-reports.ts';
import { table, TERMINAL_COLUMNS } from '../table.ts';

const FILTERS = ['shard', 'party', 'source', 'listener', 'limit'];
const HEADER = ['ACCOUNT', 'ADDRESS', 'TRANSPORT', 'LISTENER', 'POD', 'EXPIRES IN'];

/** `rehome registrations` */
export function runRegistrations(line: CommandLine, context: ConsoleContext): Promise<number> {
  const tableOf = line.text('output') === 'wide' ? wideTable : narrowTable;
  return showReports<BindingsReport>(line, context, {
    page: pageWith('/debug/registrations', queryIn(line, FILTERS)),
    text: (reports) => `${tableOf(byAccount(reports))}${reports.map(countLine).join('')}`,
  });
}

function byAccount(reports: readonly BindingsReport[]): BindingReport[] {
  const bindings = reports.flatMap((report) => report.bindings);
  return bindings.sort((one, other) => one.account.localeCompare(other.account, 'en', { numeric: true }));
}

function narrowTable(bindings: readonly BindingReport[]): string {
  return table(HEADER, bindings.map(rowOf), TERMINAL_COLUMNS);
}

function wideTable(bindings: readonly BindingReport[]): string {
  const rows = bindings.map((binding) => [...rowOf(binding), binding.shard, binding.contact]);
  return table([...HEADER, 'SHARD', 'CONTACT'], rows);
}

function rowOf({ account, address, expiresSeconds, listener, pod, transport }: BindingReport): string[] {
  const expiry = expiresSeconds === 0 ? 'overdue' : durationText(expiresSeconds);
  return [account, address, transport, listener, podNameOf(pod), expiry];
}

function countLine({ bindings, pod, total }: BindingsReport): string {
  return `${countText({ pod, total }, 'registration', bindings.length)}\n`;
}
