import { replacementAt } from '../../../dialog/either-leg.ts';
import { legOfRequest, makesOffer } from '../../../dialog/in-dialog-check.ts';
import { otherLeg, type LegIndex } from '../../../dialog/record.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Call } from '../../calls/call.ts';
import type { LateByes } from '../../calls/late-byes.ts';
import type { LostCalls } from '../../calls/lost-calls.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';

/** Methods whose 481 means that the dialog is gone, not only a subscription or transaction in it (RFC 5057 §5.1). */
const NEED_DIALOG: ReadonlySet<string> = new Set(['INVITE', 'UPDATE', 'INFO', 'MESSAGE', 'REFER']);

/** How long a 481 to a ringing callee waits for its 2xx, in ms: until that has been repeated three times. */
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
 * Tells `done` whether the sender of the request gets the 481, which ends the call if it has made an offer. It does not if the call goes on
 * at another server. The BYE that explains the 481 may still be on its way.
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

/** Another pod that acts for the call may have replaced the server already. */
function goesOnElsewhere(
  { mesh, lostCalls }: UnknownDialogParts,
  call: Call,
  leg: LegIndex,
  { callId }: SipMessage,
): boolean {
  const { phase, record } = call;
  if (phase.name === 'ended' || record.hangUp) return false;
  // The next request goes to the owner, which knows.
  if (phase.name === 'finishing') call.needsLease = true;
  if (callId !== record.legs[leg].callId || !mesh.mayAct(record.shard)) return true;
  return lostCalls.serverGone(call, leg, 'restarted');
}

/** Whether a request of a ringing callee may follow a 2xx that is lost, or comes through another pod. */
export function mayFollowAnswer({ phase, record }: Call, request: SipMessage): boolean {
  return phase.name === 'ringing' && legOfRequest(record, request) === 1;
}
