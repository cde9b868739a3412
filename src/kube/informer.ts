import {
  ListWatch,
  type KubernetesListObject,
  type KubernetesObject,
  type Watch,
} from '@kubernetes/client-node';
import { backOffMs } from '../common/back-off.ts';
import type { KubeObject } from '../schema/resources/object-type.ts';
import type { Clock } from '../runtime/clock.ts';
import {
  failedWith,
  KubeError,
  type KubeApi,
  type KubeErrorReason,
  type ObjectRef,
  type ResourceKind,
  type Selection,
} from './api.ts';

/** Delay after the first failure and its limit. Each further failure doubles it, and each delay is prolonged randomly by up to 100 %. */
const BACK_OFF_MS = { first: 500, longest: 15_000 };
/** Limit of a pause that the server requests. */
const MAX_PAUSE_MS = 60_000;
/** After a watch that ends sooner, the next one is delayed, so that a server that closes all watches is not flooded with new ones. */
const SHORT_WATCH_MS = 1000;
/** After these errors, the watch resumes at the last resource version. */
const KEEP_VERSION: readonly KubeErrorReason[] = ['Unreachable', 'TooManyRequests'];

/** Reason for listing all objects. */
export type RelistCause = 'start' | 'expired' | 'silent' | 'error';

const RELIST_CAUSES: Partial<Record<KubeErrorReason, RelistCause>> = { Expired: 'expired', Silent: 'silent' };

/** A change of an object. `before` is undefined if it is new, `after` if it was deleted. */
export interface ObjectChange<T extends KubeObject> {
  before: T | undefined;
  after: T | undefined;
}

/** What all informers of a process share. */
export interface InformerParts {
  api: KubeApi;
  clock: Clock;
  /** Returns a number in [0, 1). */
  random: () => number;
  /** Called after all objects of a kind were listed. `found` is the number of changes that no watch had reported. */
  onRelist?: (plural: string, cause: RelistCause, found: number) => void;
  /** Called for each failed list or watch, and for an error of `onChange`. */
  onFailure?: (plural: string, error: unknown) => void;
}

export interface InformerOptions<T extends KubeObject> extends InformerParts {
  kind: ResourceKind<T>;
  selection: Selection;
  /** Returns the part of an object that is kept; by default all of it. It may be applied to its own result. */
  trim?: (object: T) => T;
  /** Called while the cache is being updated, so it must only record the change. */
  onChange: (change: ObjectChange<T>) => void;
  /** Called after each failure, and without an error after each list. */
  onOutcome?: (error?: Error) => void;
}

/** An informer of any kind. */
export type AnyInformer = Omit<Informer<KubeObject>, 'get' | 'list'>;

/** The function to which the library's informer has its watch report events. */
type Receive = Parameters<Watch['watch']>[2];

/**
 * Caches the selected objects in the library's informer, which lists and watches through a `KubeApi`. The library stops at
 * an error; this class starts it again after a back-off.
 */
export class Informer<T extends KubeObject> {
  readonly plural: string;
  readonly #options: InformerOptions<T>;
  readonly #cache: ListWatch<T & KubernetesObject>;
  /** The cached object that a received one is about to replace. The library reports only the received one. */
  readonly #replaced = new WeakMap<T, T>();
  readonly #stopping = new AbortController();
  #cause: RelistCause = 'start';
  /** Number of changes that the current list has brought; undefined if it has been reported. */
  #found: number | undefined;
  #failures = 0;
  #hasSynced = false;
  #contactMs = -Infinity;

