import { flat, H, type HeaderId, type SipMessage } from '../../sip/index.ts';
import type { EditableLeg, Leg } from './record.ts';
import { isWithheld } from '../privacy/withheld-identity.ts';

/** Stores the capabilities and the identity in an endpoint's message; header fields that are absent change nothing. */
export function noteCapabilities(leg: EditableLeg, message: SipMessage): void {
  leg.allow = valueOf(message, H.Allow) ?? leg.allow;
  leg.supported = valueOf(message, H.Supported) ?? leg.supported;
  noteIdentity(leg, message);
  if (message.contact !== undefined) leg.contactParams = flat(message.contactParams);
  const agent = message.get(H.UserAgent) ?? message.get(H.Server);
  if (agent !== undefined && agent !== leg.userAgent) leg.userAgent = flat(agent);
}

/** Stores the P-Preferred-Identity of an endpoint. It is needed only in a call that may get another endpoint. */
export function noteAliases(leg: EditableLeg, message: SipMessage): void {
  leg.aliases = valueOf(message, H.PPreferredIdentity) ?? leg.aliases;
}

/** Whether the endpoint's Allow contains a method; false when it never sent an Allow. */
export function allows(leg: Leg, method: string): boolean {
  return leg.allow.split(',').some((name) => name.trim() === method);
}

/** Whether the endpoint's Supported contains an option tag. */
export function supports(leg: Leg, optionTag: string): boolean {
  return leg.supported.split(',').some((name) => name.trim().toLowerCase() === optionTag);
}

/** An identity is stored with the Privacy that came along with it, or a withheld number would be shown (RFC 3325 §7). */
function noteIdentity(leg: EditableLeg, message: SipMessage): void {
  const assertedIdentity = valueOf(message, H.PAssertedIdentity);
  const remotePartyId = valueOf(message, H.RemotePartyId);
  const privacy = valueOf(message, H.Privacy);
  if (assertedIdentity === undefined && remotePartyId === undefined && privacy === undefined) return;
  leg.privacy = privacy ?? '';
  // A message with only `Privacy: id` keeps the stored number, which is needed to find and remove it in other headers.
  if ((assertedIdentity ?? remotePartyId) === undefined && isWithheld('', leg.privacy)) return;
  leg.assertedIdentity = assertedIdentity ?? '';
  leg.remotePartyId = remotePartyId ?? '';
}

function valueOf(message: SipMessage, header: HeaderId): string | undefined {
  return message.has(header) ? flat(message.all(header).join(', ')) : undefined;
}
