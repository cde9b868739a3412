import type { KubeObject } from '../schema/resources/object-type.ts';
import type { ObjectRef, WatchEvent } from './api.ts';

/** A change of an object. `before` is undefined if it is new, `after` if it was deleted. */
export interface ObjectChange<T extends KubeObject> {
  ref: ObjectRef;
  before: T | undefined;
  after: T | undefined;
}

/** The objects of a list-watch. A different uid under the same name is reported as a deletion and a creation. */
export class ObjectCache<T extends KubeObject> {
  private readonly objects = new Map<string, T>();
  private readonly onChange: (change: ObjectChange<T>) => void;

  constructor(onChange: (change: ObjectChange<T>) => void) {
    this.onChange = onChange;
  }

  get(ref: ObjectRef): T | undefined {
    return this.objects.get(keyOf(ref));
  }

  list(): T[] {
    return [...this.objects.values()];
  }

  accept(event: Exclude<WatchEvent<T>, { type: 'BOOKMARK' }>): void {
    if (event.type === 'DELETED') this.remove(refOf(event.object));
    else this.put(event.object);
  }

  /** Replaces the content of the cache. Returns the number of changed objects. */
  replaceAll(items: readonly T[]): number {
    const kept = new Set(items.map((item) => keyOf(refOf(item))));
    const deleted = [...this.objects].filter(([key]) => !kept.has(key));
    for (const [, object] of deleted) this.remove(refOf(object));
    return deleted.length + items.filter((item) => this.put(item)).length;
  }

  /** Returns whether the object differs from the cached one. */
  private put(object: T): boolean {
    const ref = refOf(object);
    let before = this.get(ref);
    if (before?.metadata.resourceVersion === object.metadata.resourceVersion) return false;
    if (before !== undefined && before.metadata.uid !== object.metadata.uid) {
      this.remove(ref);
      before = undefined;
    }
    this.objects.set(keyOf(ref), object);
    this.onChange({ ref, before, after: object });
    return true;
  }

  private remove(ref: ObjectRef): void {
    const before = this.get(ref);
    if (before === undefined) return;
    this.objects.delete(keyOf(ref));
    this.onChange({ ref, before, after: undefined });
  }
}

function refOf(object: KubeObject): ObjectRef {
  return { namespace: object.metadata.namespace ?? '', name: object.metadata.name };
}

function keyOf(ref: ObjectRef): string {
  return `${ref.namespace}/${ref.name}`;
}
