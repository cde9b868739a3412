import { printable } from '../../../common/printable.ts';
import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { StopChoice, TargetChoice, FailingService } from '../../routing/routes/target-chooser.ts';

/** The most questions that a pod has open at one service. */
export const MAX_OPEN_QUESTIONS = 500;
/** After this many failures in a row, a service is not asked for {@link SERVICE_PAUSE_MS}. */
export const FAILURES_BEFORE_PAUSE = 5;
export const SERVICE_PAUSE_MS = 5_000;
/** The failures of one service are logged at most this often, in ms. */
const LOG_INTERVAL_MS = 10_000;
/** Without further questions, a failure counts as the state of its service for this long, in ms. */
const REMEMBERED_MS = 300_000;
/** The limit on the length of a failure's cause, which may quote the service's answer. */
const MAX_WHY = 200;

/** Why a service has given no usable answer. */
export interface ServiceFailure {
  readonly kind: 'failure';
  /** `invalid`: the service works, but this answer is wrong. `error`: it says that it does not work. */
  readonly result: 'timeout' | 'unreachable' | 'error' | 'invalid' | 'paused' | 'overloaded';
  readonly why: string;
  /** The HTTP status, if that is the cause of the failure. */
  readonly status?: number;
  /** The body of a hook's response that counts as a failure. */
  readonly body?: string;
  /** The `maxDuration` in an invalid answer, in ms. It holds whatever `onFailure` says. */
  readonly limit?: number | 'unreadable';
}

export type ServiceReply = TargetChoice | ServiceFailure;

/** Sends one question, and calls `settle` with its reply. */
export type Question = (settle: (reply: ServiceReply) => void) => StopChoice;

export function failure(result: ServiceFailure['result'], why: string): ServiceFailure {
  return { kind: 'failure', result, why: printable(why.slice(0, MAX_WHY)) };
}

/**
 * Guards one hook or redirect server: limits the number and the time of its questions, pauses it while it fails, and
 * counts its replies.
 */
export class HookGate {
  readonly #runtime: Runtime;
  readonly #kind: 'hook' | 'ask';
  readonly #name: string;
  #open = 0;
  #failuresInRow = 0;
  #pausedUntilMs = -Infinity;
  #loggedAtMs = -Infinity;
  #lastFailure: { why: string; atMs: number } | undefined;

  constructor(runtime: Runtime, kind: 'hook' | 'ask', name: string) {
    this.#runtime = runtime;
    this.#kind = kind;
    this.#name = name;
  }

  /** Whether the service has neither open questions nor a pause. */
  get isIdle(): boolean {
    return this.#open === 0 && this.#runtime.monotonicMs() >= this.#pausedUntilMs;
  }

  /** The service's failure, for the status; undefined unless its last question has failed recently. */
  get failing(): FailingService | undefined {
    const last = this.#lastFailure;
    if (!last || this.#runtime.monotonicMs() - last.atMs > REMEMBERED_MS) return undefined;
    return { kind: this.#kind, name: this.#name, why: last.why };
  }

  /** Calls `use` once within `timeoutMs`, unless the question is stopped before. */
  ask(question: Question, timeoutMs: number, use: (reply: ServiceReply) => void): StopChoice | undefined {
    const closed = this.#whyClosed();
    if (!closed) return this.#send(question, timeoutMs, use);
    this.#count(closed);
    use(closed);
    return undefined;
  }

  #whyClosed(): ServiceFailure | undefined {
    // After the pause, one question at a time finds out whether the service is back.
    if (this.#isFailing && (this.#open > 0 || this.#runtime.monotonicMs() < this.#pausedUntilMs))
      return failure('paused', `paused after ${String(FAILURES_BEFORE_PAUSE)} failures in a row`);
    if (this.#open < MAX_OPEN_QUESTIONS) return undefined;
    return failure('overloaded', `${String(MAX_OPEN_QUESTIONS)} questions are open`);
  }

  get #isFailing(): boolean {
    return this.#failuresInRow >= FAILURES_BEFORE_PAUSE;
  }

  #send(question: Question, timeoutMs: number, use: (reply: ServiceReply) => void): StopChoice {
    const { metrics, monotonicMs } = this.#runtime;
    const beganMs = monotonicMs();
    let isOpen = true;
    const close = (): boolean => {
      if (!isOpen) return false;
      isOpen = false;
      this.#open--;
      timer.stop();
      return true;
    };
    const settle = (reply: ServiceReply): void => {
      if (!close()) return;
      metrics.serviceSeconds.observe({ kind: this.#kind }, (monotonicMs() - beganMs) / 1_000);
      this.#judge(reply);
      this.#count(reply);
      use(reply);
    };
    let stop: StopChoice | undefined = undefined;
    const timer = new SilenceTimer(this.#runtime, timeoutMs, () => {
      settle(failure('timeout', `no answer within ${String(timeoutMs)} ms`));
      stop?.();
    });
    this.#open++;
    stop = question(settle);
    return () => {
      if (!close()) return;
      metrics.serviceQuestions.inc({ kind: this.#kind, result: 'cancelled' });
      stop();
    };
  }

  /**
   * Counts the failures in a row, and pauses or resumes the service. An invalid answer does not count, since it may
   * concern only one number, and should not take the service away from all calls. Nor does the timeout of a hook, which
   * may only be slow.
   */
  #judge(reply: ServiceReply): void {
    const { log, monotonicMs } = this.#runtime;
    const wasFailing = this.#isFailing;
    const service = this.#name;
    this.#lastFailure = reply.kind === 'failure' ? { why: reply.why, atMs: monotonicMs() } : undefined;
    if (this.#kind === 'hook' && reply.kind === 'failure' && reply.result === 'timeout') return;
    this.#failuresInRow =
      reply.kind === 'failure' && reply.result !== 'invalid' ? this.#failuresInRow + 1 : 0;
    if (this.#isFailing) this.#pausedUntilMs = monotonicMs() + SERVICE_PAUSE_MS;
    if (this.#isFailing === wasFailing) return;
    if (wasFailing) log.info('routing service answers again', { code: 'SERVICE_BACK', service });
    else log.warn('routing service keeps failing; pausing it', { code: 'SERVICE_PAUSED', service });
  }

  #count(reply: ServiceReply): void {
    const { log, metrics, monotonicMs } = this.#runtime;
    const kind = this.#kind;
    if (reply.kind !== 'failure') {
      metrics.serviceQuestions.inc({ kind, result: reply.kind === 'refusal' ? 'rejected' : 'routed' });
      return;
    }
    const { result, why } = reply;
    metrics.serviceQuestions.inc({ kind, result });
    if (result === 'paused' || monotonicMs() < this.#loggedAtMs + LOG_INTERVAL_MS) return;
    this.#loggedAtMs = monotonicMs();
    const fields = { kind, service: this.#name, result, why };
    log.warn('no usable answer from a routing service; following onFailure', {
      code: 'SERVICE_FAILED',
      ...fields,
    });
  }
}
