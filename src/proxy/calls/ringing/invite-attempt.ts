import { formatHostPort } from '../../../common/host-port.ts';
import { SIP_PORT } from '../../../common/transport.ts';
import type { CalleeStart } from '../../../dialog/record/call-start.ts';
import { forkOf } from '../../../dialog/record/early-dialogs.ts';
import type { EditableRecord } from '../../../dialog/record/record.ts';
import { parseMessage, SipMessage, type Via } from '../../../sip/index.ts';
import { editableOf, type Dialog } from '../../base/edit-key.ts';
import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { LogIn, LogInStep } from '../../routing/targets/log-in.ts';
import { firstLimit, type TimeLimits } from '../../routing/routes/time-limits.ts';
import type { ClientRequest } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Forks } from './forks.ts';
import { withChangedLeg } from '../liveness/invented-dialog.ts';
import { OutgoingInvite } from './outgoing-invite.ts';

/** The time within which the next owner cancels or acknowledges an INVITE of this pod, if it can, in ms. */
export const SUCCESSOR_MS = 8_000;

/** What an attempt sends where. */
export interface AttemptStart {
  readonly address: CalleeStart;
  readonly sent: ClientRequest;
  /** The state of digest authentication, which all INVITEs to one address share. */
  readonly logIn: LogIn;
  readonly forks: Forks;
  /** The record from which the INVITE was written, with the callee as leg 1. */
  readonly dialog: Dialog;
}

/** Is told how an attempt goes, until the attempt is abandoned. */
export interface AttemptUser {
  provisional(response: SipMessage): void;
  /** Can delay the handling of a final response, which happens when it calls `run`. */
  beforeFinal?(response: SipMessage, run: () => void): void;
  /** Gets each 2xx: repeats, and those of further branches, too. */
  answered(success: SipMessage): void;
  /**
   * Gets a final response of 300 or more. If `challenge` is `repeat`, the `LogIn` has credentials for the next attempt.
   */
  refused(response: SipMessage, challenge: LogInStep): void;
  /** `unusable`: a malformed 2xx has come, and its dialog has been ended. */
  failed(cause: 'timeout' | 'transport' | 'unusable'): void;
  /**
   * Takes the place of `failed` if the pod that gets the responses has died. It is also called for an abandoned attempt
   * that has had a response, since its CANCEL may be lost.
   */
  lostGateway?(cause: 'timeout' | 'transport'): void;
}

export interface AttemptParts {
  readonly runtime: Runtime;
  readonly stalled: StalledPods;
  readonly transactions: Transactions;
}

/**
 * An INVITE that begins a dialog: for a new call, the party of a transfer, a new server or a redirect server. It judges challenges and
 * silence, and ends the dialogs of answers that nobody waits for.
 */
export class InviteAttempt {
  readonly start: AttemptStart;
  readonly invite: OutgoingInvite;
  /** The dialog of the attempt. It must be replaced by a copy before the call goes on to another callee. */
  dialog: Dialog;
  isAbandoned = false;
  /** The INVITE has its final response, has failed, or is abandoned. */
  isFinished = false;
  /** The limits in `timeouts` that the address has yet to meet, by the monotonic clock. */
  limits: TimeLimits | undefined;
  /** Stops what the user has begun after the loss of the gateway. `isLeft`: the next owner goes on with the callee. */
  onAbandon: ((isLeft: boolean) => void) | undefined;
  readonly #parts: AttemptParts;
  /** Until the final response, the last provisional one. One without a tag replaces no other. */
  #provisional: SipMessage | undefined;
  /**
   * Set while the target is left to the next owner. An answer then gets no BYE, since that pod may be using its dialog.
   */
  #isLeft = false;
  #silence: SilenceTimer | undefined;
  #deadline: SilenceTimer | undefined;

  constructor(parts: AttemptParts, start: AttemptStart) {
    this.#parts = parts;
    this.start = start;
    this.dialog = start.dialog;
    this.invite = new OutgoingInvite(
      { transactions: parts.transactions, wheel: parts.runtime.wheel },
      start.sent,
    );
  }

  /** Whether the callee is still to get the INVITE, or else its CANCEL. */
  get isWanted(): boolean {
    return !this.isAbandoned || this.invite.isProceeding;
  }

