import type { Binding } from './binding.ts';

/** Bindings by a key that several of them may share. */
export class BindingIndex {
  readonly #byKey = new Map<string, Set<Binding>>();

  /** In the order in which they were added. */
  get(key: string): Binding[] {
    return [...(this.#byKey.get(key) ?? [])];
  }

  add(key: string, binding: Binding): void {
    this.#byKey.set(key, (this.#byKey.get(key) ?? new Set<Binding>()).add(binding));
  }

  delete(key: string, binding: Binding): void {
    const others = this.#byKey.get(key);
    others?.delete(binding);
    if (others?.size === 0) this.#byKey.delete(key);
  }
}
