import { BoundedMap } from '../../common/bounded-map.ts';
import type { ClockReading } from '../../common/clock-reading.ts';
import type { EditableRecord } from '../../dialog/record/record.ts';
import { shiftTimes } from '../../dialog/record/shift-times.ts';

/** A smaller change of the system clock is taken for an error of reading it, in ms. */
const MIN_STEP_MS = 50;
/** The interval over which the least offset from another clock is kept, in ms. The previous interval counts, too. */
const COMPARISON_MS = 30_000;
/** Number of other clocks that are remembered. Records may outlive the process that wrote them. */
const MAX_CLOCKS = 256;

/** How far this pod's steady clock is ahead of another one. A delayed message makes it seem more, so the least value counts. */
interface Comparison {
  readonly aheadMs: number;
  /** The least value of the interval before. */
  readonly formerMs: number;
  readonly sinceMs: number;
}

/** The two clocks of a process, in ms since 1970. */
export interface ClockSources {
  /** Equals the system clock at the start, and is never set. */
  readonly steadyMs: () => number;
  readonly systemMs: () => number;
}

/**
 * Relates the steady clock of this process to the system clock, and to the steady clocks of other pods. All times in records count by
 * a steady clock, so neither a step of the system clock nor a pod with another time changes a duration or a deadline.
 */
export class PodClock {
  readonly #id: number;
  readonly #sources: ClockSources;
  readonly #others = new BoundedMap<number, Comparison>({ count: MAX_CLOCKS });
  #stamp: ClockReading;

  constructor(id: number, sources: ClockSources) {
    this.#id = id;
    this.#sources = sources;
    this.#stamp = this.read();
  }

  /** The reading that this pod's records carry. It changes only when `follow` finds that the system clock was set. */
  get stamp(): ClockReading {
    return this.#stamp;
  }

  read(): ClockReading {
    return {
      id: this.#id,
      steadyMs: Math.floor(this.#sources.steadyMs()),
      systemMs: this.#sources.systemMs(),
    };
  }

  /** Notices if the system clock was set. */
  follow(): void {
    if (!this.#isStep(this.read())) return;
    // A pause between the two halves of a reading looks like a step, so a step has to show twice.
    const again = this.read();
    if (this.#isStep(again)) this.#stamp = again;
  }

  /** The offset to add to a time of the steady clock to get the time by the system clock, as that is set now. */
  offsetMs(): number {
    this.follow();
    return offsetIn(this.#stamp);
  }

  /** Updates the offset from another pod's clock with a reading that this pod has just received. */
  compare({ id, steadyMs }: ClockReading): void {
    const nowMs = Math.floor(this.#sources.steadyMs());
    const aheadMs = nowMs - steadyMs;
    const known = this.#others.get(id);
    if (known && nowMs - known.sinceMs < COMPARISON_MS)
      this.#others.set(id, { ...known, aheadMs: Math.min(known.aheadMs, aheadMs) });
    else this.#others.set(id, { aheadMs, formerMs: known?.aheadMs ?? aheadMs, sinceMs: nowMs });
  }

  /**
   * The offset in ms that converts the times of a record with this stamp to this pod's steady clock. Without a comparison
   * with the record's clock, as after a restart of all pods, the system clocks have to be trusted. A record without a stamp
   * counts by the system clock.
   */
  shiftFrom(stamp: ClockReading | undefined): number {
    if (stamp?.id === this.#id) return 0;
    if (stamp === undefined) return -this.offsetMs();
    const known = this.#others.get(stamp.id);
    if (known) return Math.min(known.aheadMs, known.formerMs);
    return offsetIn(stamp) - this.offsetMs();
  }

  /** Converts the times in a record to this pod's steady clock. */
  adopt(record: EditableRecord): void {
    if (record.clock === this.#stamp) return;
    const { answeredMs, clock, createdMs } = record;
    // No call began in the future, whatever two system clocks say.
    const isForeign = clock !== undefined && clock.id !== this.#id;
    const mostMs = isForeign ? this.#sources.steadyMs() - Math.max(createdMs, answeredMs) : Infinity;
    shiftTimes(record, Math.min(this.shiftFrom(clock), mostMs));
    record.clock = this.#stamp;
  }

  #isStep(reading: ClockReading): boolean {
    return Math.abs(offsetIn(reading) - offsetIn(this.#stamp)) >= MIN_STEP_MS;
  }
}

function offsetIn({ steadyMs, systemMs }: ClockReading): number {
  return systemMs - steadyMs;
}
