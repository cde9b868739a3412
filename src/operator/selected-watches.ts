import type { KubeObject } from '../schema/resources/object-type.ts';
import type { ResourceKind, Selection } from '../kube/api.ts';
import { Informer, type AnyInformer, type InformerParts } from '../kube/informer.ts';

export interface SelectedWatchesParts<T extends KubeObject> extends InformerParts {
  readonly kind: ResourceKind<T>;
  /** Returns the part of an object that is kept. */
  readonly trim: (object: T) => T;
  /** Called with the key of a selection when its objects, or the permission to read them, have changed. */
  readonly onChange: (key: string) => void;
}

/** The objects of a selection. */
export interface Watched<T extends KubeObject> {
  objects: T[];
  hasSynced: boolean;
  /** Message of the last failure, until the next successful list. */
  failure: string | undefined;
}

interface Watch<T extends KubeObject> {
  informer: Informer<T>;
  /** The `Selection` as JSON, to notice a change. */
  selection: string;
  failure: string | undefined;
}

/** Watches a changing set of selections of one kind, each under a key. */
export class SelectedWatches<T extends KubeObject> {
  readonly #parts: SelectedWatchesParts<T>;
  readonly #watches = new Map<string, Watch<T>>();

  constructor(parts: SelectedWatchesParts<T>) {
    this.#parts = parts;
  }

  /** Watches these selections, and stops watching all others. */
  follow(selections: ReadonlyMap<string, Selection>): void {
    for (const [key, { informer, selection }] of this.#watches) {
      if (JSON.stringify(selections.get(key)) === selection) continue;
      this.#watches.delete(key);
      void informer.stop();
    }
    for (const [key, selection] of selections) if (!this.#watches.has(key)) this.#open(key, selection);
  }

  /** The known objects; none for a key that is not watched. */
  of(key: string): Watched<T> {
    const watch = this.#watches.get(key);
    if (watch === undefined) return { objects: [], hasSynced: false, failure: undefined };
    const { informer, failure } = watch;
    return { objects: informer.list(), hasSynced: informer.hasSynced(), failure };
  }

  /** The informer of each watch. */
  get informers(): AnyInformer[] {
    return [...this.#watches.values()].map(({ informer }) => informer);
  }

  async stop(): Promise<void> {
    const all = this.informers;
    this.#watches.clear();
    await Promise.all(all.map((informer) => informer.stop()));
  }

  #open(key: string, selection: Selection): void {
    const { onChange } = this.#parts;
    const informer = new Informer({
      ...this.#parts,
      selection,
      onChange: () => {
        // The first list is reported as a whole.
        if (informer.hasSynced()) onChange(key);
      },
      onOutcome: (error) => {
        const before = watch.failure;
        watch.failure = error?.message;
        // An empty list is a change, too.
        if (error === undefined || watch.failure !== before) onChange(key);
      },
    });
    const watch: Watch<T> = { informer, selection: JSON.stringify(selection), failure: undefined };
    this.#watches.set(key, watch);
    informer.start();
  }
}