  send(user: AttemptUser): void {
    const failed = (cause: 'timeout' | 'transport' | 'unusable'): void => {
      this.finish();
      if (user.lostGateway && this.invite.hasLostGateway && cause !== 'unusable') {
        if (!this.isAbandoned || (this.#provisional && !this.#isLeft)) user.lostGateway(cause);
      } else if (!this.isAbandoned) {
        user.failed(cause);
      }
    };
    this.invite.send({
      response: (response) => {
        if (response.status >= 200) {
          this.#provisional = undefined;
          this.finish();
          if (user.beforeFinal) user.beforeFinal(response, this.#receiveFinal.bind(this, user, response));
          else this.#receiveFinal(user, response);
          return;
        }
        this.#stopWatch();
        if (response.toTag !== '' || !this.#provisional) this.#provisional = response;
        if (!this.isAbandoned) user.provisional(response);
      },
      failed,
      unusable: (success) => {
        this.start.forks.end(this.dialog, success);
        failed('unusable');
      },
    });
  }

  /** A record of its own for the dialog that the callee has shown last. */
  copyDialog(): EditableRecord {
    const record = editableOf(this.dialog);
    const early = this.#provisional;
    return early?.toTag ? forkOf(record, early) : withChangedLeg(record, 1, { remoteTag: '' });
  }

  /** The CANCEL for another way than the INVITE has taken. It has the sent-by that the callee has seen, which may be a gateway's. */
  writeLateCancel(): string {
    const cancel = this.invite.writeCancel() ?? '';
    const own = parseMessage(cancel);
    const seen = this.#provisional?.via;
    if (!seen || !(own instanceof SipMessage) || !own.via) return cancel;
    return cancel.replace(sentByOf(own.via), sentByOf(seen));
  }

  /** Calls `silent` if the target sends nothing for `limitMs`. Its response may still wait at a pod that has its connection. */
  watch(limitMs: number, silent: () => void): void {
    const silence = this.#after(limitMs, () => {
      if (this.#silence === silence) silent();
    });
    this.#silence = silence;
  }

  /** Replaces the limits, and calls `expired` at the first of them. */
  limit(limits: TimeLimits, expired: () => void): void {
    const leftMs = firstLimit(limits) - this.#parts.runtime.monotonicMs();
    this.limits = limits;
    this.#deadline?.stop();
    if (leftMs < Infinity) this.#deadline = this.#after(Math.max(0, leftMs), expired);
  }

  /** Stops all timers. */
  finish(): void {
    this.#stopWatch();
    this.#deadline?.stop();
    this.isFinished = true;
  }

  /**
   * Leaves the target to the next owner. After `SUCCESSOR_MS`, a target that still rings or retransmits its 2xx has
   * heard nothing from that pod, so this pod cancels the INVITE or ends the dialog.
   */
  leave(): void {
    this.isAbandoned = true;
    this.#isLeft = true;
    this.finish();
    this.onAbandon?.(true);
    new SilenceTimer(this.#parts.runtime, SUCCESSOR_MS, () => {
      this.#isLeft = false;
      this.invite.cancel();
    });
  }

  /**
   * Stops waiting for the target. If it answers anyway, that dialog is ended. With `mayRing` false, the CANCEL is only
   * sent after a provisional response.
   */
  abandon(mayRing = true): void {
    this.isAbandoned = true;
    this.finish();
    this.onAbandon?.(false);
    if (mayRing) this.invite.withdraw();
    else this.invite.cancel();
  }

  #receiveFinal(user: AttemptUser, response: SipMessage): void {
    const { forks, logIn, sent } = this.start;
    if (response.status >= 300) {
      if (!this.isAbandoned) user.refused(response, logIn.next(response, sent));
    } else if (!this.isAbandoned) {
      user.answered(response);
    } else if (!this.#isLeft) {
      forks.end(this.dialog, response);
    }
  }

  #after(delayMs: number, expired: () => void): SilenceTimer {
    const { runtime, stalled } = this.#parts;
    const { via } = this.start.sent.flow;
    return new SilenceTimer(
      runtime,
      delayMs,
      via === undefined ? expired : stalled.wait.bind(stalled, via, expired, undefined),
    );
  }

  #stopWatch(): void {
    this.#silence?.stop();
    this.#silence = undefined;
  }
}

/** The sent-by of a Via as the pods write it, with its delimiters. */
function sentByOf({ host, port = SIP_PORT }: Via): string {
  return ` ${formatHostPort(host, port)};`;
}
