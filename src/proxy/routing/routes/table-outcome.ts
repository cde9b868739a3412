import type { Dialing } from '../../../common/phone-number.ts';
import type { RoutedRow } from '../../../dialog/billing-record.ts';
import { globalNumberIn } from '../../../dialog/uri-number.ts';
import { dialledIn } from '../../../numbers/number-keys.ts';
import type { NumberRow, NumbersConfig, NumberReading } from '../../../schema/routing/number-settings.ts';
import type { SipUri } from '../../../sip/index.ts';
import { asBytes } from '../../base/accounts/accounts.ts';
import { calledBy } from './matching/called.ts';
import { e164In, uriIn } from './matching/request-numbers.ts';
import type { RoutedRequest } from './matching/routed-request.ts';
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
  const { table } = numbers;
  if (table === undefined) return () => ({ status: 503, rule: 'no_number_table', chosenBy: chosenBy('') });
  return (request) => {
    const { dialing, message } = request;
    const row = rowFor(
      { ...numbers, callId: message.callId, callerAt: (target) => callerOf(request, target) },
      uriIn(message, numbers.lookUp ?? 'RequestUri'),
      dialing,
    );
    if (!row) return undefined;
    if (row.reject !== undefined) return rejection({ status: row.reject }, chosenBy(noteOnRow(row)));
    return lead([row, ...(row.further ?? [])], noteOnRow(row));
  };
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

/**
 * The row for the number in a URI. With `dialing`, E.164 is looked up first, and the number as written if only `*`
 * matches that.
 */
function rowFor(
  numbers: NumbersConfig & Pick<NumberReading, 'callId' | 'callerAt'>,
  uri: SipUri | undefined,
  dialing: Dialing | undefined,
): NumberRow | undefined {
  const { callId, callerAt, international, table } = numbers;
  // A URN or a missing header has no number, but the row `*` takes it.
  if (!uri) return table?.find('');
  if (uri.user === '') return undefined;
  const global = dialing ? e164In(uri, dialing) : globalNumberFor(numbers, uri);
  const row = global === undefined ? undefined : table?.find(global, numbers);
  if (row && row.pattern !== '*') return row;
  const user = writtenIn(uri);
  return table?.find(user, {
    callId,
    callerAt,
    international,
    isLocal: dialing !== undefined && !user.startsWith('+'),
  });
}

function writtenIn(target: SipUri): string {
  return calledBy({ method: '', requestUri: target.text, target }).users[0] ?? '';
}

/** The global form of a local number with a context, if its row covers more of the number than that of the local form. */
export function globalNumberFor(numbers: NumbersConfig, uri: SipUri): string | undefined {
  const global = globalNumberIn(uri);
  if (global === undefined) return undefined;
  const uncovered = (number: string): number => {
    const pattern = numbers.table?.find(number, numbers)?.pattern ?? '*';
    if (pattern === '*') return Infinity;
    return pattern.endsWith('*') ? digitsIn(number) - digitsIn(pattern) : 0;
  };
  return uncovered(global) < uncovered(writtenIn(uri)) ? global : undefined;
}

function digitsIn(number: string): number {
  return dialledIn(number).replace(/^00|\D/g, '').length;
}
