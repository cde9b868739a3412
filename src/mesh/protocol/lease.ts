/** The lease of an owner (protocol §4). */
export class Lease {
  /** For each voter, when the latest probe was *sent* that it answered with a renewal. */
  readonly #sentAt = new Map<string, number>();

  /** Records that a voter renewed the lease in its response to a probe sent at `sentAtMs`. */
  renew(voter: string, sentAtMs: number): void {
    const last = this.#sentAt.get(voter);
    if (last === undefined || sentAtMs > last) this.#sentAt.set(voter, sentAtMs);
  }

  /** Forgets all renewals, since they were given under another roster. */
  clear(): void {
    this.#sentAt.clear();
  }

  /** When the lease ends, if it takes `votes` of the `voters` and each renewal lasts `lengthMs`; -Infinity without enough renewals. */
  until(voters: readonly string[], votes: number, lengthMs: number): number {
    if (votes <= 0) return Infinity;
    // This runs before each act, and sorting a few numbers takes longer than counting them.
    let fromMs = -Infinity;
    for (const voter of voters) {
      const sentAtMs = this.#sentAt.get(voter) ?? -Infinity;
      if (sentAtMs > fromMs && this.#renewalsSince(voters, sentAtMs) >= votes) fromMs = sentAtMs;
    }
    return fromMs + lengthMs;
  }

  #renewalsSince(voters: readonly string[], sinceMs: number): number {
    let count = 0;
    for (const voter of voters) if ((this.#sentAt.get(voter) ?? -Infinity) >= sinceMs) count++;
    return count;
  }
}
