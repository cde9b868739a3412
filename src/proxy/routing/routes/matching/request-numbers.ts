import { isEmergencyNumber } from '../../../../common/emergency-number.ts';
import type { Dialing } from '../../../../common/phone-number.ts';
import type { CallNumbers } from '../../../../dialog/record/record.ts';
import {
  globalNumberIn,
  numberIn,
  unescaped,
  type UserOfUri,
} from '../../../../dialog/addresses/uri-number.ts';
import { e164Of } from '../../../../numbers/dialing.ts';
import { dialledIn } from '../../../../numbers/number-keys.ts';
import type { UserField } from '../../../../schema/config/proxy-config.ts';
import { flat, H, parseUri, uriOf, type SipMessage, type SipUri } from '../../../../sip/index.ts';

/** The most characters of a user part that the record of a call keeps. */
const MAX_USER = 64;

/** An emergency number ends within so many characters of its URI, also with escapes. */
const MAX_EMERGENCY_END = 36;

const HEADERS = {
  AssertedIdentity: H.PAssertedIdentity,
  PreferredIdentity: H.PPreferredIdentity,
  RemotePartyId: H.RemotePartyId,
  Diversion: H.Diversion,
} as const;

/** The URI in a field of a request. Of an identity's two URIs (RFC 3325 §9.1), one with a number is preferred. */
export function uriIn(request: SipMessage, field: UserField): SipUri | undefined {
  if (field === 'RequestUri') return request.target;
  if (field === 'From' || field === 'To') return parseUri(uriOf(field === 'To' ? request.to : request.from));
  const uris = request
    .list(HEADERS[field])
    .slice(0, field === 'Diversion' ? 1 : 2)
    .flatMap((value) => parseUri(uriOf(value)) ?? []);
  return uris.find((uri) => numberIn(uri) !== undefined) ?? uris[0];
}

/** The one reading of what a sender has written. */
export interface ReadNumber {
  /** The user without escapes; '' for a URN or a missing header. */
  readonly written: string;
  /** Its E.164 by the sender's `dialing`; undefined for a short code, an extension or a name, and without `dialing`. */
  readonly e164: string | undefined;
  /** Its global form by its `phone-context`. */
  readonly inContext?: string | undefined;
  /** Whether the written digits are known to lack a country code. */
  readonly isLocal: boolean;
}

/** Reads the number in a URI, as a sender with this `dialing` means it. */
export function readNumber(uri: UserOfUri | undefined, dialing: Dialing | undefined): ReadNumber {
  const written = uri ? ((uri.scheme === 'tel' ? numberIn(uri) : undefined) ?? unescaped(uri.user)) : '';
  const isLocal = dialing !== undefined && !written.startsWith('+');
  return { written, e164: e164In(uri, dialing), inContext: uri && globalNumberIn(uri), isLocal };
}

/** The emergency number or URN in a Request-URI; undefined for any other. A context may make such digits an extension. */
export function emergencyIn(
  { requestUri, target }: Pick<SipMessage, 'requestUri' | 'target'>,
  dialing: Dialing | undefined,
): string | undefined {
  if (requestUri.indexOf('@') > MAX_EMERGENCY_END && !requestUri.includes(';')) return undefined;
  const user = target ? numberIn(target) : requestUri.toLowerCase().replace(/^urn:/, '');
  if (user === undefined || !isEmergencyNumber(user, dialing)) return undefined;
  return target && globalNumberIn(target) !== undefined ? undefined : user;
}

/** The public number in a URI in E.164; undefined for other users, and without `dialing`. */
export function e164In(uri: UserOfUri | undefined, dialing: Dialing | undefined): string | undefined {
  if (!uri || !dialing) return undefined;
  const number =
    globalNumberIn(uri) ?? numberIn(uri) ?? /^\d+[,pw][\d*#,pw]*$/.exec(dialledIn(unescaped(uri.user)))?.[0];
  return number === undefined ? undefined : e164Of(number, dialing);
}

/**
 * The called and calling numbers. The calling one is from P-Asserted-Identity if that has a public number, or else from
 * From.
 */
export function numbersIn(request: SipMessage, dialing: Dialing): CallNumbers {
  const userIn = (uri: SipUri | undefined): string =>
    e164In(uri, dialing) ?? uri?.user.split(';', 1)[0] ?? '';
  const calling = e164In(uriIn(request, 'AssertedIdentity'), dialing) ?? userIn(uriIn(request, 'From'));
  return {
    called: flat(userIn(request.target).slice(0, MAX_USER)),
    calling: flat(calling.slice(0, MAX_USER)),
  };
}