  constructor(options: InformerOptions<T>) {
    this.#options = options;
    this.plural = options.kind.plural;
    const watch: Watch['watch'] = (_path, { resourceVersion }, receive, done) => {
      const request = new AbortController();
      void this.#watch(String(resourceVersion), request.signal, receive).then(() => {
        done(null);
      }, done);
      return Promise.resolve(request);
    };
    // The library's own delay would grow with each quiet watch, and would leave a quiet kind unwatched for 30 s.
    const delayFn = (): Promise<void> => Promise.resolve();
    this.#cache = new ListWatch('', { watch } as Watch, () => this.#list(), false, undefined, undefined, {
      delayFn,
    });
    for (const verb of ['add', 'update'] as const)
      this.#cache.on(verb, (object) => {
        this.#changed(this.#replaced.get(object), object);
      });
    this.#cache.on('delete', (object) => {
      this.#changed(this.#replaced.get(object) ?? object, undefined);
    });
    this.#cache.on('error', (error: unknown) => void this.#restart(error));
  }

  start(): void {
    if (this.#stopping.signal.aborted) return;
    this.#cache.start().catch((error: unknown) => this.#restart(error));
  }

  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#cache.stop();
  }

  /** Whether all objects have been listed at least once. */
  hasSynced(): boolean {
    return this.#hasSynced;
  }

  /** Time of the last message from the server; -Infinity before the first one. */
  lastContactMs(): number {
    return this.#contactMs;
  }

  get({ name, namespace }: ObjectRef): T | undefined {
    return this.#cache.get(name, namespace);
  }

  list(): T[] {
    return [...this.#cache.list()];
  }

  /** Whether the cache includes the write that returned `resourceVersion`. */
  hasSeen(resourceVersion: string): boolean {
    return isAtLeast(this.#cache.latestResourceVersion(), resourceVersion);
  }

  async #list(): Promise<KubernetesListObject<T & KubernetesObject>> {
    const { api, kind, selection, clock, trim } = this.#options;
    const { items, resourceVersion } = await api.list(kind, { ...selection, ...(trim && { trim }) });
    this.#stopping.signal.throwIfAborted();
    this.#contactMs = clock.nowMs();
    this.#found = 0;
    return { items: items.map((item) => this.#received(item)), metadata: { resourceVersion } };
  }

  /** Reports a list after the library has cached its objects, which it does before it watches. */
  #reportList(found: number): void {
    this.#found = undefined;
    this.#hasSynced = true;
    this.#options.onRelist?.(this.plural, this.#cause, this.#cause === 'start' ? 0 : found);
    this.#options.onOutcome?.();
  }

  /** Runs one watch. The library goes on at once when it resolves, and stops when it rejects. */
  async #watch(resourceVersion: string, request: AbortSignal, receive: Receive): Promise<void> {
    const { api, kind, selection, clock } = this.#options;
    const found = this.#found;
    if (found !== undefined) this.#reportList(found);
    const signal = AbortSignal.any([this.#stopping.signal, request]);
    const startedMs = clock.nowMs();
    const wasShort = (): boolean => clock.nowMs() - startedMs < SHORT_WATCH_MS;
    try {
      await api.watch(kind, { ...selection, resourceVersion, signal }, (event) => {
        if (signal.aborted) return;
        this.#contactMs = clock.nowMs();
        this.#failures = 0;
        if (event.type !== 'BOOKMARK') receive(event.type, this.#received(event.object));
        else receive(event.type, { metadata: { resourceVersion: event.resourceVersion } });
      });
      if (wasShort()) await this.#backOff();
      else this.#failures = 0;
    } catch (error) {
      // An error after a longer time is a first failure, not one more in a row.
      if (!wasShort()) this.#failures = 0;
      if (failedWith(error, ...KEEP_VERSION)) throw error;
      // This event is the only way to make the library list all objects again.
      receive('ERROR', { code: 410 });
      this.#cause = (error instanceof KubeError ? RELIST_CAUSES[error.reason] : undefined) ?? 'error';
      if (this.#cause !== 'expired') throw error;
      this.#reportFailure(error);
      // An expired resource version is normal and causes no back-off, unless it expires directly after the list.
      if (found !== undefined && wasShort()) await this.#backOff();
    }
  }

  #received(whole: T): T & KubernetesObject {
    const object = this.#options.trim?.(whole) ?? whole;
    const cached = this.#cache.get(object.metadata.name, object.metadata.namespace);
    if (cached !== undefined) this.#replaced.set(object, cached);
    return object as T & KubernetesObject;
  }

  /** Reports a change. A different uid under the same name is reported as a deletion and a creation. */
  #changed(before: T | undefined, after: T | undefined): void {
    const { onChange, onFailure } = this.#options;
    if (this.#found !== undefined) this.#found++;
    if (after !== undefined) this.#replaced.delete(after);
    const isOther = before !== undefined && after !== undefined && before.metadata.uid !== after.metadata.uid;
    try {
      if (isOther) onChange({ before, after: undefined });
      onChange({ before: isOther ? undefined : before, after });
    } catch (error) {
      // An error during a list would stop the library's informer without an `error` event.
      onFailure?.(this.plural, error);
    }
  }

  #reportFailure(error: unknown): void {
    const { onFailure, onOutcome } = this.#options;
    onOutcome?.(error instanceof Error ? error : new Error(String(error)));
    onFailure?.(this.plural, error);
  }

  async #restart(error: unknown): Promise<void> {
    if (this.#stopping.signal.aborted) return;
    this.#reportFailure(error);
    await this.#backOff(error instanceof KubeError ? error.retryAfterMs : undefined);
    this.start();
  }

  #backOff(requestedMs = 0): Promise<void> {
    const { clock, random } = this.#options;
    const ownMs = backOffMs(BACK_OFF_MS.first, this.#failures++, BACK_OFF_MS.longest);
    const leastMs = Math.max(ownMs, Math.min(requestedMs, MAX_PAUSE_MS));
    return new Promise((resolve) => {
      clock.after(leastMs * (1 + random()), resolve);
    });
  }
}

// Resource versions are comparable integers (Kubernetes 1.35, KEP-5504), which may exceed the precision of a double.
function isAtLeast(version: string, other: string): boolean {
  if (!/^\d+$/.test(version) || !/^\d+$/.test(other)) return version === other;
  return BigInt(version) >= BigInt(other);
}
