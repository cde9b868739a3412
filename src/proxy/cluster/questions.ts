import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { TimerEntry, TimingWheel } from '../../runtime/timing-wheel.ts';
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';

/** What waits for the answer of another pod. */
export interface Question {
  /** The timeout of the question. */
  readonly limitMs: number;
  /** The age of a question that is repeated. It is counted in rounds, so that a stall of this pod does not count. */
  ageMs?: number;
}

/** What becomes of the questions of one kind. */
export interface QuestionRules<Open extends Question> {
  /** Without it, a question is asked only once. */
  readonly repeat?: { readonly everyMs: number; readonly ask: (question: Open) => void };
  /** With it, a question that is asked only once is timed by a `SilenceTimer`, so that stalls of this pod do not count. */
  readonly runtime?: Runtime;
  /** Called with a question that has timed out. */
  readonly expired: (question: Open) => void;
}

/** Times and repeats the open questions of one kind. A message to another pod is lost if its stream breaks, or that pod dies. */
export class Questions<Id, Open extends Question> {
  readonly #wheel: TimingWheel;
  readonly #rules: QuestionRules<Open>;
  readonly #open = new Map<Id, Open>();
  readonly #timers = new Map<Id, SilenceTimer | TimerEntry>();
  readonly #rounds: RepeatedTask | undefined;

  constructor(wheel: TimingWheel, rules: QuestionRules<Open>) {
    const { repeat } = rules;
    this.#wheel = wheel;
    this.#rules = rules;
    this.#rounds = repeat && new RepeatedTask(wheel, repeat.everyMs, this.#round.bind(this, repeat));
  }

  get size(): number {
    return this.#open.size;
  }

  /** Starts the timeout, and any repeats, of a question that has just been sent. */
  open(id: Id, question: Open): void {
    const { runtime } = this.#rules;
    this.close(id);
    this.#open.set(id, question);
    if (this.#rounds) this.#rounds.wake();
    else if (runtime)
      this.#timers.set(id, new SilenceTimer(runtime, question.limitMs, this.#expire.bind(this, id)));
    else this.#timers.set(id, this.#wheel.set(question.limitMs, this.#expire.bind(this, id)));
  }

  get(id: Id): Open | undefined {
    return this.#open.get(id);
  }

  /** Stops waiting for the answer to a question, and returns the question; undefined if it is not open. */
  close(id: Id): Open | undefined {
    const question = this.#open.get(id);
    this.#open.delete(id);
    const timer = this.#timers.get(id);
    if (timer instanceof SilenceTimer) timer.stop();
    else this.#wheel.clear(timer);
    this.#timers.delete(id);
    return question;
  }

  /** Closes and returns all open questions, or the chosen ones. */
  closeAll(isChosen: (question: Open) => boolean = () => true): Open[] {
    return [...this.#open].flatMap(([id, question]) => (isChosen(question) ? (this.close(id) ?? []) : []));
  }

  #expire(id: Id): void {
    const question = this.close(id);
    if (question) this.#rules.expired(question);
  }

  /** Repeats or expires each open question. Returns whether any are left. */
  #round({ ask, everyMs }: NonNullable<QuestionRules<Open>['repeat']>): boolean {
    for (const [id, question] of [...this.#open]) {
      if (this.#open.get(id) !== question) continue;
      question.ageMs = (question.ageMs ?? 0) + everyMs;
      if (question.ageMs <= question.limitMs) ask(question);
      else this.#expire(id);
    }
    return this.#open.size > 0;
  }
}
