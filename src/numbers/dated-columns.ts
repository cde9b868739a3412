/** Matches the names of columns with dates or states, after their separators are removed. */
const NAME =
  /date|datum|effectiv|expir|valid|g[uü]e?ltig|activation|since$|until|timerec|^(?:start|end|from|to)(?:time|day|s?at|s?on)$|status|^state$/;
/** Further names that stand for dates or states, but only in a rate deck. */
const NAME_IN_DECK =
  /^(?:start|begin|end|stop|from|to|eff|exp|action|change.*|(?:rate|code|prefix|route)state)$/;
const DATE =
  /^(?:\d{4}([./-])\d\d?\1\d\d?|\d\d?([./ -])(?:\d\d?|[a-z]{3,9})\2(?:\d\d){1,2}|[a-z]{3,9} \d\d?, \d{4})(?:[ T].*)?$/i;
const STATE =
  /^(?:(?:in)?active|(?:en|dis)abled|barred|blocked|closed|deleted|expired|pending|removed|suspended)$/i;
const MAX_CELL_LENGTH = 40;
/** Only this many columns of a file are examined. */
const MAX_COLUMNS = 32;

/**
 * Finds the columns with dates or states that a table does not read, so that the user can be warned that they have no
 * effect.
 */
export class DatedColumns {
  /** The positions of the columns whose names show that they have dates or states. */
  readonly named: readonly number[];
  /** The other unread columns of a rate deck, whose cells may yet turn out to be dates or states. */
  readonly #open: Set<number>;

  /** `cells` are the names in the header, and `positions` those of the columns that are not read. */
  constructor(cells: readonly string[], hasPrefixes: boolean, positions: readonly number[]) {
    const names = cells.slice(0, MAX_COLUMNS).map((cell) => cell.replace(/[\s_.-]/g, ''));
    const isDeck = hasPrefixes || names.some((name) => /^(?:rate|price|cost|tariff)/.test(name));
    const unread = [...names.entries()].filter(([at]) => positions.includes(at));
    this.named = unread
      .filter(([, name]) => NAME.test(name) || (isDeck && NAME_IN_DECK.test(name)))
      .map(([at]) => at);
    this.#open = new Set(isDeck ? unread.map(([at]) => at).filter((at) => !this.named.includes(at)) : []);
  }

  /** The positions of the columns that have their first date or state in this row, and were not recognised by name. */
  shownBy(cells: readonly string[]): number[] {
    const found: number[] = [];
    for (const at of this.#open) {
      const cell = cells[at] ?? '';
      if (cell.length > MAX_CELL_LENGTH || !(DATE.test(cell) || STATE.test(cell.trimEnd()))) continue;
      this.#open.delete(at);
      found.push(at);
    }
    return found;
  }
}
