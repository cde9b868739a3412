// Builds a table of accounts from the rows of CSV files, and collects the problems and warnings of each row: duplicate
// names, numbers that two accounts share, disabled accounts, and cells that a spreadsheet has changed.

import { crc32 } from 'node:zlib';
import {
  isTotalRow,
  openCsv,
  nameOf,
  undecodedIn,
  type CsvFile,
  type CsvSink,
} from '../../../numbers/csv-file.ts';
import { plainCell } from '../../../numbers/number-cell.ts';
import type { TableFile } from '../../../numbers/read-table.ts';
import { quoted, TableProblems, type Place } from '../../../numbers/table-problems.ts';
import { numberKey } from '../../base/accounts/account-numbers.ts';
import { AccountTable, type Account } from '../../base/accounts/accounts.ts';
import {
  FORMAT,
  ignoredIn,
  mayHavePassword,
  usesOf,
  type Column,
  type Columns,
  type UsedColumn,
} from './account-columns.ts';
import { numbersIn } from './account-number-cell.ts';
import { accountIn, hasSecret } from './account-row.ts';
import { AccountStates } from './account-state.ts';

/** The limit on the number of accounts. That many take about 60 MiB. */
const MAX_ACCOUNTS = 250_000;
const MAX_NUMBERS = 250_000;
const MAX_NAMED_COLUMNS = 20;

