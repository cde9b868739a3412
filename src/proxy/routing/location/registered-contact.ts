import {
  flat,
  H,
  headerParam,
  isSameUri,
  parseDeltaSeconds,
  uriOf,
  type SipMessage,
} from '../../../sip/index.ts';
import { quote } from '../../../sip/quoted-string.ts';

/** The Contact that stands for all phones of an address of record. */
export const ALL_PHONES = '*';

/** How long a registration lasts if neither side says so, in seconds (RFC 3261 §10.2.1.1). */
const DEFAULT_EXPIRES_SECONDS = 3600;

/** What tells the phones of one address of record apart. */
export interface PhoneName {
  /** Its instance and flow (RFC 5626 §4.1), or else the same as `contact`. */
  phone: string;
  /** URI in the phone's Contact, as registered. */
  contact: string;
}

/** One Contact value of a REGISTER. */
export interface RegisteredContact extends PhoneName {
  /** As the phone wrote it. */
  value: string;
  /** The lifetime that the phone asks for; 0 for a removal (RFC 3261 §10.2.2). */
  seconds: number;
}

/** All Contact values of a REGISTER; a query has none (RFC 3261 §10.2.3). */
export function registeredContacts(register: SipMessage): RegisteredContact[] {
  return register.list(H.Contact).map((value) => ({
    ...nameOf(value),
    value,
    seconds: value === ALL_PHONES ? 0 : (expiresIn(value, register) ?? DEFAULT_EXPIRES_SECONDS),
  }));
}

/** The phone that a Contact value stands for. */
export function nameOf(value: string): PhoneName {
  const contact = flat(uriOf(value));
  const instance = headerParam(value, '+sip.instance');
  if (instance === undefined) return { phone: contact, contact };
  return { phone: flat(`${instance} ${headerParam(value, 'reg-id') ?? ''}`), contact };
}

/** The `+sip.instance` of a phone in lower case, which all its flows share; undefined if it has none. */
export function instanceOf({ contact, phone }: PhoneName): string | undefined {
  return phone === contact ? undefined : phone.slice(0, phone.lastIndexOf(' ')).toLowerCase();
}

/** The header parameters by which a Contact names its instance and flow. */
export function instanceParameters({ contact, phone }: PhoneName): string {
  if (phone === contact) return '';
  const at = phone.lastIndexOf(' ');
  const [instance, regId] = [phone.slice(0, at), phone.slice(at + 1)];
  return `;+sip.instance=${instance.startsWith('"') ? instance : quote(instance)}${regId && `;reg-id=${regId}`}`;
}

/** Whether two Contacts name one binding: by instance and flow (RFC 5626 §6), or else by equivalent URIs (RFC 3261 §10.3, step 7). */
export function isSameBinding(one: PhoneName, other: PhoneName): boolean {
  if (instanceOf(one) === undefined && instanceOf(other) === undefined)
    return isSameUri(one.contact, other.contact);
  return one.phone.toLowerCase() === other.phone.toLowerCase();
}

/** Seconds until a Contact expires, by itself or by its message; undefined if neither says so. */
export function expiresIn(contact: string, message: SipMessage): number | undefined {
  return parseDeltaSeconds(headerParam(contact, 'expires') ?? message.get(H.Expires) ?? '');
}
