import type { KubeObject } from '../../src/schema/resources/object-type.ts';
import {
  KubeError,
  type JsonPatchOperation,
  type KubeApi,
  type ObjectRef,
  type ResourceKind,
  type Selection,
  type Subresource,
  type WatchEvent,
} from '../../src/kube/api.ts';

/** Probability of each fault, for each request or event. */
export interface ApiFaults {
  /** A patch or apply fails as if someone else had just changed the object. */
  conflict: number;
  /** A request fails with status 500 and has no effect. */
  serverError: number;
  /** A request is lost: `Unreachable`. */
  lostRequest: number;
  /** A write succeeds but its response is lost: `Unreachable`. */
  lostResponse: number;
  /** A read returns the same as the last time. */
  staleRead: number;
  /** A watch ends after an event. */
  cutWatch: number;
}

/** A reliable API. */
export const NO_FAULTS: ApiFaults = {
  conflict: 0,
  serverError: 0,
  lostRequest: 0,
  lostResponse: 0,
  staleRead: 0,
  cutWatch: 0,
};

/** Options of a faulty API. */
export interface FaultyOptions {
  /** Returns seeded numbers in [0, 1). */
  random: () => number;
  /** Can be changed at any time. */
  faults: ApiFaults;
  /** Runs the delivery of a watch event, later if the watcher should lag; must keep the order. */
  deliver?: (task: () => void) => void;
}

/** Wraps an API and lets requests fail as networks and servers do. */
export class FaultyApi implements KubeApi {
  readonly faults: ApiFaults;
  private readonly inner: KubeApi;
  private readonly random: () => number;
  private readonly deliver: (task: () => void) => void;
  /** The last response to each read. */
  private readonly responses = new Map<string, unknown>();

  constructor(inner: KubeApi, options: FaultyOptions) {
    this.inner = inner;
    this.random = options.random;
    this.faults = { ...options.faults };
    this.deliver =
      options.deliver ??
      ((task) => {
        task();
      });
  }

  get<T extends KubeObject>(kind: ResourceKind<T>, ref: ObjectRef): Promise<T> {
    return this.read(`get ${kind.plural} ${ref.namespace}/${ref.name}`, () => this.inner.get(kind, ref));
  }

  list<T extends KubeObject>(
    kind: ResourceKind<T>,
    selection: Selection,
  ): Promise<{ items: T[]; resourceVersion: string }> {
    return this.read(`list ${kind.plural} ${JSON.stringify(selection)}`, () =>
      this.inner.list(kind, selection),
    );
  }

  async watch<T extends KubeObject>(
    kind: ResourceKind<T>,
    options: Selection & { resourceVersion: string; signal: AbortSignal },
    onEvent: (event: WatchEvent<T>) => void,
  ): Promise<void> {
    this.failBefore();
    const cut = new AbortController();
    const signal = AbortSignal.any([options.signal, cut.signal]);
    await this.inner.watch(kind, { ...options, signal }, (event) => {
      this.deliver(() => {
        if (signal.aborted) return;
        onEvent(event);
        if (this.happens('cutWatch')) cut.abort();
      });
    });
  }

  create<T extends KubeObject>(
    kind: ResourceKind<T>,
    object: T,
    options?: Parameters<KubeApi['create']>[2],
  ): Promise<T> {
    return this.write(() => this.inner.create(kind, object, options));
  }

  apply<T extends KubeObject>(
    kind: ResourceKind<T>,
    object: T,
    options: { fieldManager: string; subresource?: Subresource },
  ): Promise<T> {
    return this.change(() => this.inner.apply(kind, object, options));
  }

  patch<T extends KubeObject>(
    kind: ResourceKind<T>,
    ref: ObjectRef,
    operations: readonly JsonPatchOperation[],
    options?: { subresource?: Subresource },
  ): Promise<T> {
    return this.change(() => this.inner.patch(kind, ref, operations, options));
  }

  delete(
    kind: ResourceKind,
    ref: ObjectRef,
    options?: { gracePeriodSeconds?: number; uid?: string },
  ): Promise<void> {
    return this.write(() => this.inner.delete(kind, ref, options));
  }

  evict(ref: ObjectRef, options?: { gracePeriodSeconds?: number }): Promise<void> {
    return this.write(() => this.inner.evict(ref, options));
  }

  private async read<T>(request: string, send: () => Promise<T>): Promise<T> {
    this.failBefore();
    const before = this.responses.get(request);
    if (before !== undefined && this.happens('staleRead')) return structuredClone(before) as T;
    const response = await send();
    this.responses.set(request, structuredClone(response));
    return response;
  }

  private async change<T>(work: () => Promise<T>): Promise<T> {
    if (this.happens('conflict')) throw new KubeError(409, 'Conflict', 'the object has been modified');
    return this.write(work);
  }

  private async write<T>(work: () => Promise<T>): Promise<T> {
    this.failBefore();
    const response = await work();
    if (this.happens('lostResponse')) throw new KubeError(0, 'Unreachable', 'the response was lost');
    return response;
  }

  private failBefore(): void {
    if (this.happens('lostRequest')) throw new KubeError(0, 'Unreachable', 'the request was lost');
    if (this.happens('serverError')) throw new KubeError(500, 'InternalError', 'injected server error');
  }

  private happens(fault: keyof ApiFaults): boolean {
    return this.faults[fault] > 0 && this.random() < this.faults[fault];
  }
}
