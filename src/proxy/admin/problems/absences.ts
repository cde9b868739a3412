import { BoundedMap } from '../../../common/bounded-map.ts';
import { sumOf } from '../../../common/sum.ts';
import type { MemberReport } from '../../../mesh/protocol/index.ts';
import type { TakeoverReport } from '../../../schema/reports/control.ts';
import type { PodProblem } from '../../../schema/reports/listed-problem.ts';
import type { Core } from '../../calls/core.ts';
import { REPLACEMENT_MS } from '../../cluster/leaving-pods.ts';
import type { FailoverServices } from '../../failover/services.ts';

/** The most deaths that are remembered. Pods get new names, so most that have died never return. */
const MAX_DEATHS = 256;
/** A takeover can begin so long before this pod is told of the death, in ms. */
const EARLY_MS = 1_000;

/** Moved calls count as dropped if so many of them, and this share, have ended within this time. */
const HANG_UPS = { calls: 5, share: 0.8, withinMs: 3_000 };

/** The calls of a dead pod that have moved (`count`), have dropped, or are still to be re-homed. */
export type TakenCalls = Required<Pick<PodProblem, 'count' | 'dropped' | 'unmoved'>>;

export type AbsencesParts = Pick<Core, 'calls' | 'config' | 'leaving' | 'mesh' | 'runtime'> &
  Pick<FailoverServices, 'history'>;

/** What this pod knows about the pods that are down. */
export class Absences {
  readonly #parts: AbsencesParts;
  readonly #startedMs: number;
  /** When each pod died, by the clock that takeover reports use, and the result of `#hungUpAfter`. */
  readonly #deaths = new BoundedMap<string, { atMs: number; hungUp?: number | undefined }>({
    count: MAX_DEATHS,
  });

  constructor(parts: AbsencesParts) {
    this.#parts = parts;
    this.#startedMs = parts.runtime.monotonicMs();
    parts.mesh.onDeath((pod) => {
      this.#deaths.set(pod, { atMs: this.#nowMs });
    });
  }

  /** Whether a pod has stopped as it had announced. */
  hasLeft(pod: string): boolean {
    return this.#parts.leaving.hasJustLeft(pod);
  }

  /** Whether a pod is being replaced. A pod that an operator has just created cannot know why an older one is gone, and leaves that to the others. */
  isPlanned({ pod, role }: Pick<MemberReport, 'pod' | 'role'>): boolean {
    const { config, mesh, runtime } = this.#parts;
    const isNew = config.managed && runtime.monotonicMs() - this.#startedMs < REPLACEMENT_MS;
    return this.hasLeft(pod) || (isNew && role === 'proxy' && !mesh.wasAlive(pod));
  }

  /** What has become of the calls that this pod has taken over since the death of another one. */
  callsTakenFrom(pod: string): TakenCalls {
    const death = this.#deaths.get(pod);
    const takeovers = this.#parts.history
      .reports()
      .filter(
        ({ claim, from, startedAtMs }) =>
          death && from === pod && claim !== 'handover' && startedAtMs >= death.atMs - EARLY_MS,
      );
    const rehomed = sumOf(takeovers, (each) => each.rehomed);
    if (death) death.hungUp ??= this.#hungUpAfter(takeovers, rehomed);
    const hungUp = death?.hungUp ?? 0;
    return {
      count: rehomed - hungUp,
      dropped: sumOf(takeovers, ({ lost }) => lost) + hungUp,
      unmoved: sumOf(takeovers, (each) =>
        each.durationMs === undefined ? each.dialogs - each.rehomed - each.lost : each.kept,
      ),
    };
  }

  /**
   * The calls that have ended right after their move, if nearly all have: some endpoints accept a re-INVITE, and then
   * hang up. Undefined until that can be told.
   */
  #hungUpAfter(takeovers: readonly TakeoverReport[], rehomed: number): number | undefined {
    const endMs = Math.max(
      ...takeovers.map(({ durationMs = Infinity, startedAtMs }) => startedAtMs + durationMs),
    );
    if (takeovers.length === 0 || this.#nowMs - endMs < HANG_UPS.withinMs) return undefined;
    const shards = new Set(takeovers.map(({ shard }) => shard));
    const left = [...this.#parts.calls.values()].filter(
      ({ phase, record }) => phase.name === 'up' && record.formerPods.length > 0 && shards.has(record.shard),
    );
    const ended = rehomed - left.length;
    return ended >= Math.max(HANG_UPS.calls, HANG_UPS.share * rehomed) ? ended : 0;
  }

  get #nowMs(): number {
    const { clock, wallMs } = this.#parts.runtime;
    return wallMs() + clock.offsetMs();
  }
}
