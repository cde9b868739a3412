import type { JsonObject } from '../api/json.ts';
import { hasStatusPart } from '../api/write-rules.ts';
import { SERVED_KINDS, type ServedKind } from './served-kinds.ts';

/** The Kubernetes that the server behaves like. */
export const KUBERNETES_VERSION = 'v1.35.0+rehome-local';
/** Clients require all of these fields. */
const VERSION = {
  major: '1',
  minor: '35',
  gitVersion: KUBERNETES_VERSION,
  gitCommit: '',
  gitTreeState: 'clean',
  buildDate: '',
  goVersion: '',
  compiler: 'node',
  platform: `${process.platform}/${process.arch}`,
};

/** The discovery document at a path; undefined if there is none. */
export function discoveryDocument(path: string): JsonObject | undefined {
  if (path === '/version') return VERSION;
  if (path === '/api') return { kind: 'APIVersions', versions: ['v1'] };
  if (path === '/apis') return { apiVersion: 'v1', kind: 'APIGroupList', groups: groups() };
  const groupVersion = /^\/(?:api|apis\/([^/]+))\/([^/]+)\/?$/.exec(path);
  if (groupVersion === null) return undefined;
  const [, group = '', version = ''] = groupVersion;
  const kinds = SERVED_KINDS.filter(({ kind }) => kind.group === group && kind.version === version);
  if (kinds.length === 0) return undefined;
  const name = group === '' ? version : `${group}/${version}`;
  return {
    apiVersion: 'v1',
    kind: 'APIResourceList',
    groupVersion: name,
    resources: kinds.flatMap(resourcesOf),
  };
}

function groups(): JsonObject[] {
  const named = SERVED_KINDS.filter(({ kind }) => kind.group !== '');
  return [...new Map(named.map(({ kind }) => [kind.group, kind.version]))].map(([name, version]) => {
    const groupVersion = { groupVersion: `${name}/${version}`, version };
    return { name, versions: [groupVersion], preferredVersion: groupVersion };
  });
}

/** A kind and its subresources. */
function resourcesOf({ kind, shortNames, categories, verbs }: ServedKind): JsonObject[] {
  const { plural, namespaced, kind: name } = kind;
  const whole = {
    name: plural,
    singularName: name.toLowerCase(),
    namespaced,
    kind: name,
    verbs,
    shortNames,
    categories,
  };
  const status = { kind: name, verbs: ['get', 'patch', 'update'] };
  const parts = { ...(hasStatusPart(kind) && { status }), ...PARTS[plural] };
  return [
    whole,
    ...Object.entries(parts).map(([part, rest]) => ({
      name: `${plural}/${part}`,
      singularName: '',
      namespaced,
      ...rest,
    })),
  ];
}

const SCALE = { group: 'autoscaling', version: 'v1', kind: 'Scale', verbs: ['get', 'patch', 'update'] };

/** Subresources other than `status`, by plural and name. */
const PARTS: Readonly<Record<string, Record<string, JsonObject>>> = {
  sipclusters: { scale: SCALE },
  deployments: { scale: SCALE },
  pods: {
    eviction: { group: 'policy', version: 'v1', kind: 'Eviction', verbs: ['create'] },
    log: { kind: 'Pod', verbs: ['get'] },
    proxy: { kind: 'PodProxyOptions', verbs: ['get'] },
  },
};
