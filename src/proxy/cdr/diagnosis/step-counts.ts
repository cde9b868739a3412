import { BoundedMap } from '../../../common/bounded-map.ts';
import { flat } from '../../../common/flat.ts';
import { groupBy } from '../../../common/group-by.ts';
import type { Diagnosis } from '../../../schema/reports/diagnoses.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { StepFacts } from '../../cluster/facts-message.ts';
import { StepCount, WORKING_MS, type CountKey, type Example } from './step-count.ts';

/**
 * The limit on the number of counts, for a very large config. A stranger cannot add counts, since their keys have only
 * names and addresses from the config.
 */
export const MAX_COUNTS = 4_000;

const TARGET = 'target ';

/** The diagnoses of this pod's recent calls, by peer and step. */
export class StepCounts {
  readonly #runtime: Runtime;
  readonly #counts: BoundedMap<string, StepCount>;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#counts = new BoundedMap({ count: MAX_COUNTS, age: { ms: WORKING_MS, nowMs: runtime.monotonicMs } });
  }

  /** All counts in the form that pods exchange, with the most recently used count last. */
  get facts(): StepFacts[] {
    const [nowMs, { systemMs }] = [this.#runtime.monotonicMs(), this.#runtime.clock.read()];
    const counts = [...this.#counts].map(([, count]) => count);
    const groupOf = ({ key }: StepCount): string => `${key.step} ${key.peer}`;
    const passesMs = new Map(
      [...groupBy(counts, groupOf)].map(([group, own]) => [
        group,
        Math.max(...own.map(({ passedMs }) => passedMs)),
      ]),
    );
    return counts.map((count) => count.facts(nowMs, systemMs, passesMs.get(groupOf(count)) ?? -Infinity));
  }

  add(key: CountKey, diagnosis: Diagnosis, example?: Example): void {
    const name = nameOf(key);
    const count =
      this.#counts.get(name) ?? new StepCount({ ...key, peer: flat(key.peer), part: flat(key.part) });
    if (count.add(diagnosis, this.#runtime.monotonicMs(), example)) this.#counts.set(flat(name), count);
  }

  exampleOf(key: CountKey, diagnosis: string): Example | undefined {
    return this.#counts.get(nameOf(key))?.examples.get(diagnosis as Diagnosis);
  }
}

/** The name of the target that a peer is; '' if it is none. */
export function targetOf(peer: string): string {
  return peer.startsWith(TARGET) ? peer.slice(TARGET.length) : '';
}

function nameOf({ isOfStrangers, part, peer, step }: CountKey): string {
  return `${step} ${peer} ${part}${isOfStrangers ? '?' : ''}`;
}
