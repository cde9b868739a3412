import { isDeepStrictEqual } from 'node:util';
import { sharedClock, type Clock } from './clock.ts';
import { onReloadSignal } from './reload-signal.ts';

/** The files are polled, because the kubelet updates a volume by replacing a folder behind the same path. */
const POLL_INTERVAL_MS = 2_000;

export interface WatchedFilesEvents<Content> {
  /** Called with the first content, after each change, and when the files can be read again. */
  changed(content: Content): void;
  /** Called when the files become unreadable, and when the cause changes. */
  failed(error: unknown): void;
}

/** Reports changes of small files that belong together, however they are replaced. SIGHUP makes it look at once. */
export class WatchedFiles<Content> {
  readonly #read: () => Promise<Content>;
  readonly #events: WatchedFilesEvents<Content>;
  readonly #clock: Pick<Clock, 'after'>;
  #content: Content | undefined;
  #failure: string | undefined;
  #stopped = false;
  #stopListening: (() => void) | undefined;
  /** Reads take turns, so that an older content never follows a newer one. */
  #reading = Promise.resolve();

  constructor(
    read: () => Promise<Content>,
    events: WatchedFilesEvents<Content>,
    clock: Pick<Clock, 'after'> = sharedClock,
  ) {
    this.#read = read;
    this.#events = events;
    this.#clock = clock;
  }

  /** Resolves after the first attempt to read the files. */
  start(): Promise<void> {
    this.#stopListening = onReloadSignal(() => void this.#readInTurn());
    return this.#poll();
  }

  stop(): void {
    this.#stopped = true;
    this.#stopListening?.();
  }

  async #poll(): Promise<void> {
    await this.#readInTurn();
    if (!this.#stopped) this.#clock.after(POLL_INTERVAL_MS, () => void this.#poll());
  }

  #readInTurn(): Promise<void> {
    this.#reading = this.#reading.then(() => this.#compare());
    return this.#reading;
  }

  async #compare(): Promise<void> {
    try {
      const content = await this.#read();
      this.#failure = undefined;
      const isNew = !isDeepStrictEqual(content, this.#content);
      // A change counts only if a second read agrees: files that are replaced mid-read may pair a new certificate with
      // an old key.
      if (isNew && isDeepStrictEqual(content, await this.#read())) this.#update(content);
    } catch (error) {
      if (this.#failure !== String(error) && !this.#stopped) this.#events.failed(error);
      this.#failure = String(error);
      this.#content = undefined;
    }
  }

  #update(content: Content): void {
    if (this.#stopped) return;
    this.#content = content;
    this.#events.changed(content);
  }
}
