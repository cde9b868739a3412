import { mayBeSilent } from '../../../dialog/sdp/may-be-silent.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import { keyPressIn, sdpOf, type SipMessage } from '../../../sip/index.ts';
import type { CallSigns } from '../../cdr/diagnosis/signs.ts';
import type { Call } from '../call.ts';

/**
 * A 2xx that is retransmitted within this time after the ACK may have crossed the ACK, or waited in a socket, in ms.
 */
const CROSSING_MS = 1_000;

/** The statuses that are not noted as a request's result: they ask for another try, or are about the whole call. */
const UNDECIDED: ReadonlySet<number> = new Set([401, 407, 422, 481, 487, 491]);
/** The requests that a caller does not send in a dialog that it ends at once. An UPDATE may still be one of the early dialog. */
const IN_WANTED_DIALOG: ReadonlySet<string> = new Set(['INVITE', 'INFO', 'REFER', 'NOTIFY']);
/**
 * Matches media other than audio. An endpoint may refuse fax or video without harm, since the call goes on as it was.
 */
const FURTHER_MEDIA = /^m=(?!audio )/m;

/** Notes that the callee retransmits its 2xx although the pod has passed on the ACK. Only the initial INVITE counts. */
export function noteRepeatedAnswer(call: Call, invite: SipMessage, nowMs: number): void {
  if (invite.toTag !== '' || nowMs - call.record.answeredMs - call.ackDelayMs < CROSSING_MS) return;
  call.signs = { ...call.signs, lateRepeats: (call.signs?.lateRepeats ?? 0) + 1 };
}

/**
 * Notes the final response of leg `to` to a request that was passed on, after the response was applied to the record.
 * The status 408 stands for no response.
 */
export function noteResult(call: Call, to: LegIndex, request: SipMessage, status: number): void {
  const { method } = request;
  if (to === 1 && call.record.answeredMs > 0 && IN_WANTED_DIALOG.has(method)) call.isWanted = true;
  if (UNDECIDED.has(status) || !(method === 'BYE' ? status >= 400 : isOfUser(request))) return;
  const others = call.signs?.requests?.filter((each) => each.to !== to || each.method !== method) ?? [];
  const signs: CallSigns = { ...call.signs, requests: [...others, { to, method, status }] };
  if (call.record.media && mayBeSilent(call.record)) signs.wasHeld = true;
  call.signs = signs;
}

/** Whether a user would notice the failure of a request: a re-INVITE for audio only, a key press, or a transfer. */
function isOfUser(request: SipMessage): boolean {
  switch (request.method) {
    case 'INVITE':
      return !FURTHER_MEDIA.test(sdpOf(request));
    case 'INFO':
      return keyPressIn(request) !== undefined;
    default:
      return request.method === 'REFER';
  }
}

/** All signs of a call that is ending. */
export function signsAtEnd({ ackDelayMs, keepAlive, signs, unknownSince }: Call): CallSigns {
  const all: CallSigns = { ...signs, lacksAck: ackDelayMs === Infinity };
  if (unknownSince) all.unknownTo = unknownSince.by;
  if (keepAlive) all.silent = keepAlive[0].misses > keepAlive[1].misses ? 0 : 1;
  return all;
}
