import type { CallerPlan } from './outgoing-call.ts';
import type { Habits, PhoneDialog } from './phone-dialog.ts';
import type { PhoneSurroundings } from './phone-transactions.ts';
import { alongPath, Phones, type CalleePlan } from './phones.ts';
import { pick } from './pick.ts';

/** Both ends of a call, from the moment at which each takes it for answered. */
export interface CallEnds {
  readonly name: string;
  readonly isQuiet: boolean;
  caller?: PhoneDialog;
  callee?: PhoneDialog;
}

/** What is left to chance if it is left out. */
export type CallWishes = Partial<Omit<CalleePlan, 'answered'> & Omit<CallerPlan, 'answered' | 'call'>> & {
  /** Whether the two do nothing by themselves once the call is up. */
  isQuiet?: boolean;
};

/** In what crowds differ. */
export interface Manners {
  readonly registers: boolean;
  /** The chance that a callee sends a BYE or an UPDATE directly after its 200. */
  readonly eagerness: number;
  /** The chance that someone neither hangs up nor transfers the call. */
  readonly stamina: number;
  /** Stretches the pauses between what people do. */
  readonly slowness: number;
}

const ACCOUNTS = ['alice', 'bob'];
/** Callers give up after this time at the latest. */
const PATIENCE_MS = 25_000;

/** People at phones and behind a PBX, who call each other, press keys, hold, transfer and hang up at random. */
export class People {
  readonly phones: Phones;
  readonly pbx: Phones;
  readonly calls: CallEnds[] = [];
  /** Makes all hang up soon. */
  areLeaving = false;
  /** Makes all stay in their calls, and do nothing. */
  areSilent = false;
  /** What a callee does to transfer its call. */
  refer = (dialog: PhoneDialog): void => {
    dialog.send('REFER', [['Refer-To', '<sip:other@callee.test>']]);
  };
  manners: Manners = { registers: true, eagerness: 0, stamina: 0, slowness: 1 };
  readonly #around: PhoneSurroundings;
  /** Where the phones send new calls: the Service. */
  readonly #entry: string;
  readonly #pbxs: Phones[] = [];
  readonly #newPhones: (around: PhoneSurroundings) => Phones;
  readonly #plans = new Map<string, CalleePlan>();

  constructor(phones: PhoneSurroundings, pbx: PhoneSurroundings, entry: string, habits?: Habits) {
    this.#newPhones = (around) => new Phones(around, this.planOf.bind(this), habits);
    this.phones = this.#newPhones(phones);
    this.pbx = this.addPbx(pbx);
    this.#around = phones;
    this.#entry = entry;
  }

  get areDone(): boolean {
    return this.phones.isIdle && this.#pbxs.every(({ isIdle }) => isIdle);
  }

  planOf(call: string): CalleePlan {
    const plan = this.#plans.get(call);
    if (!plan) throw new Error(`nobody has placed ${call}`);
    return plan;
  }

  /** Another PBX that takes calls. */
  addPbx(around: PhoneSurroundings): Phones {
    const pbx = this.#newPhones(around);
    this.#pbxs.push(pbx);
    return pbx;
  }

  /** Someone registers, calls a PBX, or is called by the one that has the last registration. */
  act(pbxs: readonly Phones[] = this.#pbxs, wishes: CallWishes = {}): void {
    const choice = this.#around.random();
    const account = this.#pick(ACCOUNTS);
    const registrar = pbxs.find(({ paths }) => paths.has(account));
    const path = this.phones.registered.has(account) ? registrar?.paths.get(account) : undefined;
    if (choice < 0.15 && this.manners.registers) {
      for (const { paths } of pbxs) paths.delete(account);
      this.phones.register(account, this.#entry);
    } else if (choice < 0.3 && path) this.call(alongPath(path), registrar);
    else this.call({ isOutboundProxy: choice > 0.85, ...wishes });
  }

  call(wishes: CallWishes = {}, from: Phones = this.phones): CallEnds {
    const { random } = this.#around;
    const ends: CallEnds = { name: `call${String(this.calls.length)}`, isQuiet: wishes.isQuiet ?? false };
    const answered = (side: 'caller' | 'callee') => (dialog: PhoneDialog) => {
      ends[side] = dialog;
      if (!wishes.isQuiet) this.#talk(dialog, side === 'caller');
    };
    const ringMs = wishes.ringMs ?? this.#pick([5, 150, 1_000, 2_000, 4_000]) * random();
    this.calls.push(ends);
    this.#plans.set(ends.name, {
      ringMs,
      status: wishes.status ?? (random() < 0.1 ? 486 : 200),
      provisional: wishes.provisional ?? this.#pick([[100, 180], [180], ringMs < 200 ? [] : [100]]),
      answered: answered('callee'),
    });
    from.call({
      to: this.#entry,
      cancelAfterMs: random() < 0.1 && !wishes.isQuiet ? 4_000 * random() : PATIENCE_MS,
      ...wishes,
      call: ends.name,
      answered: answered('caller'),
    });
    return ends;
  }

  /** Only an eager callee does something before it has the ACK. */
  #talk(dialog: PhoneDialog, isCaller: boolean): void {
    const { after, random } = this.#around;
    const { eagerness, slowness, stamina } = this.manners;
    const stays = random() < stamina;
    dialog.onRefer = this.#transfer.bind(this, dialog);
    const next = (): void => {
      if (dialog.isOver || this.areSilent) return;
      if (isCaller || dialog.isConfirmed) this.#use(dialog, isCaller, stays);
      after(this.#pick([100, 1_500, 4_000]) * slowness * random(), next);
    };
    after(1_000 * random(), next);
    if (isCaller || this.areSilent || random() >= eagerness) return;
    if (random() < 0.4) dialog.hangUp();
    else dialog.send('UPDATE');
  }

  /** Digits do not wait for the response to the last one. */
  #use(dialog: PhoneDialog, isCaller: boolean, stays: boolean): void {
    const choice = this.#around.random() * (stays ? 0.8 : 1);
    if (choice > (this.areLeaving ? 0.3 : 0.85)) {
      if (!dialog.isWaiting) dialog.hangUp();
    } else if (choice < 0.55) {
      dialog.send('INFO');
    } else if (choice < 0.8 || isCaller) {
      dialog.reinvite(this.#pick(['sendonly', 'sendrecv']));
    } else {
      this.refer(dialog);
    }
  }

  /** A blind transfer: the phone reports, calls the new party, and leaves the old call (RFC 5589 §6). */
  #transfer(dialog: PhoneDialog): void {
    const report = (state: string, done: () => void): void => {
      const event = ['Event', 'refer'] as const;
      if (!dialog.isOver) dialog.send('NOTIFY', [event, ['Subscription-State', state]], done);
    };
    report('active;expires=60', () => {
      if (!this.areSilent) this.call();
      report('terminated', dialog.hangUp.bind(dialog));
    });
  }

  #pick<T>(from: readonly T[]): T {
    return pick(from, this.#around.random());
  }
}
