import type { Dialing } from '../../common/phone-number.ts';
import { globalNumberIn } from '../../dialog/uri-number.ts';
import { dialledIn } from '../../numbers/number-keys.ts';
import type { NumberRow, NumbersConfig } from '../../schema/routing/number-settings.ts';
import type { SipUri } from '../../sip/index.ts';
import { calledBy } from './matching/called.ts';
import { e164In, uriIn } from './matching/request-numbers.ts';
import type { RoutedRequest } from './matching/routed-request.ts';
import type { RouteAnswer } from './route-answer.ts';

/** Of a longer path, a note has only the end. */
const MAX_FILE_LENGTH = 80;

/**
 * What a route with `numbers` does with a request: `lead` gets the targets of its rows and a note that names the row. Without a row, the route
 * does not apply. Without its table, it refuses every request, because later routes would send some to a wrong target.
 */
export function tableOutcome<Route>(
  numbers: NumbersConfig,
  chosenBy: string,
  lead: (targets: readonly string[], note: string) => Route,
): (request: RoutedRequest) => Route | RouteAnswer | undefined {
  const { table } = numbers;
  if (table === undefined) return () => ({ status: 503, rule: 'no_number_table', chosenBy });
  return (request) => {
    const row = rowFor(numbers, uriIn(request.message, numbers.lookUp ?? 'RequestUri'), request.dialing);
    return (
      row &&
      lead(
        [row.target, ...(row.further ?? [])],
        `${row.pattern} in line ${row.line} of ${row.file.slice(-MAX_FILE_LENGTH)}`,
      )
    );
  };
}

/** The row for the number in a URI. With `dialing`, what was written counts only if no row but `*` has the number in E.164. */
function rowFor(
  numbers: NumbersConfig,
  uri: SipUri | undefined,
  dialing: Dialing | undefined,
): NumberRow | undefined {
  const { international, table } = numbers;
  // A URN or a missing header has no number, but the row `*` takes it.
  if (!uri) return table?.find('');
  if (uri.user === '') return undefined;
  const global = dialing ? e164In(uri, dialing) : globalNumberFor(numbers, uri);
  const row = global === undefined ? undefined : table?.find(global, numbers);
  if (row && row.pattern !== '*') return row;
  const user = writtenIn(uri);
  return table?.find(user, { international, isLocal: dialing !== undefined && !user.startsWith('+') });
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
