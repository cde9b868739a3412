import type { Clock } from '../../runtime/clock.ts';
import type { VoterStore } from './voter-store.ts';

const TICK_MS = 1_000;
/** Ticks between the test writes to a store that works. A store that has failed is tried at each tick. */
const CHECK_TICKS = 5;
/** An access that takes this long hangs. Ticks are counted instead of time, so that a pause of the process does not count. */
const HUNG_TICKS = 10;
/** A write that takes longer does not show that a disk which hung works again. */
const RECOVERED_TICKS = 5;
/** This many writes in a row must fail, or succeed, before the verdict changes. */
const IN_A_ROW = 2;

/** A voter's store that knows whether it can be written. Votes are rare, so it writes the last bytes again at intervals. */
export class CheckedStore implements VoterStore {
  readonly #store: VoterStore;
  readonly #clock: Pick<Clock, 'after'>;
  readonly #changed: (trouble: string) => void;
  /** Undefined before the start. */
  #announce: ((hasTrouble: boolean) => void) | undefined;
  /** The last bytes that were read, or are to be written. */
  #bytes: Uint8Array | undefined;
  /** Settles when the store is free; undefined if it is. */
  #access: Promise<unknown> | undefined;
  /** Ticks since the last access began, or succeeded. */
  #ticks = 0;
  /** Writes in a row that contradict the verdict. */
  #contrary = 0;
  #trouble = '';
  #isStopped = false;
  #hasWritten = false;

  /** `changed` gets each new value of `trouble`. */
  constructor(store: VoterStore, clock: Pick<Clock, 'after'>, changed: (trouble: string) => void) {
    this.#store = store;
    this.#clock = clock;
    this.#changed = changed;
    this.#tickLater();
  }

  /** Why nothing can be written; '' if it can. */
  get trouble(): string {
    return this.#trouble;
  }

  /** Whether a write has succeeded since the start. */
  get hasWritten(): boolean {
    return this.#hasWritten;
  }

  /**
   * Begins the test writes, and begins to tell `announce` every second whether there is trouble. The process must have
   * the mesh's address by now, which shows that no other one uses the store.
   */
  start(announce: (hasTrouble: boolean) => void): void {
    this.#announce = announce;
    this.#check();
  }

  stop(): void {
    this.#isStopped = true;
  }

  async read(): Promise<Uint8Array | undefined> {
    this.#bytes = await this.#track(this.#store.read());
    return this.#bytes;
  }

  async write(bytes: Uint8Array): Promise<void> {
    this.#bytes = bytes;
    while (this.#access) await this.#access;
    try {
      await this.#track(this.#store.write(bytes));
    } catch (error) {
      this.#judge((error as Error).message);
      throw error;
    }
    if (this.#trouble === '' || this.#ticks <= RECOVERED_TICKS || !this.#hasWritten) this.#judge('');
    this.#hasWritten = true;
    this.#ticks = 0;
  }

  #track<T>(access: Promise<T>): Promise<T> {
    this.#ticks = 0;
    const ended = (): void => {
      this.#access = undefined;
    };
    this.#access = access.then(ended, ended);
    return access;
  }

  #check(): void {
    if (this.#bytes && !this.#access) this.write(this.#bytes).catch(() => undefined);
  }

  #tickLater(): void {
    this.#clock.after(TICK_MS, () => {
      if (this.#isStopped) return;
      this.#tickLater();
      this.#ticks++;
      if (this.#access && this.#ticks >= HUNG_TICKS)
        this.#set(`the disk has not answered for ${HUNG_TICKS} s`);
      this.#announce?.(this.#trouble !== '');
      const isDue = this.#ticks >= CHECK_TICKS || this.#trouble !== '' || this.#contrary > 0;
      if (isDue && this.#announce) this.#check();
    });
  }

  /**
   * Takes the result of a write. The verdict changes after `IN_A_ROW` contrary results, or at once until a write has
   * succeeded.
   */
  #judge(trouble: string): void {
    const isContrary = (trouble === '') !== (this.#trouble === '');
    if (!isContrary || ++this.#contrary >= IN_A_ROW || !this.#hasWritten) this.#set(trouble);
  }

  #set(trouble: string): void {
    this.#contrary = 0;
    if (trouble === this.#trouble) return;
    this.#trouble = trouble;
    this.#changed(trouble);
  }
}
