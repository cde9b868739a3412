/** More requests than an endpoint has pending at a time. */
const LIMIT = 32;

/**
 * CSeq numbers of one endpoint that have been overtaken by a higher one. RFC 3261 §12.2.2 rejects lower numbers. During a
 * handover, however, the old owner may still hold a request when the next one reaches the new owner. Each number is
 * accepted once, so that no request is executed twice.
 */
export class SkippedCSeqs {
  readonly #numbers = new Set<number>();

  /** Adds the numbers between the last one and that of a new request. */
  note(last: number, cseq: number): void {
    for (let number = Math.max(last + 1, cseq - LIMIT); number < cseq; number++) this.#numbers.add(number);
    for (const oldest of this.#numbers) {
      if (this.#numbers.size <= LIMIT) return;
      this.#numbers.delete(oldest);
    }
  }

  /** Whether the number was skipped and is now used for the first time. */
  take(cseq: number): boolean {
    return this.#numbers.delete(cseq);
  }
}
