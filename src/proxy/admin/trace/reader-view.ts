import { maskTokens, replaceIdentifiers } from '../../../dialog/privacy/mask-secrets.ts';
import { masked, maskEncoded } from '../../../sip/index.ts';
import type { TokenKeys } from '../../base/keys.ts';

/**
 * The shortest value that gets a stand-in. A shorter one can be guessed anyway, and its stand-in would often equal
 * another one.
 */
const MIN_LENGTH = 4;
/** The most stand-ins in one text, since each costs a hash. Further values are only masked. */
const MAX_STAND_INS = 100;

/**
 * Hides identifiers in SIP from a client that may not end calls. With a token, anyone can send requests into a call;
 * with a branch, cancel or answer an INVITE; and with the tags, replace a call. So tokens are masked, and branches and
 * tags get stand-ins, by which messages can still be matched.
 */
export class ReaderView {
  readonly #tokens: TokenKeys;

  constructor(tokens: TokenKeys) {
    this.#tokens = tokens;
  }

  /** Hides the identifiers in a message, or in a text that quotes one. The length does not change. */
  text(text: string): string {
    let count = 0;
    return replaceIdentifiers(maskEncoded(maskTokens(text)), (value) =>
      count++ < MAX_STAND_INS ? this.standIn(value) : masked(value),
    );
  }

  /** The stand-in for a tag or branch. It is the same on all pods, and begins with an x. */
  standIn(value: string): string {
    if (value.length < MIN_LENGTH) return value;
    return `x${this.#tokens.digestOf(value)}`.padEnd(value.length, 'x').slice(0, value.length);
  }
}
