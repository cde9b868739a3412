import type { DocumentPosition } from '../base/document-position.ts';
import {
  Invalid,
  list,
  MAX_ENTRIES,
  object,
  quoted,
  value,
  type Draft,
  type Schema,
  type ValueOf,
} from '../base/schema.ts';

const MAX_POSITION = 256;
const MAX_NAME_LENGTH = 128;
const HEADER = /^[^\r\n]+$/;

/** The header of a column, or its position from 1 on. */
export type ColumnName = string | number;

const column: Schema<ColumnName> = value(
  {
    oneOf: [
      { type: 'integer', minimum: 1, maximum: MAX_POSITION },
      { type: 'string', maxLength: MAX_NAME_LENGTH, pattern: HEADER.source },
    ],
  },
  (given) => {
    const name = typeof given === 'string' && /^\d+$/.test(given) ? Number(given) : given;
    if (typeof name === 'string' && HEADER.test(name) && name.length <= MAX_NAME_LENGTH) return name;
    if (typeof name === 'number' && Number.isInteger(name) && name >= 1 && name <= MAX_POSITION) return name;
    return new Invalid(
      'CONFIG_VALUE',
      `must be the header of a column, or its position from 1 to ${MAX_POSITION}, is ${quoted(given)}`,
    );
  },
);

const ofDeck = {
  prefix: { schema: column, doc: 'Prefixes, which need no `*`.', optional: true },
  number: { schema: column, doc: 'Instead of `prefix`: numbers or ranges.', optional: true },
  priority: { schema: column, doc: 'Priorities.', optional: true },
  rate: { schema: column, doc: 'Prices of a minute.', optional: true },
  callers: { schema: column, doc: 'Prefixes of the callers that a row is for.', optional: true },
  firstDay: { schema: column, doc: 'The day on which a row begins.', optional: true },
  lastDay: { schema: column, doc: 'The day after which a row ends.', optional: true },
  state: { schema: column, doc: 'Words such as new, blocked or deleted.', optional: true },
  blocked: { schema: column, doc: 'Yes for a row that is blocked.', optional: true },
  enabled: { schema: column, doc: 'No for a row that is blocked.', optional: true },
  weight: { schema: column, doc: 'Weights.', optional: true },
  reject: { schema: column, doc: 'Yes or a status for a row that rejects.', optional: true },
  ignore: {
    schema: list(column, { maxItems: MAX_ENTRIES }),
    doc: 'Columns that are not read, whatever their names and cells say.',
    optional: true,
  },
} as const;

/** Field `columns` of a deck, whose rows all have one target. */
export const deckColumnsSchema = object(ofDeck);

/** Field `columns` of a table. */
export const columnsSchema = object({
  target: { schema: column, doc: 'Targets.', optional: true },
  ...ofDeck,
});

export type ColumnSettings = Readonly<ValueOf<typeof columnsSchema>>;

/** What a user can say that a column has. */
export type ColumnRole = Exclude<keyof ColumnSettings, 'ignore'>;

/** The columns that have a role, in a fixed order. */
export function rolesIn(columns: Draft<ColumnSettings>): [ColumnRole, ColumnName][] {
  return Object.entries(columns)
    .filter((entry): entry is [ColumnRole, ColumnName] => entry[0] !== 'ignore' && entry[1] !== undefined)
    .sort();
}

/** Reports columns that contradict each other. */
export function checkColumns(
  columns: Draft<ColumnSettings> | undefined,
  isOfDeck: boolean,
  at: DocumentPosition,
): void {
  if (columns === undefined) return;
  if (columns.prefix !== undefined && columns.number !== undefined)
    at.key('number').conflict('cannot be combined with prefix: remove one of them');
  if (isOfDeck && columns.target !== undefined)
    at.key('target').conflict('is not for a deck, whose rows all have one target: remove it');
  const uses = new Map(columns.ignore?.map((name) => [name, 'ignore']));
  for (const [role, name] of rolesIn(columns)) {
    const other = uses.get(name);
    if (other !== undefined) at.key(role).conflict(`names the same column as ${other}`);
    uses.set(name, role);
  }
}
