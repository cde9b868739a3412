import { KubeError, type ObjectRef, type ResourceKind, type WatchEvent } from '../../../src/kube/api.ts';
import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import type { StoredObject } from './json.ts';
import { eventOf, isSelected, WatchStream, type Change, type StoreSelection } from './watch-stream.ts';

/** Number of past changes that a watch can start from. */
const HISTORY = 1000;

/** Key of a kind in the store. */
export function collectionOf(kind: Pick<ResourceKind, 'group' | 'plural'>): string {
  return kind.group === '' ? kind.plural : `${kind.plural}.${kind.group}`;
}

/** All objects with one sequence of versions, the latest changes, and the watches. */
export class ObjectStore {
  private readonly collections = new Map<string, Map<string, StoredObject>>();
  private readonly history: Change[] = [];
  private readonly streams = new Set<WatchStream>();
  // Never 0, which a watch sends to start from the current state.
  private version = 1;
  /** Changes up to this one are forgotten. */
  private forgotten = 0;

  /** The version of the newest change. */
  get resourceVersion(): string {
    return String(this.version);
  }

  /** Takes over all objects of another store. */
  copyObjects(from: ObjectStore): void {
    for (const [collection, objects] of from.collections) this.collections.set(collection, new Map(objects));
    this.version = from.version;
  }

  find(collection: string, ref: ObjectRef): StoredObject | undefined {
    return this.collections.get(collection)?.get(keyOf(ref.namespace, ref.name));
  }

  /** How many objects a collection has. */
  size(collection: string): number {
    return this.collections.get(collection)?.size ?? 0;
  }

  /** In the order of namespace and name. */
  select(collection: string, selection: StoreSelection): StoredObject[] {
    const objects = [...(this.collections.get(collection) ?? [])];
    return objects
      .filter(([, object]) => isSelected(object, selection))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, object]) => object);
  }

  /** Every object with its collection. */
  *all(): Generator<[collection: string, object: StoredObject]> {
    for (const [collection, objects] of this.collections) {
      for (const object of objects.values()) yield [collection, object];
    }
  }

  /** Stores the object with the next version; returns it. */
  put(collection: string, object: StoredObject): StoredObject {
    const objects = this.collections.get(collection) ?? new Map<string, StoredObject>();
    this.collections.set(collection, objects);
    const key = keyOf(object.metadata.namespace, object.metadata.name);
    const before = objects.get(key);
    const version = ++this.version;
    const after = { ...object, metadata: { ...object.metadata, resourceVersion: String(version) } };
    objects.set(key, after);
    this.record({ version, collection, before, after });
    return after;
  }

  remove(collection: string, object: StoredObject): void {
    this.collections.get(collection)?.delete(keyOf(object.metadata.namespace, object.metadata.name));
    this.record({ version: ++this.version, collection, before: object, after: undefined });
  }

  /** Reports changes after `resourceVersion`; with '' or '0' the current state first. */
  watch(
    collection: string,
    selection: StoreSelection & { resourceVersion: string; signal: AbortSignal },
    onEvent: (event: WatchEvent<KubeObject>) => void,
  ): Promise<void> {
    const stream = new WatchStream(collection, selection, onEvent);
    if (selection.signal.aborted) return Promise.resolve();
    this.replay(stream, selection.resourceVersion);
    const abort = (): void => {
      stream.end();
    };
    this.streams.add(stream);
    selection.signal.addEventListener('abort', abort, { once: true });
    return stream.ended.finally(() => {
      this.streams.delete(stream);
      selection.signal.removeEventListener('abort', abort);
    });
  }

  /** Sends a bookmark to every watch. */
  bookmark(): void {
    for (const stream of this.streams)
      stream.push({ type: 'BOOKMARK', resourceVersion: this.resourceVersion });
  }

  /** Ends all watches, as a restart of the server does. */
  endWatches(): void {
    for (const stream of this.streams) stream.end();
  }

  /** Forgets all past changes, so that watches from an older version are `Expired`. */
  compact(): void {
    this.history.length = 0;
    this.forgotten = this.version;
  }

  private replay(stream: WatchStream, resourceVersion: string): void {
    if (resourceVersion === '' || resourceVersion === '0') {
      for (const after of this.select(stream.collection, stream.selection))
        this.tell(stream, { version: this.version, collection: stream.collection, before: undefined, after });
      return;
    }
    const from = Number(resourceVersion);
    if (!Number.isSafeInteger(from) || from < 0)
      throw new KubeError(400, 'BadRequest', `invalid resource version "${resourceVersion}"`);
    // A later version is from a previous server, whose state is lost.
    if (from < this.forgotten || from > this.version)
      throw new KubeError(
        410,
        'Expired',
        `too old resource version: ${resourceVersion} (${String(this.forgotten)})`,
      );
    for (const change of this.history) if (change.version > from) this.tell(stream, change);
  }

  private record(change: Change): void {
    this.history.push(change);
    if (this.history.length > HISTORY) this.forgotten = this.history.shift()?.version ?? this.forgotten;
    for (const stream of this.streams) this.tell(stream, change);
  }

  private tell(stream: WatchStream, change: Change): void {
    if (stream.collection !== change.collection) return;
    const event = eventOf(change, stream.selection);
    if (event !== undefined) stream.push(event);
  }
}

function keyOf(namespace: string | undefined, name: string): string {
  return `${namespace ?? ''}/${name}`;
}
