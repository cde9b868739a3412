import type { MessageConnection } from './tcp-connection.ts';

/** Interval of the checks, in ms. */
export const CHECK_MS = 250;

type Buffering = Pick<MessageConnection, 'bufferedBytes' | 'close'>;

/** Limits the memory that connections hold together, since each may be within its own limits. Idle connections cost no CPU time. */
export class BufferLimit {
  readonly #maxBytes: number;
  readonly #exceeded: (address: string) => void;
  /** The connections that may hold anything, with the addresses of their peers. */
  readonly #watched = new Map<Buffering, string>();
  #timer: NodeJS.Timeout | undefined;

  /** `exceeded` is called for each connection that is closed. */
  constructor(maxBytes: number, exceeded: (address: string) => void) {
    this.#maxBytes = maxBytes;
    this.#exceeded = exceeded;
  }

  /** Counts a connection until it holds nothing; to be called whenever it reads or writes. */
  watch(connection: Buffering, address: string): void {
    this.#watched.set(connection, address);
    this.#timer ??= setInterval(this.#check, CHECK_MS);
  }

  /** Stops counting a connection; to be called when it has closed. */
  forget(connection: Buffering): void {
    this.#watched.delete(connection);
    if (this.#watched.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  /** Above the limit, closes the connections that hold most, until half of it is free. */
  readonly #check = (): void => {
    let total = 0;
    for (const connection of this.#watched.keys()) {
      const { bufferedBytes } = connection;
      if (bufferedBytes === 0) this.forget(connection);
      total += bufferedBytes;
    }
    if (total <= this.#maxBytes) return;
    const largest = [...this.#watched].sort(([one], [other]) => other.bufferedBytes - one.bufferedBytes);
    for (const [connection, address] of largest) {
      if (total <= this.#maxBytes / 2) return;
      total -= connection.bufferedBytes;
      this.#exceeded(address);
      connection.close();
    }
  };
}
