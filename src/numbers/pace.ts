import { setImmediate } from 'node:timers/promises';

/** The longest slice of work on a table, in ms. A pod serves its calls between two slices. */
const SLICE_MS = 5;

/** Divides long work into slices. */
export class Pace {
  #endsAtMs = 0;

  /** Lets the event loop go on if the slice is over. Call it between short steps. */
  async rest(): Promise<void> {
    if (performance.now() < this.#endsAtMs) return;
    await setImmediate();
    this.#endsAtMs = performance.now() + SLICE_MS;
  }
}
