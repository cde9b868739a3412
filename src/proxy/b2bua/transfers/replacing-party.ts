import { replacementAt, rewritesTo } from '../../../dialog/record/either-leg.ts';
import { emptyRehomeResult } from '../../../dialog/record/empty-record.ts';
import { legInOtherShard } from '../../../dialog/messages/epoch-cseq.ts';
import { removes } from '../../../dialog/privacy/lasting-privacy.ts';
import { supports } from '../../../dialog/record/peer-capabilities.ts';
import { otherLeg, type EditableRecord } from '../../../dialog/record/record.ts';
import { withholdsByRule } from '../../../dialog/privacy/withheld-identity.ts';
import { WITHHELD_USER } from '../../../dialog/addresses/hop.ts';
import { storedCall } from '../../../policy/replacement/transfer-steps.ts';
import {
  flat,
  followingDescription,
  H,
  inOrderOf,
  MessageEdit,
  parseMessage,
  SipMessage,
} from '../../../sip/index.ts';
import { diallingOf } from '../../routing/called-endpoint.ts';
import type { Addressee } from '../../routing/destinations.ts';
import type { Destination } from '../../routing/next-hop/next-hop.ts';
import type { StoredParty } from './party.ts';

// What the new party of an attended transfer takes along from the call that is replaced.

/** The destination of a party that replaces a call, which goes on with the media relays of that call. */
export function asReplacing(destination: Destination, addressee: Addressee): Destination {
  if (addressee.kind !== 'endpoint') return destination;
  return { ...destination, media: addressee.record.media?.target ?? '' };
}

/**
 * The INVITE with the To that the party has in the replaced call, before any rules. The To from Refer-To is unsafe: no
 * route has judged it, and some carriers dial To.
 */
export function addressedTo(addressee: Addressee, invite: SipMessage): SipMessage {
  if (addressee.kind !== 'endpoint') return invite;
  const to = diallingOf(addressee)?.legs[0].local ?? addressee.record.legs[0].remote;
  const changed = parseMessage(new MessageEdit(invite).set(H.To, to).toString());
  return changed instanceof SipMessage ? changed : invite;
}

/**
 * Whether the party's identity is withheld or removed in the replaced call. Its answer to the new INVITE need not say
 * so.
 */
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

/**
 * The call to a party that has refused Replaces, with the dialog that it has already in place of a new one (RFC 3725). Undefined if the
 * party knows Replaces, and so has meant its refusal.
 */
export function joinedParty(
  addressee: Addressee,
  party: EditableRecord,
  { epoch, status }: { epoch: number; status: number },
): StoredParty | undefined {
  if (addressee.kind !== 'endpoint') return undefined;
  const known = addressee.record.legs[addressee.leg];
  const [caller, { contactUser, sdpSent: offer }] = party.legs;
  if (addressee.record.state !== 'confirmed' || (status !== 420 && supports(known, 'replaces')))
    return undefined;

  const callee = {
    ...legInOtherShard(known, epoch - 1),
    contactUser: known.contactUser === WITHHELD_USER ? WITHHELD_USER : contactUser,
    rehomeResult: emptyRehomeResult(),
    sdpSent: flat(followingDescription(inOrderOf(offer, known.sdpSent), known.sdpSent, '')),
  };
  const record: EditableRecord = { ...party, epoch, hangUp: undefined, legs: [caller, callee] };
  const joined = { id: addressee.record.id, leg: addressee.leg };
  return { record, dialling: { call: storedCall(record), cancel: '', joined } };
}
