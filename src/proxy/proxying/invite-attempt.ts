import type { CalleeStart } from '../../dialog/call-start.ts';
import type { EditableRecord } from '../../dialog/record.ts';
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import { OutgoingInvite } from '../calls/outgoing-invite.ts';
import type { StalledPods } from '../cluster/stalled-pods.ts';
import type { LogIn } from '../routes/log-in.ts';
import { firstLimit, type TimeLimits } from '../routes/time-limits.ts';
import type { ClientRequest } from '../transactions/handles.ts';
import type { Transactions } from '../transactions/transactions.ts';

/** By then, the next owner has cancelled or acknowledged the INVITE if it can, in ms. */
export const SUCCESSOR_MS = 8_000;

/** What an attempt sends where. */
export interface AttemptStart {
  readonly address: CalleeStart;
  readonly logIn: LogIn;
  readonly sent: ClientRequest;
  /** Called when the attempt was abandoned because the target sent nothing in time. */
  readonly silent: () => void;
}

/** Dependencies of `InviteAttempt`. */
export interface AttemptParts {
  readonly stalled: StalledPods;
  readonly transactions: Transactions;
}

/** One INVITE of a new call to one address. */
export class InviteAttempt {
  readonly start: AttemptStart;
  readonly invite: OutgoingInvite;
  isAbandoned = false;
  /** The pod that has taken the call over may have the dialog of its answer. */
  isLeft = false;
  /** It has its final response, has failed, or is abandoned. */
  isFinished = false;
  /** The record as it was for this address, once the call has gone on. A late answer from there is ended by it. */
  formerRecord: EditableRecord | undefined;
  /** The limits in `timeouts` that the address has yet to meet, by the monotonic clock. */
  limits: TimeLimits | undefined;
  readonly #runtime: Runtime;
  readonly #stalled: StalledPods;
  #silence: SilenceTimer | undefined;
  #deadline: SilenceTimer | undefined;

  constructor(runtime: Runtime, { stalled, transactions }: AttemptParts, start: AttemptStart) {
    this.#stalled = stalled;
    this.#runtime = runtime;
    this.start = start;
    this.invite = new OutgoingInvite({ transactions, wheel: runtime.wheel }, start.sent);
  }

  /**
   * Abandons the attempt if the target sends nothing for `limitMs`, and that `isWorthwhile` by then. Its response may still wait at a
   * pod that has its connection.
   */
  watch(limitMs: number, isWorthwhile?: () => boolean): void {
    const { via } = this.start.sent.flow;
    const giveUp = (): void => {
      if (this.#silence !== silence || isWorthwhile?.() === false) return;
      this.abandon();
      this.start.silent();
    };
    const silence = new SilenceTimer(this.#runtime, limitMs, () => {
      if (via === undefined) giveUp();
      else this.#stalled.wait(via, giveUp);
    });
    this.#silence = silence;
  }

  /** Replaces the limits, and calls `expired` at the first of them. */
  limit(limits: TimeLimits, expired: () => void): void {
    const leftMs = firstLimit(limits) - this.#runtime.monotonicMs();
    const { via } = this.start.sent.flow;
    this.limits = limits;
    this.#deadline?.stop();
    if (leftMs === Infinity) return;
    this.#deadline = new SilenceTimer(this.#runtime, Math.max(0, leftMs), () => {
      if (via === undefined) expired();
      else this.#stalled.wait(via, expired);
    });
  }

  /** Stops all timers. */
  finish(): void {
    this.stopWatch();
    this.#deadline?.stop();
    this.isFinished = true;
  }

  stopWatch(): void {
    this.#silence?.stop();
    this.#silence = undefined;
  }

  /** Leaves the target to the next owner. One that still rings or repeats its 2xx after a while has heard nothing from there. */
  leave(): void {
    this.isAbandoned = true;
    this.isLeft = true;
    this.finish();
    new SilenceTimer(this.#runtime, SUCCESSOR_MS, () => {
      this.isLeft = false;
      this.invite.cancel();
    });
  }

  /** Stops waiting for the target. If it answers anyway, that dialog is ended. */
  abandon(): void {
    this.isAbandoned = true;
    this.finish();
    this.invite.withdraw();
  }
}
