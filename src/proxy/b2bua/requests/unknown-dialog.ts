import { replacementAt } from '../../../dialog/record/either-leg.ts';
import { legOfRequest, makesOffer } from '../../../dialog/messages/in-dialog-check.ts';
import { otherLeg, type LegIndex } from '../../../dialog/record/record.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Call } from '../../calls/call.ts';
import type { LateByes } from '../../calls/ending/late-byes.ts';
import type { LostCalls } from '../../calls/ending/lost-calls.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';

/** Methods whose 481 means that the dialog is gone, not only a subscription or transaction in it (RFC 5057 §5.1). */
const NEED_DIALOG: ReadonlySet<string> = new Set(['INVITE', 'UPDATE', 'INFO', 'MESSAGE', 'REFER']);

/**
 * How long a request of a ringing callee waits for that callee's 2xx before it gets 481, in ms. By then, the 2xx has
 * been retransmitted three times.
 */
export const LATE_ANSWER_MS = 4_000;

/** A 481 to a relayed request of leg `from`. */
export interface UnknownDialog {
  readonly call: Call;
  readonly from: LegIndex;
  readonly response: SipMessage;
}

export interface UnknownDialogParts {
  readonly lateByes: LateByes;
  readonly lostCalls: LostCalls;
  readonly mesh: MeshView;
}

/**
 * Decides whether a 481 is passed on to the sender of the request, and tells `done`. Passing it on ends the call if the
 * request has made an offer, so the decision may first wait for a BYE that explains the 481. The 481 is withheld if the
 * call goes on at another server.
 */
export function judgeUnknown(
  parts: UnknownDialogParts,
  { call, from, response }: UnknownDialog,
  done: (isPassedOn: boolean) => void,
): void {
  const { lateByes, lostCalls } = parts;
  const to = otherLeg(from);
  const isOfServer = replacementAt(call.record, to) !== undefined && NEED_DIALOG.has(response.method);
  const isOwnDialog = response.toTag === call.record.legs[to].remoteTag;
  const mayEnd = makesOffer(response) || (isOfServer && lostCalls.mayRescue(call, to));
  const judge = (): void => {
    done(!(isOfServer && goesOnElsewhere(parts, call, to, response)));
  };
  if (mayEnd && call.phase.name === 'up' && isOwnDialog) lateByes.wait(call, to, judge);
  else judge();
}

/**
 * Whether the call goes on at another server after a 481: this pod replaces the server, or another pod that acts for
 * the call may have done so already.
 */
function goesOnElsewhere(
  { mesh, lostCalls }: UnknownDialogParts,
  call: Call,
  leg: LegIndex,
  { callId }: SipMessage,
): boolean {
  const { phase, record } = call;
  if (phase.name === 'ended' || record.hangUp) return false;
  // The next request is to go to the owner, which knows whether the server has been replaced.
  if (phase.name === 'finishing') call.needsLease = true;
  if (callId !== record.legs[leg].callId || !mesh.mayAct(record.shard)) return true;
  return lostCalls.serverGone(call, leg, 'restarted');
}

/** Whether a request of a ringing callee may follow a 2xx that is lost, or comes through another pod. */
export function mayFollowAnswer({ phase, record }: Call, request: SipMessage): boolean {
  return phase.name === 'ringing' && legOfRequest(record, request) === 1;
}
