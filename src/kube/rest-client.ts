import type { IncomingMessage } from 'node:http';
import type { KubeObject } from '../schema/resources/object-type.ts';
import {
  KubeError,
  type JsonPatchOperation,
  type KubeApi,
  type ListOptions,
  type ObjectRef,
  type ResourceKind,
  type Selection,
  type Subresource,
  type WatchEvent,
} from './api.ts';
import { HttpTransport, type TransportConfig } from './http-transport.ts';
import { PODS } from './kinds.ts';
import { errorOfStatus, unreachable } from './kube-error.ts';
import { LineSplitter } from './line-splitter.ts';
import { apiVersionOf, collectionPath, objectPath, selectionQuery } from './resource-path.ts';

/** Objects per page of a list. A page is in memory several times while it is parsed, and one object may have more than 1 MiB. */
const PAGE = 20;
/**
 * Closes a watch that receives nothing for this time. Bookmarks usually arrive every minute, but not from a server that was restored
 * from a backup and waits to reach the requested version.
 */
const WATCH_IDLE_MS = 90_000;
/** Duration of a watch in seconds, with a random part so that not all watches end at once. */
const WATCH_SECONDS = { least: 240, spread: 60 };

export interface RestConfig extends TransportConfig {
  /** Default: `WATCH_IDLE_MS`. */
  watchIdleMs?: number;
}

/** Client of the Kubernetes API. */
export class RestClient implements KubeApi {
  private readonly transport: HttpTransport;
  private readonly random: () => number;
  private readonly watchIdleMs: number;

  constructor(config: RestConfig) {
    this.transport = new HttpTransport(config);
    this.random = config.random;
    this.watchIdleMs = config.watchIdleMs ?? WATCH_IDLE_MS;
  }

  async get<T extends KubeObject>(kind: ResourceKind<T>, ref: ObjectRef): Promise<T> {
    return parsed(await this.transport.request({ method: 'GET', path: objectPath(kind, ref) })) as T;
  }

  async list<T extends KubeObject>(
    kind: ResourceKind<T>,
    { trim = (object): T => object, ...selection }: ListOptions<T>,
  ): Promise<{ items: T[]; resourceVersion: string }> {
    const items: T[] = [];
    const type = { apiVersion: apiVersionOf(kind), kind: kind.kind };
    const path = collectionPath(kind, selection.namespace ?? '');
    let token: string | undefined;
    for (;;) {
      const more = { limit: String(PAGE), ...(token === undefined ? {} : { continue: token }) };
      const query = selectionQuery(selection, more);
      const page = parsed(await this.transport.request({ method: 'GET', path: path + query })) as ListPage<T>;
      // Lists of built-in kinds leave `apiVersion` and `kind` out of their items.
      items.push(...(page.items ?? []).map((item) => trim({ ...type, ...item })));
      token = page.metadata.continue;
      if (token === undefined || token === '')
        return { items, resourceVersion: page.metadata.resourceVersion };
    }
  }

