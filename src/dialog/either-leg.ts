import { emptyReplacement } from './empty-record.ts';
import type { DialogRecord, Leg, LegIndex, Replacement } from './record.ts';
import type { Rewrite } from './rewrite.ts';

/** The replacement data of a leg; undefined if it has none. */
export function replacementAt(record: DialogRecord, leg: LegIndex): Replacement | undefined {
  return leg === 1 ? record.replacement : record.callerReplacement;
}

/** The replacement data of a leg, which it gets when it first needs them. */
export function replacementOf(record: DialogRecord, leg: LegIndex): Replacement {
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

/** The record with the present dialog of a leg, or a former one. The rules for that of another target are gone, so it is shown no identity. */
export function withLeg(record: DialogRecord, index: LegIndex, leg: Leg): DialogRecord {
  const other = record.legs[index === 0 ? 1 : 0];
  const beside = (shown: Leg): DialogRecord['legs'] => (index === 0 ? [leg, shown] : [shown, leg]);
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
export function bareLeg(leg: Leg): Leg {
  return { ...leg, sdpOriginal: '', sdpReceived: '', sdpSent: '' };
}

/** How messages to the endpoint of a leg are changed. */
export function rewritesTo(record: DialogRecord, leg: LegIndex): readonly Rewrite[] {
  return leg === 1
    ? (record.replacement?.dialled ?? record).rewrites
    : (record.callerReplacement?.dialled?.rewrites ?? []);
}
