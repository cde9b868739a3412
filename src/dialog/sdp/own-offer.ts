import { versionOf, withoutMirroredHold, withVersion } from '../../sip/index.ts';
import { hasAgent } from '../first-only/agent-legs.ts';
import { countVersions, descriptionFor, freeUnsentVersion, noteUsedVersion } from './continued-session.ts';
import { isHeldBy } from './holds.ts';
import { otherLeg, type EditableRecord, type LegIndex } from '../record/record.ts';

/** The SDP versions to skip: more than a partitioned pod passes on in one call. */
const MISSED_VERSIONS = 1_000n;

/**
 * The offer to an endpoint that holds the call, with the directions that the other party wants (RFC 6337 §5.3); undefined if `sdp` has
 * them already. Some endpoints would take the mirror of their own hold for a wish of the other party, and keep to it after they resume.
 * The record keeps `sdp`, which the other party has really sent, and notes only that this offer has used a version.
 */
export function offerDuringHold(record: EditableRecord, leg: LegIndex, sdp: string): string | undefined {
  if (!isHeldBy(record, leg)) return undefined;
  const wanted = withoutMirroredHold(sdp, record.legs[leg].sdpReceived, isHeldBy(record, otherLeg(leg)));
  if (wanted === sdp) return undefined;
  countVersions(record);
  freeUnsentVersion(record, leg);
  const offer = descriptionFor(record, leg, wanted);
  noteUsedVersion(record, leg, offer);
  return offer;
}

/**
 * The former owner may have passed on descriptions that the copy lacks. If this pod is going to choose versions because of a hold or for an agent, it leaves
 * room for them: an endpoint may ignore a description whose version it knows.
 */
export function skipMissedVersions(record: EditableRecord): void {
  const isHeld = isHeldBy(record, 0) || isHeldBy(record, 1);
  if (!isHeld && !hasAgent(record) && record.continuedSession?.hasFirstEndpoints !== true) return;
  countVersions(record);
  for (const leg of [0, 1] as const) {
    const last = descriptionFor(record, leg, record.legs[leg].sdpSent);
    noteUsedVersion(record, leg, withVersion(last, BigInt(versionOf(last)) + MISSED_VERSIONS));
  }
}
