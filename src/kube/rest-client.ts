import { once } from 'node:events';
import { PatchStrategy, Watch, type KubernetesObject } from '@kubernetes/client-node';
import type { KubeObject } from '../schema/resources/object-type.ts';
import type {
  JsonPatchOperation,
  KubeApi,
  ListOptions,
  ObjectRef,
  ResourceKind,
  Selection,
  Subresource,
  WatchEvent,
} from './api.ts';
import { PODS } from './kinds.ts';
import { errorOfResponse, kubeErrorOf } from './kube-error.ts';
import { ObjectApi, type ObjectApiConfig } from './object-api.ts';

/** Objects per page of a list. A page is in memory several times while it is parsed, and one object may have more than 1 MiB. */
const PAGE = 20;
/** Time until the response of a watch must start. */
const WATCH_START_MS = 10_000;
/**
 * Closes a watch that receives nothing for this time. Bookmarks usually arrive every minute, but not from a server that was restored
 * from a backup and waits to reach the requested version.
 */
const WATCH_IDLE_MS = 90_000;
/** Duration of a watch in seconds, with a random part so that not all watches end at once. */
const WATCH_SECONDS = { least: 240, spread: 60 };

export interface RestConfig extends ObjectApiConfig {
  /** Default: `WATCH_IDLE_MS`. */
  watchIdleMs?: number;
}

/** The Kubernetes API of a server, through @kubernetes/client-node. */
export class RestClient implements KubeApi {
  readonly #objects: ObjectApi;
  readonly #watches: Watch;
  readonly #random: () => number;

  constructor({ watchIdleMs = WATCH_IDLE_MS, ...config }: RestConfig) {
    this.#objects = new ObjectApi(config);
    this.#watches = new Watch(this.#objects.credentials);
    // The library has no option for this limit. With its 30 s, a quiet watch would never last until a bookmark.
    Object.assign(this.#watches, { requestTimeoutMs: watchIdleMs });
    this.#random = config.random;
  }

  get<T extends KubeObject>(kind: ResourceKind<T>, ref: ObjectRef): Promise<T> {
    return this.#objects.read<T & KubernetesObject>({ ...this.#objects.typeOf(kind), metadata: ref });
  }

  async list<T extends KubeObject>(
    kind: ResourceKind<T>,
    { trim = (object): T => object, ...selection }: ListOptions<T>,
  ): Promise<{ items: T[]; resourceVersion: string }> {
    const items: T[] = [];
    const type = this.#objects.typeOf(kind);
    const { fieldSelector, labelSelector } = selectorsOf(selection);
    let token: string | undefined;
    for (;;) {
      const page = (await this.#objects.list<T & KubernetesObject>(
        type.apiVersion,
        type.kind,
        selection.namespace,
        undefined,
        undefined,
        undefined,
        fieldSelector,
        labelSelector,
        PAGE,
        token,
      )) as ListPage<T>;
      // Lists of built-in kinds leave `apiVersion` and `kind` out of their items.
      items.push(...(page.items ?? []).map((item) => trim({ ...type, ...item })));
      token = page.metadata.continue;
      if (token === undefined || token === '')
        return { items, resourceVersion: page.metadata.resourceVersion };
    }
  }

