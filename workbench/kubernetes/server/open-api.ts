import { apiVersionOf } from '../../../src/kube/kinds.ts';
import type { JsonObject } from '../api/json.ts';
import { SERVED_KINDS, type ServedKind } from './served-kinds.ts';

const INDEX = '/openapi/v3';
const TEXT = { type: 'string' };

/** The OpenAPI v3 document at a path: the index, or the kinds of one version of a group. Undefined if there is none. */
export function openApiDocument(path: string): JsonObject | undefined {
  if (path === INDEX)
    return { paths: Object.fromEntries(groupVersions().map((each) => [each, linkTo(each)])) };
  if (!path.startsWith(`${INDEX}/`)) return undefined;
  const groupVersion = path.slice(INDEX.length + 1);
  const served = SERVED_KINDS.filter((each) => groupVersionOf(each) === groupVersion);
  if (served.length === 0) return undefined;
  return {
    openapi: '3.0.0',
    info: { title: 'rehome local', version: 'v1' },
    paths: Object.fromEntries(served.map((each) => [pathOf(each), operationsOn(each)])),
    components: { schemas: Object.fromEntries(served.map((each) => [schemaName(each), schemaOf(each)])) },
  };
}

function groupVersions(): string[] {
  return [...new Set(SERVED_KINDS.map(groupVersionOf))];
}

function linkTo(groupVersion: string): JsonObject {
  return { serverRelativeURL: `${INDEX}/${groupVersion}` };
}

function groupVersionOf({ kind }: ServedKind): string {
  return `${kind.group === '' ? 'api' : 'apis'}/${apiVersionOf(kind)}`;
}

function pathOf(served: ServedKind): string {
  const { namespaced, plural } = served.kind;
  return `/${groupVersionOf(served)}/${namespaced ? 'namespaces/{namespace}/' : ''}${plural}/{name}`;
}

/** kubectl looks here for a kind's name, and for whether the server checks the fields of what is written. */
function operationsOn({ kind }: ServedKind): JsonObject {
  const of = { 'x-kubernetes-group-version-kind': groupVersionKind(kind) };
  const responses = { 200: { description: 'OK' } };
  const parameters = [{ name: 'fieldValidation', in: 'query', schema: TEXT }];
  return { get: { responses, ...of }, patch: { parameters, responses, ...of } };
}

function groupVersionKind({ group, version, kind }: ServedKind['kind']): JsonObject {
  return { group, version, kind };
}

function schemaName({ kind }: ServedKind): string {
  return `${kind.group || 'core'}.${kind.version}.${kind.kind}`;
}

/** The schema of a custom resource as it is; of all others only what every object has. */
function schemaOf({ kind, definition, description }: ServedKind): JsonObject {
  const known = definition?.spec.versions[0]?.schema.openAPIV3Schema;
  const schema = known ?? { type: 'object', description, properties: COMMON };
  return { ...schema, 'x-kubernetes-group-version-kind': [groupVersionKind(kind)] };
}

const COMMON: JsonObject = {
  apiVersion: { ...TEXT, description: 'Version of the shape of this object.' },
  kind: { ...TEXT, description: 'Kind of this object.' },
  metadata: { type: 'object', description: 'Name, namespace, labels and annotations.' },
};
