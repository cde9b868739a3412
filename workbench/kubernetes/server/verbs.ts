import { parse } from 'yaml';
import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import { KubeError, type JsonPatchOperation, type Subresource } from '../../../src/kube/api.ts';
import { apiVersionOf } from '../../../src/kube/kinds.ts';
import { isPlainObject } from '../../../src/common/plain-object.ts';
import { memberOf } from '../api/json.ts';
import type { MemoryKubernetes } from '../api/memory-api.ts';
import { checkFields } from './field-validation.ts';
import { deleteContent, ensureNamespace } from './namespaces.ts';
import { POD_SIGNALS, signalPod, type PodProcesses } from './pod-processes.ts';
import type { Presentation } from './presentation.ts';
import { decodeObject } from './protobuf.ts';
import { requestSelection } from './request-selection.ts';
import { targetRef, type ResourceTarget } from './request-path.ts';
import { answerReview } from './reviews.ts';

/** A request as the verbs see it. */
export interface VerbRequest {
  method: string;
  target: ResourceTarget;
  query: URLSearchParams;
  contentType: string;
  /** Undefined if there is none. */
  body: unknown;
  presentation: Presentation;
}

/** An answer: its code and what is written as JSON. */
export interface Answer {
  code: number;
  body: unknown;
}

/** What the verbs act on. */
export interface VerbSubject {
  api: MemoryKubernetes;
  processes?: PodProcesses;
}

/** Reads a body by its type; `BadRequest` if it cannot be read. */
export function parsedBody(contentType: string, bytes: Buffer): unknown {
  if (bytes.length === 0) return undefined;
  if (contentType.includes('protobuf')) return decodeObject(bytes);
  try {
    const text = bytes.toString('utf8');
    return contentType.includes('yaml') ? parse(text) : JSON.parse(text);
  } catch (error) {
    const reason = error instanceof Error ? error.message : '';
    throw new KubeError(400, 'BadRequest', `the body cannot be read: ${reason}`);
  }
}

/** Performs one request other than a watch. */
export async function carryOut(subject: VerbSubject, request: VerbRequest): Promise<Answer> {
  const { method, target, query, body } = request;
  if (!target.served.verbs.includes(VERBS[method]?.[target.name === undefined ? 0 : 1] ?? ''))
    throw new KubeError(405, 'BadRequest', `${method} is not supported here`);
  const isTried = query.has('dryRun') || memberOf(body, 'dryRun') !== undefined;
  const api = isTried ? subject.api.dryRun() : subject.api;
  if (method === 'GET') return { code: 200, body: await read(api, request) };
  if (method === 'POST') return { code: 201, body: await post({ ...subject, api }, request) };
  if (method === 'PATCH') return { code: 200, body: await patch(api, request) };
  if (method === 'PUT') return { code: 200, body: await replace(api, request) };
  return { code: 200, body: await remove(api, request) };
}

/** Verb of a method for a collection, and for one object or a part of it. */
const VERBS: Readonly<Record<string, readonly [collection: string, object: string]>> = {
  GET: ['list', 'get'],
  POST: ['create', 'create'],
  PUT: ['', 'update'],
  PATCH: ['', 'patch'],
  DELETE: ['deletecollection', 'delete'],
};

async function read(api: MemoryKubernetes, { target, query, presentation }: VerbRequest): Promise<unknown> {
  const { kind, name, part } = target;
  if (name !== undefined && subresourceOf(part) === 'scale') return api.getScale(kind, targetRef(target));
  if (name !== undefined) return presentation.one(await api.get(kind, targetRef(target)));
  const { items, resourceVersion } = await api.list(kind, requestSelection(target, query));
  return presentation.list(items, resourceVersion);
}

async function post({ api, processes }: VerbSubject, request: VerbRequest): Promise<unknown> {
  const { target, body } = request;
  if (target.part === 'eviction') {
    await api.evict(targetRef(target), graceIn(memberOf(body, 'deleteOptions')));
    return success();
  }
  if (target.name !== undefined) throw new KubeError(405, 'BadRequest', 'POST is not supported here');
  const object = placed(target, named(body));
  if (target.kind === POD_SIGNALS) return signalPod(api, processes, object);
  const review = answerReview(target.kind, object);
  if (review !== undefined) return review;
  checkFields(request);
  await ensureNamespace(api, target.namespace);
  return api.create(target.kind, object);
}

