// The settings of a route's number table, and the interface through which routes look numbers up in it.

import { fnv1a } from '../../common/fnv.ts';
import { list, object } from '../base/schema.ts';
import type { Schema, ValueOf } from '../base/schema.ts';
import {
  targetName,
  choice,
  anyText,
  flag,
  integer,
  line,
  objectName,
  withoutRule,
} from '../base/schema-value.ts';
import { count } from '../status/status-schema.ts';
import { columnsSchema, deckColumnsSchema, rolesIn, type ColumnSettings } from './column-settings.ts';
import { userField } from './rewrite-settings.ts';

/** The most ConfigMaps or decks of one table. A ConfigMap holds 1 MiB. */
const MAX_CONFIG_MAPS = 16;

/** A row of a number table, and where it is written. */
export interface NumberRow {
  readonly file: string;
  readonly line: number;
  /** Its number, its prefix, or the block of its range such as `12XX`, without separators. */
  readonly pattern: string;
  readonly target: string;
  readonly priority?: number | undefined;
  readonly rate?: number | undefined;
  /** The status of a row that refuses calls; its `target` is empty. */
  readonly reject?: number | undefined;
  /** The rows whose targets are tried next, in order. */
  readonly further?: readonly NumberRow[];
}

/** What is known about the rows of a table, and about the number that is looked up. */
export interface NumberReading {
  /** Whether all rows begin with a country code. */
  readonly international?: boolean | undefined;
  /** Whether the number that is looked up lacks a country code. */
  readonly isLocal?: boolean;
  /** The Call-ID, by which calls are spread over rows that are otherwise equal. */
  readonly callId?: string | undefined;
  /**
   * Returns the digits of the calling number that a target would get, from its country code on. It is called only for
   * rows that name callers.
   */
  readonly callerAt?: ((target: string) => string) | undefined;
  /** Asks only for the row that blocks the number at this target, which is returned as one that rejects. */
  readonly blockedAt?: string | undefined;
  /** The number of an emergency call. Of the rows that reject or are blocked, only one that rejects this very number counts. */
  readonly emergency?: string | undefined;
}

/** A number table as routes use it. */
export interface NumberLookup {
  readonly targets: readonly { readonly name: string }[];
  /** Whether some row refuses calls. */
  readonly rejects?: boolean;
  /** Whether all rows do. */
  readonly onlyRejects?: boolean;
  /** Whether some row keeps its numbers from its own target. */
  readonly blocksTargets?: boolean;
  /** Whether some row begins with the trunk prefix 0. */
  readonly hasNationalRows?: boolean;
  /** The row with the longest match for the user part of a URI, whose escapes have been replaced. */
  find(user: string, reading?: NumberReading): NumberRow | undefined;
}

/** Where the number table of a route comes from. */
export interface NumbersConfig extends Readonly<ValueOf<typeof numbersSchema>> {
  /** The table itself, which no document has. A pod adds it to the routes in force. */
  readonly table?: NumberLookup;
}

const order = choice('Longest', 'Priority', 'Rate');

export type RowOrder = ValueOf<typeof order>;

const deck = object({
  target: { schema: withoutRule(targetName), doc: 'The target of all its rows.' },
  file: { schema: withoutRule(line), doc: 'Path of the CSV file, like `numbers.file`.', optional: true },
  configMap: {
    schema: withoutRule(objectName),
    doc: 'In a SipCluster: name of the ConfigMap with its files.',
    optional: true,
  },
  columns: {
    schema: deckColumnsSchema,
    doc: 'The columns of this deck, in place of `numbers.columns`.',
    optional: true,
  },
  countryCode: {
    schema: integer(1, 999),
    doc: 'The country code that its prefixes lack. Default: 1 for a column `NPANXX`, and otherwise none.',
    optional: true,
  },
});

const numbersSchema = object({
  file: {
    schema: line,
    doc: 'Path of the CSV file, relative to the config file, or in a SipCluster to the volume of `claimName`. It has at most 32 MiB.',
    optional: true,
  },
  configMaps: {
    schema: list(withoutRule(objectName), { minItems: 1, maxItems: MAX_CONFIG_MAPS }),
    doc: 'In a SipCluster: names of ConfigMaps in its namespace. Each of their keys is a CSV file with a header, and all make one table. A ConfigMap holds 1 MiB.',
    optional: true,
  },
  claimName: {
    schema: withoutRule(objectName),
    doc: 'In a SipCluster, instead of ConfigMaps: name of a PersistentVolumeClaim with `file`, or with the files of `decks`. Pods on all nodes must be able to read it.',
    optional: true,
    mount: 'PersistentVolumeClaim',
  },
  decks: {
    schema: list(deck, { minItems: 1, maxItems: MAX_CONFIG_MAPS }),
    doc: 'Instead of `file` or `configMaps`: the rate deck of each carrier, which needs no column for the target. `order` is then Rate by default.',
    optional: true,
  },
  columns: {
    schema: columnsSchema,
    doc: 'What the columns mean, each named by its header or by its position from 1 on. A file without a header needs positions. Other columns are recognised by their usual headers.',
    optional: true,
  },
  order: {
    schema: order,
    doc: 'Which rows are used, and in which order. Longest: the rows with the longest matching prefix, by `priority`. Priority: the longest matching prefix of each target, by `priority`. Rate: the same, the cheapest first. Default: as Longest, but rows for the same numbers need a `priority`.',
    optional: true,
  },
  lookUp: {
    schema: userField,
    doc: 'The field whose number is looked up. Default: RequestUri.',
    optional: true,
  },
  international: {
    schema: flag,
    doc: 'Whether digits without `+` or `0` begin with a country code: in the rows, and in the calls of senders without `dialing`. If false, they are compared as they are written. A deck or a list of blocked prefixes needs either this setting or `dialing`, and its rows then begin with a country code by default. A table with a bare prefix that could be meant either way needs this setting.',
    optional: true,
  },
});

