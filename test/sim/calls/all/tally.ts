import { EXCUSES } from './excuses.ts';
import { KNOWN_FAULTS } from './known-faults.ts';
import type { Verdict } from './verdict.ts';

/** How many calls in 1,000 runs are excused, harmed by a known fault, or refused. */
const CALL_RATES = {
  'calls met a stated limit': 760,
  'calls met a known fault': 105,
  'calls got a 503': 830,
};
/** One outage harms several calls, so their number varies more than that of runs. */
const CALLS_AT_ONCE = 5;
/** A known fault counts as gone if so many runs should have had it, and none did. */
const SURELY_SEEN = 6;
/** So many seeds are named for each stated limit and known fault. */
const EXAMPLES = 6;

/** Counts what does not fail a single run, and compares it with the recorded rates. */
export class Tally {
  #runs = 0;
  #calls = 0;
  readonly #counts = new Map<string, number>();
  readonly #seeds = new Map<string, number[]>();

  add({ calls, excused, known, refused }: Verdict, seed: number): void {
    this.#runs++;
    this.#calls += calls;
    this.#count('calls met a stated limit', new Set(excused.map(({ call }) => call)).size);
    this.#count('calls met a known fault', new Set(known.map(({ call }) => call)).size);
    this.#count('calls got a 503', refused);
    for (const name of new Set([...excused, ...known].map((each) => each.name))) {
      this.#count(name, 1);
      this.#seeds.set(name, [...(this.#seeds.get(name) ?? []), seed].slice(0, EXAMPLES));
    }
  }

  get lines(): string[] {
    const linesOf = (table: object): string[] =>
      Object.keys(table).map(
        (name) => `${String(this.#countOf(name)).padStart(6)} ${name}${this.#examplesOf(name)}`,
      );
    return [
      `Of ${this.#calls} calls:`,
      ...linesOf(CALL_RATES),
      'Runs with a stated limit:',
      ...linesOf(EXCUSES),
      'Runs with a known fault:',
      ...linesOf(KNOWN_FAULTS),
    ];
  }

  /** What has become too frequent, and the known faults that no longer occur. */
  get problems(): string[] {
    const gone = Object.entries(KNOWN_FAULTS).filter(
      ([name, { rate }]) => this.#countOf(name) === 0 && this.#expected(rate) >= SURELY_SEEN,
    );
    return [
      ...Object.entries(CALL_RATES).flatMap(([name, rate]) => this.#excess(name, rate, CALLS_AT_ONCE)),
      ...Object.entries({ ...EXCUSES, ...KNOWN_FAULTS }).flatMap(([name, { rate }]) =>
        this.#excess(name, rate, 1),
      ),
      ...gone.map(([name]) => `no longer occurs; remove it from the known faults: ${name}`),
    ];
  }

  /** The bound allows for the error of the rate, and for three standard deviations. */
  #excess(name: string, rate: number, atOnce: number): string[] {
    const mean = this.#expected(1.25 * rate + 3);
    const bound = Math.ceil(mean + 3 * Math.sqrt(atOnce * mean) + atOnce);
    return this.#countOf(name) > bound
      ? [`${this.#countOf(name)} times, but at most ${bound} are allowed: ${name}`]
      : [];
  }

  #examplesOf(name: string): string {
    const seeds = this.#seeds.get(name);
    return seeds ? ` (${seeds.join()})` : '';
  }

  #expected(rate: number): number {
    return (rate * this.#runs) / 1_000;
  }

  #countOf(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  #count(name: string, more: number): void {
    this.#counts.set(name, this.#countOf(name) + more);
  }
}
