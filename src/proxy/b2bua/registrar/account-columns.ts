import { findColumn, plainName, type CsvFormat } from '../../../numbers/csv-file.ts';
import { AccountStates } from './account-state.ts';

/** The names of each column, without separators. Of several that a file has, the earlier one counts. */
const NAMES = {
  name: ['username', 'user', 'account', 'login', 'extension'],
  password: ['secret', 'password', 'passwd'],
  ha1: ['ha1'],
  ha1b: ['ha1b'],
  sha256: ['ha1sha256'],
  domain: ['domain'],
  maxCalls: ['maxcalls'],
  number: ['number', 'numbers'],
} as const;

export type Column = keyof typeof NAMES;

/** Gives the position of a column in a file; -1 for a column that the file lacks. */
export type Columns = (column: Column) => number;

/** The further columns of the table `subscriber` of Kamailio and OpenSIPS. They say nothing about a login. */
const OF_SUBSCRIBERS: readonly string[] = ['id', 'emailaddress', 'rpid', 'ha1sha512t256'];

/** Recognises the header of a table of accounts. */
export const FORMAT: CsvFormat<Columns> = {
  columnsIn: (cells) => {
    const names = cells.map((cell) => plainName(cell));
    const found = new Map(
      Object.entries(NAMES).map(([column, wanted]) => [column, findColumn(names, wanted)]),
    );
    const columns: Columns = (column) => found.get(column) ?? -1;
    const hasSecret = Math.max(columns('password'), columns('ha1'), columns('sha256')) >= 0;
    return hasSecret && columns('name') >= 0 ? columns : undefined;
  },
  unique: (columns) => [columns('name'), columns('password'), columns('ha1')],
  needed: 'the columns username and password, or username and ha1',
};

/** What the reader takes from a column. */
export type ColumnUse = Column | 'state' | 'unread';

/** A column of a file. */
export interface UsedColumn {
  readonly name: string;
  readonly use: ColumnUse;
}

/** The use of each column of a file, and the reader of those with states. */
export function usesOf(
  names: readonly string[],
  columns: Columns,
): { uses: UsedColumn[]; states: AccountStates } {
  const known = names.map((_, at) =>
    (Object.keys(NAMES) as Column[]).find((column) => columns(column) === at),
  );
  const states = new AccountStates(names.map((name, at) => (known[at] ? '' : name)));
  const uses = names.map((name, at): UsedColumn => ({
    name,
    use: known[at] ?? (states.has(at) ? 'state' : 'unread'),
  }));
  return { uses, states };
}

/** Whether a column with this name may have the password. */
export function mayHavePassword(name: string): boolean {
  return NAMES.password.some((each) => each === plainName(name));
}

/** The names in a header that have no meaning for the reader. */
export function ignoredIn(columns: readonly UsedColumn[]): string[] {
  return columns
    .filter(({ name, use }) => use === 'unread' && name !== '' && !OF_SUBSCRIBERS.includes(plainName(name)))
    .map(({ name }) => name);
}
