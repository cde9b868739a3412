import {
  H,
  headerParam,
  uriHeader,
  uriOf,
  type HeaderId,
  type MessageEdit,
  type SipMessage,
} from '../sip/index.ts';
import type { LegHop } from './hop.ts';

/** Headers with the identity of a caller, or of someone who diverted the call. */
const IDENTITIES: readonly HeaderId[] = [H.PAssertedIdentity, H.RemotePartyId, H.Diversion];

/** The history of a request is withheld by this in Privacy, or in the URI of an entry (RFC 7044 §10.1). */
const HISTORY = ['history', 'header'];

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
