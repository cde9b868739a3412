import type { SipMessage } from '../../../sip/index.ts';
import type { InviteAttempt } from '../../calls/ringing/invite-attempt.ts';
import type { PartyReport } from '../../cluster/pod-message.ts';
import type { RequestTargets } from '../requests/request-targets.ts';
import { firstLimit } from '../../routing/routes/time-limits.ts';
import type { LeftParty } from './left-parties.ts';
import type { PartyDialogs } from './party-dialogs.ts';

const CHALLENGES: readonly number[] = [401, 407];

/** How far the call to a party has come. */
export interface LeftInviteStart {
  readonly attempt: InviteAttempt | undefined;
  readonly dialogs: PartyDialogs | undefined;
  readonly targets: RequestTargets | undefined;
  /** Until when the party may ring, by the clock `nowMs`. */
  readonly untilMs: number;
  readonly nowMs: () => number;
  /** Called when the party no longer rings. */
  readonly settled: () => void;
  readonly forget: () => void;
}

/** Notes what becomes of an INVITE whose call has left this pod. It sends nothing, since the next owner may have the dialog by now. */
export class LeftInvite implements LeftParty {
  readonly forget: () => void;
  readonly #start: LeftInviteStart;
  #outcome: Omit<PartyReport, 'dialling'> | undefined;

  constructor(start: LeftInviteStart) {
    this.#start = start;
    this.forget = start.forget;
    start.attempt?.finish();
  }

  /** Notes the outcome of the INVITE. A 200 replaces an earlier outcome, since an answer may cross the timeout. */
  settle(status: number, mayGoOn = false): void {
    if (!this.#outcome || status === 200) this.#outcome = { status, mayGoOn };
    this.#start.settled();
  }

  refused(response: SipMessage): void {
    const { status } = response;
    this.settle(status, CHALLENGES.includes(status) || this.#start.targets?.after(response) !== undefined);
  }

  report(): PartyReport | undefined {
    const { attempt, dialogs } = this.#start;
    if (!this.#outcome) this.#checkTime();
    const outcome =
      this.#outcome ?? (attempt?.invite.isProceeding ? { status: 0, mayGoOn: false } : undefined);
    return dialogs && outcome && { dialling: dialogs.dialling, ...outcome };
  }

  #checkTime(): void {
    const { attempt, nowMs, targets, untilMs } = this.#start;
    if (nowMs() < Math.min(untilMs, firstLimit(attempt?.limits ?? {}))) return;
    targets?.noteTimeout();
    this.settle(408, nowMs() < untilMs && targets?.hasNext === true);
  }
}