/** Field `numbers` of a route. */
export const numbers = {
  schema: numbersSchema as Schema<NumbersConfig>,
  doc: 'A CSV table with the columns `number` and `target`, which chooses the target by the dialled number. With `to`, all rows lead to that target, and need none of their own. A number is exact, a range, or a prefix that ends in `*`. With a column `priority`, it may have several rows, which are tried in turn. The longest match wins, and without a match the route does not apply. A table has at most 500,000 numbers of 32 characters, and names at most 4,096 targets. Changes apply while the pods run.',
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

/** A file or ConfigMap of a table, and the target of its rows if they name none. */
export interface TablePart {
  readonly name: string;
  readonly target?: string | undefined;
  readonly columns?: ColumnSettings | undefined;
  /**
   * The country code that its numbers lack. If it is empty, they stay as they are written, whatever their column is
   * called.
   */
  readonly countryCode?: string | undefined;
}

export function tableParts({
  columns,
  configMaps = [],
  decks = [],
  file,
  international,
}: NumbersConfig): TablePart[] {
  const named = file === undefined ? configMaps : [file];
  const countryCode = international === false ? '' : undefined;
  return [
    ...named.map((name) => ({ name, columns, countryCode })),
    ...decks.map((deck) => ({
      name: deck.file ?? deck.configMap ?? '',
      target: deck.target,
      columns: deck.columns ?? columns,
      countryCode: deck.countryCode?.toString() ?? countryCode,
    })),
  ];
}

export function orderOf({ decks, order }: NumbersConfig): RowOrder | undefined {
  return order ?? (decks && 'Rate');
}

/** Whether a table has the rates of carriers. */
export function isDeck({ decks, order }: NumbersConfig): boolean {
  return decks !== undefined || order === 'Rate';
}

/** Whether the rows of a table that have no `+` or `0` begin with a country code; undefined if they may be either. */
export function isInternational(numbers: NumbersConfig, table = numbers.table): boolean | undefined {
  return numbers.international ?? (isDeck(numbers) || table?.onlyRejects === true || undefined);
}

/** The name of a table. Routes with the same one share the table. */
export function sourceOf(numbers: NumbersConfig): string {
  const { claimName, configMaps, decks, order } = numbers;
  const names = tableParts(numbers).map(({ name, target }) =>
    target === undefined ? name : `${name} of ${target}`,
  );
  const volume = claimName === undefined ? '' : `volume ${claimName}: `;
  const kind = (configMaps ?? decks?.[0]?.configMap) ? 'ConfigMap ' : volume;
  return `${kind}${names.join(', ')}${order === undefined ? '' : ` by ${order}`}${layoutOf(numbers)}`;
}

/**
 * The suffix of a table's name for its column settings, since the same files make another table with other columns. It
 * is empty without such settings, so that saved copies keep their names.
 */
function layoutOf(numbers: NumbersConfig): string {
  const layouts = tableParts(numbers).map(({ columns = {}, countryCode = '' }) =>
    [...rolesIn(columns), ...(columns.ignore ?? []), countryCode].join(),
  );
  return layouts.join('') === '' ? '' : ` (layout ${fnv1a(JSON.stringify(layouts)).toString(36)})`;
}

/** Names of the PersistentVolumeClaims with tables, sorted and without duplicates. */
export function tableClaims({
  routes,
}: {
  readonly routes: readonly { readonly numbers?: NumbersConfig }[];
}): string[] {
  return [...new Set(routes.flatMap(({ numbers }) => numbers?.claimName ?? []))].sort();
}

/** Where pods mount such a claim. */
export function claimDirectory(claimName: string): string {
  return `/etc/rehome/tables/${claimName}`;
}

/** Whether a route names a table that the pod does not have. */
export function lacksTable({ numbers }: { readonly numbers?: NumbersConfig | undefined }): boolean {
  return numbers !== undefined && numbers.table === undefined;
}
