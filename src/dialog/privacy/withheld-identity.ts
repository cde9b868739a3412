// Decides whether a party withholds its identity from an endpoint outside the trust domain (RFC 3323, RFC 3325).

import {
  H,
  headerParam,
  headerId,
  splitList,
  uriHeader,
  uriOf,
  type HeaderId,
  type MessageEdit,
  type SipMessage,
} from '../../sip/index.ts';
import { anonymousFrom, type Withheld } from './anonymous-message.ts';
import { rewritesTo } from '../record/either-leg.ts';
import { WITHHELD_USER, type LegHop } from '../addresses/hop.ts';
import { otherLeg, type EditableRecord, type Leg, type LegIndex } from '../record/record.ts';
import type { Rewrite } from '../rewriting/rewrite.ts';

/** Headers with the identity of a caller, or of someone who diverted the call. */
const IDENTITIES: readonly HeaderId[] = [H.PAssertedIdentity, H.RemotePartyId, H.Diversion];

/** The privacy values that withhold History-Info, in the Privacy header or in the URI of an entry (RFC 7044 §10.1). */
const HISTORY = ['history', 'header'];

/** Each of these in Privacy withholds the sender's number (RFC 3323 §4.2, RFC 3325 §9.3). */
const WITHHOLDING = ['id', 'user', 'header'];
const ANONYMOUS = /sips?:anonymous@|@anonymous\.invalid/i;

/** What an endpoint has said about itself. */
type Party = Pick<
  Leg,
  'aliases' | 'assertedIdentity' | 'privacy' | 'remote' | 'remotePartyId' | 'remoteTarget'
>;

/**
 * What the endpoint of leg `to` must not see of the other one, whose `message` it may be about to get; undefined if it may see all.
 * The leg notes it for the rest of the call, since endpoints do not repeat Privacy in each message.
 */
export function noteWithheld(
  record: EditableRecord,
  to: LegIndex,
  hop: LegHop,
  message?: SipMessage,
): Withheld | undefined {
  if (hop.isUntrusted !== true) return undefined;
  const leg = record.legs[to];
  const rewrites = rewritesTo(record, to);
  const parties: Party[] = [record.legs[otherLeg(to)]];
  if (message) parties.push(senderOf(message));
  const withheld = withheldOf(parties, rewrites, leg.contactUser === WITHHELD_USER);
  if (!withheld) return undefined;
  leg.contactUser = WITHHELD_USER;
  // Within a dialog, From must stay what the endpoint has already seen (RFC 3261 §12.2.1.1).
  if (to === 1 && leg.remoteTag === '') leg.local = anonymousFrom(leg.local, withheld);
  return withheld;
}

/** Like `noteWithheld`, for a message outside dialogs. A REGISTER is exempt: the registrar has to know who registers. */
export function withheldIn(
  message: SipMessage,
  hop: LegHop | undefined,
  rewrites: readonly Rewrite[],
): Withheld | undefined {
  if (hop?.isUntrusted !== true || message.method === 'REGISTER') return undefined;
  return withheldOf([senderOf(message)], rewrites, false);
}

/** Whether the sender of a request withholds its identity in any way. */
export function withholdsIdentity(request: SipMessage): boolean {
  return withheldOf([senderOf(request)], [], false) !== undefined;
}

/** Whether these rules withhold the identity of a party by the Privacy that they set. */
export function withholdsByRule(rewrites: readonly Rewrite[]): boolean {
  return rewrites.flatMap(privacySetBy).some(isWithholding);
}

/** Whether a value of Privacy withholds the identity. */
export function isWithholding(privacy: string): boolean {
  return names(privacy, WITHHOLDING);
}

