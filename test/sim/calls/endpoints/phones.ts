import {
  CANNOT_TAKE,
  contactOf,
  PhoneDialog,
  PLAIN_HABITS,
  REQUEST_ID,
  tagIn,
  writeRequest,
  type DialogParts,
  type Habits,
} from './phone-dialog.ts';
import { PhoneTransactions, type PhoneSurroundings } from './phone-transactions.ts';
import { OutgoingCall, type CallerPlan } from './outgoing-call.ts';
import { addressIn, SipText, uriIn, writeResponse, type Field } from './sip-text.ts';
import { loginFor } from './login.ts';

const RELIABLY: readonly Field[] = [
  ['Require', '100rel'],
  ['RSeq', '1'],
];

/** How the callee of a call behaves. */
export interface CalleePlan {
  /** Time from the INVITE to the final response. */
  ringMs: number;
  status: number;
  /** Provisional responses, which are sent at once. */
  provisional: readonly number[];
  answered: (dialog: PhoneDialog) => void;
}

/** Any number of phones, or a PBX with its registrar, at one address. */
export class Phones {
  /** The Path of each account that has registered here. */
  readonly paths: Map<string, string> = new Map();
  /** The accounts whose last REGISTER has got its 200. */
  readonly registered = new Set<string>();
  readonly #parts: DialogParts;
  readonly #planOf: (call: string) => CalleePlan;
  readonly #dialogs = new Map<string, PhoneDialog>();
  /** INVITEs that were received, by branch. */
  readonly #invites = new Map<string, { toTag: string; finish: (status: number) => void }>();
  readonly #outgoing = new Map<string, OutgoingCall>();
  readonly #registering = new Set<string>();
  /** The early dialogs whose reliable 1xx has no PRACK yet, by tag. */
  readonly #awaitingPrack = new Set<string>();
  /** The messages with a description, by Call-ID, for the habit `refuses`. */
  readonly #described = new Map<string, SipText[]>();
  #serial = 0;

