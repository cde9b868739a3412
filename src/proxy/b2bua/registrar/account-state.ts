import { nameOf, plainName } from '../../../numbers/csv-file.ts';

/** Columns in which a yes opens an account, and those in which it closes one. Each may begin with `is`. */
const OPENING = /^(?:is)?(?:enabled?|active|status)$/;
const CLOSING = /^(?:is)?(?:disabled?|inactive|blocked|barred|locked|suspended|deleted)$/;

const YES = /^(?:y|yes|t|true|on|x|1(?:[.,]0+)?)$/;
const NO = /^(?:n|no|f|false|off|0(?:[.,]0+)?)$/;
const OPEN = /^(?:enabled|active|open|ok)$/;
const CLOSED =
  /^(?:disabled|inactive|blocked|barred|locked|suspended|deleted|closed|expired|cancell?ed|terminated)$/;

/** Whether a column says that an account is enabled or disabled. */
export function isStateColumn(name: string): boolean {
  return OPENING.test(plainName(name)) || CLOSING.test(plainName(name));
}

/** What a cell in such a column says. An empty one under `enabled` is unclear, since it may be a box without its tick. */
export function stateIn(cell: string, column: string): 'enabled' | 'disabled' | 'unclear' {
  const word = nameOf(cell);
  const isClosing = CLOSING.test(plainName(column));
  if (word === '') return isClosing || column === 'status' ? 'enabled' : 'unclear';
  if (OPEN.test(word)) return 'enabled';
  if (CLOSED.test(word)) return 'disabled';
  if (!YES.test(word) && !NO.test(word)) return 'unclear';
  return YES.test(word) === isClosing ? 'disabled' : 'enabled';
}
