import { adoptDuration } from '../../dialog/record/billing.ts';
import type { Editable } from '../../dialog/record/editable.ts';
import { bareLeg, replacementOf, rewritesTo } from '../../dialog/record/either-leg.ts';
import { WITHHELD_USER } from '../../dialog/addresses/hop.ts';
import { inheritedRewrites } from '../../dialog/privacy/lasting-privacy.ts';
import {
  otherLeg,
  type Attachments,
  type DialogRecord,
  type EditableLeg,
  type EditableRecord,
  type Leg,
  type LegIndex,
} from '../../dialog/record/record.ts';
import { encodeRecord } from '../../dialog/record/snapshot.ts';
import { publicPartOf } from '../../dialog/addresses/token.ts';
import type { Transfer } from '../../dialog/record/transfer-record.ts';
import { isWithheld, withholdsByRule } from '../../dialog/privacy/withheld-identity.ts';
import { formerLegsOf } from './steps.ts';

/* What a transfer changes in the record of a call, besides the steps of a replacement. */

/** The leg of the referrer, before or after the commit; undefined if the call has forgotten it. */
export function referrerOf(record: EditableRecord, transfer: Transfer): EditableLeg | undefined;
export function referrerOf(record: DialogRecord, transfer: Transfer): Leg | undefined;
export function referrerOf(record: DialogRecord, { callId, leg }: Transfer): Leg | undefined {
  return [record.legs[leg], ...formerLegsOf(record, leg)].find((each) => each.callId === callId);
}

/** Encodes a record into a buffer of its own, so that it does not keep the encoder's shared buffer in memory. */
export function storedCall(party: DialogRecord): Uint8Array {
  return Uint8Array.from(encodeRecord({ ...party, open: [] }));
}

/** Before the commit: the call takes over the media session, rules and limits of the answered call to the new party. */
export function attachParty(
  record: EditableRecord,
  transfer: Editable<Transfer>,
  party: EditableRecord,
): void {
  const { leg } = transfer;
  const { id, legs, media, route, sentRequestUri, target } = party;
  const rewrites = inheritedRewrites(rewritesTo(record, leg), party.rewrites);
  const replacement = replacementOf(record, leg);
  replacement.first ??= bareLeg(record.legs[leg]);
  replacement.firstCallId ||= record.legs[leg].callId;
  // A later transfer must know that the identity was withheld, even if the rules of the new party remove Privacy.
  if (withholdsByRule(rewritesTo(record, leg))) replacement.isOtherWithheld = true;
  if (legs[0].contactUser === WITHHELD_USER) withholdParty(record, leg, party);
  adoptDuration(record, party);
  transfer.dialling = undefined;
  record.beforeTransfer = exchange(record, leg, {
    media,
    mediaName: media && { id: publicPartOf(id), isTurned: leg === 0 },
    dialled: {
      rewrites,
      route,
      sentRequestUri,
      target,
      login: legs[0].login || undefined,
      call: storedCall({ ...party, media: undefined, rewrites: [] }),
    },
    original: media ? legs[0].sdpOriginal : '',
    received: legs[1].sdpSent,
  });
}

/** After {@link attachParty}: the call keeps its own media session, so that of the call to the new party becomes unused. */
export function keepOwnSession(record: EditableRecord, leg: LegIndex): void {
  const { beforeTransfer: before } = record;
  if (!before) return;
  const { dialled } = replacementOf(record, leg);
  record.beforeTransfer = { ...exchange(record, leg, { ...before, dialled }), dialled: before.dialled };
}

/**
 * Withholds the new party's identity from the remaining party, because it was withheld in the call that the new party
 * leaves.
 */
function withholdParty(record: EditableRecord, leg: LegIndex, { legs: [, party] }: EditableRecord): void {
  record.legs[otherLeg(leg)].contactUser = WITHHELD_USER;
  if (!isWithheld('', party.privacy)) party.privacy = 'id';
}

/** The remaining party has accepted the new one, or refused it. Returns what the call no longer uses. */
export function settleParty(
  record: EditableRecord,
  leg: LegIndex,
  isAccepted: boolean,
): Attachments | undefined {
  const { beforeTransfer: before, replacement } = record;
  record.beforeTransfer = undefined;
  if (!isAccepted) return before && exchange(record, leg, before);
  record[leg === 0 ? 'callerHolds' : 'calleeHolds'] = false;
  if (leg === 1 && replacement?.dialled) {
    // The call now counts with the target that was dialled, and follows its rules.
    record.target = replacement.dialled.target;
    record.rewrites = replacement.dialled.rewrites;
    record.balanceKey = '';
  }
  return before;
}

function exchange(record: EditableRecord, leg: LegIndex, next: Attachments): Attachments {
  const replacement = replacementOf(record, leg);
  const other = record.legs[otherLeg(leg)];
  const { media, mediaName } = record;
  const former = {
    media,
    mediaName,
    dialled: replacement.dialled,
    original: other.sdpOriginal,
    received: other.sdpReceived,
  };
  record.media = next.media;
  record.mediaName = next.mediaName;
  replacement.dialled = next.dialled;
  other.sdpOriginal = next.original;
  other.sdpReceived = next.received;
  return former;
}
