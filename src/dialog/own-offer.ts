import { withoutMirroredHold } from '../sip/index.ts';
import { countVersions, descriptionFor, noteUsedVersion } from './continued-session.ts';
import { isHeldBy } from './holds.ts';
import { otherLeg, type EditableRecord, type LegIndex } from './record.ts';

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
  const offer = descriptionFor(record, leg, wanted);
  noteUsedVersion(record, leg, offer);
  return offer;
}
