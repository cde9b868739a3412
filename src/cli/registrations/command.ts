import { podNameOf } from '../../schema/base/member-id.ts';
import type { BindingReport, BindingsReport } from '../../schema/reports/pod-report.ts';
import { queryIn } from '../calls/call-selection.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { countText, durationText } from '../output/list-text.ts';
import { pageWith, showReports } from '../pods/show-reports.ts';
import { tableOf, TERMINAL_COLUMNS, type Columns } from '../output/table.ts';

const FILTERS = ['shard', 'party', 'source', 'listener', 'limit'];
const COLUMNS: Columns<BindingReport> = {
  ACCOUNT: ({ account }) => account,
  ADDRESS: ({ address }) => address,
  TRANSPORT: ({ transport }) => transport,
  LISTENER: ({ listener }) => listener,
  POD: ({ pod }) => podNameOf(pod),
  'EXPIRES IN': ({ expiresSeconds }) => (expiresSeconds === 0 ? 'overdue' : durationText(expiresSeconds)),
};

/** `rehome registrations` */
export function runRegistrations(line: CommandLine, context: ConsoleContext): Promise<number> {
  return showReports<BindingsReport>(line, context, {
    page: pageWith('/debug/registrations', queryIn(line, FILTERS)),
    text: (reports) => textOf(reports, line.text('output') === 'wide'),
  });
}

function textOf(reports: readonly BindingsReport[], isWide: boolean): string {
  const bindings = reports.flatMap((report) => report.bindings);
  bindings.sort((one, other) => one.account.localeCompare(other.account, 'en', { numeric: true }));
  const rows = isWide
    ? tableOf(bindings, { ...COLUMNS, SHARD: ({ shard }) => shard, CONTACT: ({ contact }) => contact })
    : tableOf(bindings, COLUMNS, TERMINAL_COLUMNS);
  return rows + reports.map((each) => `${countText(each, 'registration', each.bindings.length)}\n`).join('');
}
