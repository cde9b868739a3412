import { replacementAt } from '../../../dialog/record/either-leg.ts';
import type { Attachments, DialogRecord, EditableRecord, LegIndex } from '../../../dialog/record/record.ts';
import { decodeRecord } from '../../../dialog/record/snapshot.ts';
import { publicPartOf } from '../../../dialog/addresses/token.ts';
import type { DialledLeg } from '../../../dialog/record/transfer-record.ts';
import type { Runtime } from '../../base/runtime.ts';
import { BOTH_LEGS } from '../../calls/call.ts';
import type { CallEnd } from '../../cdr/cdr.ts';
import type { CdrWriter } from '../../cdr/cdr-writer.ts';
import { turned } from '../../media/engines/media-quality.ts';
import type { Measured, MediaSessions } from '../../media/media-sessions.ts';

export interface DialledLegsParts {
  readonly cdrs: CdrWriter;
  readonly media: MediaSessions;
  readonly runtime: Runtime;
}

/** Writes the CDR of the call to a new party, and ends its media session if it still has one. */
export function billParty(
  { cdrs, media }: DialledLegsParts,
  first: DialogRecord,
  party: DialogRecord,
  end: CallEnd,
): void {
  const record = partOf(first, party);
  const named = { ...end, transferOf: publicPartOf(first.id) };
  if (party.answeredMs > 0) {
    cdrs.answered(record, { ...named, status: 200 });
  } else {
    cdrs.unanswered(record, named);
    media.end(record);
  }
}

/** Ends the media session that a call no longer uses, and what a transfer had dialled for this leg. */
export function detach(
  parts: DialledLegsParts,
  record: DialogRecord,
  leg: LegIndex,
  { dialled, media, mediaName }: Attachments,
): void {
  const party = callOf(parts, dialled);
  const measured = party && billDialledLeg(parts, { record, leg, party }, { cause: 'bye', status: 200 });
  parts.media.end({ ...record, media, mediaName }, measured);
}

/** A call has ended, and with it the legs that transfers have dialled. */
export function endDialledLegs(
  parts: DialledLegsParts,
  record: DialogRecord,
  end: CallEnd,
  awaitMedia: (measured: Measured) => void,
): void {
  const { beforeTransfer, callerReplacement, hangUp, replacement, transfer } = record;
  if (!replacement && !callerReplacement) return;
  if (beforeTransfer) detach(parts, record, transfer?.leg ?? 1, beforeTransfer);
  for (const leg of BOTH_LEGS) {
    const party = callOf(parts, replacementAt(record, leg)?.dialled);
    if (!party) continue;
    party.hangUp = hangUp && { ...hangUp, by: hangUp.by === leg ? 1 : 0 };
    if (record.media) awaitMedia(billDialledLeg(parts, { record, leg, party }, end));
    else billParty(parts, record, party, end);
  }
}

/**
 * Begins the CDR of a party that has had a leg, and so shares the media session of the call. Returns the callback that
 * completes it with the relay's statistics.
 */
function billDialledLeg(
  { cdrs }: DialledLegsParts,
  { leg, party, record }: { record: DialogRecord; leg: LegIndex; party: DialogRecord },
  end: CallEnd,
): Measured {
  const complete = cdrs.begin(partOf(record, party), {
    ...end,
    status: 200,
    transferOf: publicPartOf(record.id),
  });
  return (media) => {
    complete(leg === 0 && media?.quality ? { ...media, quality: turned(media.quality) } : media);
  };
}

function partOf({ formerPods, shard }: DialogRecord, party: DialogRecord): DialogRecord {
  return { ...party, formerPods, shard };
}

/** The call to a party as it was answered, by this pod's clock. */
function callOf({ runtime }: DialledLegsParts, dialled: DialledLeg | undefined): EditableRecord | undefined {
  const party = dialled && decodeRecord(dialled.call);
  if (party) runtime.clock.adopt(party);
  return party;
}
