import type { ObjectRef, ResourceKind, Selection } from './api.ts';

/** Returns the `apiVersion` of a kind. */
export function apiVersionOf(kind: ResourceKind): string {
  return kind.group === '' ? kind.version : `${kind.group}/${kind.version}`;
}

/** Returns the path of the objects of a kind, in all namespaces if `namespace` is empty. */
export function collectionPath(kind: ResourceKind, namespace: string): string {
  const group = kind.group === '' ? '/api' : `/apis/${kind.group}`;
  const scope = kind.namespaced && namespace !== '' ? `/namespaces/${encodeURIComponent(namespace)}` : '';
  return `${group}/${kind.version}${scope}/${kind.plural}`;
}

/** Returns the path of an object or of its subresource. */
export function objectPath(kind: ResourceKind, ref: ObjectRef, subresource?: string): string {
  const suffix = subresource === undefined ? '' : `/${subresource}`;
  return `${collectionPath(kind, ref.namespace)}/${encodeURIComponent(ref.name)}${suffix}`;
}

/** Returns the query of a list or a watch: the selectors and the parameters in `more`. */
export function selectionQuery(selection: Selection, more: Record<string, string>): string {
  const query = new URLSearchParams(more);
  const { labels, hasLabel, fields } = selection;
  for (const [name, terms] of [
    ['labelSelector', [...termsOf(labels), ...(hasLabel === undefined ? [] : [hasLabel])]],
    ['fieldSelector', termsOf(fields)],
  ] as const)
    if (terms.length > 0) query.set(name, terms.join());
  const text = query.toString();
  return text === '' ? '' : `?${text}`;
}

function termsOf(selector: Readonly<Record<string, string>> = {}): string[] {
  return Object.entries(selector).map(([key, value]) => `${key}=${value}`);
}