/** What a spreadsheet makes of an extension, such as `1001.0` or `1,001`. */
const FORMATTED = /^\d+[.,]0+$|^\d{1,3}(?:[,' ]\d{3})+$|^\d{1,3}\.\d{3}$/;

/** The message about an empty file, which follows the file's name. */
export const NO_ACCOUNTS = 'has no accounts';

/** The passwords that the manual and the examples show. */
const PUBLIC_PASSWORDS: readonly string[] = ['a-long-random-password', 'another-long-password'];

/** How MySQL and PostgreSQL export an empty cell. */
const NULL = /^(?:NULL|\\N)$/;

/** How one file was read. */
export interface AccountFileSurvey {
  readonly name: string;
  readonly columns: readonly UsedColumn[];
  /** No row has a password, is disabled or is commented out, as after an export that has failed. */
  isEmpty: boolean;
  accounts: number;
  disabled: number;
  withNumbers: number;
  hasNationalNumbers: boolean;
  /** The first row with something in the column `number`. */
  example?: { readonly line: number; readonly numbers: readonly string[] };
}

/** The accounts of some files. No problem or warning quotes a cell, since that might be a password. */
export interface ReadAccounts {
  readonly table: AccountTable;
  readonly files: readonly AccountFileSurvey[];
  /** Whether the only problem is that all files are empty. */
  readonly isEmpty: boolean;
  /** Whether a file waits for free memory. */
  readonly isPostponed: boolean;
  readonly problems: TableProblems;
  readonly warnings: TableProblems;
}

/** Reads CSV files into one table of accounts. It yields to the event loop between steps. */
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
  return { ...rows.finish(), isPostponed: files.some((file) => 'isPostponed' in file) };
}

class AccountRows {
  readonly problems = new TableProblems();
  readonly #warnings = new TableProblems();
  readonly #table = new AccountTable();
  readonly #files: AccountFileSurvey[] = [];
  readonly #realm: string;
  /** The names that have a row whose domain is the realm. If several rows have one name, that row counts. */
  readonly #inRealm = new Set<string>();
  readonly #duplicates = new Map<string, Place>();
  /** The columns of the current file. */
  #columns: readonly UsedColumn[] = [];
  #states = new AccountStates([]);
  /** The positions of its unread columns, as long as they have not refused it. */
  #unread = new Set<number>();
  #firstUnclear: Place | undefined;
  /** The positions of the columns that are read in the current file. */
  #used: readonly number[] = [];
  #numbers = 0;

  constructor(realm: string) {
    this.#realm = realm.toLowerCase();
  }

  read(file: string, csv: CsvFile<Columns>, problem: CsvSink['problem']): Promise<void> {
    const { states, uses: columns } = usesOf(csv.names, csv.columns);
    const counts = { accounts: 0, disabled: 0, withNumbers: 0 };
    const survey = { name: file, columns, isEmpty: true, hasNationalNumbers: false, ...counts };
    this.#files.push(survey);
    this.#used = columns.flatMap(({ use }, at) => (use === 'unread' ? [] : at));
    const refusal = undecodedIn(csv.names, this.#used);
    if (refusal !== undefined) problem(csv.line, refusal);
    const ignored = ignoredIn(columns).slice(0, MAX_NAMED_COLUMNS).map(quoted);
    if (ignored.length > 0)
      this.#warnings.add({ file, line: csv.line }, `these columns are ignored: ${ignored.join(', ')}`);
    this.#columns = columns;
    this.#states = states;
    this.#unread = new Set(columns.flatMap(({ use }, at) => (use === 'unread' ? at : [])));
    return csv.read({
      problem,
      hasEnough: () => this.problems.hasEnough,
      row: (cells, line) => {
        this.#add(cells, csv, { file, line }, survey);
      },
    });
  }

  #add(
    cells: readonly string[],
    { columns, names }: CsvFile<Columns>,
    place: Place,
    survey: AccountFileSurvey,
  ): void {
    const cellAt = (column: Column): string => textAt(cells, columns(column));
    const isHeader = (['name', 'password', 'ha1'] as const).every(
      (each) => nameOf(cellAt(each)) === (names[columns(each)] ?? ''),
    );
    if (isHeader || this.#isSkipped(cells, columns, place, survey)) return;
    const hasMore = cells.slice(names.length).some((cell) => cell.trim() !== '');
    const account = hasMore
      ? 'the row has more cells than the header: put a password with a delimiter in quotation marks'
      : (undecodedIn(cells, this.#used) ?? accountIn(cellAt));
    if (typeof account === 'string') this.problems.add(place, account);
    if (typeof account !== 'object') return;
    this.#checkUnread(cells, cellAt('password'), place);
    const whole = this.#withState(this.#withNumbers(account, cellAt('number'), place, survey), cells, place);
    survey.accounts++;
    this.#table.checksum += crc32(JSON.stringify(whole));
    if (whole.isDisabled) survey.disabled++;
    if (whole.isDisabled || hasSecret(whole)) survey.isEmpty = false;
    this.#enter(whole, plainCell(cellAt('domain')).toLowerCase() === this.#realm, place);
  }

  /** Whether a row is a comment or a total, which is reported. */
  #isSkipped(cells: readonly string[], columns: Columns, place: Place, survey: AccountFileSurvey): boolean {
    const isComment = columns('password') !== 0 && textAt(cells, 0).startsWith('#');
    if (!isComment && !isTotalRow(cells.map(plainCell), this.#used)) return false;
    this.#warnings.add(
      place,
      `the row ${isComment ? 'begins with #' : 'looks like a total'}, and is skipped`,
    );
    if (isComment) survey.isEmpty &&= cells.slice(1).join('') === '';
    return true;
  }

  /** Refuses each unread column whose cell in this row could change who may call. */
  #checkUnread(cells: readonly string[], password: string, place: Place): void {
    for (const at of this.#unread) {
      const [name, cell] = [this.#columns[at]?.name ?? '', textAt(cells, at)];
      const isRival = cell !== '' && cell !== password && mayHavePassword(name);
      if (!isRival && !this.#states.restricts(plainCell(cell), at)) continue;
      this.#unread.delete(at);
      const why = isRival
        ? 'has a second password: remove the column that is not for SIP'
        : 'seems to restrict accounts, and cannot be obeyed: use enabled, maxCalls or a firewall instead, and remove it';
      this.problems.add(place, `the column ${name === '' ? at + 1 : quoted(name)} ${why}`);
    }
  }

  #withNumbers(account: Account, cell: string, place: Place, survey: AccountFileSurvey): Account {
    if (cell === '') return account;
    const numbers = numbersIn(cell, {
      refuse: (message) => {
        this.problems.add(place, message);
      },
      warn: (message) => {
        this.#warnings.add(place, message);
      },
    });
    survey.withNumbers++;
    survey.example ??= { line: place.line, numbers };
    survey.hasNationalNumbers ||= numbers.some((number) => /^0[1-9]/.test(number));
    this.#numbers += numbers.length;
    if (this.#numbers <= MAX_NUMBERS) return { ...account, numbers: numbers.map(numberKey) };
    this.problems.add(place, `the table has more than ${MAX_NUMBERS} numbers`);
    return account;
  }

  /** Disables an account if a state column says so or is unclear, or if its password is public: an account in doubt must make no call. */
  #withState(account: Account, cells: readonly string[], place: Place): Account {
    for (const at of this.#used) {
      const { name = '', use } = this.#columns[at] ?? {};
      const state = use === 'state' ? this.#states.stateIn(plainCell(textAt(cells, at)), at) : 'enabled';
      if (state === 'unclear') this.#firstUnclear ??= place;
      if (state === 'unclear')
        this.#warnings.add(
          place,
          `the column ${quoted(name)} says neither yes nor no, so the account is disabled`,
        );
      if (state !== 'enabled') return disabled(account);
    }
    if (PUBLIC_PASSWORDS.includes(account.password)) {
      this.#warnings.add(
        place,
        'the password is a public one from the examples, so the account is disabled: make your own with "openssl rand -hex 16"',
      );
      return disabled(account);
    }
    if (FORMATTED.test(account.name))
      this.#warnings.add(
        place,
        'a spreadsheet may have formatted the username as a number: format the column as text',
      );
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

  /**
   * Enters the numbers of an account. `replaced` is the account of another domain whose place this one takes. An
   * enabled account takes over the numbers of a disabled one.
   */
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

  finish(): Omit<ReadAccounts, 'isPostponed'> {
    for (const place of this.#duplicates.values())
      this.problems.add(
        place,
        'an earlier row has the same username; if their domains differ, set realm to the one that counts',
      );
    if (this.#firstUnclear && this.#files.every(({ accounts, disabled }) => accounts === disabled))
      this.problems.add(
        this.#firstUnclear,
        'a column of states says neither yes nor no, and no account would be enabled',
      );
    const empty = this.#files.filter(({ isEmpty }) => isEmpty);
    const isEmpty = this.problems.isEmpty && empty.length === this.#files.length;
    for (const { name } of empty)
      (isEmpty ? this.problems : this.#warnings).add({ file: name, line: 0 }, NO_ACCOUNTS);
    return {
      table: this.#table,
      files: this.#files,
      isEmpty,
      problems: this.problems,
      warnings: this.#warnings,
    };
  }
}

function disabled(account: Account): Account {
  return { ...account, password: '', ha1: '', ha1b: '', sha256: '', isDisabled: true };
}

function textAt(cells: readonly string[], position: number): string {
  return (cells[position] ?? '').trim().replace(NULL, '');
}
