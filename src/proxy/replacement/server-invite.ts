import { withTransfersAllowed } from '../../dialog/allow.ts';
import type { CalleeStart } from '../../dialog/call-start.ts';
import { buildCancel } from '../../dialog/cancel.ts';
import { replacementAt, replacementOf } from '../../dialog/either-leg.ts';
import { isReplaced } from '../../dialog/in-dialog-check.ts';
import type { EditableRecord } from '../../dialog/record.ts';
import { raiseInterval, writeInvite, type Invitation } from '../../replacement/invite.ts';
import type { AttemptFailure } from '../../replacement/search.ts';
import { sdpOf, type SipMessage } from '../../sip/index.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import type { Call } from '../calls/call.ts';
import { Forks } from '../calls/forks.ts';
import { OutgoingInvite } from '../calls/outgoing-invite.ts';
import { handlesTransfers } from '../calls/transfers.ts';
import type { RehomingLayer } from '../rehoming/layer.ts';
import type { SentRequest } from '../routes/credentials.ts';
import { SILENCE_LIMIT_MS } from '../transactions/fallback.ts';
import { flowTo } from '../transport/flow.ts';

/** Challenges answered for one INVITE: one of a proxy, one of the server, and one for an expired nonce. */
const MAX_CHALLENGES = 3;

/** Repeats of a 2xx for which a pod that has lost the call leaves the ACK to the next owner. */
const MAX_ORPHANED_REPEATS = 3;

/** Who is called for which call, and who is told how it goes. */
export interface InviteStart {
  readonly call: Call;
  readonly invitation: Invitation;
  readonly server: CalleeStart;
  /** How long the server may ring, in ms. */
  readonly ringMs: number;
  /** Called for each response. */
  readonly responded: () => void;
  readonly answered: () => void;
  readonly failed: (failure: AttemptFailure) => void;
}

/** The call to one new server, up to its 2xx. Each INVITE leaves when a standby knows how to cancel it. */
export class ServerInvite {
  readonly start: InviteStart;
  /** The 2xx, once it has come. */
  success: SipMessage | undefined;
  /** The session description in the 2xx, or else in the last provisional response. */
  answer = '';
  /** The server has sent nothing for a while, or no final response. */
  isSilent = false;
  readonly #parts: RehomingLayer;
  readonly #forks: Forks;
  #outgoing: OutgoingInvite | undefined;
  #silence: SilenceTimer | undefined;
  #challenges = 0;
  #orphanedRepeats = 0;
  #isAbandoned = false;
  #acknowledge: (() => void) | undefined;

  constructor(parts: RehomingLayer, start: InviteStart) {
    this.#parts = parts;
    this.start = start;
    this.#forks = new Forks(parts.requests);
  }

  send(): void {
    const { call, invitation, server } = this.start;
    const hop = this.#parts.listeners.newHop(server.listener, server.transport);
    const invite = hop && writeInvite(invitation, hop);
    const calling = replacementAt(call.record, invitation.leg)?.calling;
    if (!invite || !calling) {
      this.start.failed('unusable');
      return;
    }
    const noteCancel = (record: EditableRecord): void => {
      replacementOf(record, invitation.leg).calling = { ...calling, cancel: buildCancel(invite, []) };
    };
    this.#parts.writer.change(call, noteCancel, 'request', () => {
      const text = handlesTransfers(call, invitation.leg) ? withTransfersAllowed(invite.text) : invite.text;
      if (!this.#isAbandoned) this.#open(text, hop.branch);
    });
  }

  /** The call has the dialog of the 2xx now. `acknowledge` sends its ACK, at once and for each repeat. */
  accept(acknowledge: () => void): void {
    this.#acknowledge = acknowledge;
    acknowledge();
  }

  /** Cancels the INVITE. If the server answers anyway, or has done so, that dialog is ended. */
  abandon(): void {
    this.#isAbandoned = true;
    this.#silence?.stop();
    if (this.success) this.#forks.end(this.start.invitation.draft, this.success);
    else this.#outgoing?.cancel();
  }

  #open(text: string, branch: string): void {
    const { mesh, transactions } = this.#parts;
    const { call, server } = this.start;
    const mayAct = (): boolean => !this.#isAbandoned && mesh.mayAct(call.record.shard);
    if (!mayAct()) {
      this.#fail('unsent');
      return;
    }
    const sent = { text, method: 'INVITE', branch, flow: flowTo(server), mayAct };
    this.#watch(SILENCE_LIMIT_MS);
    this.#outgoing = new OutgoingInvite({ transactions, wheel: this.#parts.wheel }, sent);
    this.#outgoing.send({
      response: (message) => {
        this.#receive(message, sent);
      },
      failed: (cause) => {
        this.#fail(cause === 'timeout' ? 'silent' : 'unreachable');
      },
      unusable: (success) => {
        this.#forks.end(this.start.invitation.draft, success);
        if (!this.success) this.#fail('unusable');
      },
    });
  }

  #watch(limitMs: number): void {
    this.#silence?.stop();
    this.isSilent = false;
    this.#silence = new SilenceTimer(this.#parts.runtime, limitMs, () => {
      this.isSilent = true;
    });
  }

  #receive(response: SipMessage, sent: SentRequest): void {
    if (!this.#isAbandoned && !this.success) this.start.responded();
    if (response.status < 200) this.#watch(this.start.ringMs);
    if (response.status >= 300) this.#refused(response, sent);
    else if (response.status >= 200) this.#succeeded(response);
    else this.answer = sdpOf(response) || this.answer;
  }

  #succeeded(success: SipMessage): void {
    if (this.#isAbandoned || (this.success && this.success.toTag !== success.toTag)) {
      this.#forks.end(this.start.invitation.draft, success);
    } else if (this.success) {
      this.#repeated(success);
    } else {
      this.success = success;
      this.answer = sdpOf(success) || this.answer;
      this.start.answered();
    }
  }

  /** A next owner that knows the server acknowledges it. Otherwise the server would keep its dialog until it gives up. */
  #repeated(success: SipMessage): void {
    const { phase, record } = this.start.call;
    const { draft, leg } = this.start.invitation;
    const isOrphaned = phase.name === 'relayed' && !isReplaced(record, leg, success);
    if (this.#acknowledge) this.#acknowledge();
    else if (isOrphaned && ++this.#orphanedRepeats > MAX_ORPHANED_REPEATS)
      this.#forks.end({ ...draft, legs: [draft.legs[0], { ...record.legs[leg] }] }, success);
  }

  #refused(response: SipMessage, sent: SentRequest): void {
    if (this.#isAbandoned) return;
    const { invitation } = this.start;
    const credentials = this.#parts.credentials.answer(response, sent);
    if (Array.isArray(credentials) && this.#challenges++ < MAX_CHALLENGES) {
      invitation.credentials = credentials;
      this.send();
    } else if (raiseInterval(invitation, response)) {
      this.send();
    } else {
      this.#fail(response.status);
    }
  }

  #fail(failure: AttemptFailure): void {
    if (!this.#isAbandoned) this.start.failed(failure);
  }
}
