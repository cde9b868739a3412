import { plainName, type CsvFormat } from '../../../numbers/csv-file.ts';
import { quoted } from '../../../numbers/table-problems.ts';
import { isStateColumn } from './account-state.ts';

/** The names of each column, without separators. Of several that a file has, the earlier one counts. */
const NAMES = {
  name: ['username', 'user', 'account', 'login', 'extension'],
  password: ['password', 'passwd', 'secret'],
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

/** Columns with which other systems restrict an account. Left unread, they would let it call when it must not. */
const RESTRICTING =
  /^(?:expir(?:es?|y|ation)(?:date|at|on)?|valid(?:from|until|to)|enddate|allowed(?:ips?|networks?)|permit|deny|acl|calllimit|maxchannels)$/;

/** Recognises the header of a table of accounts. */
export const FORMAT: CsvFormat<Columns> = {
  columnsIn: (cells) => {
    const names = cells.map((cell) => plainName(cell));
    const found = new Map(
      Object.entries(NAMES).map(([column, wanted]) => [
        column,
        names.indexOf(wanted.find((name) => names.includes(name)) ?? '-'),
      ]),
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

export function usesOf(names: readonly string[], columns: Columns): UsedColumn[] {
  const known = Object.keys(NAMES) as Column[];
  return names.map((name, at) => ({
    name,
    use: known.find((column) => columns(column) === at) ?? (isStateColumn(name) ? 'state' : 'unread'),
  }));
}

/** The names in a header that have no meaning for the reader. */
export function ignoredIn(columns: readonly UsedColumn[]): string[] {
  return columns
    .filter(({ name, use }) => use === 'unread' && name !== '' && !OF_SUBSCRIBERS.includes(plainName(name)))
    .map(({ name }) => name);
}

/** Why a header cannot be obeyed; undefined if it can. */
export function headerProblem(names: readonly string[]): string | undefined {
  const name = names.find((each) => RESTRICTING.test(plainName(each)));
  return (
    name &&
    `the column ${quoted(name)} seems to restrict accounts, and cannot be obeyed: use enabled, maxCalls or a firewall instead, and remove it`
  );
}
