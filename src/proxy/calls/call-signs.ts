import { mayBeSilent } from '../../dialog/may-be-silent.ts';
import type { LegIndex } from '../../dialog/record.ts';
import { keyPressIn, sdpOf, type SipMessage } from '../../sip/index.ts';
import type { CallSigns } from '../cdr/diagnosis/signs.ts';
import type { Call } from './call.ts';

/** A repeat that comes sooner after the ACK may have crossed it, or waited in a socket, in ms. */
const CROSSING_MS = 1_000;

/** Responses that ask for another try, or that are about the whole call. */
const UNDECIDED: ReadonlySet<number> = new Set([401, 407, 422, 481, 487, 491]);
/** An endpoint may refuse fax or video, and the call goes on as it was. */
const FURTHER_MEDIA = /^m=(?!audio )/m;

/** The answer to an INVITE is repeated, although the pod has passed its ACK on. Only the first INVITE counts. */
export function noteRepeatedAnswer(call: Call, invite: SipMessage, nowMs: number): void {
  if (invite.toTag !== '' || nowMs - call.record.answeredMs - call.ackDelayMs < CROSSING_MS) return;
  call.signs = { ...call.signs, lateRepeats: (call.signs?.lateRepeats ?? 0) + 1 };
}

/** The endpoint of leg `to` has given a relayed request this final response, which is applied to the record; 408 stands for none. */
export function noteResult(call: Call, to: LegIndex, request: SipMessage, status: number): void {
  const { method } = request;
  if (UNDECIDED.has(status) || !(method === 'BYE' ? status >= 400 : isOfUser(request))) return;
  const others = call.signs?.requests?.filter((each) => each.to !== to || each.method !== method) ?? [];
  const signs: CallSigns = { ...call.signs, requests: [...others, { to, method, status }] };
  if (call.record.media && mayBeSilent(call.record)) signs.wasHeld = true;
  call.signs = signs;
}

/** Whether somebody would miss the effect of a request. */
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
