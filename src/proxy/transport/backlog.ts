import type { Runtime } from '../runtime.ts';

/** How long the backlog may block the event loop at a time, in ms. A pod that answers probes much later loses its leases. */
const SLICE_MS = 30;
/** Beyond this size, each new message makes the oldest ones be handled at once, in bytes. */
export const MAX_BACKLOG_BYTES = 1_000_000;
/** Estimated memory of a waiting message besides its text, in bytes. */
const OVERHEAD_BYTES = 500;

/** A message that waits for its turn. */
export interface Waiting {
  /** '' for other work that must not overtake the messages. */
  readonly text: string;
  readonly handle: () => void;
}

/**
 * Handles bursts of messages in order and in time slices, so that the pod answers probes and new calls in between. A takeover brings such
 * bursts: the requests that were held, and those that the former owner forwards.
 */
export class Backlog {
  readonly #runtime: Pick<Runtime, 'monotonicMs' | 'wheel'>;
  #waiting: Waiting[] = [];
  /** The texts of the waiting messages. */
  readonly #texts = new Set<string>();
  #bytes = 0;
  #isRunning = false;
  /** When the current slice ends; undefined once the event loop has gone on. */
  #endsAtMs: number | undefined;

  constructor(runtime: Pick<Runtime, 'monotonicMs' | 'wheel'>) {
    this.#runtime = runtime;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** Handles a message after all that wait; now if the slice has time left. A retransmission of a waiting message is dropped. */
  append(message: Waiting): void {
    if (message.text !== '' && this.#texts.has(message.text)) return;
    this.#waiting.push(message);
    this.#count(message);
    this.#run();
  }

  /** Handles messages before all that wait, because they arrived earlier. */
  prepend(messages: readonly Waiting[]): void {
    if (messages.length === 0) return;
    this.#waiting = [...messages, ...this.#waiting];
    for (const message of messages) this.#count(message);
    this.#run();
  }

  #count(message: Waiting): void {
    this.#texts.add(message.text);
    this.#bytes += bytesOf(message);
  }

  #run(): void {
    // A message may release others.
    if (this.#isRunning) return;
    this.#isRunning = true;
    const endsAtMs = this.#endsAtMs ?? this.#beginSlice();
    try {
      while (this.#bytes > MAX_BACKLOG_BYTES || this.#runtime.monotonicMs() < endsAtMs) {
        const message = this.#waiting.shift();
        if (!message) break;
        this.#texts.delete(message.text);
        this.#bytes -= bytesOf(message);
        message.handle();
      }
    } finally {
      this.#isRunning = false;
    }
  }

  /** Returns when the slice ends. */
  #beginSlice(): number {
    this.#runtime.wheel.set(0, () => {
      this.#endsAtMs = undefined;
      if (!this.isEmpty) this.#run();
    });
    this.#endsAtMs = this.#runtime.monotonicMs() + SLICE_MS;
    return this.#endsAtMs;
  }
}

function bytesOf({ text }: Waiting): number {
  return text.length + OVERHEAD_BYTES;
}