  /** `name` begins all tags and branches. */
  constructor(
    around: PhoneSurroundings,
    planOf: (call: string) => CalleePlan,
    habits: Habits = PLAIN_HABITS,
    name: string = around.address,
  ) {
    const prefix = name.replaceAll(/\W/g, '');
    this.#planOf = planOf;
    this.#parts = {
      around,
      transactions: new PhoneTransactions(around),
      newId: () => `${prefix}-${String(++this.#serial)}`,
      habits,
      awaitsAck: around.random() < 0.5,
    };
  }

  /** Whether all calls are over, and all requests answered. */
  get isIdle(): boolean {
    return !this.#parts.transactions.isWaiting && this.liveDialogs.length === 0;
  }

  /** Whether a request has no final response, or the 2xx in a live dialog no ACK. */
  get isWaiting(): boolean {
    return this.#parts.transactions.isWaiting || this.liveDialogs.some(({ isWaiting }) => isWaiting);
  }

  get liveDialogs(): PhoneDialog[] {
    return [...this.#dialogs.values()].filter(({ isOver }) => !isOver);
  }

  dialogOf({ fromTag, toTag }: SipText): PhoneDialog | undefined {
    return this.#dialogs.get(`${toTag} ${fromTag}`);
  }

  call(plan: CallerPlan): void {
    const call = new OutgoingCall(this.#parts, plan, this.#dialogs);
    this.#outgoing.set(plan.call, call);
    call.start();
  }

  /** Does nothing while the last REGISTER of the account has no final response (RFC 3261 §10.2). */
  register(account: string, to: string, domain = 'callee.test', credentials: readonly Field[] = []): void {
    if (this.#registering.has(account)) return;
    this.#registering.add(account);
    const party = `<sip:${account}@${domain}>`;
    const local = `${party};tag=${this.#parts.newId()}`;
    const start = { callId: account, cseq: ++this.#serial, local, remote: party };
    const request = writeRequest(this.#parts, `REGISTER sip:${domain}`, start, { fields: credentials });
    this.registered.delete(account);
    this.#parts.transactions.request(request, to, (response) => {
      const login = loginFor(response, `sip:${domain}`, this.#parts.habits.account);
      if (response === undefined || response.status >= 200) this.#registering.delete(account);
      if (login) this.register(account, to, domain, [login]);
      if (response?.isSuccess) this.registered.add(account);
    });
  }

  /** Sends an OPTIONS as a trunk does, and does not wait for its response. Without an id, the judge ignores it. */
  ping(to: string): void {
    const id = this.#parts.newId();
    const start = { callId: id, cseq: 1, local: `<sip:caller.test>;tag=${id}`, remote: `<sip:${to}>` };
    const { text } = writeRequest(this.#parts, `OPTIONS sip:${to}`, start, {});
    this.#parts.around.send(new SipText(text.replace(REQUEST_ID, 'X-Ping')), to);
  }

  receive(message: SipText, from: string): void {
    const flaw = this.#flawOf(message);
    if (this.#parts.transactions.receive(message, from) && flaw === undefined) this.#take(message, from);
    if (flaw === undefined) return;
    const fields: Field[] = [[CANNOT_TAKE, flaw]];
    if (message.isRequest && message.method !== 'ACK')
      this.#parts.transactions.respond(
        message,
        writeResponse(message, 488, { toTag: this.#parts.newId(), fields }),
        from,
      );
    for (const dialog of this.liveDialogs)
      if (dialog.state.callId === message.callId) dialog.hangUpWith(fields);
  }

  /** Probes and REGISTERs belong to no call, and a retransmission has been judged before. */
  #flawOf(message: SipText): string | undefined {
    const { refuses } = this.#parts.habits;
    if (!refuses || (message.toTag === '' && message.method !== 'INVITE')) return undefined;
    const earlier = this.#described.get(message.callId) ?? [];
    if (earlier.some(({ branch }) => branch === message.branch)) return undefined;
    if (message.body !== '') this.#described.set(message.callId, [...earlier, message]);
    return refuses(message, earlier);
  }

  #take(message: SipText, from: string): void {
    const dialog = this.dialogOf(message);
    if (message.method === 'CANCEL') this.#cancelled(message, from);
    else if (this.#isNewCall(message)) this.#ring(message, from);
    else if (message.method === 'REGISTER') this.#registered(message, from);
    else if (message.method === 'PRACK')
      this.#respond(message, this.#awaitingPrack.delete(message.toTag) ? 200 : 481, from);
    else if (this.#acceptsOptions(message)) this.#respond(message, 200, from);
    else if (dialog) dialog.receive(message, from);
    else if (message.method !== 'ACK') this.#respond(message, 481, from);
  }

  #isNewCall(request: SipText): boolean {
    const isUnknown = request.method === 'INVITE' && !this.dialogOf(request);
    return request.isInitial || (isUnknown && this.#parts.habits.ringsForUnknownDialog === true);
  }

  #acceptsOptions({ callId, fromTag, method }: SipText): boolean {
    const isEarly = this.#outgoing.get(callId)?.hasEarlyDialog(fromTag) === true;
    return method === 'OPTIONS' && (isEarly || this.#parts.habits.acceptsAllOptions === true);
  }

  #ring(invite: SipText, from: string): void {
    const { around, habits, newId, transactions } = this.#parts;
    const plan = this.#planOf(invite.call);
    const toTag = invite.toTag || newId();
    const refusal = habits.screen?.(invite);
    let isRinging = !refusal;
    const finish = (status: number): void => {
      if (!isRinging) return;
      isRinging = false;
      if (status === 200) plan.answered(this.#pickUp(invite, toTag, from));
      else this.#respond(invite, status, from, toTag);
    };
    const forks = habits.forks?.(invite) === true;
    this.#invites.set(invite.branch, { toTag: forks ? newId() : toTag, finish });
    if (refusal) {
      transactions.respond(invite, writeResponse(invite, refusal.status, { ...refusal, toTag }), from);
      return;
    }
    for (const status of plan.provisional) {
      const isReliable = status > 100 && invite.get('Supported').includes('100rel');
      const fields = [contactOf(this.#parts), ...(isReliable ? RELIABLY : [])];
      const response = writeResponse(invite, status, status > 100 ? { toTag, fields } : {});
      transactions.respond(invite, response, from);
      if (!isReliable) continue;
      this.#awaitingPrack.add(toTag);
      transactions.repeat(response, from, { isNeeded: () => isRinging && this.#awaitingPrack.has(toTag) });
    }
    if (forks) {
      const other = { toTag: newId(), fields: [contactOf(this.#parts)] };
      transactions.respond(invite, writeResponse(invite, 180, other), from);
    }
    around.after(plan.ringMs, finish.bind(undefined, plan.status));
  }

  #pickUp(invite: SipText, toTag: string, from: string): PhoneDialog {
    const dialog = new PhoneDialog(this.#parts, {
      callId: invite.callId,
      local: invite.toTag === '' ? `${invite.get('To')};tag=${toTag}` : invite.get('To'),
      remote: invite.get('From'),
      target: '',
      // A callee may begin with any number.
      localCSeq: 100 + Math.floor(1_000 * this.#parts.around.random()),
      remoteCSeq: invite.cseq,
    });
    this.#dialogs.set(`${tagIn(dialog.state.local)} ${invite.fromTag}`, dialog);
    dialog.accept(invite, from);
    return dialog;
  }

  /** RFC 3261 §9.2: the response has the To tag of those to the INVITE. */
  #cancelled(cancel: SipText, from: string): void {
    const invite = this.#invites.get(cancel.branch);
    this.#respond(cancel, invite ? 200 : 481, from, invite?.toTag);
    invite?.finish(487);
  }

  #registered(request: SipText, from: string): void {
    this.paths.set(request.call, request.get('Path'));
    const fields: Field[] = [['Contact', `${request.get('Contact')};expires=3600`]];
    const response = writeResponse(request, 200, { toTag: this.#parts.newId(), fields });
    this.#parts.transactions.respond(request, response, from);
  }

  #respond(request: SipText, status: number, to: string, toTag = this.#parts.newId()): void {
    this.#parts.transactions.respond(request, writeResponse(request, status, { toTag }), to);
  }
}

/** Where and how a registrar sends the INVITE for an account with this Path (RFC 3327 §5.4). */
export function alongPath(path: string): Pick<CallerPlan, 'fields' | 'to'> {
  return { to: addressIn(uriIn(path)), fields: [['Route', path]] };
}
