import type { CalleeStart } from '../../dialog/call-start.ts';
import type { DialogRecord } from '../../dialog/record.ts';
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import { OutgoingInvite } from '../calls/outgoing-invite.ts';
import type { StalledPods } from '../cluster/stalled-pods.ts';
import type { LogIn } from '../routes/log-in.ts';
import type { ClientRequest } from '../transactions/handles.ts';
import type { Transactions } from '../transactions/transactions.ts';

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
  /** The record as it was for this address, once the call has gone on. A late answer from there is ended by it. */
  formerRecord: DialogRecord | undefined;
  readonly #runtime: Runtime;
  readonly #stalled: StalledPods;
  #silence: SilenceTimer | undefined;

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

  stopWatch(): void {
    this.#silence?.stop();
    this.#silence = undefined;
  }

  /** Stops waiting for the target. If it answers anyway, that dialog is ended. */
  abandon(): void {
    this.isAbandoned = true;
    this.stopWatch();
    this.invite.cancel();
  }
}
