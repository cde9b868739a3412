import { plainCell } from '../../../numbers/number-cell.ts';
import { asBytes, type Account } from '../../base/accounts/accounts.ts';
import type { Column } from './account-columns.ts';

const MAX_CELL_LENGTH = 128;

/** What a spreadsheet makes of a long number. */
const ROUNDED = /^\d(?:[.,]\d+)?E\+\d\d$/;

/** The account in a row, or what is wrong with it; undefined for a row that is blank. */
export function accountIn(cellAt: (column: Column) => string): Account | string | undefined {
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

/** Whether an account has a password in some form. */
export function hasSecret({ ha1, password, sha256 }: Account): boolean {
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
