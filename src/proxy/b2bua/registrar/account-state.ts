// What the further columns of a table say about an account. Their names and cells are read like those of a number table.

import { plainName } from '../../../numbers/csv-file.ts';
import { readDay } from '../../../numbers/day-cell.ts';
import { namesState, readSwitch, STATE_READERS } from '../../../numbers/state-cell.ts';
import { isClosed, mayEndOrWait } from '../../../numbers/telling-columns.ts';
import { termPositions, type Term } from '../../../numbers/term-positions.ts';

type StateTerm = keyof typeof STATE_READERS;

/** Columns with which other systems restrict an account, and the cells that set no restriction. */
const RESTRICTING = /^(?:allowed(?:ips?|networks?)|permit|deny|acl|calllimit|maxchannels)$/;
const UNRESTRICTED = /^(?:-|none|any|unlimited)$/i;
const STATE_TERMS = Object.keys(STATE_READERS) as StateTerm[];

/** Reads the states and dates in the rows of one file. */
export class AccountStates {
  readonly #names: readonly string[];
  readonly #terms: (Term | undefined)[];

  /** `names` has '' for each column with another meaning. */
  constructor(names: readonly string[]) {
    const positions = termPositions(names, {});
    const terms: Term[] = [...STATE_TERMS, 'firstDay', 'lastDay'];
    this.#names = names;
    // Only decks have the state of a row in a column such as "action" or "change".
    this.#terms = names.map((name, at) =>
      /^(?:action|change|indicator)|date/.test(name) && positions.state.includes(at)
        ? undefined
        : terms.find((term) => positions[term].includes(at)),
    );
  }

  /** Whether the column at this position says that an account is enabled or disabled. */
  has(at: number): boolean {
    return STATE_TERMS.some((term) => term === this.#terms[at]);
  }

  /** What a plain cell of such a column says. An empty one under `enabled` is unclear, since it may be a box without its tick. */
  stateIn(cell: string, at: number): 'enabled' | 'disabled' | 'unclear' {
    const term = this.#terms[at];
    if (this.#names[at] === 'state' && !namesState(cell)) return 'enabled';
    if (cell === '') return term === 'enabled' ? 'unclear' : 'enabled';
    const state = readSwitch(cell, term === 'blocked');
    if (state === 'unknown') return 'unclear';
    return state === 'blocked' || state === 'removed' ? 'disabled' : 'enabled';
  }

  /** Whether a plain cell of a column that is not read may keep its account from calling. */
  restricts(cell: string, at: number): boolean {
    const [name, term] = [plainName(this.#names[at] ?? ''), this.#terms[at]];
    if (cell === '') return false;
    if (term === 'firstDay' || term === 'lastDay')
      return readDay(cell) !== undefined && (term === 'lastDay' || mayEndOrWait(cell, name));
    // Exports of PBXs have a column for each feature, which is enabled or disabled.
    return RESTRICTING.test(name) ? !UNRESTRICTED.test(cell) : isClosed(cell) && !/^disabled$/i.test(cell);
  }
}
