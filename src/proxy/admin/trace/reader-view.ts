import { maskTokens, replaceIdentifiers } from '../../../dialog/mask-secrets.ts';
import { masked, maskEncoded } from '../../../sip/index.ts';
import type { TokenKeys } from '../../base/keys.ts';

/** A shorter value can be guessed anyway, and its stand-in would often equal another one. */
const MIN_LENGTH = 4;
/** Each costs a hash. Further values in one text are only masked. */
const MAX_STAND_INS = 100;

/**
 * What a client that may not end calls sees of SIP. A token lets anyone send requests into a call, a branch cancel or answer an INVITE, and
 * the tags replace a call. So tokens are masked, and the others get stand-ins, by which messages can still be matched.
 */
export class ReaderView {
  readonly #tokens: TokenKeys;

  constructor(tokens: TokenKeys) {
    this.#tokens = tokens;
  }

  /** A message, or a text that quotes one. The length stays. */
  text(text: string): string {
    let count = 0;
    return replaceIdentifiers(maskEncoded(maskTokens(text)), (value) =>
      count++ < MAX_STAND_INS ? this.standIn(value) : masked(value),
    );
  }

  /** It is the same on all pods, and begins with an x. */
  standIn(value: string): string {
    if (value.length < MIN_LENGTH) return value;
    return `x${this.#tokens.digestOf(value)}`.padEnd(value.length, 'x').slice(0, value.length);
  }
}
