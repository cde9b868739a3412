// Decides which new requests a busy pod takes, and which it refuses. It has no I/O and no clock.
//
// The pod takes a new request only when it has nothing more urgent to do. So this queue is served at just the rate that the pod can carry,
// whatever else takes its time, and all delay collects here. The controller only chooses how long the queue may be:
//
// - As a rule it is limited only by memory, so a burst or a pause loses nothing.
// - The pod is overloaded once a request has waited for `ONSET_MS` and the queue is not shrinking. The queue is then cut to what the pod takes
//   in `TARGET_MS`. It gets longer again if it runs empty, or if fewer requests arrive than the pod takes on average. The overload ends after
//   `CALM_MS` without a refusal.
//
// Example: a pod that carries 40 calls a second is offered 160. After 2.7 s, a call has waited for 2 s. From then on 6 calls wait, 40 a second
// are taken, and each further call displaces the oldest.
import type { Stall } from '../../../runtime/lag.ts';
import { FairQueue } from './fair-queue.ts';

/**
 * The wait from which the pod may count as overloaded, in ms. A burst, a cold start or a busy process on the same
 * machine delays requests for less.
 */
export const ONSET_MS = 2_000;
/** The wait at an overloaded pod, in ms: more than a period of a CPU limit, and well below T1, when senders begin to retransmit. */
export const TARGET_MS = 150;
/** A request that has waited for less has not been retransmitted, so it is as cheap to refuse as a new request, in ms. */
const UNREPEATED_MS = 400;
const CALM_MS = 2_000;
/** If the pod was overloaded within `withinMs`, the shorter `onsetMs` takes the place of `ONSET_MS`. */
const RELAPSE = { withinMs: 60_000, onsetMs: 750 };
/** The limit on the memory of all requests that wait. */
export const MAX_QUEUED_BYTES: number = 8 * 1024 * 1024;
const REVIEW_MS = 250;
/** The queue is shrinking if it was longer this many reviews ago. */
const TREND_REVIEWS = 3;
/**
 * The shortest queue with which an overload begins. Fewer requests are not what delays the pod, so refusing them would
 * not help.
 */
const MIN_ONSET_LENGTH = 16;
const MIN_ROOM = 4;
/** The factor by which the allowed length of the queue grows when the pod could carry all that arrives. */
const GROWTH = 1.5;
/**
 * The weight of one review in the average rate. It is small because BYEs come in waves, in which the pod takes next to
 * nothing.
 */
const AVERAGE_WEIGHT = 1 / 16;
/** After a pause, requests may wait longer by twice its length, but at most by this, in ms. */
const MAX_GRACE_MS = 3_000;
/**
 * The shortest pause that earns a grace time, in ms. A pod that exhausts its CPU limit has shorter pauses all the time.
 */
const MIN_PAUSE_MS = 750;

/**
 * `first` is served before the others, and then `awaited`, the registrations that established calls wait for. Calls and all other requests
 * take turns, so that neither crowds the other out.
 */
export type Lane = 'first' | 'awaited' | 'call' | 'other';

/** What the controller knows of a request. */
export interface Queued {
  readonly lane: Lane;
  readonly source: string;
  readonly bytes: number;
  readonly readMs: number;
}

