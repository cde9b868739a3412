import { H, headerId, headerName, type HeaderId } from './header-names.ts';
import { headerValue } from './header-table.ts';
import type { SipMessage } from './message.ts';
import { withLines } from './with-lines.ts';

/** Headers without which a message cannot be relayed or answered. */
const NEEDED: ReadonlySet<HeaderId> = new Set([
  H.Via,
  H.From,
  H.To,
  H.CallId,
  H.CSeq,
  H.Contact,
  H.MaxForwards,
  H.Route,
  H.RecordRoute,
  H.ContentLength,
  H.ContentType,
  H.ContentEncoding,
]);

/** Removes header fields by their names. A name with an asterisk at its end stands for all that begin like it. */
export class HeaderFilter {
  readonly #ids: ReadonlySet<HeaderId>;
  /** The names and name prefixes to remove, in lower case. They are used for headers that have no id. */
  readonly #names: ReadonlySet<string>;
  readonly #starts: readonly string[];

  constructor(patterns: readonly string[]) {
    const lower = patterns.map((pattern) => pattern.toLowerCase());
    this.#starts = lower.filter((name) => name.endsWith('*')).map((name) => name.slice(0, -1));
    this.#names = new Set(lower);
    const known = Object.values(H).filter((id) => id > H.Malformed && !NEEDED.has(id));
    const named = new Set(patterns.map(headerId));
    this.#ids = new Set(known.filter((id) => named.has(id) || this.#matches(headerName(id))));
  }

  /** The message without the header fields that the filter matches; the same object if it matches none. */
  apply(message: SipMessage): SipMessage {
    const { headers } = message;
    const changed = headers.ids.map((id, line) => (this.#removes(id, message, line) ? '' : undefined));
    return withLines(message, changed);
  }

  /** Whether the filter removes the header with this id. */
  has(header: HeaderId): boolean {
    return this.#ids.has(header);
  }

  /** The names and values of the header fields in a message that the filter matches. */
  select(message: SipMessage): [name: string, value: string][] {
    const { headers, text } = message;
    return headers.ids.flatMap((id, line): [string, string][] =>
      this.#removes(id, message, line) ? [[message.lineName(line), headerValue(text, headers, line)]] : [],
    );
  }

  #removes(id: HeaderId, message: SipMessage, line: number): boolean {
    return id === H.Other ? this.#matches(message.lineName(line)) : this.#ids.has(id);
  }

  #matches(name: string): boolean {
    const lower = name.toLowerCase();
    return this.#names.has(lower) || this.#starts.some((start) => lower.startsWith(start));
  }
}
