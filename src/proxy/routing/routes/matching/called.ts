import { bracketed } from '../../../../common/host-port.ts';
import type { Dialing } from '../../../../common/phone-number.ts';
import {
  globalNumberIn,
  numberIn,
  unescaped,
  type UserOfUri,
} from '../../../../dialog/addresses/uri-number.ts';
import { allSpellings } from '../../../../numbers/spellings.ts';
import { uriPort, type SipMessage } from '../../../../sip/index.ts';
import { e164In } from './request-numbers.ts';

/** What patterns see of a Request-URI, in lower case. It is read once for all routes. */
export interface Called {
  readonly scheme: string;
  /** `user@host` with its escapes; the host alone without a user, the number of a tel URI, and '' for other schemes. */
  readonly address: string;
  /** The user part without escapes, and the plain forms of a number in it; all after `urn:`. Empty without a user. */
  readonly users: readonly string[];
  /** `host` and `port` are '' unless this is a SIP or SIPS URI. */
  readonly host: string;
  readonly port: string;
  /** Whether the request is a REGISTER, whose Request-URI names only a domain (RFC 3261 §10.2). */
  readonly isRegister: boolean;
}

/** Reads the Request-URI of a request for patterns, or another URI in its place. */
export function calledBy(
  { method, requestUri, target }: Pick<SipMessage, 'method' | 'requestUri' | 'target'>,
  dialing?: Dialing,
): Called {
  const isRegister = method === 'REGISTER';
  if (target === undefined) {
    const [scheme = '', ...name] = requestUri.toLowerCase().split(':');
    return { scheme, address: '', users: [name.join(':')], host: '', port: '', isRegister };
  }
  const uri = { scheme: target.scheme, text: target.text, user: target.user.toLowerCase() };
  const user = (uri.scheme === 'tel' ? numberIn(uri) : undefined) ?? uri.user;
  const host = bracketed(target.host);
  return {
    scheme: target.scheme,
    address: user === '' || host === '' ? user + host : `${user}@${host}`,
    users: user === '' ? [] : spellingsOf(user, uri, dialing),
    host,
    port: host === '' ? '' : String(uriPort(target)),
    isRegister,
  };
}

/** A URI as the pattern of a block sees it, which has `fixed` characters before its wildcard: in all spellings of its number. */
export function forBlock(called: Called, dialing: Dialing | undefined, fixed: number): Called {
  const others = allSpellings(called.users, dialing).filter((each) => each.fixed <= fixed);
  return { ...called, users: [...new Set([...called.users, ...others.map(({ user }) => user)])] };
}

function spellingsOf(user: string, uri: UserOfUri, dialing: Dialing | undefined): string[] {
  const [number, global] = [numberIn(uri), globalNumberIn(uri)];
  const e164 = dialing && e164In(uri, dialing);
  if (number === user && global === undefined) return e164 === undefined ? [user] : [user, e164];
  return [...new Set([unescaped(user), number, global, e164])].filter((each) => each !== undefined);
}
