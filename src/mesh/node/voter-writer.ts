import { setTimeout as sleep } from 'node:timers/promises';
import type { VoterStore } from './voter-store.ts';

const RETRY_MS = 1000;
/**
 * How long `close` waits, so that a hung disk cannot keep a process in the mesh. Nothing relies on an unconfirmed
 * write.
 */
const CLOSE_MS = 3000;

/** Callbacks of the writer. */
export interface VoterWriterEvents {
  /** The state with this token is durable. */
  saved(token: number): void;
  /** A write failed and will be repeated. */
  failed(error: Error): void;
}

/** Writes a voter's state to its store. While a write is in progress, only the newest state waits. */
export class VoterWriter {
  readonly #store: VoterStore;
  readonly #events: VoterWriterEvents;
  #waiting: { token: number; bytes: Uint8Array } | undefined;
  #writing: Promise<void> | undefined;
  #closing = false;

  constructor(store: VoterStore, events: VoterWriterEvents) {
    this.#store = store;
    this.#events = events;
  }

  /** Schedules a write; the bytes replace all earlier ones. */
  save(token: number, bytes: Uint8Array): void {
    this.#waiting = { token, bytes };
    this.#writing ??= this.#writeAll();
  }

  /** Waits a moment for pending writes, but does not repeat failed ones. */
  async close(): Promise<void> {
    this.#closing = true;
    await Promise.race([this.#writing, sleep(CLOSE_MS, undefined, { ref: false })]);
  }

  async #writeAll(): Promise<void> {
    while (this.#waiting !== undefined) {
      const { token, bytes } = this.#waiting;
      this.#waiting = undefined;
      try {
        await this.#store.write(bytes);
        this.#events.saved(token);
      } catch (error) {
        this.#events.failed(error as Error);
        this.#waiting ??= { token, bytes };
        if (this.#closing) break;
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
    this.#writing = undefined;
  }
}
