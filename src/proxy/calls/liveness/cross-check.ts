import type { LegIndex } from '../../../dialog/record/record.ts';
import { editableOf, type Dialog } from '../../base/edit-key.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import { allowedMethods, type CheckMethodsParts } from './check-methods.ts';
import { inventedDialog } from './invented-dialog.ts';
import type { Ping, PingMethod } from '../leg-service.ts';

/** How long a check waits for a response, in ms. By then, its request has been sent three times. */
export const LIMIT_MS = 1_800;

/** What an endpoint says about a call. In a cross-check, an earlier answer of this list outweighs a later one. */
const ANSWERS = ['known', 'gone', 'cannotTell', 'silent'] as const;
export type Answer = (typeof ANSWERS)[number];

/**
 * Whether an endpoint that has failed a planned move was in its call. One that ignores the check has not vanished if it
 * has answered the re-INVITE with 481.
 */
export function wasAlive(answer: Answer, reinviteStatus: number): boolean {
  return answer === 'silent' ? reinviteStatus === 481 : answer !== 'gone';
}

export interface CrossQuestion extends Omit<Ping, 'method'> {
  /**
   * If set, the check first asks with this method, waits as long as that transaction lasts, and tries the other method
   * only after a 481. By default, both methods are tried with a short timeout.
   */
  readonly first?: PingMethod;
  readonly done: (answer: Answer) => void;
}

/**
 * Asks about a dialog in which no re-INVITE can confirm a 481. The 481 stands unless the endpoint accepts the other method in this dialog, and
 * denies that method in an invented dialog.
 */
export class CrossCheck {
  readonly #parts: CheckMethodsParts;
  readonly #dialog: Dialog;
  readonly #leg: LegIndex;
  readonly #question: CrossQuestion;
  #sent = 0;

  constructor(parts: CheckMethodsParts, dialog: Dialog, leg: LegIndex, question: CrossQuestion) {
    this.#parts = parts;
    this.#dialog = dialog;
    this.#leg = leg;
    this.#question = question;
  }

  /**
   * Starts the check. It uses OPTIONS unless `first` is allowed, since every endpoint has to take an OPTIONS
   * (RFC 3261 §11).
   */
  start(): void {
    const { done, first } = this.#question;
    const allowed = allowedMethods(editableOf(this.#dialog).legs[this.#leg]);
    const method = first !== undefined && allowed.includes(first) ? first : 'OPTIONS';
    const others = allowed.filter((each) => each !== method);
    if (first === undefined) this.#askWith([method, ...others], []);
    else
      this.#send(this.#dialog, method, (status) => {
        if (status === 481) this.#askWith(others, ['gone']);
        else done(status === 408 ? 'silent' : 'cannotTell');
      });
  }

  #askWith([method, ...others]: readonly PingMethod[], answers: readonly Answer[]): void {
    if (method === undefined || answers.includes('known')) {
      this.#question.done(ANSWERS.find((each) => answers.includes(each)) ?? 'silent');
      return;
    }
    const goOn = (answer: Answer): void => {
      this.#askWith(others, [...answers, answer]);
    };
    this.#ping(this.#dialog, method, (status) => {
      if (status === 481) goOn('gone');
      else if (status === 408) goOn('silent');
      else
        this.#ping(inventedDialog(this.#dialog, this.#leg, this.#parts.runtime.random), method, (control) => {
          goOn(control === 481 ? 'known' : 'cannotTell');
        });
    });
  }

  #ping(dialog: Dialog, method: PingMethod, done: (status: number) => void): void {
    let isOver = false;
    const settle = (status: number): void => {
      if (isOver) return;
      isOver = true;
      done(status);
    };
    new SilenceTimer(this.#parts.runtime, LIMIT_MS, settle.bind(undefined, 408));
    this.#send(dialog, method, settle);
  }

  #send(dialog: Dialog, method: PingMethod, done: (status: number) => void): void {
    const ping = { ...this.#question, method };
    if (ping.cseq !== undefined) ping.cseq += this.#sent++;
    this.#parts.legService.ping(dialog, this.#leg, ping, done);
  }
}
