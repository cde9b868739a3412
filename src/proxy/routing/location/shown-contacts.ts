import { tokenOfUri } from '../../../dialog/addresses/token.ts';
import {
  H,
  isSameDestination,
  isSameUri,
  uriOf,
  withParam,
  withUri,
  type SipMessage,
} from '../../../sip/index.ts';
import type { Binding } from './binding.ts';
import { listedForPhone } from './listed-contact.ts';
import { expiresIn, isSameBinding, nameOf, type RegisteredContact } from './registered-contact.ts';

/** Stands for a Contact that the response does not list. The response's Expires header then applies. */
const NOT_LISTED = '';

/** What a registrar has granted to one Contact of a REGISTER. */
export interface Grant {
  readonly contact: RegisteredContact;
  /** The Contact value of the response that stands for it. */
  readonly listed: string | undefined;
  /** The lifetime at the registrar, and the one that the phone is told, in seconds. */
  readonly granted: number;
  readonly seconds: number;
}

/** Reads the lifetime of a Contact with the token `id` from a 2xx (RFC 3261 §10.2.4). `longest`: the seconds of `registrations.expires`. */
export function grantOf(
  contact: RegisteredContact,
  id: string,
  success: SipMessage,
  longest: number | undefined,
): Grant {
  if (contact.seconds === 0) return { contact, listed: undefined, granted: 0, seconds: 0 };
  const all = success.list(H.Contact);
  const listed = listedForPhone(all, contact.value, id);
  // If the phone is not listed, it may take any Contact for its own, so its binding gets the longest of their lifetimes.
  const possible = listed === undefined ? [NOT_LISTED, ...all] : [listed];
  const granted = possible.reduce(
    (most, each) => Math.max(most, expiresIn(each, success) ?? contact.seconds),
    0,
  );
  const canTell = listed !== undefined || (all.length === 0 && success.has(H.Expires));
  const seconds = canTell && longest !== undefined ? Math.min(granted, contact.seconds, longest) : granted;
  return { contact, listed, granted, seconds };
}

/**
 * The Contact values of a 2xx as the phone has to see them: with the URIs that phones have registered instead of tokens, and with the
 * lifetimes that the pods keep. `bindings`: those of the account.
 */
export function shownContacts(
  success: SipMessage,
  grants: readonly Grant[],
  bindings: readonly Binding[],
  longest = Infinity,
): string[] {
  return success.list(H.Contact).map((listed) => {
    const lasting = (uri: string, seconds: number): string => {
      const shown = isSameUri(uriOf(listed), uri) ? listed : withUri(listed, uri);
      const isShorter = seconds < (expiresIn(listed, success) ?? seconds + 1);
      return isShorter ? withParam(shown, 'expires', String(seconds)) : shown;
    };
    const own = grants.find((each) => each.listed === listed);
    if (own) return lasting(own.contact.contact, own.seconds < own.granted ? own.seconds : Infinity);
    const name = nameOf(listed);
    const ofToken = bindings.find(({ id }) => id === tokenOfUri(name.contact)?.id);
    if (ofToken) return lasting(ofToken.contact, longest);
    // Some phones take the first Contact with their address for their own, whatever its instance and flow.
    const isOwnAddress = grants.some(({ contact }) => isSameDestination(contact.contact, name.contact));
    const isKept = isOwnAddress || bindings.some((each) => isSameBinding(each, name));
    return isKept ? lasting(name.contact, longest) : listed;
  });
}
