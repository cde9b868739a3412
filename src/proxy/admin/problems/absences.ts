import { BoundedMap } from '../../../common/bounded-map.ts';
import { sumOf } from '../../../common/sum.ts';
import type { MemberReport } from '../../../mesh/protocol/index.ts';
import type { Core } from '../../calls/core.ts';
import { REPLACEMENT_MS } from '../../cluster/leaving-pods.ts';
import type { FailoverServices } from '../../failover/services.ts';

/** The most deaths that are remembered. Pods get new names, so most that have died never return. */
const MAX_DEATHS = 256;
/** A takeover can begin so long before this pod is told of the death, in ms. */
const EARLY_MS = 1_000;

export type AbsencesParts = Pick<Core, 'config' | 'leaving' | 'mesh' | 'runtime'> &
  Pick<FailoverServices, 'history'>;

/** What this pod knows about the pods that are down. */
export class Absences {
  readonly #parts: AbsencesParts;
  readonly #startedMs: number;
  /** When each pod died, by the clock that takeover reports use. */
  readonly #deathsMs = new BoundedMap<string, number>({ count: MAX_DEATHS });

  constructor(parts: AbsencesParts) {
    const { clock, monotonicMs, wallMs } = parts.runtime;
    this.#parts = parts;
    this.#startedMs = monotonicMs();
    parts.mesh.onDeath((pod) => {
      this.#deathsMs.set(pod, wallMs() + clock.offsetMs());
    });
  }

  /** Whether a pod is being replaced. A pod that an operator has just created cannot know why an older one is gone, and leaves that to the others. */
  isPlanned({ pod, role }: Pick<MemberReport, 'pod' | 'role'>): boolean {
    const { config, leaving, mesh, runtime } = this.#parts;
    const isNew = config.managed && runtime.monotonicMs() - this.#startedMs < REPLACEMENT_MS;
    return leaving.hasJustLeft(pod) || (isNew && role === 'proxy' && !mesh.wasAlive(pod));
  }

  /** The calls that this pod has taken over and re-homed since the death of another one. */
  callsTakenFrom(pod: string): number {
    const sinceMs = (this.#deathsMs.get(pod) ?? Infinity) - EARLY_MS;
    const takeovers = this.#parts.history
      .reports()
      .filter(
        ({ claim, from, startedAtMs }) => from === pod && claim !== 'handover' && startedAtMs >= sinceMs,
      );
    return sumOf(takeovers, ({ rehomed }) => rehomed);
  }
}
