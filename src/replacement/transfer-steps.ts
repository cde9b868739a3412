import { bareLeg, replacementOf, rewritesTo } from '../dialog/either-leg.ts';
import { otherLeg, type Attachments, type DialogRecord, type Leg, type LegIndex } from '../dialog/record.ts';
import type { Rewrite } from '../dialog/rewrite.ts';
import { encodeRecord } from '../dialog/snapshot.ts';
import { publicPartOf } from '../dialog/token.ts';
import type { Transfer } from '../dialog/transfer-record.ts';
import { formerLegsOf } from './steps.ts';

/* What a transfer changes in the record of a call, besides the steps of a replacement. */

/** Each transfer of a call may add to them. */
const MAX_IDENTITY_RULES = 8;

/** The leg of the referrer, before or after the commit; undefined if the call has forgotten it. */
export function referrerOf(record: DialogRecord, { callId, leg }: Transfer): Leg | undefined {
  return [record.legs[leg], ...formerLegsOf(record, leg)].find((each) => each.callId === callId);
}

/** A record as bytes that keep nothing else in memory. */
export function storedCall(party: DialogRecord): Uint8Array {
  return Uint8Array.from(encodeRecord({ ...party, open: [] }));
}

/** Before the commit: the call takes over the media session, rules and limits of the answered call to the new party. */
export function attachParty(record: DialogRecord, transfer: Transfer, party: DialogRecord): void {
  const { leg } = transfer;
  const { id, legs, media, route, sentRequestUri, target } = party;
  const rewrites = [...identityRulesOf(rewritesTo(record, leg)), ...party.rewrites];
  const replacement = replacementOf(record, leg);
  replacement.first ??= bareLeg(record.legs[leg]);
  replacement.firstCallId ||= record.legs[leg].callId;
  transfer.dialling = undefined;
  record.beforeTransfer = exchange(record, leg, {
    media,
    mediaName: media && { id: publicPartOf(id), isTurned: leg === 0 },
    dialled: {
      rewrites,
      route,
      sentRequestUri,
      target,
      call: storedCall({ ...party, media: undefined, rewrites: [] }),
    },
    original: media ? legs[0].sdpOriginal : '',
    received: legs[1].sdpSent,
  });
}

/** The rules of a new party begin with the identity as the referrer was shown it, also in later messages. */
function identityRulesOf(rewrites: readonly Rewrite[]): Rewrite[] {
  return rewrites
    .filter((rewrite) => rewrite.assertedIdentity ?? rewrite.identities)
    .slice(0, MAX_IDENTITY_RULES)
    .map(({ assertedIdentity, identities, receiver, sender }) => ({
      assertedIdentity,
      identities,
      receiver,
      sender,
      removeHeaders: [],
      setHeaders: [],
    }));
}

/** The remaining party has accepted the new one, or refused it. Returns what the call no longer uses. */
export function settleParty(
  record: DialogRecord,
  leg: LegIndex,
  isAccepted: boolean,
): Attachments | undefined {
  const { beforeTransfer: before, replacement } = record;
  record.beforeTransfer = undefined;
  if (!isAccepted) return before && exchange(record, leg, before);
  record[leg === 0 ? 'callerHolds' : 'calleeHolds'] = false;
  if (leg === 1 && replacement?.dialled) {
    // Pods of 0.3 know only these fields.
    record.target = replacement.dialled.target;
    record.rewrites = replacement.dialled.rewrites;
    record.balanceKey = '';
  }
  return before;
}

function exchange(record: DialogRecord, leg: LegIndex, next: Attachments): Attachments {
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
