import { isNoRecord } from './lookup.ts';
import type { SearchRules } from './system-files.ts';

/** A label that no host has, so that only a wildcard record gives it an address (RFC 4592). */
const UNUSED_LABEL = 'rehome-wildcard-test';

/** The addresses of one full name. */
export interface FoundName {
  readonly name: string;
  readonly addresses: readonly string[];
  readonly ttlSeconds: number;
}

/** Asks for the addresses of one full name. It resolves to the error if there are none. */
export type AskName = (name: string) => Promise<FoundName | { readonly error: Error }>;

/**
 * One pass of a name through the search domains. It goes on after a failure, since the name servers may be silent for one domain only.
 * But a failure must not lead to another host. So the search ends if the full name of the last answer fails, and after any failure, a name
 * that a wildcard stands for does not count.
 */
export class NameSearch {
  /** The first error that does not say that there is no such name. */
  fault: Error | undefined;
  /** Whether the search has left out a name at which the system's resolver might end. */
  hasLeftOut = false;
  readonly #name: string;
  readonly #foundAs: string | undefined;
  readonly #ask: AskName;

  /** `foundAs` is the full name of the last answer. */
  constructor(name: string, foundAs: string | undefined, ask: AskName) {
    this.#name = name;
    this.#foundAs = foundAs;
    this.#ask = ask;
  }

  async run(rules: SearchRules): Promise<FoundName | undefined> {
    const candidates = candidatesFor(this.#name, rules);
    for (const [index, candidate] of candidates.entries()) {
      const answer = await this.#ask(candidate);
      if ('addresses' in answer) return answer;
      if (!this.#mayGoOn(candidate, answer.error)) return undefined;
      if (this.fault || candidate === this.#foundAs) return this.#afterFailure(candidates.slice(index + 1));
    }
    return undefined;
  }

  /** Goes on after a failure. The remaining names are queried in parallel, so that their timeouts do not add up. */
  async #afterFailure(candidates: readonly string[]): Promise<FoundName | undefined> {
    for (const [candidate, asked] of candidates.map((each) => [each, this.#ask(each)] as const)) {
      const answer = await asked;
      if ('error' in answer) {
        if (!this.#mayGoOn(candidate, answer.error)) return undefined;
      } else if (await this.#isNewWildcard(candidate)) this.hasLeftOut = true;
      else return answer;
    }
    return undefined;
  }

  #mayGoOn(candidate: string, error: Error): boolean {
    if (isNoRecord(error)) return true;
    this.fault ??= error;
    if (candidate !== this.#foundAs) return true;
    this.hasLeftOut = true;
    return false;
  }

  async #isNewWildcard(candidate: string): Promise<boolean> {
    if (candidate === this.#name || candidate === this.#foundAs) return false;
    return 'addresses' in (await this.#ask(candidate.replace(/^[^.]*/, UNUSED_LABEL)));
  }
}

function candidatesFor(name: string, { domains, ndots }: SearchRules): string[] {
  if (name.endsWith('.')) return [name];
  const completed = domains.map((domain) => `${name}.${domain}`);
  return name.split('.').length > ndots ? [name, ...completed] : [...completed, name];
}