export class LoadControl<Item extends Queued> {
  readonly #lanes = {
    first: new FairQueue<Item>(),
    awaited: new FairQueue<Item>(),
    call: new FairQueue<Item>(),
    other: new FairQueue<Item>(),
  };
  /** In order of arrival. */
  readonly #items = new Set<Item>();
  #bytes = 0;
  #isCallsTurn = true;
  /** How many requests may wait; Infinity unless the pod is overloaded. */
  #room = Infinity;
  #shedAtMs = -Infinity;
  /** What has happened since the last review. */
  #period = { fromMs: -Infinity, arrived: 0, taken: 0, ranEmpty: false };
  /** The requests that the pod has taken per ms, on average over the last seconds in which requests waited. */
  #averageRate = 0;
  /** The length of the queue at the last reviews. */
  #lengths: number[] = [];

  get size(): number {
    return this.#items.size;
  }

  add(item: Item): void {
    if (item.readMs - this.#shedAtMs >= CALM_MS) this.#room = Infinity;
    this.#lanes[item.lane].add(item.source, item);
    this.#items.add(item);
    this.#bytes += item.bytes;
    this.#period.arrived++;
  }

  /** Removes the request that the pod takes next. */
  next(): Item | undefined {
    const { awaited, call, first, other } = this.#lanes;
    const lane = other.size === 0 || (this.#isCallsTurn && call.size > 0) ? call : other;
    if (first.size + awaited.size === 0) this.#isCallsTurn = lane === other;
    const item = this.#remove(first.next() ?? awaited.next() ?? lane.next());
    if (item) this.#period.taken++;
    if (this.size === 0) this.#period.ranEmpty = true;
    return item;
  }

  /** Whether requests have to be shed before any more are added. */
  get isFull(): boolean {
    return this.#bytes > MAX_QUEUED_BYTES;
  }

  /** Whether a further registration would be refused now, because others wait. */
  get isCrowded(): boolean {
    const { call, other } = this.#lanes;
    return other.size >= call.size && call.size + other.size + 1 > this.#room;
  }

  /**
   * Removes a request that the pod has to refuse, if there is one. Requests in the lanes `first` and `awaited` may wait
   * for about `ONSET_MS`.
   */
  shed(nowMs: number): Item | undefined {
    const { awaited, call, first, other } = this.#lanes;
    const ordinary = call.size > other.size ? call : other;
    let item: Item | undefined;
    if (this.isFull || call.size + other.size > this.#room)
      item = ordinary.shed(({ readMs }) => nowMs - readMs < UNREPEATED_MS);
    if (!item && (this.isFull || first.size + awaited.size > (this.#room * ONSET_MS) / TARGET_MS))
      item = awaited.shed() ?? first.shed();
    if (item) this.#shedAtMs = nowMs;
    return this.#remove(item);
  }

  /**
   * Decides whether the pod is overloaded, and adjusts how many requests may wait. To be called often while requests
   * wait. `pause` is the last period in which the process did not run.
   */
  review(nowMs: number, pause?: Stall): void {
    const { arrived, fromMs, ranEmpty, taken } = this.#period;
    if (nowMs - fromMs < REVIEW_MS) return;
    const rate = taken / (nowMs - fromMs);
    const fitting = Math.max(MIN_ROOM, rate * TARGET_MS);
    if (this.#room < Infinity) {
      const hasEased = ranEmpty || arrived < this.#averageRate * (nowMs - fromMs);
      this.#room = hasEased ? this.#room * GROWTH : (this.#room + fitting) / 2;
    } else if (this.#isStanding(nowMs - graceMs(nowMs, pause)) || this.#shedAtMs > fromMs) {
      this.#room = fitting;
      this.#shedAtMs = nowMs;
    }
    this.#averageRate += AVERAGE_WEIGHT * (rate - this.#averageRate);
    this.#lengths = [...this.#lengths, this.size].slice(-TREND_REVIEWS);
    this.#period = { fromMs: nowMs, arrived: 0, taken: 0, ranEmpty: false };
  }

  /** Whether the queue is long, old, and not shrinking. */
  #isStanding(nowMs: number): boolean {
    const [oldest] = this.#items;
    const onsetMs = nowMs - this.#shedAtMs < RELAPSE.withinMs ? RELAPSE.onsetMs : ONSET_MS;
    const isOld = oldest !== undefined && nowMs - oldest.readMs >= onsetMs;
    return isOld && this.size >= Math.max(MIN_ONSET_LENGTH, this.#lengths[0] ?? 0);
  }

  #remove(item: Item | undefined): Item | undefined {
    if (item && this.#items.delete(item)) this.#bytes -= item.bytes;
    return item;
  }
}

/** How much longer requests may wait while the pod catches up with a pause. */
function graceMs(nowMs: number, pause: Stall | undefined): number {
  if (!pause || pause.untilMs - pause.fromMs < MIN_PAUSE_MS) return 0;
  const extraMs = Math.min(MAX_GRACE_MS, 2 * (pause.untilMs - pause.fromMs));
  return nowMs - pause.untilMs < ONSET_MS + extraMs ? extraMs : 0;
}
