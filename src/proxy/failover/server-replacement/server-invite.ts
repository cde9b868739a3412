import type { CalleeStart } from '../../../dialog/record/call-start.ts';
import { buildCancel } from '../../../dialog/messages/cancel.ts';
import { replacementAt, replacementOf } from '../../../dialog/record/either-leg.ts';
import { withTokenOf } from '../../../dialog/addresses/hop.ts';
import { isReplaced } from '../../../dialog/messages/in-dialog-check.ts';
import type { EditableRecord } from '../../../dialog/record/record.ts';
import { raiseInterval, writeInvite, type Invitation } from '../../../policy/replacement/invite.ts';
import type { AttemptFailure } from '../../../policy/replacement/search.ts';
import { sdpOf, type SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import { Forks } from '../../calls/ringing/forks.ts';
import { InviteAttempt } from '../../calls/ringing/invite-attempt.ts';
import type { Run } from '../../calls/operations/operation-run.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { CallsServices } from '../../calls/services.ts';
import { allowingTransfers } from '../../calls/transferred-calls.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { Credentials } from '../../routing/targets/credentials.ts';
import { LogIn, type LogInStep } from '../../routing/targets/log-in.ts';
import { SILENCE_LIMIT_MS } from '../../transactions/path-walk.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import { flowTo } from '../../transport/flow.ts';
import type { KnownTargets } from '../../transport/known-targets.ts';
import type { Listeners } from '../../transport/listeners.ts';

/** For how many retransmissions of a 2xx a pod that has lost the call leaves the ACK to the next owner. */
const MAX_ORPHANED_REPEATS = 3;

const FAILURES = { timeout: 'silent', transport: 'unreachable', unusable: 'unusable' } as const;

/** Who is called for which call, and who is told how it goes. */
export interface InviteStart {
  readonly run: Run;
  readonly invitation: Invitation;
  readonly server: CalleeStart;
  /** How long the server may ring, in ms. */
  readonly ringMs: number;
  /** Called for each response. */
  readonly responded: () => void;
  readonly answered: () => void;
  readonly failed: (failure: AttemptFailure) => void;
}

export interface ServerInviteParts {
  readonly credentials: Credentials;
  readonly knownTargets: KnownTargets;
  readonly listeners: Listeners;
  readonly newPickUpCheck: CallsServices['newPickUpCheck'];
  readonly legService: LegService;
  readonly runtime: Runtime;
  readonly stalled: StalledPods;
  readonly transactions: Transactions;
  readonly writer: CallWriter;
}

/** The call to one new server, up to its 2xx. Each INVITE is sent only once a standby has the CANCEL for it. */
export class ServerInvite {
  readonly start: InviteStart;
  /** The 2xx, once it has come. */
  success: SipMessage | undefined;
  /** The session description in the 2xx, or else in the last provisional response. */
  answer = '';
  /** The server has sent nothing for a while, or no final response. */
  isSilent = false;
  readonly #parts: ServerInviteParts;
  readonly #forks: Forks;
  readonly #logIn: LogIn;
  #attempt: InviteAttempt | undefined;
  #orphanedRepeats = 0;
  #isAbandoned = false;
  #acknowledge: (() => void) | undefined;

  constructor(parts: ServerInviteParts, start: InviteStart) {
    this.#parts = parts;
    this.start = start;
    this.#forks = new Forks(parts.legService);
    this.#logIn = new LogIn(parts.credentials);
  }

  send(): void {
    const { invitation, run, server } = this.start;
    const { call } = run;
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
      const text = allowingTransfers(this.#parts.knownTargets, call, invitation.leg, invite.text);
      if (!this.#isAbandoned) this.#open(invite, text, hop.branch);
    });
  }

  /**
   * Called when the call has adopted the dialog of the 2xx. `acknowledge` sends the ACK, now and for each
   * retransmission.
   */
  accept(acknowledge: () => void): void {
    this.#acknowledge = acknowledge;
    acknowledge();
  }

  /** Cancels the INVITE. If the server answers anyway, or has done so, that dialog is ended. */
  abandon(): void {
    this.#isAbandoned = true;
    this.#attempt?.abandon(false);
    if (this.success) this.#forks.end(this.start.invitation.draft, this.success);
  }

  #open(invite: SipMessage, text: string, branch: string): void {
    const { failed, invitation, responded, ringMs, run, server } = this.start;
    const mayRetransmit = (): boolean => !this.#isAbandoned && run.mayAct();
    if (!mayRetransmit()) {
      failed('unsent');
      return;
    }
    const attempt = new InviteAttempt(this.#parts, {
      address: server,
      sent: { text, method: 'INVITE', branch, flow: flowTo(server), mayRetransmit },
      logIn: this.#logIn,
      forks: this.#forks,
      dialog: invitation.draft,
    });
    this.#attempt = attempt;
    this.#watch(SILENCE_LIMIT_MS);
    attempt.send({
      provisional: (response) => {
        responded();
        this.#watch(ringMs);
        this.answer = sdpOf(response) || this.answer;
      },
      answered: this.#succeeded.bind(this),
      refused: this.#refused.bind(this),
      failed: (cause) => {
        if (!this.success) failed(FAILURES[cause]);
      },
      lostGateway: this.#recover.bind(this, attempt, invite),
    });
  }

  /** Connects a server that has picked up while its responses went to a dead pod, and calls any other one again. */
  #recover(attempt: InviteAttempt, invite: SipMessage, cause: 'timeout' | 'transport'): void {
    const { failed, invitation, ringMs, run } = this.start;
    const { draft, leg } = invitation;
    const mayAct = run.mayAct.bind(run);
    const check = this.#parts.newPickUpCheck(attempt.copyDialog(), attempt.writeLateCancel(), mayAct);
    if (attempt.isAbandoned) {
      check.release();
      return;
    }
    attempt.onAbandon = check.release.bind(check);
    const settle = (): void => {
      attempt.onAbandon = undefined;
      this.answer = '';
      check.passProgressTo(draft.legs[1]);
    };
    const callAgain = (): void => {
      if (this.#isAbandoned) return;
      settle();
      if (check.callee.hasResponded) this.send();
      else failed(FAILURES[cause]);
    };
    check.ask({
      invite,
      offer: sdpOf(invite),
      edit: (text) => withTokenOf(text, draft, draft.id, leg),
      answerMs: undefined,
      ringing: this.#watch.bind(this, ringMs),
      answered: (success) => {
        settle();
        this.#succeeded(success);
      },
      repeated: this.#succeeded.bind(this),
      refused: ({ status }) => {
        failed(status);
      },
      missed: (isInTime) => {
        check.hangUp(isInTime, callAgain);
      },
    });
  }

  #watch(limitMs: number): void {
    this.isSilent = false;
    this.#attempt?.watch(limitMs, () => {
      this.isSilent = true;
      this.start.run.wake();
    });
  }

  #succeeded(success: SipMessage): void {
    if (this.success && this.success.toTag !== success.toTag) {
      this.#forks.end(this.start.invitation.draft, success);
    } else if (this.success) {
      this.#repeated(success);
    } else {
      this.success = success;
      this.answer = sdpOf(success) || this.answer;
      this.start.responded();
      this.start.answered();
    }
  }

  /**
   * Handles a retransmitted 2xx. If the call has gone to another pod, that pod sends the ACK if it knows the server. If
   * no ACK comes, this pod ends the dialog, which the server would otherwise keep until it times out.
   */
  #repeated(success: SipMessage): void {
    const { phase, record } = this.start.run.call;
    const { draft, leg } = this.start.invitation;
    const isOrphaned = phase.name === 'relayed' && !isReplaced(record, leg, success);
    if (this.#acknowledge) this.#acknowledge();
    else if (isOrphaned && ++this.#orphanedRepeats > MAX_ORPHANED_REPEATS)
      this.#forks.end({ ...draft, legs: [draft.legs[0], { ...record.legs[leg] }] }, success);
  }

  #refused(response: SipMessage, challenge: LogInStep): void {
    const { failed, invitation, responded } = this.start;
    responded();
    invitation.credentials = this.#logIn.headers;
    if (challenge === 'repeat' || raiseInterval(invitation, response)) this.send();
    else failed(response.status);
  }
}