async function patch(api: MemoryKubernetes, request: VerbRequest): Promise<unknown> {
  const { target, query, contentType, body } = request;
  const subresource = subresourceOf(target.part);
  const part = subresource === undefined ? {} : { subresource };
  const [type = ''] = contentType.split(';');
  if (type === 'application/json-patch+json')
    return api.patch(target.kind, targetRef(target), operationsIn(body), part);
  checkFields(request);
  if (type === 'application/apply-patch+yaml') {
    const fieldManager = query.get('fieldManager') ?? '';
    if (fieldManager === '')
      throw new KubeError(400, 'BadRequest', 'fieldManager is required for apply patch');
    const force = query.get('force') === 'true';
    await ensureNamespace(api, target.namespace);
    return api.apply(target.kind, placed(target, body), { fieldManager, force, ...part });
  }
  const lists = LISTS[type];
  if (lists === undefined) throw new KubeError(415, 'BadRequest', `a patch cannot be ${type}`);
  return api.mergePatch(target.kind, targetRef(target), { body, lists, ...part });
}

const LISTS: Readonly<Record<string, 'replace' | 'by-key'>> = {
  'application/merge-patch+json': 'replace',
  'application/strategic-merge-patch+json': 'by-key',
};

function replace(api: MemoryKubernetes, request: VerbRequest): Promise<unknown> {
  const { target, body } = request;
  checkFields(request);
  return api.replace(target.kind, targetRef(target), body, subresourceOf(target.part));
}

async function remove(api: MemoryKubernetes, { target, query, body }: VerbRequest): Promise<unknown> {
  const { kind, name } = target;
  const asked = query.get('gracePeriodSeconds');
  const grace = asked === null ? graceIn(body) : { gracePeriodSeconds: Number(asked) };
  if (name === undefined) {
    const { items } = await api.list(kind, requestSelection(target, query));
    for (const { metadata } of items)
      await api.delete(kind, { namespace: metadata.namespace ?? '', name: metadata.name }, grace);
    return success();
  }
  const { metadata } = await api.get(kind, targetRef(target));
  const uid = memberOf(memberOf(body, 'preconditions'), 'uid');
  await api.delete(kind, targetRef(target), { ...grace, ...(typeof uid === 'string' ? { uid } : {}) });
  await deleteContent(api, kind, name);
  return { ...success(), details: { name, kind: kind.plural, group: kind.group, uid: metadata.uid } };
}

/** A body that leaves its name to the server gets one. */
function named(body: unknown): unknown {
  const metadata = memberOf(body, 'metadata');
  const prefix = memberOf(metadata, 'generateName');
  if (!isPlainObject(body) || !isPlainObject(metadata) || typeof prefix !== 'string' || metadata['name'])
    return body;
  const suffix = Math.random().toString(36).slice(2, 7);
  return { ...body, metadata: { ...metadata, name: prefix + suffix } };
}

/** An object with what it leaves out and the path says: its version and kind, its namespace and name. */
function placed(target: ResourceTarget, body: unknown): KubeObject {
  if (!isPlainObject(body)) throw new KubeError(400, 'BadRequest', 'the body is not an object');
  const given = isPlainObject(body['metadata']) ? body['metadata'] : {};
  const metadata = {
    ...(target.namespace === '' ? {} : { namespace: target.namespace }),
    ...(target.name === undefined ? {} : { name: target.name }),
    ...given,
  };
  if (target.namespace !== '' && metadata.namespace !== target.namespace)
    throw new KubeError(400, 'BadRequest', 'the namespace of the object is not that of the request');
  if (target.name !== undefined && metadata.name !== target.name)
    throw new KubeError(400, 'BadRequest', 'the name of the object is not that of the request');
  // What the members are is checked where they are stored.
  const type = { apiVersion: apiVersionOf(target.kind), kind: target.kind.kind };
  return { ...type, ...body, metadata } as unknown as KubeObject;
}

function operationsIn(body: unknown): JsonPatchOperation[] {
  const known = ['add', 'replace', 'test', 'remove'];
  const isOperation = (each: unknown): boolean =>
    known.includes(String(memberOf(each, 'op'))) && typeof memberOf(each, 'path') === 'string';
  if (!Array.isArray(body) || !body.every(isOperation))
    throw new KubeError(400, 'BadRequest', 'a JSON patch is a list of add, replace, test and remove');
  return body as JsonPatchOperation[];
}

function graceIn(options: unknown): { gracePeriodSeconds?: number } {
  const seconds = memberOf(options, 'gracePeriodSeconds');
  return typeof seconds === 'number' ? { gracePeriodSeconds: seconds } : {};
}

function subresourceOf(part: string | undefined): Subresource | undefined {
  if (part === undefined || part === 'status' || part === 'scale') return part;
  throw new KubeError(404, 'NotFound', `there is no subresource ${part}`);
}

function success(): object {
  return { apiVersion: 'v1', kind: 'Status', metadata: {}, status: 'Success' };
}
