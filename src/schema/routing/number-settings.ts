import type { DocumentPosition } from '../base/document-position.ts';
import { list, object } from '../base/schema.ts';
import type { Draft, Schema, ValueOf } from '../base/schema.ts';
import { anyText, flag, line, objectName, withoutRule } from '../base/schema-value.ts';
import { count } from '../status/status-schema.ts';
import { userField } from './rewrite-settings.ts';

/** Each holds 1 MiB. */
const MAX_CONFIG_MAPS = 16;

/** A row of a number table, and where it is written. */
export interface NumberRow {
  readonly file: string;
  readonly line: number;
  /** Its number, its prefix, or the block of its range such as `12XX`, without separators. */
  readonly pattern: string;
  readonly target: string;
  readonly priority?: number | undefined;
  /** The targets of the further rows with that pattern, in order. */
  readonly further?: readonly string[];
}

/** What is known about the rows of a table, and about the number that is looked up. */
export interface NumberReading {
  /** All rows begin with a country code. */
  readonly international?: boolean | undefined;
  /** The number does not. */
  readonly isLocal?: boolean;
}

/** A number table as routes use it. */
export interface NumberLookup {
  readonly targets: readonly { readonly name: string }[];
  /** The row with the longest match for the user part of a URI, whose escapes have been replaced. */
  find(user: string, reading?: NumberReading): NumberRow | undefined;
}

/** Where the number table of a route comes from. */
export interface NumbersConfig extends Readonly<ValueOf<typeof numbersSchema>> {
  /** The table itself, which no document has. A pod adds it to the routes in force. */
  readonly table?: NumberLookup;
}

const numbersSchema = object({
  file: {
    schema: line,
    doc: 'In a config file: path of the CSV file, relative to the config file. It has at most 32 MiB.',
    optional: true,
  },
  configMaps: {
    schema: list(withoutRule(objectName), { minItems: 1, maxItems: MAX_CONFIG_MAPS }),
    doc: 'In a SipCluster: names of ConfigMaps in its namespace. Each of their keys is a CSV file with a header, and all make one table. A ConfigMap holds 1 MiB.',
    optional: true,
  },
  lookUp: {
    schema: userField,
    doc: 'The field whose number is looked up. Default: RequestUri.',
    optional: true,
  },
  international: {
    schema: flag,
    doc: 'Whether all rows begin with a country code, with or without `+`, as in a rate deck. Otherwise a row of fewer than seven digits matches only as it is written.',
    optional: true,
  },
});

/** Field `numbers` of a route. */
export const numbers = {
  schema: numbersSchema as Schema<NumbersConfig>,
  doc: 'A CSV table with the columns `number` and `target`, which chooses the target by the dialled number. A number is exact, a range, or a prefix that ends in `*`. With a column `priority`, it may have several rows, which are tried in turn. The longest match wins, and without a match the route does not apply. A table has at most 500,000 numbers of 32 characters, and names at most 4,096 targets. Changes apply while the pods run.',
  optional: true,
} as const;

const source = { schema: anyText, doc: 'Its file, or `ConfigMap` and the names of its ConfigMaps.' } as const;
const problem = { schema: anyText, doc: 'Why its newest content is refused.', optional: true } as const;

/** A table as the operator wants a pod to have it. */
export const desiredTableSchema = object({
  source,
  digest: {
    schema: anyText,
    doc: 'Identifies its last good content. Without it, the pod keeps what it has.',
    optional: true,
  },
  problem,
});

/** A table in the status of a pod. */
export const tableStatusSchema = object({
  source,
  numbers: { schema: count, doc: 'Number of its rows in force; 0 if the pod has no table.', default: 0 },
  digest: { schema: anyText, doc: 'Identifies the content in force; empty if there is none.', default: '' },
  problem,
  warning: { schema: anyText, doc: 'What may not work as meant in the content in force.', optional: true },
});

export type DesiredTable = ValueOf<typeof desiredTableSchema>;
export type TableStatus = ValueOf<typeof tableStatusSchema>;

/** The name of a table. Routes with the same one share the table. */
export function sourceOf({ configMaps = [], file }: NumbersConfig): string {
  return file ?? `ConfigMap ${configMaps.join(', ')}`;
}

/** Reports tables that are not named by `setting`, which is the one that works in the document. */
export function checkNumbers(
  routes: Draft<readonly { numbers?: NumbersConfig }[]> | undefined,
  setting: 'file' | 'configMaps',
  document: DocumentPosition,
): void {
  const [other, place] =
    setting === 'file' ? (['configMaps', 'SipCluster'] as const) : (['file', 'config file'] as const);
  for (const [index, route] of (routes ?? []).entries()) {
    if (route?.numbers === undefined) continue;
    const at = document.key('routes').index(index).key('numbers');
    if (route.numbers[other] !== undefined) at.key(other).conflict(`is only for a ${place}: use ${setting}`);
    else if (route.numbers[setting] === undefined && !at.hasProblem())
      at.key(setting).problem('CONFIG_REQUIRED', 'is missing');
  }
}

/** Whether a route names a table that the pod does not have. */
export function lacksTable({ numbers }: { readonly numbers?: NumbersConfig | undefined }): boolean {
  return numbers !== undefined && numbers.table === undefined;
}
