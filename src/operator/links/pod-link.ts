import { setTimeout } from 'node:timers/promises';
import type { ObservedPod } from '../../reconcile/views/observed.ts';
import type { ControlReport } from '../../schema/reports/control.ts';
import type { Logger } from '../../runtime/logger.ts';
import { BackOff, backOffMs } from '../../common/back-off.ts';
import { stateDigest, type StateForPod } from '../../reconcile/digest.ts';
import { ControlRefusal, type ControlClient } from './control-client.ts';

const LONGEST_PAUSE_MS = 1_000;
/** How long a pod may delay a response if only counts have changed. If all pods are lost, their last counts say how many calls they had. */
const POLL_SECONDS = 2;
/** A change of counts alone asks for a new plan at most this often. */
const COUNTS_INTERVAL_MS = 10_000;
/** Pause before a state that the pod rejected is sent again. */
const REFUSED_PAUSE_MS = 2_000;
/**
 * Pauses before a state is sent again with a higher term. The first one is short, for a new leader. The later ones grow fourfold, because two leaders
 * that outrank each other would undo each other's moves.
 */
const STALE_PAUSE_MS = { first: 100, longest: 30_000 } as const;
/** After this time without a refusal for a stale term, `STALE_PAUSE_MS` starts again with its first pause. */
const RIVAL_TIMEOUT_MS = 120_000;
/**
 * After this many refusals for a stale term, the operator warns of a second leader. A new leader is refused only once
 * or twice.
 */
const RIVAL_THRESHOLD = 5;

/** Input for the plan. */
export type LinkView = Pick<ObservedPod, 'report' | 'reportedAtMs' | 'unreachableSinceMs' | 'sentState'>;

/** The view of a pod that has not been contacted. */
export const NO_LINK: LinkView = {
  report: undefined,
  reportedAtMs: 0,
  unreachableSinceMs: undefined,
  sentState: '',
};

export interface PodLinkParts {
  readonly pod: string;
  readonly client: Pick<ControlClient, 'close' | 'putState' | 'report'>;
  /** Number of the leadership. */
  readonly term: () => number;
  /** Replaces `POLL_SECONDS` for a reader that needs no counts. */
  readonly pollSeconds?: number;
  /** Called when the view has changed. */
  readonly onChange: () => void;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
  readonly random: () => number;
  readonly log: Logger;
}

/** The control API of one pod: polls its report, and sends its desired state until the pod has acknowledged it. */
export class PodLink {
  readonly #parts: PodLinkParts;
  readonly #backOff: BackOff;
  #view = NO_LINK;
  /** The report as JSON with which `onChange` was last called, and when. */
  #announced = { text: '', atMs: -Infinity };
  #desired: { state: StateForPod; digest: string } | undefined;
  #sending = false;
  #revision = 0;
  /**
   * The least term to send. It exceeds the leader's own term if the pod has seen a higher one, which happens when
   * someone deletes the Lease that counts the terms.
   */
  #lowestTerm = 0;
  #acknowledged = { term: 0, revision: 0, digest: '', boot: '' };
  readonly #ended = new AbortController();
  /** How often in a row the pod has refused a state for a stale term, and when it last did. */
  #outranked = { times: 0, atMs: -Infinity };
  #isTried = false;

  constructor(parts: PodLinkParts) {
    this.#parts = parts;
    this.#backOff = new BackOff(parts.random);
  }

  get view(): LinkView {
    return this.#view;
  }

  /** Whether the pod has been contacted, successfully or not. */
  get isTried(): boolean {
    return this.#isTried;
  }

  /** Polls until the link is stopped. */
  start(): void {
    void this.#poll();
  }

  stop(): void {
    this.#ended.abort();
    this.#parts.client.close();
  }

