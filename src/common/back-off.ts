const FIRST_DELAY_MS = 20;

/** Exponential back-off: `firstMs`, doubled for each of the earlier attempts, but at most `limitMs`. */
export function backOffMs(firstMs: number, earlier: number, limitMs = Infinity): number {
  return Math.min(limitMs, firstMs * 2 ** earlier);
}

/** Exponential back-off that counts its attempts, and shortens each delay at random by up to a half. */
export class BackOff {
  readonly #random: () => number;
  #delayMs = FIRST_DELAY_MS;

  constructor(random: () => number) {
    this.#random = random;
  }

  /** Delay before the next attempt, at most `limitMs`. */
  next(limitMs: number): number {
    const delayMs = Math.min(this.#delayMs, limitMs);
    this.#delayMs = delayMs * 2;
    return delayMs * (0.5 + this.#random() / 2);
  }

  /** Starts again with the first delay, after a success. */
  reset(): void {
    this.#delayMs = FIRST_DELAY_MS;
  }
}
