import { flat } from '../../common/flat.ts';

/** The ids that were added last. */
export class RecentIds {
  readonly #ids = new Set<string>();
  readonly #limit: number;

  constructor(limit: number) {
    this.#limit = limit;
  }

  has(id: string): boolean {
    return this.#ids.has(id);
  }

  /** Forgets the oldest id if there is no room. */
  add(id: string): void {
    if (this.#ids.size >= this.#limit) this.#ids.delete(this.#ids.values().next().value ?? '');
    this.#ids.add(flat(id));
  }
}
