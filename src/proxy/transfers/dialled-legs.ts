import { replacementAt } from '../../dialog/either-leg.ts';
import type { Attachments, DialogRecord, EditableRecord } from '../../dialog/record.ts';
import { decodeRecord } from '../../dialog/snapshot.ts';
import { publicPartOf } from '../../dialog/token.ts';
import type { DialledLeg } from '../../dialog/transfer-record.ts';
import type { Runtime } from '../base/runtime.ts';
import { BOTH_LEGS } from '../calls/call.ts';
import type { CallEnd } from '../cdr/cdr.ts';
import type { CdrWriter } from '../cdr/cdr-writer.ts';
import type { MediaSessions } from '../media/media-sessions.ts';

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
  const record = { ...party, formerPods: first.formerPods, shard: first.shard };
  const named = { ...end, transferOf: publicPartOf(first.id) };
  if (party.answeredMs > 0) {
    cdrs.answered(record, { ...named, status: 200 });
  } else {
    cdrs.unanswered(record, named);
    media.end(record);
  }
}

/** Ends the media session and the dialled leg that a call no longer uses. */
export function detach(
  parts: DialledLegsParts,
  record: DialogRecord,
  { dialled, media, mediaName }: Attachments,
): void {
  const party = callOf(parts, dialled);
  if (party) billParty(parts, record, party, { cause: 'bye', status: 200 });
  parts.media.end({ ...record, media, mediaName });
}

/** A call has ended, and with it the legs that transfers have dialled. */
export function endDialledLegs(parts: DialledLegsParts, record: DialogRecord, end: CallEnd): void {
  const { beforeTransfer, callerReplacement, hangUp, replacement } = record;
  if (!replacement && !callerReplacement) return;
  if (beforeTransfer) detach(parts, record, beforeTransfer);
  for (const leg of BOTH_LEGS) {
    const party = callOf(parts, replacementAt(record, leg)?.dialled);
    if (!party) continue;
    party.hangUp = hangUp && { ...hangUp, by: hangUp.by === leg ? 1 : 0 };
    billParty(parts, record, party, end);
  }
}

/** The call to a party as it was answered, by this pod's clock. */
function callOf({ runtime }: DialledLegsParts, dialled: DialledLeg | undefined): EditableRecord | undefined {
  const party = dialled && decodeRecord(dialled.call);
  if (party) runtime.clock.adopt(party);
  return party;
}
