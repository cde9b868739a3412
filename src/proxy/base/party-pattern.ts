import { isUtf8 } from 'node:buffer';
import {
  containsNumber,
  isPublicNumber,
  isSameNumber,
  parsePhoneNumber,
  type PhoneNumber,
} from '../../common/phone-number.ts';
import { maskSecrets, replaceIdentifiers } from '../../dialog/privacy/mask-secrets.ts';
import { masked, parseUri, splitList, uriOf } from '../../sip/index.ts';
import { ExactParty } from './exact-party.ts';

/**
 * How much of a party a pattern has to name. With `part`, any of its text in any case or the beginning of its number will do, and with `whole` any of
 * its text or all of its number. `exact` takes only all of its number or user, and all of its host if the pattern has one.
 */
export type MatchExtent = 'part' | 'whole' | 'exact';

interface NumberAtHost {
  readonly number: PhoneNumber;
  /** In lower case; '' for none. */
  readonly host: string;
}

/** What a user types to find a caller, callee or phone: any text of its address, or its number in any spelling. */
export class PartyPattern {
  /** The folded pattern, or else the pattern as typed and as its UTF-8 bytes, because SIP messages are read as Latin-1. */
  readonly #texts: readonly string[];
  readonly #wanted: NumberAtHost | undefined;
  readonly #extent: MatchExtent;
  readonly #exact: ExactParty;

  constructor(text: string, extent: MatchExtent = 'part') {
    this.#texts =
      extent === 'part' ? [folded(text)] : [...new Set([text, Buffer.from(text).toString('latin1')])];
    this.#exact = new ExactParty(text);
    this.#wanted = typedNumber(text);
    this.#extent = extent;
  }

  /** `value` is a number, a URI, or a header value with one or more addresses. */
  matches(value: string): boolean {
    if (this.#extent === 'exact') return this.#exact.isIn(value);
    // Secrets must not match, or a user could guess a tag or a token by searching, character by character.
    if (this.#isIn(value) && this.#isIn(withoutSecrets(value))) return true;
    const wanted = this.#wanted;
    if (wanted === undefined) return this.#extent === 'whole' && this.#exact.isIn(value);
    return numbersIn(value).some((found) => this.#names(wanted, found));
  }

  #isIn(value: string): boolean {
    const searched = this.#extent === 'part' ? folded(value) : value;
    return this.#texts.some((text) => searched.includes(text));
  }

  #names(wanted: NumberAtHost, { host, number }: NumberAtHost): boolean {
    const isAtHost = wanted.host === '' || wanted.host === host;
    if (this.#extent === 'whole') return isAtHost && isSameNumber(number, wanted.number);
    if (wanted.host === '') return containsNumber(number, wanted.number);
    // A public number is the same at every host; an extension is not.
    return (isAtHost || isPublicNumber(number)) && isSameNumber(number, wanted.number);
  }
}

/** The number in what a user has typed: by itself, with a host, or in a URI or an address. */
export function typedNumber(text: string): NumberAtHost | undefined {
  const joined = text.replaceAll(' ', '');
  return numberIn(joined) ?? (joined.includes('@') ? numberIn(`sip:${joined}`) : undefined);
}

/** A text in lower case, with its escapes (RFC 3261 §19.1.2) and its bytes of UTF-8 decoded. */
function folded(text: string): string {
  return text
    .replace(/%([\da-f]{2})/gi, (_escape, hex: string) => String.fromCharCode(parseInt(hex, 16)))
    .replace(/[\x80-\xff]+/g, (run) => {
      const bytes = Buffer.from(run, 'latin1');
      return isUtf8(bytes) ? bytes.toString() : run;
    })
    .toLowerCase();
}

function withoutSecrets(value: string): string {
  return replaceIdentifiers(maskSecrets(value), masked);
}

function numbersIn(value: string): NumberAtHost[] {
  return splitList(value).flatMap((address) => numberIn(address) ?? []);
}

function numberIn(address: string): NumberAtHost | undefined {
  const { host = '', user = address } = parseUri(uriOf(address)) ?? {};
  // A number may have parameters, such as `;npdi` (RFC 3261 §19.1.6).
  const [digits = ''] = user.split(';', 1);
  const number = parsePhoneNumber(digits.replace(/^%2B/i, '+'));
  return number && { number, host: host.toLowerCase() };
}
