/** Errors by which a name server says that there is no such record. */
const NO_RECORD: ReadonlySet<string | undefined> = new Set(['ENODATA', 'ENOTFOUND']);

/**
 * The DNS queries that find a domain's servers. A failed query keeps its answer from the last lookup, and affects no
 * other.
 */
export class Lookup {
  /** Why each question has failed. */
  readonly failures: Map<string, string> = new Map();
  #ttlSeconds = Infinity;
  #whyOutdated: string | undefined;
  readonly #answers = new Map<string, Promise<readonly unknown[]>>();
  readonly #former: ReadonlyMap<string, Promise<readonly unknown[]>>;

  constructor(former?: Lookup) {
    this.#former = former ? former.#answers : new Map();
  }

  /** The records of a question, such as `example.com NAPTR`, which is asked once. It never rejects. */
  ask<T>(question: string, query: () => Promise<T[]>): Promise<readonly T[]> {
    const answer =
      this.#answers.get(question) ?? query().catch((error: unknown) => this.#instead(question, error));
    this.#answers.set(question, answer);
    // The question names the type of its records.
    return answer as Promise<readonly T[]>;
  }

  /** The shortest TTL among the addresses that were found. Node tells none for other records. */
  get ttlSeconds(): number {
    return this.#ttlSeconds;
  }

  /** The error for which stale records were kept; undefined if none were. A query that never had records does not count. */
  get whyOutdated(): string | undefined {
    return this.#whyOutdated;
  }

  readonly noteTtl = (seconds: number): void => {
    this.#ttlSeconds = Math.min(this.#ttlSeconds, seconds);
  };

  async #instead(question: string, error: unknown): Promise<readonly unknown[]> {
    if (isNoRecord(error)) return [];
    this.failures.set(question, whyFailed(error));
    const records = (await this.#former.get(question)) ?? [];
    if (records.length > 0) this.#whyOutdated = whyFailed(error);
    return records;
  }
}

/** Whether a query was answered, and there is no such record. */
export function isNoRecord(error: unknown): boolean {
  return NO_RECORD.has((error as NodeJS.ErrnoException).code);
}

/** The code of a failed query, such as ETIMEOUT. */
export function whyFailed(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? String(error);
}
