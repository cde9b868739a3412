import { createHash } from 'node:crypto';
import { sortedBy } from '../../../common/order.ts';
import type { Order } from '../../../schema/reports/orders.ts';

/** Room for an order about every shard, and about hundreds of pods and servers. */
export const MAX_ORDERS = 2_048;

/**
 * The orders that people have given to the cluster, such as cordons and moves. Every pod has all orders. Among orders
 * with the same kind and name, the highest version wins, so pods agree in whatever sequence they learn them. An order
 * that was withdrawn stays without a value, so that no pod brings it back.
 */
export class Orders {
  readonly #orders = new Map<string, Order>();
  readonly #listeners: ((changed: readonly Order[]) => void)[] = [];
  #digest = '';

  /** A hash of all orders. It is equal on two pods if they have the same orders. */
  get digest(): string {
    return this.#digest;
  }

  /** All orders, including those that were withdrawn. */
  get all(): Order[] {
    return [...this.#orders.values()];
  }

  get inForce(): Order[] {
    return this.all.filter((order) => order.value !== undefined && !this.#isOverruled(order));
  }

  find(kind: string, name: string): Order | undefined {
    return this.#orders.get(keyOf({ kind, name }));
  }

  /** The value of an order; undefined if none is in force. */
  valueOf(kind: string, name: string): string | undefined {
    const order = this.find(kind, name);
    return order && !this.#isOverruled(order) ? order.value : undefined;
  }

  /** A version above all known ones. It follows the clock, so that the later order wins even if it was given without knowing the earlier one. */
  nextVersion(wallMs: number): number {
    return Math.max(Math.floor(wallMs), ...this.all.map(({ version }) => version + 1));
  }

  /** `listener` gets the orders that are new, after each change. */
  listen(listener: (changed: readonly Order[]) => void): void {
    this.#listeners.push(listener);
  }

  merge(orders: readonly Order[]): void {
    const newer: Order[] = [];
    for (const order of orders) {
      if (!replaces(order, this.#orders.get(keyOf(order)))) continue;
      this.#orders.set(keyOf(order), order);
      newer.push(order);
    }
    this.#dropSurplus();
    const changed = newer.filter((order) => this.#orders.get(keyOf(order)) === order);
    if (changed.length === 0) return;
    const lines = this.all.map(({ kind, name, value, version }) =>
      JSON.stringify([kind, name, value, version]),
    );
    this.#digest = createHash('sha256').update(lines.sort().join()).digest('base64url');
    for (const listener of this.#listeners) listener(changed);
  }

  /**
   * Whether a later cordon order has cancelled this order. A cordon cancels earlier moves to its pod, even after it has
   * been withdrawn. A `force` ends when the cordon that it applied to changes.
   */
  #isOverruled({ kind, name, value = '', version }: Order): boolean {
    if (kind === 'force') return (this.find('cordon', name)?.version ?? 0) > version;
    return kind === 'move' && (this.find('cordon', value)?.version ?? 0) > version;
  }

  /** Forgets the oldest orders, first those that were withdrawn. */
  #dropSurplus(): void {
    const surplus = this.#orders.size - MAX_ORDERS;
    if (surplus <= 0) return;
    const sorted = sortedBy(this.all, ({ value, version }) => [value !== undefined, version]);
    for (const order of sorted.slice(0, surplus)) this.#orders.delete(keyOf(order));
  }
}

function keyOf({ kind, name }: Pick<Order, 'kind' | 'name'>): string {
  return `${kind} ${name}`;
}

function replaces(order: Order, known: Order | undefined): boolean {
  if (known === undefined) return true;
  if (order.version !== known.version) return order.version > known.version;
  return (order.value ?? '') > (known.value ?? '');
}
