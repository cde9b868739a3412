import type { Habits, PhoneDialog } from '../endpoints/phone-dialog.ts';
import type { PhoneSurroundings } from '../endpoints/phone-transactions.ts';
import { Phones, type CalleePlan } from '../endpoints/phones.ts';
import type { Field, SipText } from '../endpoints/sip-text.ts';
import type { Endpoint } from '../sip-network.ts';
import { strictSessions } from './strict-session.ts';

export const STATE = 'X-Rehome-State';

/** How the servers treat one call. */
export interface AgentPlan extends Partial<CalleePlan> {
  readonly consents: boolean;
  readonly ringMs: number;
  /** Called for each dialog that a server has in the call. */
  readonly answered: (dialog: PhoneDialog) => void;
}

/** A server behind the pods, whose process can die and start again. */
export class Agent implements Endpoint {
  readonly address: string;
  /** When its processes have died. */
  readonly deathsMs: number[] = [];
  /** The final response to new calls. */
  status = 200;
  readonly #around: PhoneSurroundings;
  readonly #planOf: (call: string) => AgentPlan;
  #process: { phones: Phones; dialogs: [call: string, dialog: PhoneDialog][] } | undefined;
  readonly #habits: Partial<Habits>;
  #keys = 0;

  constructor(around: PhoneSurroundings, planOf: (call: string) => AgentPlan, habits: Partial<Habits> = {}) {
    this.#habits = habits;
    this.address = around.address;
    this.#around = around;
    this.#planOf = planOf;
    this.start();
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /** The user agent of the running process. */
  get phones(): Phones | undefined {
    return this.#process?.phones;
  }

  get isIdle(): boolean {
    return this.#process?.phones.isIdle ?? true;
  }

  /** Its live dialogs in a call. */
  dialogsOf(name: string): PhoneDialog[] {
    const dialogs = this.#process?.dialogs ?? [];
    return dialogs.filter(([call, { isOver }]) => call === name && !isOver).map(([, dialog]) => dialog);
  }

  /** A key that no server has given before. */
  newKey(): string {
    return `${this.address}/${String(++this.#keys)}`;
  }

  start(): void {
    if (this.#process) return;
    const { after, send } = this.#around;
    const dialogs: [string, PhoneDialog][] = [];
    const isCurrent = (): boolean => this.#process?.dialogs === dialogs;
    const around: PhoneSurroundings = {
      ...this.#around,
      after: (delayMs, run) => {
        after(delayMs, () => {
          if (isCurrent()) run();
        });
      },
      send: (message, to) => {
        if (isCurrent()) send(message, to);
      },
    };
    const planOf = (call: string): CalleePlan => ({
      status: this.status,
      provisional: [100],
      ...this.#planOf(call),
      answered: (dialog) => {
        dialogs.push([call, dialog]);
        this.#planOf(call).answered(dialog);
      },
    });
    const habits = {
      sessionOf: strictSessions(this.address),
      fieldsFor: this.#consentTo.bind(this),
      ...this.#habits,
    };
    const name = `${this.address}p${String(this.deathsMs.length)}`;
    this.#process = { phones: new Phones(around, planOf, habits, name), dialogs };
  }

  kill(nowMs: number): void {
    if (!this.#process) return;
    for (const [, dialog] of this.#process.dialogs) dialog.isOver = true;
    this.#process = undefined;
    this.deathsMs.push(nowMs);
  }

  receive(message: SipText, from: string): void {
    this.#process?.phones.receive(message, from);
  }

  #consentTo(invite: SipText): Field[] {
    return invite.isInitial && this.#planOf(invite.call).consents ? [[STATE, this.newKey()]] : [];
  }
}