  async watch<T extends KubeObject>(
    kind: ResourceKind<T>,
    { signal, resourceVersion, ...selection }: Selection & { resourceVersion: string; signal: AbortSignal },
    onEvent: (event: WatchEvent<T>) => void,
  ): Promise<void> {
    const path = await this.#objects.pathOf(kind, selection);
    const timeoutSeconds = Math.floor(WATCH_SECONDS.least + this.#random() * WATCH_SECONDS.spread);
    const query = { ...selectorsOf(selection), resourceVersion, allowWatchBookmarks: true, timeoutSeconds };
    // The reason of this abort is the outcome of the watch: an error, or null for an orderly end.
    const ended = new AbortController();
    const over = AbortSignal.any([signal, ended.signal]);
    const receive = (type: string, object: T): void => {
      try {
        if (!over.aborted) onEvent(eventOf(type, object));
      } catch (error) {
        // The library would ignore the error.
        ended.abort(error);
      }
    };
    const done = (error: unknown): void => {
      ended.abort(error === null ? null : kubeErrorOf(error));
    };
    const timer = setTimeout(
      done,
      WATCH_START_MS,
      new Error(`no response within ${String(WATCH_START_MS)} ms`),
    );
    const request = this.#watches.watch(path, query, receive, done).catch(done);
    void request.then(() => {
      clearTimeout(timer);
    });
    if (!over.aborted) await once(over, 'abort');
    void request.then((controller) => controller?.abort());
    if (!signal.aborted && ended.signal.reason !== null) throw ended.signal.reason;
  }

  async create<T extends KubeObject>(
    kind: ResourceKind<T>,
    object: T,
    { isStrict = false, isDryRun = false }: { isStrict?: boolean; isDryRun?: boolean } = {},
  ): Promise<T> {
    return this.#objects.write({
      method: 'POST',
      path: await this.#objects.pathOf(kind, { namespace: object.metadata.namespace }),
      query: { ...(isStrict && { fieldValidation: 'Strict' }), ...(isDryRun && { dryRun: 'All' }) },
      body: object,
    });
  }

  async apply<T extends KubeObject>(
    kind: ResourceKind<T>,
    object: T,
    { fieldManager, subresource }: { fieldManager: string; subresource?: Subresource },
  ): Promise<T> {
    return this.#objects.write({
      method: 'PATCH',
      path: await this.#objects.pathOf(kind, object.metadata, subresource),
      query: { fieldManager, force: 'true' },
      body: object,
      contentType: PatchStrategy.ServerSideApply,
    });
  }

  async patch<T extends KubeObject>(
    kind: ResourceKind<T>,
    ref: ObjectRef,
    operations: readonly JsonPatchOperation[],
    { subresource }: { subresource?: Subresource } = {},
  ): Promise<T> {
    return this.#objects.write({
      method: 'PATCH',
      path: await this.#objects.pathOf(kind, ref, subresource),
      body: operations,
      contentType: PatchStrategy.JsonPatch,
    });
  }

  async delete(
    kind: ResourceKind,
    ref: ObjectRef,
    { uid, ...grace }: { gracePeriodSeconds?: number; uid?: string } = {},
  ): Promise<void> {
    const spec = { ...this.#objects.typeOf(kind), metadata: ref };
    const options = {
      ...grace,
      propagationPolicy: 'Background',
      ...(uid !== undefined && { preconditions: { uid } }),
    };
    await this.#objects.delete(spec, undefined, undefined, undefined, undefined, undefined, options);
  }

  async evict(ref: ObjectRef, deleteOptions: { gracePeriodSeconds?: number } = {}): Promise<void> {
    await this.#objects.write({
      method: 'POST',
      path: await this.#objects.pathOf(PODS, ref, 'eviction'),
      body: { apiVersion: 'policy/v1', kind: 'Eviction', metadata: ref, deleteOptions },
    });
  }

  /** Sends a GET request to a pod through the API server (subresource `proxy`). Resolves to the body. */
  async readPod(
    { namespace, name }: ObjectRef,
    port: number,
    path: string,
    signal?: AbortSignal,
  ): Promise<string> {
    const proxy = await this.#objects.pathOf(PODS, { namespace, name: `${name}:${port}` }, 'proxy');
    return this.#objects.text(proxy + path, signal);
  }

  /** Resolves to the body at a path of the API server, which may have a query. */
  readPath(path: string): Promise<string> {
    return this.#objects.text(path);
  }

  /** Closes the connections; pending requests fail with `Unreachable`. */
  close(): void {
    this.#objects.credentials.close();
  }
}

interface ListPage<T> {
  metadata: { resourceVersion: string; continue?: string };
  items: T[] | null;
}

function selectorsOf({
  labels,
  hasLabel,
  fields,
}: Selection): Record<'labelSelector' | 'fieldSelector', string | undefined> {
  const termsOf = (selector: Selection['labels'] = {}): string[] =>
    Object.entries(selector).map(([key, value]) => `${key}=${value}`);
  return {
    labelSelector: [...termsOf(labels), ...(hasLabel === undefined ? [] : [hasLabel])].join() || undefined,
    fieldSelector: termsOf(fields).join() || undefined,
  };
}

/** Throws the error of an ERROR event. */
function eventOf<T extends KubeObject>(type: string, object: T): WatchEvent<T> {
  if (type === 'ERROR') throw errorOfResponse(500, JSON.stringify(object));
  if (type === 'BOOKMARK') return { type, resourceVersion: object.metadata.resourceVersion ?? '' };
  return { type, object } as WatchEvent<T>;
}
