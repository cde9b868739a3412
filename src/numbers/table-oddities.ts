import { unlessEmpty } from '../common/defined.ts';
import { FIRST_ODDITIES, type Oddity, type TableSummary } from './number-table.ts';
import { quoted, type Place } from './table-problems.ts';

const MAX_COLUMNS = 8;

/** Collects the oddities of a table: one for each kind of row, and for each ignored column. */
export class Oddities {
  readonly #found = new Map<string, Oddity>();
  #columns = 0;

  get summary(): Pick<TableSummary, 'laterOddities' | 'oddities'> {
    const all = [...this.#found.values()];
    const isLater = ({ kind }: Oddity): boolean => !FIRST_ODDITIES.some((first) => first === kind);
    return {
      oddities: unlessEmpty(all.filter((each) => !isLater(each))),
      laterOddities: unlessEmpty(all.filter(isLater)),
    };
  }

  note(kind: Oddity['kind'], place: Place, cell: string): void {
    const isColumn = kind === 'column' || kind === 'dates';
    const key = isColumn ? kind + quoted(cell) : kind;
    const known = this.#found.get(key);
    if (known) known.rows++;
    else if (!isColumn || this.#columns++ < MAX_COLUMNS)
      this.#found.set(key, { ...place, kind, text: kind === 'formerTable' ? '' : quoted(cell), rows: 1 });
  }
}
