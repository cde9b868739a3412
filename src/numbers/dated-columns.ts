/** In a name without its separators. */
const NAME =
  /date|datum|effectiv|expir|valid|g[uü]e?ltig|activation|since$|until|timerec|^(?:start|end|from|to)(?:time|day|s?at|s?on)$|status|^state$/;
/** In a rate deck, these names mean the same. */
const NAME_IN_DECK =
  /^(?:start|begin|end|stop|from|to|eff|exp|action|change.*|(?:rate|code|prefix|route)state)$/;
const DATE =
  /^(?:\d{4}([./-])\d\d?\1\d\d?|\d\d?([./ -])(?:\d\d?|[a-z]{3,9})\2(?:\d\d){1,2}|[a-z]{3,9} \d\d?, \d{4})(?:[ T].*)?$/i;
const STATE =
  /^(?:(?:in)?active|(?:en|dis)abled|barred|blocked|closed|deleted|expired|pending|removed|suspended)$/i;
const MAX_CELL_LENGTH = 40;
/** Further ones are not looked at. */
const MAX_COLUMNS = 32;

/** Finds the columns of a file that say when a row applies, or whether it does, and that are not obeyed. */
export class DatedColumns {
  /** The positions of those that their names give away. */
  readonly named: readonly number[];
  /** The columns of a rate deck whose cells may still do so. */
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

  /** The positions of the further ones that have their first date or state in this row. */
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
