/** The default burst. It is long enough that taking some tokens every few milliseconds still reaches the full rate. */
const BURST_MS = 50;

/** A token bucket: limits a rate and allows bursts, of 50 ms unless another length is given. */
export class TokenBucket {
  #perMs: number;
  #capacity: number;
  #tokens: number;
  #atMs: number;

  constructor(perSecond: number, nowMs: number, burstMs: number = BURST_MS) {
    this.#perMs = perSecond / 1_000;
    this.#capacity = Math.max(1, this.#perMs * burstMs);
    this.#tokens = this.#capacity;
    this.#atMs = nowMs;
  }

  /** Changes the rate. What was taken and has not flowed back still counts. */
  adjust(perSecond: number, nowMs: number, burstMs: number = BURST_MS): void {
    if (perSecond / 1_000 === this.#perMs) return;
    this.available(nowMs);
    const taken = this.#capacity - this.#tokens;
    this.#perMs = perSecond / 1_000;
    this.#capacity = Math.max(1, this.#perMs * burstMs);
    this.#tokens = Math.max(0, this.#capacity - taken);
  }

  /** Number of whole tokens in the bucket. */
  available(nowMs: number): number {
    if (nowMs > this.#atMs) {
      this.#tokens = Math.min(this.#capacity, this.#tokens + (nowMs - this.#atMs) * this.#perMs);
      this.#atMs = nowMs;
    }
    return Math.floor(this.#tokens + ROUNDING);
  }

  has(nowMs: number): boolean {
    return this.available(nowMs) >= 1;
  }

  /** Whether it allows as much as a new bucket. */
  isFull(nowMs: number): boolean {
    this.available(nowMs);
    return this.#tokens === this.#capacity;
  }

  /** Takes one token; call only after `has` returned true. */
  take(nowMs: number): void {
    this.available(nowMs);
    this.#tokens -= 1;
  }

  /** Takes tokens that others have used, even if there are none, up to a debt of so many full buckets. */
  deduct(tokens: number, mostBuckets: number, nowMs: number): void {
    this.available(nowMs);
    this.#tokens = Math.max(this.#tokens - tokens, -mostBuckets * this.#capacity);
  }

  /** Returns a token that was taken and not used. */
  giveBack(): void {
    this.#tokens = Math.min(this.#capacity, this.#tokens + 1);
  }

  /** When the next token is available. */
  nextMs(nowMs: number): number {
    return this.has(nowMs) ? nowMs : nowMs + Math.ceil((1 - this.#tokens) / this.#perMs);
  }
}

/** Compensates for rounding errors in sums of fractions. */
const ROUNDING = 1e-9;
