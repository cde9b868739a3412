import type { KubeObject } from '../schema/resources/object-type.ts';

/** A kind of resource and its place in the API. */
export interface ResourceKind<T extends KubeObject = KubeObject> {
  /** Never set: carries the type of the objects. */
  readonly object?: T;
  /** Empty for the core group. */
  group: string;
  version: string;
  kind: string;
  plural: string;
  namespaced: boolean;
}

/** Reference to an object. `namespace` is empty for cluster-scoped kinds. */
export interface ObjectRef {
  namespace: string;
  name: string;
}

/** Selects objects of a kind. */
export interface Selection {
  /** Default: all namespaces. */
  namespace?: string;
  /** Label selector: required value by label. */
  labels?: Readonly<Record<string, string>>;
  /** Label selector: a label that must exist, with any value. */
  hasLabel?: string;
  /** Field selector: required value by path. Servers support few paths, such as `metadata.name`, and `type` of Secrets. */
  fields?: Readonly<Record<string, string>>;
}

/** Options of a list. */
export interface ListOptions<T extends KubeObject> extends Selection {
  /** Lets the client reduce the objects of each page, so that it never holds all of them in full. */
  trim?: (object: T) => T;
}

/** An event of a watch. A bookmark only advances the resource version. */
export type WatchEvent<T extends KubeObject> =
  { type: 'ADDED' | 'MODIFIED' | 'DELETED'; object: T } | { type: 'BOOKMARK'; resourceVersion: string };

/** Operation of a JSON patch (RFC 6902). */
export type JsonPatchOperation =
  { op: 'add' | 'replace' | 'test'; path: string; value: unknown } | { op: 'remove'; path: string };

/** Subresources that Rehome writes. */
export type Subresource = 'status' | 'scale';

/** The part of the Kubernetes API that Rehome uses. Every method rejects with `KubeError`. */
export interface KubeApi {
  get<T extends KubeObject>(kind: ResourceKind<T>, ref: ObjectRef): Promise<T>;
  list<T extends KubeObject>(
    kind: ResourceKind<T>,
    options: ListOptions<T>,
  ): Promise<{ items: T[]; resourceVersion: string }>;
  /**
   * Reports the events after `resourceVersion` in order. Resolves when the server ends the stream or `signal` aborts. Rejects with
   * `Expired` (410) if the version is too old, and with `Silent` after a long time without any event: the server may not know the
   * version, for example after it was restored from a backup. List the objects again in both cases.
   */
  watch<T extends KubeObject>(
    kind: ResourceKind<T>,
    options: Selection & { resourceVersion: string; signal: AbortSignal },
    onEvent: (event: WatchEvent<T>) => void,
  ): Promise<void>;
  /**
   * Creates an object. Rejects with `AlreadyExists` (409) if the name is taken, and with `BadRequest` if the object has
   * unknown fields and `isStrict` is set.
   */
  create<T extends KubeObject>(
    kind: ResourceKind<T>,
    object: T,
    options?: { isStrict?: boolean; isDryRun?: boolean },
  ): Promise<T>;
  /**
   * Server-side apply: creates the object or sets these fields. Fields that this manager applied before and that are missing now
   * are removed. An outdated `metadata.resourceVersion` is rejected with `Conflict`.
   */
  apply<T extends KubeObject>(
    kind: ResourceKind<T>,
    object: T,
    options: { fieldManager: string; subresource?: Subresource },
  ): Promise<T>;
  /** JSON patch. A failed `test` or an outdated resource version is rejected with `Conflict` (409) or `Invalid` (422). */
  patch<T extends KubeObject>(
    kind: ResourceKind<T>,
    ref: ObjectRef,
    operations: readonly JsonPatchOperation[],
    options?: { subresource?: Subresource },
  ): Promise<T>;
  /** Deletes an object. A pod only gets a `deletionTimestamp`, and the kubelet ends it within its grace period. */
  delete(
    kind: ResourceKind,
    ref: ObjectRef,
    options?: { gracePeriodSeconds?: number; uid?: string },
  ): Promise<void>;
  /** Evicts a pod. Rejects with `TooManyRequests` (429) while a PodDisruptionBudget forbids it. */
  evict(ref: ObjectRef, options?: { gracePeriodSeconds?: number }): Promise<void>;
}

/** `reason` of metav1.Status; `Silent` and `Unreachable` are reasons of the client. */
export type KubeErrorReason =
  | 'NotFound'
  | 'AlreadyExists'
  | 'Conflict'
  | 'Invalid'
  | 'BadRequest'
  | 'Unauthorized'
  | 'Forbidden'
  | 'Expired'
  | 'TooManyRequests'
  | 'Timeout'
  | 'InternalError'
  | 'Silent'
  | 'Unreachable';

/**
 * An error response of the API. `Unreachable` (code 0) means that there was no response, so a write may have taken place.
 * `Silent` (code 0) means that a watch received nothing for a long time.
 */
export class KubeError extends Error {
  readonly code: number;
  readonly reason: KubeErrorReason;
  /** Pause that the server requested (Retry-After). */
  readonly retryAfterMs: number | undefined;

  constructor(code: number, reason: KubeErrorReason, message: string, retryAfterMs?: number) {
    super(message);
    this.name = 'KubeError';
    this.code = code;
    this.reason = reason;
    this.retryAfterMs = retryAfterMs;
  }
}

/** Whether this is a `KubeError` with one of these reasons. */
export function failedWith(error: unknown, ...reasons: readonly KubeErrorReason[]): boolean {
  return error instanceof KubeError && reasons.includes(error.reason);
}

/** For `catch`: turns an error with one of these reasons into undefined, and rethrows any other. */
export function ignoring(...reasons: readonly KubeErrorReason[]): (error: unknown) => undefined {
  return (error) => {
    if (!failedWith(error, ...reasons)) throw error;
  };
}
