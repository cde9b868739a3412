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
import { ObjectCache, type ObjectChange } from './object-cache.ts';

/** Delay after the first failure and its limit. Each further failure doubles it, and each delay is prolonged randomly by up to 100 %. */
const BACK_OFF_MS = { first: 500, longest: 15_000 };
/** Limit of a pause that the server requests. */
const MAX_PAUSE_MS = 60_000;
/** A watch that ends sooner counts as a failure, so that a server that closes all watches is not flooded with new ones. */
const SHORT_WATCH_MS = 1000;
/** After these errors, the watch resumes at the last resource version. */
const KEEP_VERSION: readonly KubeErrorReason[] = ['Unreachable', 'TooManyRequests'];

/** Reason for listing all objects. */
export type RelistCause = 'start' | 'expired' | 'silent' | 'error';

const RELIST_CAUSES: Partial<Record<KubeErrorReason, RelistCause>> = { Expired: 'expired', Silent: 'silent' };

/** What all informers of a process share. */
export interface InformerParts {
  api: KubeApi;
  clock: Clock;
  /** Returns a number in [0, 1). */
  random: () => number;
  /** Called after all objects of a kind were listed. `found` is the number of changes that no watch had reported. */
  onRelist?: (plural: string, cause: RelistCause, found: number) => void;
  /** Called for each failed list or watch. */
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

/** Caches the selected objects by list and watch, and recovers from all errors. */
export class Informer<T extends KubeObject> {
  readonly plural: string;
  private readonly options: InformerOptions<T>;
  private readonly cache: ObjectCache<T>;
  private readonly trim: (object: T) => T;
  private readonly stopping = new AbortController();
  private running: Promise<void> | undefined;
  /** Resource version at which the next watch starts; undefined if all objects must be listed. */
  private version: string | undefined;
  private cause: RelistCause = 'start';
  private failures = 0;
  /** Pause requested by the server. */
  private pauseMs = 0;
  private synced = false;
  private listedMs = -Infinity;
  private contactMs = -Infinity;

  constructor(options: InformerOptions<T>) {
    this.options = options;
    this.trim = options.trim ?? ((object): T => object);
    this.cache = new ObjectCache(options.onChange);
    this.plural = options.kind.plural;
  }

  start(): void {
    this.running ??= this.run();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  /** Whether all objects have been listed at least once. */
  hasSynced(): boolean {
    return this.synced;
  }

  /** Time of the last message from the server; -Infinity before the first one. */
  lastContactMs(): number {
    return this.contactMs;
  }

  get(ref: ObjectRef): T | undefined {
    return this.cache.get(ref);
  }

  list(): T[] {
    return this.cache.list();
  }

  /** Whether the cache includes the write that returned `resourceVersion`. */
  hasSeen(resourceVersion: string): boolean {
    return this.version !== undefined && isAtLeast(this.version, resourceVersion);
  }

  private async run(): Promise<void> {
    while (!this.stopping.signal.aborted) {
      try {
        if (this.version === undefined) await this.relist();
        await this.watch(this.version ?? '');
      } catch (error) {
        this.failed(error);
      }
      if (this.failures > 0) await this.backOff();
    }
  }

  private async relist(): Promise<void> {
    const { api, kind, selection, clock, onOutcome, onRelist } = this.options;
    const { items, resourceVersion } = await api.list(kind, { ...selection, trim: this.trim });
    if (this.stopping.signal.aborted) return;
    this.contactMs = this.listedMs = clock.nowMs();
    this.version = resourceVersion;
    const found = this.cache.replaceAll(items.map(this.trim));
    this.synced = true;
    onRelist?.(this.plural, this.cause, this.cause === 'start' ? 0 : found);
    onOutcome?.();
  }

  private async watch(resourceVersion: string): Promise<void> {
    const { api, kind, selection, clock } = this.options;
    const startedMs = clock.nowMs();
    const { signal } = this.stopping;
    // Ends this watch alone, so that it cannot report events after the next one has started.
    const ended = new AbortController();
    const either = AbortSignal.any([signal, ended.signal]);
    try {
      await api.watch(kind, { ...selection, resourceVersion, signal: either }, (event) => {
        if (either.aborted) return;
        this.contactMs = clock.nowMs();
        this.failures = 0;
        if (event.type === 'BOOKMARK') this.version = event.resourceVersion;
        else {
          this.version = event.object.metadata.resourceVersion ?? this.version;
          this.cache.accept({ type: event.type, object: this.trim(event.object) });
        }
      });
    } catch (error) {
      // A connection lost after a longer time is a first failure, not one more in a row.
      if (clock.nowMs() - startedMs >= SHORT_WATCH_MS && failedWith(error, 'Unreachable')) this.failures = 0;
      throw error;
    } finally {
      ended.abort();
    }
    if (clock.nowMs() - startedMs < SHORT_WATCH_MS) this.failures++;
    else this.failures = 0;
  }

  private report(error: unknown): void {
    const { onFailure, onOutcome } = this.options;
    onOutcome?.(error instanceof Error ? error : new Error(String(error)));
    onFailure?.(this.plural, error);
  }

  private failed(error: unknown): void {
    const { clock } = this.options;
    this.report(error);
    const known = error instanceof KubeError ? error : undefined;
    const reason = known?.reason ?? 'InternalError';
    this.pauseMs = Math.min(known?.retryAfterMs ?? 0, MAX_PAUSE_MS);
    // An expired resource version is normal and causes no back-off, unless it expires directly after the list.
    const wasJustListed = clock.nowMs() - this.listedMs < SHORT_WATCH_MS;
    if (reason !== 'Expired' || this.version === undefined || wasJustListed) this.failures++;
    if (KEEP_VERSION.includes(reason)) return;
    this.cause = RELIST_CAUSES[reason] ?? 'error';
    this.version = undefined;
  }

  private async backOff(): Promise<void> {
    const { clock, random } = this.options;
    const { signal } = this.stopping;
    if (signal.aborted) return;
    const backOffMs = Math.min(BACK_OFF_MS.first * 2 ** (this.failures - 1), BACK_OFF_MS.longest);
    const base = Math.max(backOffMs, this.pauseMs);
    this.pauseMs = 0;
    await new Promise<void>((resolve) => {
      const end = (): void => {
        signal.removeEventListener('abort', end);
        resolve();
      };
      clock.after(base * (1 + random()), end);
      signal.addEventListener('abort', end);
    });
  }
}

// Resource versions are comparable integers (Kubernetes 1.35, KEP-5504), which may exceed the precision of a double.
function isAtLeast(version: string, other: string): boolean {
  if (!/^\d+$/.test(version) || !/^\d+$/.test(other)) return version === other;
  return BigInt(version) >= BigInt(other);
}
