import type { VoterStore } from '../../../mesh/node/voter-store.ts';
import type { Logger } from '../../../runtime/logger.ts';
import { NewestWrites } from '../../../runtime/newest-writes.ts';
import { parseOrders, type Order } from '../../../schema/reports/orders.ts';

/** The orders on disk, so that they outlive all processes. */
export class OrderFile {
  readonly #store: VoterStore;
  readonly #log: Logger;
  readonly #writes = new NewestWrites((orders: readonly Order[]) => this.#write(orders));

  constructor(store: VoterStore, log: Logger) {
    this.#store = store;
    this.#log = log;
  }

  /** Resolves after the last write: to '', or to why it failed. */
  get written(): Promise<string> {
    return this.#writes.done.then((failure = '') => failure);
  }

  /** Reads the stored orders. An unreadable file yields none, since the other pods also have the orders. */
  async read(): Promise<readonly Order[]> {
    try {
      const bytes = await this.#store.read();
      const parsed = parseOrders(bytes === undefined ? '[]' : Buffer.from(bytes).toString());
      if (parsed.ok) return parsed.value;
      throw new Error('the file is damaged');
    } catch (error) {
      this.#warn('unreadable orders; waiting for those of the other pods', error);
      return [];
    }
  }

  save(orders: readonly Order[]): void {
    this.#writes.add(orders);
  }

  async #write(orders: readonly Order[]): Promise<string> {
    try {
      await this.#store.write(Buffer.from(JSON.stringify(orders)));
      return '';
    } catch (error) {
      this.#warn('orders not saved; after a restart, this pod needs those of the other pods', error);
      return String(error);
    }
  }

  #warn(event: string, error: unknown): void {
    this.#log.warn(event, { code: 'ORDERS_FILE', error: String(error) });
  }
}
