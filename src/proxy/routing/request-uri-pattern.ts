import { bracketed } from '../../common/host-port.ts';
import type { SipMessage } from '../../sip/index.ts';

/** What patterns see of a Request-URI, in lower case. It is read once for all routes. */
export interface Called {
  /** `user@host`; the host alone without a user, the number of a tel URI, and '' for other schemes. */
  readonly address: string;
}

/** Reads the Request-URI of a request for patterns. */
export function calledBy({ target }: SipMessage): Called {
  const user = target?.user.toLowerCase() ?? '';
  const host = bracketed(target?.host ?? '');
  return { address: user === '' || host === '' ? user + host : `${user}@${host}` };
}

/** The value of `match.requestUri`. */
export class RequestUriPattern {
  readonly #address: Glob;

  constructor(pattern: string) {
    this.#address = new Glob(pattern.toLowerCase());
  }

  matches({ address }: Called): boolean {
    return this.#address.matches(address);
  }
}

/** A text in which each asterisk stands for any text. */
class Glob {
  readonly #first: string;
  readonly #middle: readonly string[];
  /** Undefined without an asterisk. */
  readonly #last: string | undefined;

  constructor(pattern: string) {
    const [first = '', ...others] = pattern.split('*');
    this.#first = first;
    this.#last = others.pop();
    this.#middle = others;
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
}
