import { BoundedMap } from '../../../common/bounded-map.ts';
import { flat } from '../../../common/flat.ts';
import { groupBy } from '../../../common/group-by.ts';
import { sumOf } from '../../../common/sum.ts';
import { SECOND_MS } from '../../../common/time-units.ts';
import type { Diagnosis } from '../../../schema/reports/diagnoses.ts';
import type { TargetTraffic } from '../../../schema/reports/pod-report.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { StepFacts } from '../../cluster/facts-message.ts';
import { StepCount, WINDOW_MS, WORKING_MS, type CountKey, type Example } from './step-count.ts';

/**
 * The limit on the number of counts, for a very large config. A stranger cannot add counts, since their keys have only
 * names and addresses from the config.
 */
const MAX_COUNTS = 4_000;

const TARGET = 'target ';
/** The pseudo-step under which sent INVITEs are counted. Only `traffic` uses these counts. */
const SENT = 'sent';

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
    const counts = [...this.#counts].map(([, count]) => count).filter(({ key }) => key.step !== SENT);
    const groupOf = ({ key }: StepCount): string => `${key.step} ${key.peer}`;
    const passesMs = new Map(
      [...groupBy(counts, groupOf)].map(([group, own]) => [
        group,
        Math.max(...own.map(({ passedMs }) => passedMs)),
      ]),
    );
    return counts.map((count) => count.facts(nowMs, systemMs, passesMs.get(groupOf(count)) ?? -Infinity));
  }

  /** The INVITEs that each target has got in the last minute, and those that it has failed. */
  get traffic(): TargetTraffic[] {
    const sinceMs = this.#runtime.monotonicMs() - WINDOW_MS;
    const all = [...this.#counts].flatMap(([, count]) =>
      [...count.countsSince(sinceMs)]
        .filter(
          ([diagnosis]) => count.key.step === SENT || (count.key.step === 'setup' && diagnosis !== 'normal'),
        )
        .map(([, calls]) => ({ ...count.key, calls })),
    );
    const rateOf = (some: typeof all, step: string): number =>
      sumOf(some, (each) => (each.step === step ? each.calls : 0)) / (WINDOW_MS / SECOND_MS);
    return [...groupBy(all, ({ peer }) => targetOf(peer))].map(([target, own]) => ({
      target,
      callsPerSecond: rateOf(own, SENT),
      failuresPerSecond: rateOf(own, 'setup'),
    }));
  }

  /** A call goes to an address of this target. */
  sent(target: string): void {
    this.add({ peer: TARGET + target, step: SENT, part: '', isOfStrangers: false }, 'normal');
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
