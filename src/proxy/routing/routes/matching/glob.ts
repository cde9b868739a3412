import type { IndexKey, Field } from './index-key.ts';

/**
 * The longest key inside a value. Finding such keys takes one look-up for each position and length, so lengths must
 * be few.
 */
const MAX_INSIDE = 16;

/** A text in which each asterisk stands for any text. */
export class Glob {
  readonly #first: string;
  readonly #middle: readonly string[];
  /** Undefined without an asterisk. */
  readonly #last: string | undefined;

  /** Takes the pieces between the asterisks. */
  constructor([first = '', ...others]: readonly string[]) {
    this.#first = first;
    this.#last = others.pop();
    this.#middle = others;
  }

  /** The number of characters before the first asterisk; Infinity without one. */
  get fixedLength(): number {
    return this.#last === undefined ? Infinity : this.#first.length;
  }

  /** Each piece is matched where it first occurs, so that the text is read only once. */
  matches(text: string): boolean {
    if (this.#last === undefined) return text === this.#first;
    if (!text.startsWith(this.#first) || !text.endsWith(this.#last)) return false;
    let at = this.#first.length;
    for (const piece of this.#middle) {
      const found = text.indexOf(piece, at);
      if (found < 0) return false;
      at = found + piece.length;
    }
    return at <= text.length - this.#last.length;
  }

  /** The keys that a value of this field must have to match the glob. */
  keysIn(field: Field): IndexKey[] {
    const keys: IndexKey[] = [
      { field, place: 'start', text: this.#first },
      { field, place: 'end', text: this.#last ?? '' },
    ];
    for (const piece of this.#middle)
      for (const text of new Set([piece.slice(0, MAX_INSIDE), piece.slice(-MAX_INSIDE)]))
        keys.push({ field, place: 'inside', text });
    return keys.filter(({ text }) => text !== '');
  }
}
