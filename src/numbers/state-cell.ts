import type { RowTerms } from './row-terms.ts';

/** What a cell says about its row. A `new` prefix belongs to a shorter prefix until its first day. */
export type CellState = RowTerms['state'] | 'new' | 'unknown';

/** Yes and no, also as spreadsheets write TRUE and FALSE in their languages. */
const YES =
  /^(?:yes|y|true|t|on|1(?:[.,]0+)?|x|ja|oui|s[ií]|wahr|vrai|verdadei?ro|vero|waar|sant|sand|prawda|истина)$/i;
const NO = /^(?:no|n|false|f|off|0(?:[.,]0+)?|nein|non|nee|falsch|faux|falso|onwaar|falskt?|fałsz|ложь)$/i;

/** Words that are dropped from a state, as in "Code blocked" and "Rate increase". */
const SUBJECT = /\b(?:code|prefix|destination|route|rate|price)\b/g;
const WORDS: readonly (readonly [CellState, RegExp])[] = [
  [
    'blocked',
    /^(?:block(?:ed)?|barred|locked|closed|disabled|inactive|suspended|gesperrt|(?:un|not)(?:available|supported))$/,
  ],
  ['removed', /^(?:deleted?|removed?|expired|cancell?ed|terminated|disconnected)$/],
  ['new', /^(?:new|neu|add(?:ed)?)$/],
  [
    'open',
    /^(?:open|active?|aktiv|enabled|available|valid|ok|current|existing|live|assigned|inuse|inservice|(?:un|not)blocked)?$/,
  ],
  [
    'open',
    /^(?:(?:pending)?(?:in|de)c(?:reased?)?|up|down|(?:un|not?)?change[ds]?|nc|same|none|updated?|modified)$/,
  ],
];
/** A state that is followed by its reason or date, as in "Blocked since May" and "Barred (fraud)". */
const EXPLAINED = /^(.+?)(?: (?:since|due to|because|by|seit|wegen) | ?[(:,]| [-–] )/;
const MAY_BLOCK =
  /\b(?:block(?:ed)?|barred|closed|disabled|inactive|suspended|gesperrt|deleted|removed|discontinued|(?:un|not )(?:available|supported|offered)|do not)\b/i;

/** States that neither open nor close a row. */
const IN_BETWEEN = /hold|pending|paused|reserved|porting|ported|spare|unassigned|quarantin/i;

/** Reads a plain cell as yes or no; undefined if it says neither. */
export function readFlag(cell: string): boolean | undefined {
  if (YES.test(cell)) return true;
  return NO.test(cell) ? false : undefined;
}

/** Reads a plain cell that is meant to have a state. */
export function readState(cell: string): CellState {
  const text = cell.toLowerCase().replaceAll('_', ' ');
  // "New rate" does not mark a new prefix: the prefix has had another rate before.
  if (/^new (?:rate|price)$/.test(text)) return 'open';
  const state = EXPLAINED.exec(text)?.[1];
  if (state !== undefined && readState(state) === 'blocked') return 'blocked';
  const word = text.replace(SUBJECT, '').replace(/[\s.=-]/g, '');
  return WORDS.find(([, words]) => words.test(word))?.[0] ?? 'unknown';
}

/** Reads the state in a comment. Text that is not understood counts as open, unless it speaks of a block. */
export function readComment(cell: string): CellState {
  const state = readState(cell);
  return state === 'unknown' && !mayBlock(cell) ? 'open' : state;
}

/** Whether a text may say that its row takes no calls. */
export function mayBlock(cell: string): boolean {
  return MAY_BLOCK.test(cell);
}

/** Reads a cell with yes or no as a state. `blocking` is the answer that blocks the row. */
export function readSwitch(cell: string, blocking: boolean): CellState {
  const flag = readFlag(cell);
  if (flag === undefined) return readState(cell);
  return flag === blocking ? 'blocked' : 'open';
}

/** Reads a cell in a column of states that is called `name`. Some columns with such a name have the amount or day of a change, which count as open. */
export function readStatus(cell: string, name: string): CellState {
  if (/change|date/.test(name) && (/^\P{L}*$/u.test(cell) || readFlag(cell) !== undefined)) return 'open';
  return readState(cell);
}

/** Whether a cell shows that a column `state` has the states of rows, and not those of a country. */
export function namesState(cell: string): boolean {
  if (cell === '' || /^(?!NO)[A-Z]{2}$/.test(cell)) return false;
  return readSwitch(cell, false) !== 'unknown' || mayBlock(cell) || IN_BETWEEN.test(cell);
}

/** The columns whose cells say whether a row is in use, each with its reader. */
export const STATE_READERS = {
  state: readStatus,
  blocked: (cell: string): CellState => readSwitch(cell, true),
  enabled: (cell: string): CellState => readSwitch(cell, false),
} as const;
