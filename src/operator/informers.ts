import type { KubeObject } from '../schema/resources/object-type.ts';
import { KubeError, type KubeApi, type ListOptions, type ResourceKind } from '../kube/api.ts';
import { Informer, type RelistCause } from '../kube/informer.ts';
import type { ObjectChange } from '../kube/object-cache.ts';
import type { Clock } from '../runtime/clock.ts';
import { trimOwn } from './trimmed-objects.ts';

/** Dependencies of `Informers`. */
export interface InformersParts {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: () => number;
  readonly onFailure: (plural: string, error: unknown) => void;
  /** Called after each list of a kind, with its cause and the number of changes that no watch had reported. */
  readonly onRelist?: (plural: string, cause: RelistCause, found: number) => void;
}

/** Reports the message with which the API server forbids a kind; undefined once the kind has been listed. */
type AccessListener = (refusal: string | undefined) => void;

/** One informer for each kind. They start and stop together. */
export class Informers {
  readonly #parts: InformersParts;
  readonly #byPlural = new Map<string, Informer<KubeObject>>();

  constructor(parts: InformersParts) {
    this.#parts = parts;
  }

  /** Adds the informer of a kind. */
  add<T extends KubeObject>(
    kind: ResourceKind<T>,
    { trim = trimOwn, ...selection }: ListOptions<T>,
    onChange: (change: ObjectChange<T>) => void,
    onAccess?: AccessListener,
  ): Informer<T> {
    const { onFailure, onRelist } = this.#parts;
    const informer = new Informer({
      ...this.#parts,
      kind,
      selection,
      trim,
      onChange,
      onFailure: (error) => {
        if (error instanceof KubeError && error.reason === 'Forbidden') onAccess?.(error.message);
        onFailure(kind.plural, error);
      },
      onRelist: (cause, found) => {
        onAccess?.(undefined);
        onRelist?.(kind.plural, cause, found);
      },
    });
    this.#byPlural.set(kind.plural, informer as unknown as Informer<KubeObject>);
    return informer;
  }

  start(): void {
    for (const informer of this.#byPlural.values()) informer.start();
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#byPlural.values()].map((informer) => informer.stop()));
  }

  /** The kinds (plural) that have not been listed yet. */
  get unlisted(): string[] {
    return [...this.#byPlural].filter(([, informer]) => !informer.hasSynced()).map(([plural]) => plural);
  }

  /** When the API server last sent something about each kind; -Infinity if never. */
  lastContactMs(): [plural: string, atMs: number][] {
    return [...this.#byPlural].map(([plural, informer]) => [plural, informer.lastContactMs()]);
  }

  /** Whether the cache of a kind is at least as new as a resourceVersion. */
  hasSeen(plural: string, version: string): boolean {
    return this.#byPlural.get(plural)?.hasSeen(version) ?? false;
  }
}