  async watch<T extends KubeObject>(
    kind: ResourceKind<T>,
    options: Selection & { resourceVersion: string; signal: AbortSignal },
    onEvent: (event: WatchEvent<T>) => void,
  ): Promise<void> {
    const { signal, resourceVersion } = options;
    const seconds = Math.floor(WATCH_SECONDS.least + this.random() * WATCH_SECONDS.spread);
    const query = selectionQuery(options, {
      watch: '1',
      allowWatchBookmarks: 'true',
      timeoutSeconds: String(seconds),
      resourceVersion,
    });
    try {
      const response = await this.transport.stream(
        collectionPath(kind, options.namespace ?? '') + query,
        signal,
      );
      await this.readEvents(response, signal, onEvent);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  async create<T extends KubeObject>(
    kind: ResourceKind<T>,
    object: T,
    { isStrict = false, isDryRun = false }: { isStrict?: boolean; isDryRun?: boolean } = {},
  ): Promise<T> {
    const options = [...(isStrict ? ['fieldValidation=Strict'] : []), ...(isDryRun ? ['dryRun=All'] : [])];
    const query = options.length === 0 ? '' : `?${options.join('&')}`;
    const path = collectionPath(kind, object.metadata.namespace ?? '') + query;
    return parsed(await this.transport.request({ method: 'POST', path, body: object })) as T;
  }

  async apply<T extends KubeObject>(
    kind: ResourceKind<T>,
    object: T,
    options: { fieldManager: string; subresource?: Subresource },
  ): Promise<T> {
    const { fieldManager, subresource } = options;
    const ref = { namespace: object.metadata.namespace ?? '', name: object.metadata.name };
    const query = `?fieldManager=${encodeURIComponent(fieldManager)}&force=true`;
    const response = await this.transport.request({
      method: 'PATCH',
      path: objectPath(kind, ref, subresource) + query,
      body: object,
      contentType: 'application/apply-patch+yaml',
    });
    return parsed(response) as T;
  }

  async patch<T extends KubeObject>(
    kind: ResourceKind<T>,
    ref: ObjectRef,
    operations: readonly JsonPatchOperation[],
    options: { subresource?: Subresource } = {},
  ): Promise<T> {
    const response = await this.transport.request({
      method: 'PATCH',
      path: objectPath(kind, ref, options.subresource),
      body: operations,
      contentType: 'application/json-patch+json',
    });
    return parsed(response) as T;
  }

  async delete(
    kind: ResourceKind,
    ref: ObjectRef,
    options: { gracePeriodSeconds?: number; uid?: string } = {},
  ): Promise<void> {
    const { uid, gracePeriodSeconds } = options;
    const body = {
      ...deleteOptions(gracePeriodSeconds),
      propagationPolicy: 'Background',
      ...(uid === undefined ? {} : { preconditions: { uid } }),
    };
    await this.transport.request({ method: 'DELETE', path: objectPath(kind, ref), body });
  }

  async evict(ref: ObjectRef, options: { gracePeriodSeconds?: number } = {}): Promise<void> {
    const body = {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: ref,
      deleteOptions: deleteOptions(options.gracePeriodSeconds),
    };
    await this.transport.request({
      method: 'POST',
      path: objectPath(PODS, ref, 'eviction'),
      body,
      retriesOn429: false,
    });
  }

  /** Sends a GET request to a pod through the API server (subresource `proxy`). Resolves to the body. */
  readPod({ namespace, name }: ObjectRef, port: number, path: string): Promise<string> {
    const proxy = objectPath(PODS, { namespace, name: `${name}:${port}` }, 'proxy');
    return this.transport.request({ method: 'GET', path: proxy + path });
  }

  /** Closes all connections; pending requests fail with `Unreachable`. */
  close(): void {
    this.transport.close();
  }

  private async readEvents<T extends KubeObject>(
    response: IncomingMessage,
    signal: AbortSignal,
    onEvent: (event: WatchEvent<T>) => void,
  ): Promise<void> {
    const lines = new LineSplitter();
    const stop = (): void => {
      response.destroy();
    };
    // A half-open connection would stay silent forever.
    const watchdog = setTimeout(() => {
      response.destroy(new KubeError(0, 'Silent', `no watch event within ${String(this.watchIdleMs)} ms`));
    }, this.watchIdleMs);
    signal.addEventListener('abort', stop, { once: true });
    try {
      for await (const chunk of response.iterator({ destroyOnReturn: true })) {
        watchdog.refresh();
        for (const line of lines.push(chunk as Buffer)) if (!signal.aborted) onEvent(eventIn<T>(line));
      }
    } catch (error) {
      // Errors of the connection have a code. Errors of `onEvent` are passed on unchanged.
      throw hasCode(error) ? unreachable(error) : error;
    } finally {
      clearTimeout(watchdog);
      signal.removeEventListener('abort', stop);
    }
  }
}

function hasCode(error: unknown): boolean {
  return typeof error === 'object' && error !== null && 'code' in error;
}

interface ListPage<T> {
  metadata: { resourceVersion: string; continue?: string };
  items: T[] | null;
}

/** The body of a deletion. An undefined grace period is left out of the JSON, so that the object's own applies. */
function deleteOptions(gracePeriodSeconds: number | undefined): Record<string, unknown> {
  return { apiVersion: 'v1', kind: 'DeleteOptions', gracePeriodSeconds };
}

/** Parses a line of a watch. Throws the error of an ERROR event. */
function eventIn<T extends KubeObject>(line: string): WatchEvent<T> {
  const event = parsed(line) as WireEvent<T>;
  if (event.type === 'ERROR') throw errorOfStatus(event.object, 500, 'the watch failed');
  if (event.type !== 'BOOKMARK') return event;
  return { type: 'BOOKMARK', resourceVersion: event.object.metadata.resourceVersion };
}

type WireEvent<T extends KubeObject> =
  | Exclude<WatchEvent<T>, { type: 'BOOKMARK' }>
  | { type: 'BOOKMARK'; object: { metadata: { resourceVersion: string } } }
  | { type: 'ERROR'; object: unknown };

// Objects are not validated here: the code that reads a field checks it.
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new KubeError(500, 'InternalError', `the response is not JSON: ${text.slice(0, 80)}`);
  }
}
