import { dialledNumber } from '../../../../common/phone-number.ts';
import {
  parseRequestUriPattern,
  withoutSeparators,
  withStarKeys,
} from '../../../../common/request-uri-pattern.ts';
import { unescaped } from '../../../../dialog/addresses/uri-number.ts';
import { MAX_FIXED } from '../../../../numbers/spellings.ts';
import type { Called } from './called.ts';
import type { IndexKey, Field } from './index-key.ts';
import { Glob } from './glob.ts';

/** The fields of a request with these parts of a URI. */
export type UriFields = Readonly<Record<'address' | 'user' | 'host', Field>>;

/** Compares Request-URIs with the pattern in a `match.requestUri`. */
export class RequestUriMatch {
  readonly #scheme: string;
  /** The pattern as a whole. Without an `@`, it also matches a host, or reaches across the `@` with an asterisk. */
  readonly #address: Glob;
  readonly #user: Glob;
  readonly #host: Glob;
  readonly #port: Glob;
  readonly #hasHost: boolean;
  /** Nothing precedes the `@`. */
  readonly #isForAnyone: boolean;

  constructor(text: string) {
    const { host, port = '*', scheme, user } = parseRequestUriPattern(text);
    const whole = host === undefined ? user : withStarKeys(text);
    const number = scheme === 'tel' ? dialledNumber(user) : withoutSeparators(user);
    this.#scheme = scheme;
    this.#address = new Glob(whole.toLowerCase().split('*'));
    this.#user = new Glob(number.split('*').map((piece) => unescaped(Buffer.from(piece).toString('latin1'))));
    this.#host = new Glob((host ?? '*').split('*'));
    this.#port = new Glob(port.split('*'));
    this.#hasHost = host !== undefined;
    this.#isForAnyone = user === '';
  }

  /** How many characters of the user are fixed, which decides what spellings a block with this pattern is about. */
  get fixed(): number {
    return Math.min(this.#user.fixedLength, MAX_FIXED);
  }

  matches(called: Called): boolean {
    if (this.#scheme !== '' && this.#scheme !== called.scheme) return false;
    if (this.#address.matches(called.address)) return true;
    if (called.scheme === 'urn' && this.#scheme !== 'urn') return false;
    return this.#host.matches(called.host) && this.#port.matches(called.port) && this.#matchesUser(called);
  }

  /** The keys of both ways in which a URI can match. */
  keySetsIn({ address, host, user }: UriFields): IndexKey[][] {
    return [this.#address.keysIn(address), [...this.#user.keysIn(user), ...this.#host.keysIn(host)]];
  }

  #matchesUser({ isRegister, users }: Called): boolean {
    if (this.#isForAnyone) return this.#hasHost;
    if (users.length === 0) return isRegister && this.#user.matches('');
    return users.some((user) => this.#user.matches(user));
  }
}