  /** Replaces the desired state. */
  setState(state: StateForPod): void {
    const digest = stateDigest(state);
    if (digest === this.#desired?.digest) return;
    this.#desired = { state, digest };
    void this.#send();
  }

  async #poll(): Promise<void> {
    while (!this.#isStopped()) {
      try {
        const { client, pollSeconds = POLL_SECONDS } = this.#parts;
        this.#receive(await client.report(this.#view.report?.version ?? '', pollSeconds));
        this.#backOff.reset();
        void this.#send();
      } catch (error) {
        if (this.#isStopped()) return;
        this.#markUnreachable(error);
        await this.#pause(this.#backOff.next(LONGEST_PAUSE_MS));
      }
    }
  }

  /** Sends the desired state until it is acknowledged. If the pod is unreachable, the next successful poll continues. */
  async #send(): Promise<void> {
    if (this.#sending) return;
    this.#sending = true;
    while (
      this.#desired !== undefined &&
      this.#desired.digest !== this.#view.sentState &&
      this.#isReachable()
    )
      await this.#put(this.#desired);
    this.#sending = false;
  }

  async #put({ state, digest }: { state: StateForPod; digest: string }): Promise<void> {
    const order = { term: Math.max(this.#parts.term(), this.#lowestTerm), revision: ++this.#revision };
    try {
      const report = await this.#parts.client.putState({ ...order, ...state });
      this.#acknowledged = { ...order, digest, boot: report.status.boot };
      this.#receive(report);
    } catch (error) {
      if (!this.#isStopped()) await this.#pause(this.#pauseAfter(error));
    }
  }

  /** Evaluates an error and returns the pause before the next attempt. */
  #pauseAfter(error: unknown): number {
    const { pod, log } = this.#parts;
    if (!(error instanceof ControlRefusal)) return LONGEST_PAUSE_MS;
    if (error.problem.code === 'CONTROL_STALE') return this.#outrank();
    log.error('pod rejected its desired state; retrying', {
      code: 'STATE_REFUSED',
      pod,
      error: error.message,
    });
    return REFUSED_PAUSE_MS;
  }

  #outrank(): number {
    const { pod, log, wallMs } = this.#parts;
    const before = wallMs() - this.#outranked.atMs < RIVAL_TIMEOUT_MS ? this.#outranked.times : 0;
    this.#outranked = { times: before + 1, atMs: wallMs() };
    if (before + 1 === RIVAL_THRESHOLD)
      log.warn('another operator manages this pod, too', { code: 'RIVAL_OPERATOR', pod });
    this.#lowestTerm = (this.#view.report?.term ?? 0) + 1;
    return backOffMs(STALE_PAUSE_MS.first, 2 * before, STALE_PAUSE_MS.longest);
  }

  #receive(report: ControlReport): void {
    if (this.#isStopped() || this.#isOutdated(report)) return;
    const text = JSON.stringify(report);
    const nowMs = this.#parts.wallMs();
    const isDue =
      report.version !== this.#view.report?.version ||
      Math.abs(nowMs - this.#announced.atMs) >= COUNTS_INTERVAL_MS;
    const isNew = isDue && text !== this.#announced.text;
    const sentState = this.#hasAcknowledged(report) ? this.#acknowledged.digest : '';
    const wasAway = this.#view.unreachableSinceMs !== undefined;
    const changed = !this.#isTried || wasAway || isNew || sentState !== this.#view.sentState;
    this.#view = { report, reportedAtMs: nowMs, unreachableSinceMs: undefined, sentState };
    this.#isTried = true;
    if (!changed) return;
    this.#announced = { text, atMs: nowMs };
    this.#parts.onChange();
  }

  /** Whether a response to a poll was sent before an acknowledgement that has already arrived. */
  #isOutdated({ term, revision, status }: ControlReport): boolean {
    const known = this.#acknowledged;
    if (status.boot !== known.boot) return false;
    return term < known.term || (term === known.term && revision < known.revision);
  }

  /** Whether the pod still has the last acknowledged state. A restart or another leader replaces it. */
  #hasAcknowledged({ term, revision, status }: ControlReport): boolean {
    const known = this.#acknowledged;
    return term === known.term && revision === known.revision && status.boot === known.boot;
  }

  #markUnreachable(error: unknown): void {
    this.#isTried = true;
    if (this.#view.unreachableSinceMs !== undefined) return;
    this.#view = { ...this.#view, unreachableSinceMs: this.#parts.wallMs() };
    this.#parts.log.info('pod does not answer', { pod: this.#parts.pod, error: String(error) });
    this.#parts.onChange();
  }

  #isStopped(): boolean {
    return this.#ended.signal.aborted;
  }

  #isReachable(): boolean {
    return !this.#isStopped() && this.#isTried && this.#view.unreachableSinceMs === undefined;
  }

  /** Waits for `ms`, or until the link is stopped. */
  async #pause(ms: number): Promise<void> {
    await setTimeout(ms, undefined, { signal: this.#ended.signal, ref: false }).catch(() => undefined);
  }
}
