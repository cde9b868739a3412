/**
 * Shares of the memory limit. Above `FULL`, the pool does not grow, which leaves room for a takeover. Above `CRITICAL`,
 * it shrinks.
 */
const FULL = 0.8;
const CRITICAL = 0.9;
/** Reading a file may take the process up to this share, for a moment. */
const PEAK_PERCENT = 94;
/**
 * Real memory is about this many times the counted bytes, because of copies on the way, garbage, and gaps between
 * allocations.
 */
const OVERHEAD = 2;
/** How long a reading is used, in ms. */
const READING_MS = 100;
/** While most of the memory is free, a reading is used for longer, since taking one costs as much CPU time as a call. */
const RELAXED = { belowShare: 0.4, readingMs: 1_000 };

/** What the system says of the memory of this process. */
export interface MemoryGauge {
  /** Above this, the process is killed. */
  readonly limitBytes: number;
  residentBytes(): number;
  nowMs(): number;
}

/** The memory that is left for reading a file. */
export function spareBytes(gauge: MemoryGauge): number {
  return Math.max(0, (PEAK_PERCENT / 100) * gauge.limitBytes - gauge.residentBytes());
}

/**
 * Bounds the pool by the memory that the process really has. Estimates do not see garbage, the copies of other pods, or what an earlier
 * flood has left with the allocator.
 */
export class ResidentMemory {
  readonly #gauge: MemoryGauge;
  #readAgainAtMs = -Infinity;
  #poolBytes = Infinity;
  #isCritical = false;

  constructor(gauge: MemoryGauge) {
    this.#gauge = gauge;
  }

  /** Whether the process was close to its limit at the last reading. */
  get isCritical(): boolean {
    return this.#isCritical;
  }

  /** How large the pool may be, if `usedBytes` of it are in use. */
  poolBytes(usedBytes: number): number {
    const nowMs = this.#gauge.nowMs();
    if (nowMs < this.#readAgainAtMs) return this.#poolBytes;
    const { limitBytes } = this.#gauge;
    const residentBytes = this.#gauge.residentBytes();
    this.#readAgainAtMs =
      nowMs + (residentBytes < RELAXED.belowShare * limitBytes ? RELAXED.readingMs : READING_MS);
    const freeBytes = FULL * limitBytes - residentBytes;
    this.#isCritical = residentBytes >= CRITICAL * limitBytes;
    // Between `FULL` and `CRITICAL`, the pool keeps its size: the process keeps memory that was freed, and uses it again.
    if (freeBytes > 0) this.#poolBytes = usedBytes + freeBytes / OVERHEAD;
    else if (this.#isCritical || this.#poolBytes === Infinity)
      this.#poolBytes = Math.min(this.#poolBytes, usedBytes);
    return this.#poolBytes;
  }
}
