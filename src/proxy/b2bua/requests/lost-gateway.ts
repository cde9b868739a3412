// Goes on with a new call whose INVITE has left through another pod, when that pod has died. The callee's responses go
// there, so it is asked whether it has picked up, as after the death of the call's owner (design §7).

import { leaveEarlyDialogs } from '../../../dialog/record/early-dialogs.ts';
import { parseMessage, sdpOf, SipMessage } from '../../../sip/index.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { InviteAttempt } from '../../calls/ringing/invite-attempt.ts';
import type { CallsServices } from '../../calls/services.ts';
import type { CallEnd } from '../../cdr/cdr.ts';
import type { ExclusiveInvite } from './exclusive-invite.ts';

export interface LostGatewayParts {
  readonly newPickUpCheck: CallsServices['newPickUpCheck'];
  readonly writer: CallWriter;
}

/** The call whose callee is sought, and its caller's side. */
interface Search {
  readonly call: Call;
  readonly exclusive: Pick<ExclusiveInvite, 'beforeFinal' | 'mayBeTakenOver'>;
  readonly user: {
    editRequest?(text: string): string;
    progressed(success: SipMessage): void;
    giveUp(end: CallEnd): void;
  };
}

/**
 * Gives the search's user the answer of a callee that has picked up. Otherwise it ends what the attempt has begun, and
 * calls `missed`, which learns whether the callee can be reached without the gateway.
 */
export function recoverCallee(
  { newPickUpCheck, writer }: LostGatewayParts,
  { call, exclusive, user }: Search,
  attempt: InviteAttempt,
  missed: (isReached: boolean) => void,
): void {
  const invite = parseMessage(attempt.start.sent.text);
  // A pod that may have lost the call leaves its callee to the next owner.
  const mayAct = (): boolean => !exclusive.mayBeTakenOver;
  if (!(invite instanceof SipMessage) || !mayAct()) {
    if (!attempt.isAbandoned) missed(false);
    return;
  }
  const check = newPickUpCheck(attempt.copyDialog(), attempt.writeLateCancel(), mayAct);
  if (attempt.isAbandoned) {
    check.release();
    return;
  }
  attempt.onAbandon = (isLeft) => {
    if (!isLeft && mayAct()) check.release();
    else check.callee.leave();
  };
  const { remoteTag, sdpSent } = call.record.legs[1];
  const pass = (success: SipMessage): void => {
    exclusive.beforeFinal(success, user.progressed.bind(user, success));
  };
  const answered = (success: SipMessage, isNewCall: boolean): void => {
    attempt.onAbandon = undefined;
    writer.edit(call, (record) => {
      check.passProgressTo(record.legs[1]);
      for (const open of record.open)
        if (open.method === 'INVITE' && open.from === 0) open.cseqOut = success.cseq;
      if (isNewCall && call.phase.name === 'ringing') leaveEarlyDialogs(call.phase.setup.early, record);
    });
    pass(success);
  };
  const goOn = (): void => {
    if (attempt.isAbandoned || call.phase.name !== 'ringing') return;
    attempt.onAbandon = undefined;
    writer.edit(call, ({ legs }) => {
      check.passProgressTo(legs[1]);
    });
    missed(check.callee.hasResponded);
  };
  check.ask({
    invite,
    offer: (remoteTag !== '' && sdpSent) || sdpOf(invite),
    edit: (text) => user.editRequest?.(text) ?? text,
    answerMs: attempt.limits?.answerMs,
    answered,
    repeated: pass,
    refused: user.giveUp.bind(user),
    missed: (isInTime) => {
      if (mayAct()) check.hangUp(isInTime, goOn);
      else goOn();
    },
  });
}
