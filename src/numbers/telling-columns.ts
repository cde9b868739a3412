// A column that is not read may still say where or when its row applies. Routing without it would be wrong, so such a
// column refuses its table, unless the config says to ignore it.

import { countryCodeOf } from '../common/phone-number.ts';
import { isUndecoded, NOT_UTF8 } from '../common/undecoded.ts';
import { plainName } from './csv-file.ts';
import { isPast } from './day-cell.ts';
import { readFlag, readState } from './state-cell.ts';
import type { Header } from './table-header.ts';
import { quoted } from './table-problems.ts';

/** Matches the names of columns with dates or states, after their separators are removed. */
const DATED =
  /date|datum|effectiv|expir|valid|g[uü]?e?ltig|activation|since$|until|timerec|^(?:start|end|from|to)(?:time|day|s?at|s?on)$|status|^state$/;
/** Further names that stand for dates or states, but only beside prefixes or rates. */
const DATED_IN_DECK =
  /^(?:start|begin|end|stop|from|to|eff|exp|action|change.*|(?:rate|code|prefix|route)state)$/;
const HISTORY = /update|modif|creat|edited|issued|published|ported|purchase|added|order(?:ed|date)|changedby/;
/** Matches the names of columns whose dates may end a row, so that past ones matter, too. */
const ENDING = /expir|valid|g[uü]?e?ltig|until|end|stop|^to|^exp|terminat|cancel|disconnect|deactiv|portout/;
const DATE =
  /^(?:\d{4}([./-])\d\d?\1\d\d?|\d\d?([./ -])(?:\d\d?|[a-z]{3,9})\2(?:\d\d){1,2}|[a-z]{3,9} \d\d?, \d{4})(?:[ T].*)?$/i;
const COUNTRY_CODES =
  /^(?:cc|country|(?:country|international|intl)(?:dial(?:l?ing)?|calling)?(?:code|prefix)e?s?|(?:calling|isd)code|(?:landes|l[äa]?e?nder)(?:vorwahl|kennzahl|code))$/;
const AREA_CODES =
  /^(?:(?:area|city|national(?:destination)?)(?:code|prefix)e?s?|ndc|npa|nxx|orts(?:vorwahl|netz\p{L}*))$/u;
const CODE = /^[\d\s+(),;/|-]+$/;
const MAX_CELL_LENGTH = 40;

const IGNORE = 'or list it in columns.ignore';

/** What a cell says that its row would lose, in words that follow the name of its column; undefined for nothing. */
type Test = (cell: string, number: string) => string | undefined;

/** Whether a column says when its rows were written. */
export function isHistory(name: string): boolean {
  return HISTORY.test(name);
}

/** Finds the unread columns of a file that change the meaning of its rows. */
export class TellingColumns {
  readonly #names: readonly string[];
  /** The test of each column that has not been reported. */
  readonly #tests: Map<number, Test>;

  /** `unread` has the positions of the columns that are not read. */
  constructor(names: readonly string[], header: Header, unread: readonly number[], hasRates: boolean) {
    this.#names = names;
    this.#tests = new Map(unread.map((at) => [at, testOf(plainName(names[at] ?? ''), at, header, hasRates)]));
  }

  /** The problems of the columns that this row of plain cells is the first to show. `number` is its number or prefix, with any country code of the config. That a row which `rejects` is blocked changes nothing. */
  problemsIn(cells: readonly string[], number: string, rejects: boolean): string[] {
    const problems: string[] = [];
    for (const [at, test] of this.#tests) {
      const cell = (cells[at] ?? '').slice(0, MAX_CELL_LENGTH);
      const why =
        cell === '' || (rejects && /^(?:block(?:ed)?|barred|gesperrt)$/i.test(cell))
          ? undefined
          : test(cell, number);
      if (why === undefined) continue;
      this.#tests.delete(at);
      const name = this.#names[at] ?? '';
      problems.push(
        `the column ${name === '' ? at + 1 : quoted(name)} ${isUndecoded(name) ? NOT_UTF8 : why}`,
      );
    }
    return problems;
  }
}

function testOf(name: string, at: number, header: Header, hasRates: boolean): Test {
  if (COUNTRY_CODES.test(name)) return lacksCode((digits, code) => digits.startsWith(countryCodeOf(code)));
  if (AREA_CODES.test(name)) return lacksCode((digits, code) => digits.includes(code));
  if (header.rival === at)
    return (cell) =>
      CODE.test(cell) ? 'has prefixes, too: name the right column in columns.prefix' : undefined;
  if (isHistory(name)) return () => undefined;
  return testOfTerms(name, header.meant.includes(at), { hasRates, isDeck: hasRates || header.hasPrefixes });
}

/** The test of a column that may have dates, states or, if it `isMeant` to route, further targets. */
function testOfTerms(
  name: string,
  isMeant: boolean,
  { hasRates, isDeck }: Record<'hasRates' | 'isDeck', boolean>,
): Test {
  const dated = `has dates or states, but is not read: name it in columns as firstDay, lastDay or state, ${IGNORE}`;
  const isDated = DATED.test(name) || (isDeck && DATED_IN_DECK.test(name));
  // Dates in a deck decide between the rates of one prefix, however long ago they are.
  if (isDated && hasRates) return () => dated;
  if (!hasRates && !isDated && isMeant)
    return () =>
      `is not read, since a row has one number and one target: give further targets rows with a priority, ${IGNORE}`;
  const restricts = (cell: string): boolean =>
    DATE.test(cell)
      ? hasRates || ((isDated || isDeck) && mayEndOrWait(cell, name))
      : isClosed(cell) || (isDated && (/\d/.test(cell) || readFlag(cell) === false));
  return (cell) => (restricts(cell) ? dated : undefined);
}

/** Whether a cell says that its row is out of use. */
export function isClosed(cell: string): boolean {
  return /^\p{L}+$/u.test(cell) && ['blocked', 'removed'].includes(readState(cell));
}

/** Whether a date in a column of this name may keep a row out of use, now or later. */
export function mayEndOrWait(cell: string, name: string): boolean {
  return ENDING.test(name.replace(/valid(?:from|since)/, '')) || !isPast(cell, Date.now());
}

/** The test of a column with codes, which only describes its rows if their numbers have these codes already. */
function lacksCode(hasCode: (digits: string, code: string) => boolean): Test {
  return (cell, number) => {
    const code = CODE.test(cell) ? /[1-9]\d*/.exec(cell)?.[0] : undefined;
    if (code === undefined || hasCode(number.replace(/\D/g, '').replace(/^00/, ''), code)) return undefined;
    return `has ${quoted(cell)}, which is not read, and which ${quoted(number)} lacks: write each number or prefix in full, ${IGNORE}`;
  };
}
