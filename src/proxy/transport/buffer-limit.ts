import { sortedBy } from '../../common/order.ts';
import type { MessageConnection } from './tcp-connection.ts';

/**
 * When the limit seems exceeded, all buffers are measured again, and connections are closed if they hold more than this
 * share of it. So the buffers have to grow by at least a quarter of the limit before they are all measured again.
 */
const CLOSE_ABOVE = 0.75;

type Buffering = Pick<MessageConnection, 'bufferedBytes' | 'close'>;

/** The far end of a connection, and whether a call or a registration may depend on the connection. */
interface Holder {
  readonly address: string;
  readonly isInUse: boolean;
}

/** Limits the memory that connections hold together, since each may be within its own limits. Idle connections cost no CPU time. */
export class BufferLimit {
  readonly #maxBytes: number;
  readonly #exceeded: (address: string) => void;
  /** The connections that held anything when they last read or wrote. They may hold less by now, but not more. */
  readonly #held = new Map<Buffering, { holder: Holder; bytes: number }>();
  #total = 0;

  /** `exceeded` is called for each connection that is closed. */
  constructor(maxBytes: number, exceeded: (address: string) => void) {
    this.#maxBytes = maxBytes;
    this.#exceeded = exceeded;
  }

  /** To be called whenever a connection has read or written. */
  watch(connection: Buffering, holder: Holder): void {
    this.#measure(connection, holder);
    if (this.#total > this.#maxBytes) this.#makeRoom();
  }

  /** To be called when a connection has closed. */
  forget(connection: Buffering): void {
    this.#total -= this.#held.get(connection)?.bytes ?? 0;
    this.#held.delete(connection);
  }

  #measure(connection: Buffering, holder: Holder): void {
    const { bufferedBytes: bytes } = connection;
    if (bytes === 0) {
      this.forget(connection);
      return;
    }
    this.#total += bytes - (this.#held.get(connection)?.bytes ?? 0);
    this.#held.set(connection, { holder, bytes });
  }

  /**
   * Closes the connections with the largest buffers: first unused ones until half of the limit is free, then those in use
   * until a quarter is free.
   */
  #makeRoom(): void {
    for (const [connection, { holder }] of this.#held) this.#measure(connection, holder);
    if (this.#total <= CLOSE_ABOVE * this.#maxBytes) return;
    const inOrder = sortedBy(this.#held, ([, { bytes, holder }]) => [holder.isInUse, -bytes]);
    for (const [connection, { holder }] of inOrder) {
      if (this.#total <= (holder.isInUse ? CLOSE_ABOVE : 1 / 2) * this.#maxBytes) return;
      this.forget(connection);
      this.#exceeded(holder.address);
      connection.close();
    }
  }
}