function withheldOf(
  parties: readonly Party[],
  rewrites: readonly Rewrite[],
  isKnown: boolean,
): Withheld | undefined {
  const privacy = [...parties.map((party) => party.privacy), ...rewrites.flatMap(privacySetBy)].join(';');
  if (!isKnown && !isWithholding(privacy) && !parties.some((party) => isAnonymous(party, privacy)))
    return undefined;
  const addresses = parties.flatMap(addressesOf);
  return { addresses, hidesDetails: names(privacy, ['user']), rewrites };
}

/** All addresses that identify an endpoint. */
export function addressesOf(party: Party): string[] {
  const lists = [party.assertedIdentity, party.remotePartyId, party.aliases];
  return [party.remote, party.remoteTarget, ...lists.flatMap((list) => splitList(list))];
}

/** All addresses that identify the sender of a message. */
export function addressesOfSender(message: SipMessage): string[] {
  return addressesOf(senderOf(message));
}

function senderOf(message: SipMessage): Party {
  return {
    aliases: message.all(H.PPreferredIdentity).join(),
    assertedIdentity: message.all(H.PAssertedIdentity).join(),
    privacy: message.all(H.Privacy).join(';'),
    remote: message.isRequest ? message.from : '',
    remotePartyId: message.all(H.RemotePartyId).join(),
    remoteTarget: message.isRequest || message.status < 300 ? (message.contact?.uri ?? '') : '',
  };
}

function privacySetBy({ firstHeaders = [], setHeaders }: Rewrite): string[] {
  const lines = [...firstHeaders, ...setHeaders.map(({ name, value }) => [name, value] as const)];
  return lines.filter(([name]) => headerId(String(name)) === H.Privacy).map(([, value]) => value);
}

/** Whether a party asks for anonymity in From or Remote-Party-ID, as endpoints do that do not know the Privacy header. */
function isAnonymous({ remote, remotePartyId }: Party, privacy: string): boolean {
  return (
    splitList(remotePartyId).some((value) => /full|uri|^on/i.test(headerParam(value, 'privacy') ?? '')) ||
    (ANONYMOUS.test(remote) && !names(privacy, ['none']))
  );
}

/**
 * Whether a header value must not leave the trust domain: the Privacy of its message withholds the identity (RFC 3325 §7),
 * or a parameter of its own does, as in Remote-Party-ID and Diversion (RFC 5806).
 */
export function isWithheld(value: string, privacy: string): boolean {
  return names(privacy, ['id']) || (headerParam(value, 'privacy') ?? 'off').toLowerCase() !== 'off';
}

/** Whether a Privacy header or another list has one of these values. */
function names(privacy: string, values: readonly string[]): boolean {
  const parts = privacy.replaceAll(',', ';').split(';');
  return parts.some((part) => values.includes(part.trim().toLowerCase()));
}

/** Removes withheld identities from a message that leaves the trust domain (RFC 3325 §5). */
export function hideIdentities(edit: MessageEdit, message: SipMessage, hop: LegHop): void {
  if (hop.isUntrusted !== true) return;
  const privacy = message.all(H.Privacy).join(';');
  const withheld = IDENTITIES.filter((id) => message.list(id).some((value) => isWithheld(value, privacy)));
  for (const id of withheld) edit.remove(id);
  // The PASSporT in an Identity header repeats these numbers, and anyone can decode it (RFC 8225).
  if (names(privacy, ['id']) || withheld.some((id) => id !== H.Diversion)) edit.remove(H.Identity);
  else if (withheld.length > 0) edit.setAll(H.Identity, message.all(H.Identity).filter(signsNoDiversion));
  const ofEntries = message.list(H.HistoryInfo).map((entry) => uriHeader(uriOf(entry), 'privacy') ?? '');
  if (names([privacy, ...ofEntries].join(';'), HISTORY)) edit.remove(H.HistoryInfo);
}

/** The types `div` and `div-o` name the number from which a call was diverted (RFC 8946). */
function signsNoDiversion(identity: string): boolean {
  return headerParam(identity, 'ppt')?.startsWith('div') !== true;
}
