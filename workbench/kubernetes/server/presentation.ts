import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import { apiVersionOf } from '../../../src/kube/kinds.ts';
import type { ServedKind } from './served-kinds.ts';
import { tableOf } from './tables/table.ts';

/** How a client wants to read objects. */
export interface Presentation {
  one(object: KubeObject): unknown;
  list(objects: readonly KubeObject[], resourceVersion: string): unknown;
  /** How far a watch has come; `annotations` as client-go knows them. */
  bookmark(resourceVersion: string, annotations: Readonly<Record<string, string>>): unknown;
}

/** The presentation that the Accept header and `includeObject` ask for: objects as they are, or rows of a table. */
export function presentationOf(served: ServedKind, accept: string, query: URLSearchParams): Presentation {
  return /as=Table\b/.test(accept.split(',')[0] ?? '')
    ? asTable(served, query.get('includeObject') ?? 'Metadata')
    : asObjects(served);
}

function asObjects({ kind, view }: ServedKind): Presentation {
  const apiVersion = apiVersionOf(kind);
  const shown = view?.shown ?? ((object) => object);
  return {
    one: shown,
    list: (objects, resourceVersion) => ({
      apiVersion,
      kind: `${kind.kind}List`,
      metadata: { resourceVersion },
      items: objects.map(shown),
    }),
    bookmark: (resourceVersion, annotations) => ({
      apiVersion,
      kind: kind.kind,
      metadata: { resourceVersion, annotations },
    }),
  };
}

function asTable(served: ServedKind, include: string): Presentation {
  const shown = served.view?.shown ?? ((object) => object);
  const rowObject = (object: KubeObject): unknown => {
    if (include === 'None') return undefined;
    if (include === 'Object') return shown(object);
    return { apiVersion: 'meta.k8s.io/v1', kind: 'PartialObjectMetadata', metadata: object.metadata };
  };
  const table = (
    objects: readonly KubeObject[],
    resourceVersion?: string,
    annotations?: object,
  ): unknown => ({
    ...tableOf(served, objects, rowObject, Date.now()),
    metadata: { resourceVersion, annotations },
  });
  return {
    one: (object) => table([object], object.metadata.resourceVersion),
    list: table,
    bookmark: (resourceVersion, annotations) => table([], resourceVersion, annotations),
  };
}
