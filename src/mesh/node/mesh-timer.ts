/** A delay of this length means that the process was paused or blocked. */
const PAUSE_MS = 50;

/** The timer of the mesh. After a pause, it fires only once the sockets' pending input has been read. */
export class MeshTimer {
  readonly #nowMs: () => number;
  readonly #fire: () => void;
  #timer: NodeJS.Timeout | undefined;
  #late: NodeJS.Immediate | undefined;
  #atMs = Infinity;

  constructor(nowMs: () => number, fire: () => void) {
    this.#nowMs = nowMs;
    this.#fire = fire;
  }

  /** Makes the timer fire at that time, instead of the one given before. */
  wakeAt(atMs: number): void {
    if (atMs === this.#atMs || this.#late !== undefined) return;
    clearTimeout(this.#timer);
    this.#atMs = atMs;
    if (atMs === Infinity) return;
    // The delay is rounded up. Node would round it down, and the mesh would have to wake up a second time.
    this.#timer = setTimeout(this.#due.bind(this), Math.max(0, Math.ceil(atMs - this.#nowMs())));
  }

  /** Cancels the timer. */
  stop(): void {
    clearTimeout(this.#timer);
    clearImmediate(this.#late);
  }

  #due(): void {
    const lateMs = this.#nowMs() - this.#atMs;
    this.#atMs = Infinity;
    if (lateMs < PAUSE_MS) {
      this.#fire();
      return;
    }
    this.#late = setImmediate(() => {
      this.#late = undefined;
      this.#fire();
    });
  }
}
