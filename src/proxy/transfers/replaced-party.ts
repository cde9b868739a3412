import { replacementAt, rewritesTo } from '../../dialog/either-leg.ts';
import { removes } from '../../dialog/lasting-privacy.ts';
import { otherLeg } from '../../dialog/record.ts';
import { decodeRecord } from '../../dialog/snapshot.ts';
import { withholdsByRule } from '../../dialog/withheld-identity.ts';
import { H, MessageEdit, parseMessage, SipMessage } from '../../sip/index.ts';
import type { Addressee } from '../routes/destinations.ts';
import type { Destination } from '../routes/next-hop.ts';

// What the new party of an attended transfer takes along from the call that is replaced.

/** A leg that replaces a call goes on with its relays, and counts and is billed where that was. */
export function asReplacing(destination: Destination, addressee: Addressee): Destination {
  if (addressee.kind !== 'endpoint') return destination;
  const { chosenBy, media, numbers, route: key, target } = addressee.record;
  return {
    ...destination,
    media: media?.target ?? '',
    ...(addressee.leg === 1 && { chosenBy, numbers, route: key, target }),
  };
}

/** The INVITE with the To that the party has in that call, before any rules. No route has judged Refer-To, and some carriers dial To. */
export function addressedTo(addressee: Addressee, invite: SipMessage): SipMessage {
  if (addressee.kind !== 'endpoint') return invite;
  const { leg, record } = addressee;
  const dialled = replacementAt(record, leg)?.dialled;
  const [caller] = ((dialled && decodeRecord(dialled.call)) ?? record).legs;
  const to = leg === 0 && !dialled ? caller.remote : caller.local;
  const changed = parseMessage(new MessageEdit(invite).set(H.To, to).toString());
  return changed instanceof SipMessage ? changed : invite;
}

/** Whether the identity of the party is withheld there, or removed. Its answer to the new INVITE need not say so. */
export function isWithheldParty(addressee: Addressee): boolean {
  if (addressee.kind !== 'endpoint') return false;
  const { leg, record } = addressee;
  const rewrites = rewritesTo(record, otherLeg(leg));
  return (
    replacementAt(record, otherLeg(leg))?.isOtherWithheld === true ||
    withholdsByRule(rewrites) ||
    removes(rewrites, H.PAssertedIdentity)
  );
}
