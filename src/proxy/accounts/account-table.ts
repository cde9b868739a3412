import { openCsv, nameOf, type CsvFile, type CsvSink } from '../../numbers/csv-file.ts';
import { plainCell } from '../../numbers/number-cell.ts';
import type { TableFile } from '../../numbers/read-table.ts';
import { quoted, TableProblems, type Place } from '../../numbers/table-problems.ts';
import { AccountTable, type Account } from '../base/accounts.ts';
import { FORMAT, ignoredIn, type Column, type Columns } from './account-columns.ts';
import { accountIn, hasSecret, numbersIn } from './account-row.ts';
import { isStateColumn, stateIn } from './account-state.ts';

/** So many take about 60 MiB. */
const MAX_ACCOUNTS = 250_000;
const MAX_NUMBERS = 250_000;
const MAX_NAMED_COLUMNS = 20;

/** How MySQL and PostgreSQL export an empty cell. */
const NULL = /^(?:NULL|\\N)$/;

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
    else await rows.read(file.name, csv, problem);
  }
  return rows.finish();
}

class AccountRows {
  readonly problems = new TableProblems();
  readonly #warnings = new TableProblems();
  readonly #table = new AccountTable();
  readonly #realm: string;
  /** The names that have a row whose domain is the realm. Of a server's users with one name, that one counts. */
  readonly #inRealm = new Set<string>();
  readonly #duplicates = new Map<string, Place>();
  /** The columns of the current file that can disable an account, by their positions. */
  #states: readonly [number, string][] = [];
  #numbers = 0;

  constructor(realm: string) {
    this.#realm = realm.toLowerCase();
  }

  read(file: string, csv: CsvFile<Columns>, problem: CsvSink['problem']): Promise<void> {
    const ignored = ignoredIn(csv.names, csv.columns).slice(0, MAX_NAMED_COLUMNS).map(quoted);
    if (ignored.length > 0)
      this.#warnings.add({ file, line: csv.line }, `these columns are ignored: ${ignored.join(', ')}`);
    this.#states = [...csv.names.entries()].filter(([, name]) => isStateColumn(name));
    return csv.read({
      problem,
      hasEnough: () => this.problems.hasEnough,
      row: (cells, line) => {
        this.#add(cells, csv, { file, line });
      },
    });
  }

  #add(cells: readonly string[], { columns, names }: CsvFile<Columns>, place: Place): void {
    const cellAt = (column: Column): string => textAt(cells, columns(column));
    const isHeader = (['name', 'password', 'ha1'] as const).every(
      (each) => nameOf(cellAt(each)) === (names[columns(each)] ?? ''),
    );
    const isComment = columns('password') !== 0 && textAt(cells, 0).startsWith('#');
    if (isComment && !isHeader) this.#warnings.add(place, 'the row begins with #, and is skipped');
    if (isHeader || isComment) return;
    const hasMore = cells.slice(names.length).some((cell) => cell.trim() !== '');
    const account = hasMore
      ? 'the row has more cells than the header: put a password with a delimiter in quotation marks'
      : accountIn(cellAt);
    if (typeof account === 'string') this.problems.add(place, account);
    if (typeof account !== 'object') return;
    const whole = this.#withState(this.#withNumbers(account, cellAt('number'), place), cells, place);
    this.#enter(whole, plainCell(cellAt('domain')).toLowerCase() === this.#realm, place);
  }

  #withNumbers(account: Account, cell: string, place: Place): Account {
    if (cell === '') return account;
    const numbers = numbersIn(cell, (message) => {
      this.#warnings.add(place, message);
    });
    this.#numbers += numbers.length;
    if (this.#numbers <= MAX_NUMBERS) return { ...account, numbers };
    this.problems.add(place, `the table has more than ${MAX_NUMBERS} numbers`);
    return account;
  }

  /** Doubt about its state permits an account no call. */
  #withState(account: Account, cells: readonly string[], place: Place): Account {
    for (const [at, name] of this.#states) {
      const state = stateIn(textAt(cells, at), name);
      if (state === 'unclear')
        this.#warnings.add(
          place,
          `the column ${quoted(name)} says neither yes nor no, so the account is disabled`,
        );
      if (state !== 'enabled')
        return { ...account, password: '', ha1: '', ha1b: '', sha256: '', isDisabled: true };
    }
    if (!hasSecret(account)) this.#warnings.add(place, 'the account has no password, and cannot log in');
    return account;
  }

  #enter(account: Account, isInRealm: boolean, place: Place): void {
    const key = account.name.toLowerCase();
    if (this.#table.size === MAX_ACCOUNTS) {
      this.problems.add(place, `the table has more than ${MAX_ACCOUNTS} accounts`);
    } else if (this.#table.has(key) && this.#inRealm.has(key) === isInRealm) {
      this.#duplicates.set(key, place);
    } else if (!this.#inRealm.has(key)) {
      this.#enterNumbers(account, this.#table.get(key), place);
      this.#table.set(key, account);
      this.#duplicates.delete(key);
      if (isInRealm) this.#inRealm.add(key);
    }
  }

  /** `replaced`: the account of another domain whose place this one takes. An enabled account takes the numbers of a disabled one. */
  #enterNumbers(account: Account, replaced: Account | undefined, place: Place): void {
    const { byNumber } = this.#table;
    for (const number of replaced?.numbers ?? [])
      if (byNumber.get(number) === replaced) byNumber.delete(number);
    const numbers = account.numbers ?? [];
    const free = numbers.filter((number) => !byNumber.has(number) || byNumber.get(number)?.isDisabled);
    for (const number of free) byNumber.set(number, account);
    if (free.length < numbers.length && !account.isDisabled)
      this.#warnings.add(
        place,
        "an earlier row has one of these numbers, and gets its calls through account: '*'",
      );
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

function textAt(cells: readonly string[], position: number): string {
  return (cells[position] ?? '').trim().replace(NULL, '');
}
