import type { Editable } from './editable.ts';
import { emptyReplacement } from './empty-record.ts';
import type { DialogRecord, EditableLeg, EditableRecord, Leg, LegIndex, Replacement } from './record.ts';
import type { Rewrite } from '../rewriting/rewrite.ts';

/** The replacement data of a leg; undefined if it has none. */
export function replacementAt<Record extends DialogRecord>(
  record: Record,
  leg: LegIndex,
): Record['replacement' | 'callerReplacement'] {
  return leg === 1 ? record.replacement : record.callerReplacement;
}

/** The replacement data of a leg, which it gets when it first needs them. */
export function replacementOf(record: EditableRecord, leg: LegIndex): Editable<Replacement> {
  return (record[leg === 1 ? 'replacement' : 'callerReplacement'] ??= emptyReplacement());
}

/** Whether the endpoint of a leg has asked for a transfer and hung up. It no longer knows the call, which goes on. */
export function hasReferrerLeft({ legs, transfer }: DialogRecord, leg: LegIndex): boolean {
  return transfer?.hasLeft === true && transfer.leg === leg && transfer.callId === legs[leg].callId;
}

/** How many endpoints a leg has had before its present one. */
export function changesOf(record: DialogRecord, leg: LegIndex): number {
  return replacementAt(record, leg)?.formerServers.length ?? 0;
}

/**
 * A copy of the record with `leg`, the present or a former dialog, at `index`. If that dialog belongs to another target,
 * its rewrite rules are no longer known, so the copy has no identity headers to show to it.
 */
export function withLeg(record: EditableRecord, index: LegIndex, leg: EditableLeg): EditableRecord {
  const other = record.legs[index === 0 ? 1 : 0];
  const beside = (shown: EditableLeg): EditableRecord['legs'] => (index === 0 ? [leg, shown] : [shown, leg]);
  if (leg.target === record.legs[index].target) return { ...record, legs: beside(other) };
  const legs = beside({ ...other, assertedIdentity: '', remotePartyId: '' });
  return {
    ...record,
    legs,
    replacement: undefined,
    callerReplacement: undefined,
    rewrites: [],
    target: leg.target,
  };
}

/** The leg of whoever has placed the call. Its Call-ID names the call in CDRs, lists and traces. */
export function firstCallerOf({ callerReplacement, legs }: DialogRecord): Leg {
  return callerReplacement?.first ?? legs[0];
}

/** A leg without its session descriptions. */
export function bareLeg(leg: Leg): EditableLeg {
  return { ...leg, sdpOriginal: '', sdpReceived: '', sdpSent: '' };
}

/** How messages to the endpoint of a leg are changed. */
export function rewritesTo(record: DialogRecord, leg: LegIndex): readonly Rewrite[] {
  return leg === 1
    ? (record.replacement?.dialled ?? record).rewrites
    : (record.callerReplacement?.dialled?.rewrites ?? []);
}

/** A copy of a record whose legs may be edited. */
export function withOwnLegs(record: DialogRecord): Omit<DialogRecord, 'legs'> & Pick<EditableRecord, 'legs'> {
  return { ...record, legs: [{ ...record.legs[0] }, { ...record.legs[1] }] };
}
