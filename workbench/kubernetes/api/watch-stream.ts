import type { KubeError, Selection, WatchEvent } from '../../../src/kube/api.ts';
import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import { memberOf, wireCopy, type StoredObject } from './json.ts';

/** One change of one object. */
export interface Change {
  /** New resourceVersion of the object; all changes of the store are numbered in one sequence. */
  version: number;
  /** Key of the kind. */
  collection: string;
  before: StoredObject | undefined;
  /** Undefined if the object was deleted. */
  after: StoredObject | undefined;
}

/** Which objects of a kind, with any condition on top. */
export interface StoreSelection extends Selection {
  matches?: (object: StoredObject) => boolean;
}

/** Whether an object belongs to a selection. */
export function isSelected(object: StoredObject, selection: StoreSelection): boolean {
  const { namespace, labels = {}, hasLabel, fields = {}, matches } = selection;
  if (namespace !== undefined && (object.metadata.namespace ?? '') !== namespace) return false;
  const own = object.metadata.labels ?? {};
  return (
    Object.entries(labels).every(([key, value]) => own[key] === value) &&
    (hasLabel === undefined || Object.hasOwn(own, hasLabel)) &&
    Object.entries(fields).every(([path, value]) => fieldAt(object, path) === value) &&
    matches?.(object) !== false
  );
}

/** The value at a path such as `spec.nodeName` as text; '' if there is none. */
export function fieldAt(object: unknown, path: string): string {
  const value = path.split('.').reduce<unknown>(memberOf, object);
  return typeof value === 'string' ? value : value === undefined ? '' : JSON.stringify(value);
}

/** The change as a watch of `selection` reports it: an object that leaves the selection counts as deleted. */
export function eventOf(change: Change, selection: StoreSelection): WatchEvent<KubeObject> | undefined {
  const was = change.before !== undefined && isSelected(change.before, selection);
  const is = change.after !== undefined && isSelected(change.after, selection);
  if (is) return { type: was ? 'MODIFIED' : 'ADDED', object: wireCopy(change.after) };
  if (!was) return undefined;
  const object = wireCopy(change.after ?? change.before);
  object.metadata.resourceVersion = String(change.version);
  return { type: 'DELETED', object };
}

/** One watch: events are queued and delivered in order, never during a write. */
export class WatchStream {
  readonly collection: string;
  readonly selection: StoreSelection;
  /** Resolves when the stream ends, rejects when its receiver throws or with `Expired`. */
  readonly ended: Promise<void>;
  private readonly onEvent: (event: WatchEvent<KubeObject>) => void;
  private finish!: { resolve: () => void; reject: (error: unknown) => void };
  private readonly queue: WatchEvent<KubeObject>[] = [];
  private delivering = false;
  private open = true;

  constructor(
    collection: string,
    selection: StoreSelection,
    onEvent: (event: WatchEvent<KubeObject>) => void,
  ) {
    this.collection = collection;
    this.selection = selection;
    this.onEvent = onEvent;
    this.ended = new Promise((resolve, reject) => {
      this.finish = { resolve, reject };
    });
  }

  push(event: WatchEvent<KubeObject>): void {
    if (!this.open) return;
    this.queue.push(event);
    if (this.delivering) return;
    this.delivering = true;
    queueMicrotask(() => {
      this.deliver();
    });
  }

  /** Ends the stream; queued events are dropped. */
  end(error?: KubeError): void {
    this.open = false;
    this.queue.length = 0;
    if (error === undefined) this.finish.resolve();
    else this.finish.reject(error);
  }

  private deliver(): void {
    this.delivering = false;
    try {
      for (let event = this.queue.shift(); event !== undefined; event = this.queue.shift())
        this.onEvent(event);
    } catch (error) {
      this.open = false;
      this.queue.length = 0;
      this.finish.reject(error instanceof Error ? error : new Error(String(error)));
    }
  }
}
