import { groupBy } from '../../common/group-by.ts';
import type { RefusalRule } from '../base/refusal-rules.ts';
import type { PodFacts } from '../cluster/facts-message.ts';
import type { Flow } from '../transport/flow.ts';

const WINDOW_MS = 120_000;

/** The config asks for these refusals, one subscriber causes them, or another problem names their cause. */
const EXPECTED: readonly string[] = [
  'route_reject',
  'route_redirect',
  'service_reject',
  'service_failure',
  'wrong_password',
  'login_limit',
  'unregistered',
  'unavailable',
] satisfies RefusalRule[];

/** The calls that this pod has lately refused. It gets only those with a CDR, whose rate is limited. */
export class RefusalTally {
  readonly #nowMs: () => number;
  readonly #refusals: { rule: string; source: string; atMs: number }[] = [];

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get recent(): PodFacts['refusals'] {
    this.#forget();
    return [...groupBy(this.#refusals, ({ rule }) => rule)].map(([rule, own]) => ({
      rule,
      calls: own.length,
      source: own.at(-1)?.source ?? '',
    }));
  }

  add(rule: string | undefined, { address, listener }: Flow): void {
    if (rule === undefined || EXPECTED.includes(rule)) return;
    this.#forget();
    this.#refusals.push({ rule, source: `${address} on listener ${listener}`, atMs: this.#nowMs() });
  }

  #forget(): void {
    while ((this.#refusals[0]?.atMs ?? Infinity) < this.#nowMs() - WINDOW_MS) this.#refusals.shift();
  }
}
