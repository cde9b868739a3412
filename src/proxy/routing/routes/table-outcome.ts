import type { RoutedRow } from '../../../dialog/record/billing-record.ts';
import type { NumberRow, NumbersConfig } from '../../../schema/routing/number-settings.ts';
import { asBytes } from '../../base/accounts/accounts.ts';
import type { RoutedRequest } from './matching/routed-request.ts';
import { rowFor } from './number-rows.ts';
import { rejection, type RouteAnswer } from './route-answer.ts';

/** Notes and records keep only this many characters from the end of a file's path. */
const MAX_FILE_LENGTH = 80;

/**
 * What a route with `numbers` does with a request: `lead` gets its rows and a note that names the first. Without a row, the route
 * does not apply. Without its table, it refuses every request, because later routes would send some to a wrong target.
 */
export function tableOutcome<Route>(
  numbers: NumbersConfig,
  chosenBy: (note: string) => string,
  lead: (rows: readonly NumberRow[], note: string) => Route,
  callerOf: (request: RoutedRequest, target: string) => string,
): (request: RoutedRequest) => Route | RouteAnswer | undefined {
  if (numbers.table === undefined) return () => noTable(chosenBy(''));
  return (request) => {
    const { dialing, emergency, message } = request;
    const number = request.numberIn(numbers.lookUp ?? 'RequestUri');
    const callerAt = (target: string): string => callerOf(request, target);
    const row =
      number && rowFor({ callId: message.callId, callerAt, emergency, ...numbers }, number, dialing);
    if (!row) return undefined;
    if (row.reject !== undefined) return rejection({ status: row.reject }, chosenBy(noteOnRow(row)));
    return lead([row, ...(row.further ?? [])], noteOnRow(row));
  };
}

/** The response of a route whose table the pod does not have. */
export function noTable(chosenBy: string): RouteAnswer {
  return { status: 503, rule: 'no_number_table', chosenBy };
}

export function noteOnRow({ file, line, pattern }: NumberRow): string {
  return `${pattern} in line ${line} of ${file.slice(-MAX_FILE_LENGTH)}`;
}

/** A row as the record of a call keeps it. */
export function routedBy({ file, line, pattern, rate }: NumberRow): RoutedRow {
  return {
    place: asBytes(`${file.slice(-MAX_FILE_LENGTH)}:${line}`),
    pattern,
    rate: rate === undefined ? '' : String(rate),
  };
}
