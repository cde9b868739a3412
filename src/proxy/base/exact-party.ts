import {
  isPublicNumber,
  isSameNumber,
  parsePhoneNumber,
  type PhoneNumber,
} from '../../common/phone-number.ts';
import { parseUri, splitList, uriOf, uriParam } from '../../sip/index.ts';

/** A number of North America, which is written as often without its 1 as with it. */
const NANP_NUMBER = /^1\d{10}$/;

/** The parts of an address by which parties are compared. Missing parts are ''. */
interface Address {
  readonly user: string;
  readonly host: string;
  readonly number: PhoneNumber | undefined;
  /** The parameters `ext` and `isub`, which tell apart parties that have the same number (RFC 3966 §5.3). */
  readonly subaddress: string;
  readonly context: string;
}

/** One party as a user names it: by its whole number or user, with or without its host. Display names do not count. */
export class ExactParty {
  readonly #typed: Address;

  constructor(text: string) {
    this.#typed = addressIn(text.trim());
  }

  /** Whether `value` names this party. It is a user, USER@HOST, a URI, or a header value with one or more addresses. */
  isIn(value: string): boolean {
    // A value without a URI is not split at commas, because a comma in a number is a dialling pause.
    const addresses = value.includes(':') ? splitList(value) : [value];
    return addresses.some((address) => this.#is(addressIn(address)));
  }

  #is(found: Address): boolean {
    const { host, user } = this.#typed;
    if (found.user === '') return found.host !== '' && (user + host).toLowerCase() === found.host;
    if (host !== '' && host !== found.host) return false;
    return this.#typed.number ? hasSameNumber(this.#typed, found) : user === found.user;
  }
}

function hasSameNumber({ context, number, subaddress }: Address, found: Address): boolean {
  if (!number || !found.number || subaddress !== found.subaddress) return false;
  if (context !== '' && context !== found.context && !isPublicNumber(number)) return false;
  return (
    isSameNumber(number, found.number) && !isEndOf(number, found.number) && !isEndOf(found.number, number)
  );
}

/**
 * Whether the first number is only the tail of the second, which is no exact match: without a trunk prefix, nothing shows
 * that the missing digits are a country code, and not an area code.
 */
function isEndOf({ plain }: PhoneNumber, { international }: PhoneNumber): boolean {
  if (plain.startsWith('0') || international === plain || !international.endsWith(plain)) return false;
  return !(international === `1${plain}` && NANP_NUMBER.test(international));
}

function addressIn(text: string): Address {
  const uri = parseUri(text) ? text : uriOf(text);
  const { host, user } = parseUri(uri) ?? withoutScheme(text);
  // In a SIP URI, the parameters of a number are part of the user (RFC 3261 §19.1.6).
  const parameter = (name: string): string => uriParam(`tel:${user}`, name) ?? uriParam(uri, name) ?? '';
  return {
    user,
    host: host.toLowerCase(),
    number: parsePhoneNumber(user.split(';', 1)[0] ?? ''),
    subaddress: parameter('ext') + parameter('isub'),
    context: parameter('phone-context').toLowerCase(),
  };
}

function withoutScheme(text: string): Pick<Address, 'host' | 'user'> {
  const at = text.lastIndexOf('@');
  const host = at < 0 ? undefined : parseUri(`sip:${text.slice(at + 1)}`)?.host;
  return host === undefined ? { user: text, host: '' } : { user: text.slice(0, at), host };
}
