import { setFlagsFromString } from 'node:v8';
import type { Clock } from './clock.ts';

/** Longer than a large takeover keeps a pod busy, in ms. */
export const PAUSE_MS = 10_000;

/**
 * Pauses TurboFan, the slowest compiler of V8, for a burst of work that would be over before the compiled code could
 * repay its CPU time (docs/internals/v8.md). Code that is compiled already stays, and the other compilers go on.
 */
export class CompilerPause {
  readonly #clock: Clock;
  readonly #setFlags: (flags: string) => void;
  #isPaused = false;

  constructor(clock: Clock, setFlags: (flags: string) => void = setFlagsFromString) {
    this.#clock = clock;
    this.#setFlags = setFlags;
  }

  /** Begins a pause. One that is under way is not extended. */
  begin(): void {
    if (this.#isPaused) return;
    this.#set(true);
    this.#clock.after(PAUSE_MS, () => {
      this.#set(false);
    });
  }

  #set(isPaused: boolean): void {
    this.#isPaused = isPaused;
    // The filter `~` matches no function. With `--no-turbofan`, code compiled meanwhile would never ask for TurboFan again.
    this.#setFlags(`--turbo-filter=${isPaused ? '~' : '*'}`);
  }
}
