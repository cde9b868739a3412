import { globalNumberIn } from '../../dialog/uri-number.ts';
import { dialledIn } from '../../numbers/number-keys.ts';
import type { NumbersConfig } from '../../schema/routing/number-settings.ts';
import type { SipMessage } from '../../sip/index.ts';
import { calledBy } from './matching/called.ts';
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
): (request: SipMessage) => Route | RouteAnswer | undefined {
  const { table } = numbers;
  if (table === undefined) return () => ({ status: 503, rule: 'no_number_table', chosenBy });
  return (request) => {
    const user = globalNumberFor(numbers, request) ?? calledBy(request).users[0];
    const row = user === undefined ? undefined : table.find(user, numbers);
    return (
      row &&
      lead(
        [row.target, ...(row.further ?? [])],
        `${row.pattern} in line ${row.line} of ${row.file.slice(-MAX_FILE_LENGTH)}`,
      )
    );
  };
}

/** The global form of a local number with a context, if its row covers more of the number than that of the local form. */
export function globalNumberFor(numbers: NumbersConfig, request: SipMessage): string | undefined {
  const global = request.target && globalNumberIn(request.target);
  if (global === undefined) return undefined;
  const uncovered = (number: string): number => {
    const pattern = numbers.table?.find(number, numbers)?.pattern ?? '*';
    if (pattern === '*') return Infinity;
    return pattern.endsWith('*') ? digitsIn(number) - digitsIn(pattern) : 0;
  };
  return uncovered(global) < uncovered(calledBy(request).users[0] ?? '') ? global : undefined;
}

function digitsIn(number: string): number {
  return dialledIn(number).replace(/^00|\D/g, '').length;
}

/** What a table adds to the key of its route, of which it is a condition. It stays the same when a ConfigMap is added. */
export function tableKey({ configMaps, file }: NumbersConfig): string | undefined {
  return file ?? configMaps?.[0];
}
