import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import {
  createConfiguration,
  HttpMethod,
  KubernetesObjectApi,
  ServerConfiguration,
  type RequestContext,
  type ResponseContext,
  type V1APIResource,
} from '@kubernetes/client-node';
import { jsonIn } from '../common/plain-object.ts';
import type { KubeObject } from '../schema/resources/object-type.ts';
import { KubeError, type ResourceKind } from './api.ts';
import type { ApiAccess } from './credentials/access.ts';
import { kubeconfigOf } from './credentials/kubeconfig.ts';
import { SharedCredentials } from './credentials/shared-credentials.ts';
import { errorOfResponse, kubeErrorOf, wasClosedAtReuse } from './kube-error.ts';
import { apiVersionOf } from './kinds.ts';

const REQUEST_TIMEOUT_MS = 30_000;
/** The longest Retry-After that is waited for. With a longer one, the caller gets the error and decides. */
const MAX_PAUSE_MS = 5_000;
const MAX_ATTEMPTS = 4;
/** Pauses are prolonged randomly by up to this fraction, so that clients do not return all at once. */
const JITTER = 0.5;
/** The type of a response that is not parsed. */
const TEXT = 'string';

export interface ObjectApiConfig extends ApiAccess {
  /** Returns a number in [0, 1). */
  random: () => number;
  /** Total time for a request, with its retries. Default: `REQUEST_TIMEOUT_MS`. */
  requestTimeoutMs?: number;
}

/** A request with a body, which is sent as JSON. */
export interface Write {
  method: 'POST' | 'PATCH';
  path: string;
  query?: Record<string, string>;
  body: unknown;
  contentType?: string;
}

/**
 * The library's client for objects of any kind, with a time limit and retries. Objects stay the JSON that the server has:
 * the library's models would rename some fields, and drop those of newer versions of Kubernetes. Rejects with `KubeError`.
 */
export class ObjectApi extends KubernetesObjectApi {
  readonly credentials: SharedCredentials;
  readonly #random: () => number;
  readonly #timeoutMs: number;
  readonly #resources = new Map<string, V1APIResource>();

  constructor({ random, requestTimeoutMs = REQUEST_TIMEOUT_MS, ...access }: ObjectApiConfig) {
    const credentials = new SharedCredentials(kubeconfigOf(access));
    const baseServer = new ServerConfiguration(credentials.getCurrentCluster()?.server ?? '', {});
    super(createConfiguration({ baseServer, authMethods: { default: credentials } }));
    this.credentials = credentials;
    this.#random = random;
    this.#timeoutMs = requestTimeoutMs;
  }

  /** Returns the `apiVersion` and `kind` by which the other methods know a kind, without asking the server about it. */
  typeOf(resourceKind: ResourceKind): Pick<KubeObject, 'apiVersion' | 'kind'> {
    const { kind, plural: name, namespaced } = resourceKind;
    const apiVersion = apiVersionOf(resourceKind);
    this.#resources.set(`${apiVersion}/${kind}`, { kind, name, namespaced, singularName: '', verbs: [] });
    return { apiVersion, kind };
  }

  /** The path of an object, or without a name that of all objects of its kind and namespace. */
  async pathOf(
    kind: ResourceKind,
    { namespace = '', name }: { namespace?: string | undefined; name?: string },
    subresource?: string,
  ): Promise<string> {
    const spec = { ...this.typeOf(kind), metadata: { namespace, name: name ?? '' } };
    const path = await this.specUriPath(spec, name === undefined ? 'list' : 'read');
    return subresource === undefined ? path : `${path}/${subresource}`;
  }

  /** Stands for `create` and `patch`, which know neither subresources, JSON patches nor strict validation. */
  write<T extends KubeObject>({ method, path, query = {}, body, contentType }: Write): Promise<T> {
    const request = this.configuration.baseServer.makeRequestContext(path, HttpMethod[method]);
    for (const [name, value] of Object.entries(query)) request.setQueryParam(name, value);
    request.setHeaderParam('Content-Type', contentType ?? 'application/json');
    request.setBody(JSON.stringify(body));
    return this.requestPromise<T & object>(request);
  }

  /** Resolves to the body at a path, which need not be JSON. */
  text(path: string, signal?: AbortSignal): Promise<string> {
    const request = this.configuration.baseServer.makeRequestContext(path, HttpMethod.GET);
    if (signal) request.setSignal(signal);
    return this.requestPromise(request, TEXT);
  }

  protected override resource(apiVersion: string, kind: string): Promise<V1APIResource | undefined> {
    return Promise.resolve(this.#resources.get(`${apiVersion}/${kind}`));
  }

  protected override async requestPromise<T>(request: RequestContext, type?: string): Promise<T> {
    // AbortSignal accepts whole numbers only.
    const signal = AbortSignal.timeout(Math.ceil(this.#timeoutMs));
    const given = request.getSignal();
    request.setSignal(given ? AbortSignal.any([given, signal]) : signal);
    for (let attempts = 1; ; attempts++) {
      const { generation } = this.credentials;
      try {
        return (await super.requestPromise(request, type)) as T;
      } catch (cause) {
        if (cause === signal.reason)
          throw new KubeError(0, 'Unreachable', `no response within ${String(this.#timeoutMs)} ms`);
        const error = kubeErrorOf(cause);
        if (error.reason === 'Unauthorized') this.credentials.renew(generation);
        // A server may close an idle connection just when it is reused (RFC 9112 §9.3.1).
        const isRepeatable = request.getHttpMethod() === HttpMethod.GET && wasClosedAtReuse(cause);
        const pauseMs = isRepeatable ? 0 : pauseAfter(request, error, attempts);
        if (pauseMs > MAX_PAUSE_MS || attempts >= MAX_ATTEMPTS) throw error;
        await sleep(pauseMs * (1 + this.#random() * JITTER));
        if (signal.aborted) throw error;
      }
    }
  }

  // Objects are not validated here: the code that reads a field checks it.
  protected override async processResponse<T>(response: ResponseContext, type?: string): Promise<T> {
    const { httpStatusCode: code, headers, body } = response;
    const text = await body.text();
    // undici frees a connection in the next turn of the event loop. A request before that would open another one.
    await setImmediate();
    if (code < 200 || code > 299) throw errorOfResponse(code, text, headers['retry-after']);
    const content = type === TEXT ? text : jsonIn(text);
    if (content !== undefined) return content as T;
    throw new KubeError(500, 'InternalError', `the response is not JSON: ${text.slice(0, 80)}`);
  }
}

/** The pause before a refused request is repeated; Infinity if it is not repeated. */
function pauseAfter(request: RequestContext, { reason, retryAfterMs }: KubeError, attempts: number): number {
  if (reason === 'Unauthorized') return attempts === 1 ? 0 : Infinity;
  // A PodDisruptionBudget refuses an eviction with the same response as an overloaded server.
  const isEviction = request.getHttpMethod() === HttpMethod.POST && request.getUrl().endsWith('/eviction');
  return isEviction ? Infinity : (retryAfterMs ?? Infinity);
}
