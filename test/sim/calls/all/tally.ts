import { EXCEPTION_NAMES } from './exceptions.ts';
import { HARM_KINDS, kindOf } from './harms.ts';
import { LIMIT_NAMES } from './peer-limits.ts';
import type { Count } from './verdict.ts';

/** So many seeds are named for each rule. */
const EXAMPLES = 6;

/** A count is clearly too high if chance gives it less often than this. */
const FALSE_ALARMS = 1 / 5_000;

/** The figures of a series of runs. */
export interface Rates {
  readonly runs: number;
  readonly calls: number;
  /** The calls with each kind of harm, and with each exception. */
  readonly harmedCalls: Readonly<Record<string, number>>;
  /** The runs with each of these, and with a breach of each rule. One fault harms several calls, so only runs are independent. */
  readonly harmedRuns: Readonly<Record<string, number>>;
  /** The bills, those whose end is a guess, and the sum of that share over the runs. */
  readonly bills?: { readonly all: number; readonly estimated: number; readonly shares: number };
}

/** Counts the harm in a series of runs. */
export class Tally {
  #runs = 0;
  #calls = 0;
  readonly #bills = { all: 0, estimated: 0, shares: 0 };
  readonly #harmedCalls = new Map<string, number>();
  readonly #seeds = new Map<string, number[]>();

  add({ bills, calls, estimates, harms }: Count, seed: number): void {
    this.#runs++;
    this.#calls += calls;
    this.#bills.all += bills;
    this.#bills.estimated += estimates;
    this.#bills.shares += estimates / Math.max(1, bills);
    const named = harms.flatMap(({ call, exception, rule }) =>
      (exception ? [exception] : [kindOf(rule), rule]).map((name) => ({ call, name })),
    );
    for (const [name, same] of Map.groupBy(named, (each) => each.name)) {
      this.#harmedCalls.set(name, this.#callsWith(name) + new Set(same.map(({ call }) => call)).size);
      this.#seeds.set(name, [...(this.#seeds.get(name) ?? []), seed]);
    }
  }

  get rates(): Rates {
    const names = [...this.#seeds.keys()].sort();
    return {
      runs: this.#runs,
      calls: this.#calls,
      harmedCalls: Object.fromEntries(
        [...HARM_KINDS, ...EXCEPTION_NAMES].map((name) => [name, this.#callsWith(name)]),
      ),
      harmedRuns: Object.fromEntries(names.map((name) => [name, this.#seeds.get(name).length])),
      bills: { ...this.#bills, shares: Math.ceil(this.#bills.shares) },
    };
  }

  get lines(): string[] {
    const rules = [...this.#seeds.keys()].filter(
      (name) => ![...HARM_KINDS, ...EXCEPTION_NAMES, ...LIMIT_NAMES].includes(name),
    );
    const exceptions = [...EXCEPTION_NAMES, ...LIMIT_NAMES].filter((name) => this.#seeds.has(name));
    return [
      `${this.#runs} runs had ${this.#calls} calls. ${this.#bills.estimated} of ${this.#bills.all} bills were estimates.`,
      ' calls  per 10,000  harm',
      ...HARM_KINDS.flatMap((kind) => [
        this.#line(kind),
        ...rules
          .filter((rule) => kindOf(rule) === kind)
          .sort()
          .map((rule) => this.#line(rule, '  against: ', true)),
      ]),
      ...exceptions.map((name) => this.#line(name, 'exception: ', true)),
    ];
  }

  /** What is clearly more frequent than in the recorded runs, by default among all harms. How often a limit applies depends on the peers, and has no bound. */
  excessOver(recorded: Rates, names?: readonly string[]): string[] {
    const counts = [...this.#seeds]
      .filter(([name]) => !LIMIT_NAMES.includes(name))
      .map(([name, { length }]) => ({
        name,
        length,
        seen: recorded.harmedRuns[name] ?? 0,
      }));
    if (recorded.bills)
      counts.push({
        name: 'bills are estimates',
        length: Math.floor(this.#bills.shares),
        seen: recorded.bills.shares,
      });
    return counts
      .filter(({ name }) => names?.includes(name) ?? true)
      .flatMap(({ length, name, seen }) => {
        // The recorded count is a sample, too.
        const bound = boundFor(((seen + Math.sqrt(seen) + 0.5) * this.#runs) / recorded.runs);
        return length > bound ? `${length} runs, but at most ${bound} are allowed: ${name}` : [];
      });
  }

  #line(name: string, prefix = '', withSeeds = false): string {
    const calls = this.#callsWith(name);
    const rate = ((10_000 * calls) / Math.max(1, this.#calls)).toFixed(1);
    const seeds = withSeeds
      ? ` (${this.#seeds
          .get(name)
          .toSorted((a, b) => a - b)
          .slice(0, EXAMPLES)
          .join()})`
      : '';
    return `${String(calls).padStart(6)}  ${rate.padStart(10)}  ${prefix}${name}${seeds}`;
  }

  #callsWith(name: string): number {
    return this.#harmedCalls.get(name) ?? 0;
  }
}

/** The highest count that chance explains, by the Poisson distribution with this mean. */
function boundFor(mean: number): number {
  let [count, logOfChance] = [0, -mean];
  for (let rest = 1 - Math.exp(logOfChance); rest > FALSE_ALARMS; rest -= Math.exp(logOfChance))
    logOfChance += Math.log(mean / ++count);
  return count;
}
