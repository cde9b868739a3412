import { otherLeg } from '../../../dialog/record/record.ts';
import type { JoinedLeg } from '../../../dialog/record/transfer-record.ts';
import { formatReason } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { PodMessage } from '../../cluster/pod-message.ts';

/** How many times the other pods are asked to end the call, since its owner may be changing. */
const MAX_QUESTIONS = 8;
const QUESTION_PAUSE_MS = 1_000;
const JOINED = formatReason({ protocol: 'SIP', cause: 200, text: 'Call transferred' });

export interface JoinedCallsParts {
  readonly calls: Calls;
  readonly closer: CallCloser;
  readonly messenger: PodMessenger;
  readonly runtime: Runtime;
  readonly writer: CallWriter;
}

/** Ends a call, at whichever pod, from which a transfer has taken this leg. Only the other endpoint gets a BYE. */
export function endJoinedCall(parts: JoinedCallsParts, joined: JoinedLeg, asked = 1): void {
  if (endHere(parts, joined)) return;
  parts.messenger.endJoined(joined, (isEnded) => {
    if (isEnded || asked === MAX_QUESTIONS) return;
    parts.runtime.wheel.set(QUESTION_PAUSE_MS, () => {
      endJoinedCall(parts, joined, asked + 1);
    });
  });
}

/** Ends a joined call at the request of another pod, if the call is here, and tells that pod whether it has. */
export function answerForJoined(
  parts: JoinedCallsParts,
  from: string,
  { offerId, ...joined }: PodMessage & { kind: 'joined' },
): void {
  parts.messenger.send(
    from,
    endHere(parts, joined) ? { kind: 'accept', offerId } : { kind: 'decline', offerId },
  );
}

function endHere({ calls, closer, runtime, writer }: JoinedCallsParts, { id, leg: by }: JoinedLeg): boolean {
  const call = calls.get(id);
  if (call?.phase.name !== 'up') return false;
  if (!closer.mayHangUp(call, { cause: 'bye', legs: [otherLeg(by)], reason: JOINED })) return false;
  // This sends the end to the standbys at once, too. Otherwise a crash in the middle of the join would repeat the CDR.
  writer.save(call, 'now');
  closer.finishHangUp(call, { by, atMs: runtime.wallMs(), reason: JOINED });
  return true;
}
