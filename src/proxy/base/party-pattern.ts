import {
  containsNumber,
  isPublicNumber,
  isSameNumber,
  parsePhoneNumber,
  type PhoneNumber,
} from '../../common/phone-number.ts';

/** The user part of a SIP URI or the number of a tel URI, if it looks like a number, and the host. */
const NUMBER_IN_URI =
  /\b(?:sips?|tel):((?:\+|%2B)?[\d\-.() ]{1,64})(?:;[^@>\s,]{0,256})?(?:@(\[[\da-f:.]+\]|[\w.-]+)|(?=[>\s,]|$))/gi;

/** How much of a number a pattern has to name in another spelling: a search takes a part, an action needs all of it. */
export type NumberExtent = 'part' | 'whole';

interface NumberAtHost {
  readonly number: PhoneNumber;
  /** In lower case; '' for none. */
  readonly host: string;
}

/** What a user types to find a caller, callee or phone: any text of its address, or its number in any spelling. */
export class PartyPattern {
  /** As text, and as its bytes: SIP messages are read as Latin-1. */
  readonly #texts: readonly string[];
  readonly #wanted: NumberAtHost | undefined;
  readonly #extent: NumberExtent;

  constructor(text: string, extent: NumberExtent = 'part') {
    this.#texts = [...new Set([text, Buffer.from(text).toString('latin1')])];
    this.#wanted = typedNumber(text.trim());
    this.#extent = extent;
  }

  /** `value` is a URI, or a header value with one or more addresses. */
  matches(value: string): boolean {
    if (this.#texts.some((text) => value.includes(text))) return true;
    const wanted = this.#wanted;
    return wanted !== undefined && numbersIn(value).some((found) => this.#names(wanted, found));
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
  const number = parsePhoneNumber(text);
  return number ? { number, host: '' } : (numbersIn(text)[0] ?? numbersIn(`sip:${text}`)[0]);
}

function numbersIn(value: string): NumberAtHost[] {
  return [...value.matchAll(NUMBER_IN_URI)].flatMap(([, user = '', host = '']) => {
    const number = parsePhoneNumber(user.replace(/^%2B/i, '+'));
    return number ? [{ number, host: host.toLowerCase() }] : [];
  });
}
