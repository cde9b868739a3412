import { PhoneDialog, tagIn, writeRequest, type DialogParts } from './phone-dialog.ts';
import { SESSION_SECONDS } from './session-timer.ts';
import { addressIn, uriIn, writeHopByHop, type Field, type SipText } from './sip-text.ts';
import { loginFor } from './login.ts';

/** A caller answers so many challenges in one call. */
export const MAX_CHALLENGES = 6;

/** A call to make. */
export interface CallerPlan {
  call: string;
  /** That of the Request-URI. */
  readonly domain?: string;
  /** What is dialled; by default the name of the call. */
  readonly number?: string;
  /** Where the INVITE is sent. */
  to: string;
  fields?: readonly Field[];
  /** Whether all requests of the call go there, as to an outbound proxy. */
  isOutboundProxy?: boolean;
  cancelAfterMs: number;
  answered: (dialog: PhoneDialog) => void;
}

/** The caller's side of a call until it is answered. */
export class OutgoingCall {
  readonly #parts: DialogParts;
  readonly #plan: CallerPlan;
  /** Those of the user agent, by local and remote tag. */
  readonly #dialogs: Map<string, PhoneDialog>;
  readonly #local: string;
  /** The tags of the early dialogs that have got their PRACK. */
  readonly #pracked = new Set<string>();
  readonly #earlyTags = new Set<string>();
  #invite: SipText | undefined;
  #state: 'calling' | 'ringing' | 'cancelled' | 'over' = 'calling';
  #isImpatient = false;
  #cseq = 0;
  #challenges = 0;
  #logins = 0;
  /** The answer to the last challenge of a server. */
  #forServer: Field[] = [];

  constructor(parts: DialogParts, plan: CallerPlan, dialogs: Map<string, PhoneDialog>) {
    this.#parts = parts;
    this.#plan = plan;
    this.#dialogs = dialogs;
    this.#local = `<sip:${plan.call}@caller.test>;tag=${parts.newId()}`;
  }

  start(): void {
    this.#send([]);
    this.#parts.around.after(this.#plan.cancelAfterMs, () => {
      this.#isImpatient = true;
      this.#cancelIfDue();
    });
  }

  hasEarlyDialog(remoteTag: string): boolean {
    return this.#state !== 'over' && this.#earlyTags.has(remoteTag);
  }

  #send(credentials: readonly Field[]): void {
    const { habits, transactions } = this.#parts;
    const uri = this.#uri;
    const fields = [...(this.#plan.fields ?? []), ...credentials];
    const supported = [habits.usesPrack && '100rel', habits.usesTimer && 'timer'].filter(Boolean);
    if (supported.length > 0) fields.push(['Supported', supported.join(', ')]);
    if (habits.requiresPrack) fields.push(['Require', '100rel']);
    if (habits.usesTimer) fields.push(['Session-Expires', String(SESSION_SECONDS)]);
    const sdp = habits.offersLate ? '' : habits.sessionOf(tagIn(this.#local)).offer('sendrecv');
    this.#state = 'calling';
    this.#invite = this.#write(`INVITE ${uri}`, `<${uri}>`, fields, sdp);
    transactions.request(this.#invite, this.#plan.to, this.#receive.bind(this));
  }

  #receive(response: SipText | undefined): void {
    if (response && response.status < 200) {
      if (this.#state === 'calling') this.#state = 'ringing';
      this.#earlyTags.add(response.toTag);
      this.#prack(response);
      this.#cancelIfDue();
      return;
    }
    if (response?.isSuccess) this.#confirm(response);
    this.#state = 'over';
    if (response) this.#answerChallenge(response);
  }

  #answerChallenge(response: SipText): void {
    // A caller who has lost patience cancels the next INVITE.
    const login = loginFor(response, this.#uri, this.#parts.habits.account);
    if (login && ++this.#logins <= 2 * MAX_CHALLENGES) this.#send([...this.#forServer, login]);
    if (this.#isImpatient || response.status !== 401 || ++this.#challenges > MAX_CHALLENGES) return;
    const proof = 'username="phone", uri="sip:callee.test", response="0"';
    this.#forServer = [['Authorization', `${response.get('WWW-Authenticate')}, ${proof}`]];
    this.#send(this.#forServer);
  }

  get #uri(): string {
    return `sip:${this.#plan.number ?? this.#plan.call}@${this.#plan.domain ?? 'callee.test'}`;
  }

  #prack(response: SipText): void {
    if (response.get('RSeq') === '' || this.#pracked.has(response.toTag)) return;
    this.#pracked.add(response.toTag);
    const target = uriIn(response.get('Contact'));
    const rack: Field = ['RAck', `${response.get('RSeq')} ${response.cseq} INVITE`];
    const prack = this.#write(`PRACK ${target}`, response.get('To'), [rack]);
    this.#parts.transactions.request(prack, this.#nextHop ?? addressIn(target), () => undefined);
  }

  #cancelIfDue(): void {
    if (this.#state !== 'ringing' || !this.#isImpatient || !this.#invite) return;
    const { transactions } = this.#parts;
    this.#state = 'cancelled';
    transactions.request(writeHopByHop('CANCEL', this.#invite), this.#plan.to, () => undefined);
    transactions.giveUpLater(this.#invite);
  }

  /** Each 2xx gets its ACK. A dialog that is not wanted is ended at once (RFC 3261 §13.2.2.4). */
  #confirm(success: SipText): void {
    const key = `${success.fromTag} ${success.toTag}`;
    const known = this.#dialogs.get(key);
    if (known) {
      known.acknowledge(success, false);
      return;
    }
    const dialog = new PhoneDialog(this.#parts, {
      callId: success.callId,
      local: success.get('From'),
      remote: success.get('To'),
      target: '',
      localCSeq: this.#cseq,
      remoteCSeq: 0,
      nextHop: this.#nextHop,
    });
    this.#dialogs.set(key, dialog);
    if (this.#parts.habits.offersLate) dialog.answerLate(success);
    dialog.acknowledge(success, true);
    if (this.#state === 'calling' || this.#state === 'ringing') this.#plan.answered(dialog);
    else dialog.hangUp();
  }

  get #nextHop(): string | undefined {
    return this.#plan.isOutboundProxy ? this.#plan.to : undefined;
  }

  #write(line: string, remote: string, fields: readonly Field[], sdp = ''): SipText {
    const start = { callId: this.#plan.call, cseq: ++this.#cseq, local: this.#local, remote };
    return writeRequest(this.#parts, line, start, { fields, sdp });
  }
}
