import { API_GROUP } from '../schema/resources/api-group.ts';
import { cleanSpelling } from '../schema/base/clean-spelling.ts';
import { dialogShardSchema } from '../schema/resources/dialog-shard.ts';
import { didYouMean } from '../schema/base/did-you-mean.ts';
import type { JsonSchema } from '../schema/base/json-schema.ts';
import type { KubeObject } from '../schema/resources/object-type.ts';
import { sipClusterSchema } from '../schema/resources/sip-cluster-schema.ts';
import { isPlainObject } from '../common/plain-object.ts';
import { printable } from '../common/printable.ts';
import { readBounded } from '../runtime/load-config.ts';
import { decodeText } from '../runtime/text-file.ts';
import { parseYaml, type YamlDocument } from '../runtime/yaml-documents.ts';

const STANDARD_INPUT = '-';

/** The schemas of `spec` by kind. */
const SPECS: ReadonlyMap<string, JsonSchema> = new Map([
  ['SipCluster', sipClusterSchema.json],
  ['DialogShard', dialogShardSchema.json],
]);

/** A file does not contain valid Kubernetes objects. The message is one line for the user. */
export class ManifestError extends Error {
  override readonly name = 'ManifestError';
}

/** An object of a file, and where its fields are written. */
export interface WrittenObject {
  object: KubeObject;
  file: string;
  /** The line of a path such as `spec.replicas`. */
  lineOf: YamlDocument['lineOf'];
}

/** Reads a text file, or standard input if it is `-`. Throws ManifestError. */
export function readManifestText(file: string): string {
  try {
    return decodeText(readBounded(file === STANDARD_INPUT ? 0 : file));
  } catch (error) {
    throw new ManifestError(`cannot read ${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** Reads Kubernetes objects from a YAML or JSON file, or from standard input if it is `-`. Throws ManifestError. */
export function readManifest(file: string): KubeObject[] {
  return parseManifest(readManifestText(file), file);
}

/** Reads the Kubernetes objects of all documents in a string, and the items of Lists. Throws ManifestError, which names `file`. */
export function parseManifest(text: string, file: string): KubeObject[] {
  return parseDocuments(text, file).flatMap((document) =>
    objectsIn(document, file).map(({ object }) => object),
  );
}

/** Reads YAML or JSON as kubectl and Helm do. Throws ManifestError, which names `file`. */
export function parseDocuments(text: string, file: string): YamlDocument[] {
  const {
    documents,
    errors: [error],
  } = parseYaml(text, '1.1');
  if (error !== undefined) throw errorAt(file, error.line, error.message);
  return documents;
}

/**
 * The Kubernetes object in a document, or the items of a List. The specs of Rehome's kinds pass through
 * `cleanSpelling`. Throws ManifestError.
 */
export function objectsIn(document: YamlDocument, file: string): WrittenObject[] {
  const { value, typed, lineOf } = document;
  const fields = isPlainObject(value) ? value : {};
  const { kind, items } = fields;
  if (kind === 'List' && Array.isArray(items))
    return items.flatMap((_item, index) => objectsIn(itemOf(document, index), file));
  if (isChartValues(fields))
    throw errorAt(
      file,
      1,
      `these are values for the Helm chart, so render them first: helm template RELEASE helm/rehome-cluster -n NAMESPACE --no-hooks -f ${file} | rehome plan -f -`,
    );
  const problem = missingField(fields) ?? unknownKind(fields);
  if (problem !== undefined) throw errorAt(file, lineOf(problem.path), `${problem.path} ${problem.message}`);
  const spec = SPECS.get(String(kind));
  const object =
    spec === undefined ? value : cleanSpelling(value, typed, { type: 'object', properties: { spec } });
  return [{ object: object as KubeObject, file, lineOf }];
}

function isChartValues(fields: Record<string, unknown>): boolean {
  const has = (key: string): boolean => key in fields;
  return (
    !['apiVersion', 'kind', 'metadata'].some(has) &&
    ['spec', 'image', 'autoscaling', 'mediaRelays', 'voter'].some(has)
  );
}

function itemOf({ value, typed, lineOf }: YamlDocument, index: number): YamlDocument {
  const item = (list: unknown): unknown => (list as { items: unknown[] }).items[index];
  return { value: item(value), typed: item(typed), lineOf: (path) => lineOf(`items[${index}].${path}`) };
}

interface FieldProblem {
  path: string;
  message: string;
}

function missingField(fields: Record<string, unknown>): FieldProblem | undefined {
  const { apiVersion, kind, metadata, roster } = fields;
  const name = isPlainObject(metadata) ? metadata['name'] : undefined;
  for (const [path, given] of Object.entries({ apiVersion, kind, 'metadata.name': name })) {
    if (typeof given === 'number' || typeof given === 'boolean')
      return { path, message: `must be text, is a ${typeof given}: put it in quotes` };
    if (typeof given === 'string' && given !== '') continue;
    const what = roster === undefined ? 'not a Kubernetes object' : 'a config file for "rehome proxy"';
    return { path, message: `is missing: this is ${what}` };
  }
  return undefined;
}

function unknownKind({ apiVersion, kind }: Record<string, unknown>): FieldProblem | undefined {
  const found = String(kind);
  if (!String(apiVersion).startsWith(`${API_GROUP}/`) || SPECS.has(found)) return undefined;
  const kinds = [...SPECS.keys()];
  const near = didYouMean(found, kinds);
  const advice = near === undefined ? '' : `; did you mean ${near}?`;
  return { path: 'kind', message: `must be ${kinds.join(' or ')}, is ${found}${advice}` };
}

function errorAt(file: string, line: number, message: string): ManifestError {
  return new ManifestError(printable(`${file}:${line}: ${message}`));
}
