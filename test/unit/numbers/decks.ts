import { readTable } from '../../../src/numbers/read-table.ts';
import { checkTable } from '../../../src/numbers/table-check.ts';
import { surveyOf } from '../../../src/numbers/table-survey.ts';
import { openTable } from '../../../src/numbers/table-version.ts';
import { tableWarnings } from '../../../src/numbers/table-warnings.ts';
import { sourceOf, tableParts } from '../../../src/schema/routing/number-settings.ts';

export interface ReadDecks {
  /** The targets and rates for a call, from the saved bytes. */
  find(number: string, caller?: string): string;
  format: number;
  problems: string[];
  warnings: string[];
  idleDecks: readonly string[];
}

/** Reads the deck of each target, all with the same settings. */
export async function decksOf(
  texts: Record<string, string>,
  settings: object = {},
  international?: boolean,
): Promise<ReadDecks> {
  const numbers = { decks: Object.keys(texts).map((target) => ({ target, file: target, ...settings })) };
  const read = await readTable(
    tableParts(numbers).map((part) => ({ ...part, bytes: Buffer.from(texts[part.name]) })),
    'Rate',
  );
  const { table } = await openTable(read.table.bytes, read.digest);
  const targets = Object.keys(texts).map((name) => ({ name }));
  const listeners = [{ name: 'in', dialing: { country: 'DE' } }];
  const routing = {
    listeners,
    routes: [{ from: 'in', numbers: { ...numbers, international }, via: 'out' }],
    targets,
  };
  const survey = await surveyOf(table, Date.now());
  return {
    find: (number, caller = '') => {
      const row = table.find(number, { international: true, callerAt: () => caller });
      const rows = row ? [row, ...(row.further ?? [])] : [];
      return rows.map(({ rate = 'unrated', reject, target }) => reject ?? `${target} ${rate}`).join(', ');
    },
    format: table.bytes.readUInt32LE(0),
    problems: checkTable(sourceOf(numbers), read, routing).lines,
    warnings: tableWarnings(sourceOf(numbers), table, routing, survey).lines,
    idleDecks: survey.idleDecks,
  };
}
