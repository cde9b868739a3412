// While sites are partitioned, a former owner keeps serving ("carries") calls that a new owner has taken over. When the
// partition heals, this file merges the two records of such a call (protocol §11). `own` is the record of the present
// owner, and `carried` the record of the partitioned pod.

import { isEarlierVersion } from '../../sip/index.ts';
import { countVersions, descriptionFor, noteUsedVersion } from '../sdp/continued-session.ts';
import { changesOf, replacementAt } from './either-leg.ts';
import type { DialogRecord, EditableLeg, EditableRecord, LegIndex } from './record.ts';

/** Whether another server or relay has taken the place of the one that a partitioned pod knows. */
function hasDiverged(own: DialogRecord, carried: DialogRecord): boolean {
  const relayOf = ({ media }: DialogRecord): string => JSON.stringify([media?.site, media?.relay]);
  return (
    own.legs.some(({ callId }, leg) => callId !== carried.legs[leg]?.callId) ||
    relayOf(own) !== relayOf(carried)
  );
}

/** Whether the partitioned pod has replaced the server that the owner still has: the remote copy lacked that change. */
function hasLaterServer(own: DialogRecord, carried: DialogRecord): boolean {
  // The BYE that the other pod owes will end that dialog, even if the owner has re-homed it.
  const isDismissed = (leg: LegIndex): boolean =>
    replacementAt(carried, leg)?.leaving.some(({ callId }) => callId === own.legs[leg].callId) === true;
  const isLater = (leg: LegIndex): boolean =>
    changesOf(carried, leg) > changesOf(own, leg) &&
    (own.legs[leg].home.epoch <= carried.epoch || isDismissed(leg));
  return isLater(0) || isLater(1);
}

/** Whether the owner has given a leg another server than the one that a partitioned pod knows. */
export function hasReplacedServer(own: DialogRecord, carried: DialogRecord, leg: LegIndex): boolean {
  return own.legs[leg].callId !== carried.legs[leg].callId && !hasLaterServer(own, carried);
}

/** Whether the owner is in the middle of an exchange that the partitioned pod has not seen. */
export function hasOwnExchange({ open }: DialogRecord, { legs }: DialogRecord): boolean {
  return open.some(({ acked, cseqIn, from }) => !acked && cseqIn > legs[from].remoteCSeq);
}

/**
 * The record of a call after a partition between sites has healed (protocol §11). The session is taken from the pod that
 * has relayed the last offer and answer, whatever its epoch. The owner keeps its own CSeq numbers, which are far higher.
 */
export function mergeCarried(own: EditableRecord, carried: EditableRecord): EditableRecord {
  const isNewer =
    hasLaterServer(own, carried) || (!hasDiverged(own, carried) && carried.negotiatedMs > own.negotiatedMs);
  const { epoch, formerPods, formerShards, shard } = own;
  const [caller, callee] = own.legs;
  const merged: EditableRecord = {
    ...(isNewer ? carried : own),
    epoch,
    formerPods,
    formerShards,
    shard,
    version: Math.max(own.version, carried.version) + 1,
    legs: [mergeLeg(caller, carried.legs[0], isNewer), mergeLeg(callee, carried.legs[1], isNewer)],
    // The other pod has finished what was open when the copy was made.
    open: hasDiverged(own, carried) && !isNewer ? own.open : carried.open,
  };
  if (isNewer) merged.transfer = laterTransfer(own, carried);

  // The endpoint that stays has seen the versions of both sessions (RFC 3264 §8).
  const stays = caller.callId === carried.legs[0].callId ? 0 : 1;
  const dropped = (isNewer ? own : carried).legs[stays].sdpSent;
  if (isEarlierVersion(merged.legs[stays].sdpSent, dropped)) noteUsedVersion(merged, stays, dropped);
  if (isNewer) keepCounting(merged, own);
  return merged;
}

/**
 * Keeps the SDP versions that the owner has used up in offers of its own. They are in none of its stored descriptions.
 */
function keepCounting(merged: EditableRecord, own: DialogRecord): void {
  if (own.continuedSession?.hasFirstEndpoints !== true) return;
  countVersions(merged);
  for (const leg of [0, 1] as const)
    noteUsedVersion(merged, leg, descriptionFor(own, leg, own.legs[leg].sdpSent));
}

/**
 * The state of a transfer for the merged record. The partitioned pod cannot finish a transfer without a lease, so the
 * owner's state wins if the owner has inherited the same transfer.
 */
function laterTransfer(own: EditableRecord, carried: EditableRecord): EditableRecord['transfer'] {
  const { transfer } = carried;
  if (transfer?.status !== 0 || hasDiverged(own, carried)) return transfer;
  const { hasLeft, leg } = transfer;
  if (replacementAt(own, leg)?.lastRefer !== replacementAt(carried, leg)?.lastRefer) return transfer;
  return own.transfer && { ...own.transfer, hasLeft: hasLeft || own.transfer.hasLeft };
}

function mergeLeg(own: EditableLeg, carried: EditableLeg, isNewer: boolean): EditableLeg {
  if (own.callId !== carried.callId) return isNewer ? carried : own;
  const { remoteCSeq, skippedCSeqs } = carried.remoteCSeq > own.remoteCSeq ? carried : own;
  const { gateway, localCSeq, localCSeqEpoch } = own;
  // The endpoint may have taken the Contact of either pod last. With epoch 0, the leg does not count as home.
  const home = { pod: carried.home.pod, epoch: 0 };
  return { ...(isNewer ? carried : own), gateway, home, localCSeq, localCSeqEpoch, remoteCSeq, skippedCSeqs };
}
