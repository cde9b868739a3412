import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import { lacksTable } from '../../schema/routing/number-settings.ts';
import type { RouteConfig } from '../../schema/config/proxy-config.ts';
import type { PodMessenger } from './pod-messenger.ts';

const ANNOUNCE_INTERVAL_MS = 250;
/** How long an announcement is valid, in ms: as long as its pod may stall. */
const TTL_MS = 5_000;
/** How long a new pod counts as lacking tables, in ms: it may have its replicas before its first announcement arrives. */
const NEW_POD_MS = 1_000;

export interface MissingTablesParts {
  readonly monotonicMs: () => number;
  readonly messenger: PodMessenger;
  readonly wheel: TimingWheel;
}

/** The pods that cannot route new calls yet, because they wait for a number table. */
export class MissingTables {
  readonly #parts: MissingTablesParts;
  readonly #announcements: RepeatedTask;
  /** Until when each other pod counts as waiting for a table. */
  readonly #untilMs = new Map<string, number>();
  #areUsed = false;
  #areMissingHere = false;

  constructor(parts: MissingTablesParts) {
    this.#parts = parts;
    this.#announcements = new RepeatedTask(parts.wheel, ANNOUNCE_INTERVAL_MS, () => {
      this.#announce();
      return this.#areMissingHere;
    });
  }

  /** Checks whether the routes now in force lack a table, and tells the other pods. */
  follow(routes: readonly RouteConfig[]): void {
    const wereMissing = this.#areMissingHere;
    this.#areUsed = routes.some(({ numbers }) => numbers !== undefined);
    this.#areMissingHere = routes.some(lacksTable);
    if (this.#areMissingHere !== wereMissing) this.#announce();
    if (this.#areMissingHere) this.#announcements.wake();
  }

  #announce(): void {
    this.#parts.messenger.broadcast({ kind: 'tables', areMissing: this.#areMissingHere });
  }

  /** Stores another pod's announcement of whether it lacks a table. */
  learn(pod: string, areMissing: boolean): void {
    if (areMissing) this.#untilMs.set(pod, this.#parts.monotonicMs() + TTL_MS);
    else this.#untilMs.delete(pod);
  }

  /** Another pod has appeared or died. */
  noteMember(pod: string, isAlive: boolean): void {
    if (isAlive && this.#areUsed) this.#untilMs.set(pod, this.#parts.monotonicMs() + NEW_POD_MS);
    else this.#untilMs.delete(pod);
  }

  /** Whether another pod waits for a number table. */
  at(pod: string): boolean {
    const untilMs = this.#untilMs.get(pod);
    return untilMs !== undefined && this.#parts.monotonicMs() < untilMs;
  }

  /** Whether another pod would refuse calls that this one can route. */
  isBehind(pod: string): boolean {
    return !this.#areMissingHere && this.at(pod);
  }
}
