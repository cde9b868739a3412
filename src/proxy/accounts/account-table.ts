import { plainName, openCsv, nameOf, type CsvFile, type CsvFormat } from '../../numbers/csv-file.ts';
import { plainCell } from '../../numbers/number-cell.ts';
import type { TableFile } from '../../numbers/read-table.ts';
import { TableProblems, type Place } from '../../numbers/table-problems.ts';
import { asBytes, type Account, type AccountTable } from '../base/accounts.ts';

/** So many take about 60 MiB. */
const MAX_ACCOUNTS = 250_000;
const MAX_CELL_LENGTH = 128;

/** The names of each column, without separators. Of several that a file has, the earlier one counts. */
const NAMES = {
  name: ['username', 'user', 'account', 'login'],
  password: ['password', 'passwd', 'secret'],
  ha1: ['ha1'],
  ha1b: ['ha1b'],
  sha256: ['ha1sha256'],
  domain: ['domain'],
  maxCalls: ['maxcalls'],
} as const;

type Column = keyof typeof NAMES;

/** Positions; -1 for a column that the file lacks. */
type Columns = (column: Column) => number;

/** How MySQL and PostgreSQL export an empty cell. */
const NULL = /^(?:NULL|\\N)$/;

/** What a spreadsheet makes of a long number. */
const ROUNDED = /^\d(?:[.,]\d+)?E\+\d\d$/;

const FORMAT: CsvFormat<Columns> = {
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

/** The accounts of some files. No problem or warning quotes a cell, since that might be a password. */
export interface ReadAccounts {
  readonly table: AccountTable;
  readonly problems: TableProblems;
  readonly warnings: TableProblems;
}

/** Makes one table of CSV files, in steps between which the event loop goes on. */
export async function readAccounts(files: readonly TableFile[], realm: string): Promise<ReadAccounts> {
  const rows = new AccountRows(realm);
  for (const file of files) {
    const problem = (line: number, message: string): void => {
      rows.problems.add({ file: file.name, line }, message);
    };
    const csv = 'problem' in file ? file.problem : await openCsv(file.bytes, FORMAT);
    if (typeof csv === 'string') problem(0, csv);
    else
      await csv.read({
        problem,
        hasEnough: () => rows.problems.hasEnough,
        row: (cells, line) => {
          rows.add(cells, csv, { file: file.name, line });
        },
      });
  }
  return rows.finish();
}

class AccountRows {
  readonly problems = new TableProblems();
  readonly #warnings = new TableProblems();
  readonly #table = new Map<string, Account>();
  readonly #realm: string;
  /** The names that have a row whose domain is the realm. Of a server's users with one name, that one counts. */
  readonly #inRealm = new Set<string>();
  readonly #duplicates = new Map<string, Place>();

  constructor(realm: string) {
    this.#realm = realm.toLowerCase();
  }

  add(cells: readonly string[], { columns, names }: CsvFile<Columns>, place: Place): void {
    const cellAt = (column: Column): string => (cells[columns(column)] ?? '').trim().replace(NULL, '');
    const isHeader = (['name', 'password', 'ha1'] as const).every(
      (each) => nameOf(cellAt(each)) === (names[columns(each)] ?? ''),
    );
    if (isHeader) return;
    const hasMore = cells.slice(names.length).some((cell) => cell.trim() !== '');
    const account = hasMore
      ? 'the row has more cells than the header: put a password with a delimiter in quotation marks'
      : accountIn(cellAt);
    if (typeof account === 'string') this.problems.add(place, account);
    else if (account) this.#enter(account, plainCell(cellAt('domain')).toLowerCase() === this.#realm, place);
  }

  #enter(account: Account, isInRealm: boolean, place: Place): void {
    const key = account.name.toLowerCase();
    if (!hasSecret(account)) this.#warnings.add(place, 'the account has no password, and cannot log in');
    if (this.#table.size === MAX_ACCOUNTS) {
      this.problems.add(place, `the table has more than ${MAX_ACCOUNTS} accounts`);
    } else if (this.#table.has(key) && this.#inRealm.has(key) === isInRealm) {
      this.#duplicates.set(key, place);
    } else if (!this.#inRealm.has(key)) {
      this.#table.set(key, account);
      this.#duplicates.delete(key);
      if (isInRealm) this.#inRealm.add(key);
    }
  }

  finish(): ReadAccounts {
    for (const place of this.#duplicates.values())
      this.problems.add(
        place,
        'an earlier row has the same username; if their domains differ, set realm to the one that counts',
      );
    return { table: this.#table, problems: this.problems, warnings: this.#warnings };
  }
}

/** The account in a row, or what is wrong with it; undefined for a row that is blank. */
function accountIn(cellAt: (column: Column) => string): Account | string | undefined {
  const [name, limit] = [plainCell(cellAt('name')), plainCell(cellAt('maxCalls'))];
  const hashAt = (column: Column): string =>
    cellAt('password') === '' ? plainCell(cellAt(column)).toLowerCase() : '';
  const account: Account = {
    name: asBytes(name),
    password: asBytes(cellAt('password')),
    ha1: hashAt('ha1'),
    ha1b: hashAt('ha1b'),
    sha256: hashAt('sha256'),
    maxCalls: limit === '' ? undefined : parseInt(limit, 10),
  };
  if (name === '') return hasSecret(account) ? 'the row has no username' : undefined;
  if (!/^(?:\d{1,9}(?:[.,]0{1,2})?)?$/.test(limit))
    return 'maxCalls must be a whole number, or empty for no limit';
  return problemOf(account) ?? account;
}

function hasSecret({ ha1, password, sha256 }: Account): boolean {
  return ha1 + password + sha256 !== '';
}

function problemOf({ ha1, ha1b, name, password, sha256 }: Account): string | undefined {
  for (const [column, cell] of [
    ['username', name],
    ['password', password],
  ] as const) {
    if (ROUNDED.test(cell))
      return `a spreadsheet has rounded the ${column} as a number: format the column as text, and enter it again`;
    if (cell.length > MAX_CELL_LENGTH || /[^ -~\x80-\xff]/.test(cell))
      return `the ${column} must be one line of at most ${MAX_CELL_LENGTH} bytes`;
  }
  if (![ha1, ha1b].every((each) => /^(?:[\da-f]{32})?$/.test(each)))
    return 'ha1 must be 32 hexadecimal digits';
  return /^(?:[\da-f]{64})?$/.test(sha256) ? undefined : 'ha1_sha256 must be 64 hexadecimal digits';
}
