import { buildCancel } from '../../../dialog/messages/cancel.ts';
import type { TimerEntry, TimingWheel } from '../../../runtime/timing-wheel.ts';
import { hasProvisional, parseMessage, SipMessage } from '../../../sip/index.ts';
import type { ClientHandle, ClientRequest, ClientUser } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Path } from '../../transport/path.ts';

const IGNORE: ClientUser = {
  response: () => undefined,
  failed: () => undefined,
};

/** Timer C: how long an INVITE may ring without another response, in ms; more than three minutes (RFC 3261 §16.6). */
export const TIMER_C_MS = 190_000;

export interface OutgoingInviteParts {
  readonly transactions: Transactions;
  readonly wheel: TimingWheel;
}

/** An INVITE that the pod sent and may have to cancel (RFC 3261 §9.1). */
export class OutgoingInvite implements ClientUser {
  readonly #parts: OutgoingInviteParts;
  readonly #invite: ClientRequest;
  readonly #ringingLimitMs: number | undefined;
  #user = IGNORE;
  #limit: TimerEntry | undefined;
  #client: ClientHandle | undefined;
  /** Values of Reason for the CANCEL; undefined while there is nothing to cancel. */
  #cancelReasons: readonly string[] | undefined;
  #isCancelSent = false;

  /** With `ringingLimitMs`, the INVITE is cancelled if it has no final response that long after its first provisional one. */
  constructor(parts: OutgoingInviteParts, invite: ClientRequest, ringingLimitMs?: number) {
    this.#parts = parts;
    this.#invite = invite;
    this.#ringingLimitMs = ringingLimitMs;
  }

  /** Sends the INVITE, and passes on to `user` what its transaction reports. */
  send(user: ClientUser): void {
    this.#user = user;
    this.#client = this.#parts.transactions.openClient(this.#invite, this);
  }

  response(message: SipMessage): void {
    if (message.status < 200) this.#provisional();
    else this.#stopLimit();
    this.#user.response(message);
  }

  failed(cause: 'timeout' | 'transport'): void {
    this.#stopLimit();
    this.#user.failed(cause);
  }

  unusable(success: SipMessage): void {
    this.#stopLimit();
    if (this.#user.unusable) this.#user.unusable(success);
    else this.#user.failed('transport');
  }

  /** Replaces the user that gets the reports. */
  handOn(user: ClientUser): void {
    this.#parts.transactions.handOn(this.#invite.branch, user);
  }

  /**
   * Sends a CANCEL with these values of Reason (RFC 3326). Returns false if the CANCEL has to wait for the first
   * provisional response. If `cancel` is called again, the first reasons are kept.
   */
  cancel(reasons: readonly string[] = []): boolean {
    this.#cancelReasons ??= reasons;
    const { isProceeding } = this;
    if (isProceeding) this.#sendCancel(this.#cancelReasons);
    return isProceeding;
  }

  /**
   * Cancels the INVITE, even if it has had no response. Over UDP, its retransmissions then stop, since one could make
   * the callee ring for a caller who has left. The callee may be ringing already, so a CANCEL follows after T1, when it
   * can no longer overtake the INVITE.
   */
  withdraw(): void {
    const { transactions, wheel } = this.#parts;
    const client = this.#client;
    if (this.cancel() || client?.flow.transport !== 'UDP' || client.tx.state !== 'calling') return;
    transactions.stopRepeats(client);
    wheel.set(transactions.timers.t1, () => {
      if (client.tx.state === 'calling') this.#sendCancel(this.#cancelReasons ?? []);
    });
  }

  /** The CANCEL with these values of Reason; undefined before the INVITE is sent. */
  writeCancel(reasons: readonly string[] = []): string | undefined {
    const invite = this.#client && parseMessage(this.#client.tx.request);
    return invite instanceof SipMessage ? buildCancel(invite, reasons) : undefined;
  }

  /** The path that the INVITE has taken last. */
  get flow(): Path {
    return (this.#client ?? this.#invite).flow;
  }

  /** Whether the INVITE has had a provisional response, and no final one. */
  get isProceeding(): boolean {
    const tx = this.#client?.tx;
    return tx?.kind === 'invite-client' && hasProvisional(tx) && !this.hasLostGateway;
  }

  /** Whether the INVITE has failed because the pod that would get its responses has died. */
  get hasLostGateway(): boolean {
    return this.#client?.hasLostGateway === true;
  }

  #provisional(): void {
    if (this.#cancelReasons) this.#sendCancel(this.#cancelReasons);
    if (this.#ringingLimitMs === undefined) return;
    this.#limit ??= this.#parts.wheel.set(this.#ringingLimitMs, () => {
      this.cancel();
    });
  }

  #stopLimit(): void {
    if (this.#limit) this.#parts.wheel.clear(this.#limit);
    this.#limit = undefined;
  }

  #sendCancel(reasons: readonly string[]): void {
    if (this.#isCancelSent || !this.#client) return;
    this.#isCancelSent = true;
    const text = this.writeCancel(reasons);
    if (text === undefined) return;
    const { branch } = this.#invite;
    const { flow } = this.#client;
    const { transactions, wheel } = this.#parts;
    transactions.openClient({ text, method: 'CANCEL', branch, flow }, IGNORE);
    // RFC 3261 §9.1: without a final response for 64*T1 the INVITE counts as cancelled.
    wheel.set(64 * transactions.timers.t1, () => {
      if (this.#client && this.isProceeding) transactions.giveUp(this.#client);
    });
  }
}
