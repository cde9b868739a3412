import {
  dialogShardDefinition,
  sipClusterDefinition,
  type CustomResourceDefinition,
} from '../../../src/schema/resources/crd.ts';
import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import type { ResourceKind } from '../../../src/kube/api.ts';
import {
  CONFIG_MAPS,
  DIALOG_SHARDS,
  ENDPOINT_SLICES,
  EVENTS,
  LEASES,
  NETWORK_POLICIES,
  NODES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  SECRETS,
  SERVICES,
  SIP_CLUSTERS,
} from '../../../src/kube/kinds.ts';
import { DEFINITIONS, DEPLOYMENTS, NAMESPACES } from '../api/client-kinds.ts';
import { CORE_EVENTS, coreEvent } from './core-events.ts';
import { POD_SIGNALS } from './pod-processes.ts';
import { ACCESS_REVIEWS, RULES_REVIEWS, SELF_REVIEWS } from './reviews.ts';

/** A kind as clients find it by discovery. */
export interface ServedKind {
  kind: ResourceKind;
  shortNames: readonly string[];
  /** `kubectl get all` lists the kinds of the category `all`. */
  categories: readonly string[];
  verbs: readonly string[];
  /** What `rehome local` makes of it, for `kubectl explain`. */
  description: string;
  /** The definition of a custom resource. */
  definition?: CustomResourceDefinition;
  /** Another version of a kind: objects are stored as that one, and converted when they are read. */
  view?: { stored: ResourceKind; shown: (object: KubeObject) => KubeObject };
}

const READING = ['get', 'list', 'watch'];
const ALL = ['create', 'delete', 'deletecollection', 'patch', 'update', ...READING];

const STORED_ONLY = 'Stored; nothing acts on it.';

/** Every kind of the server. */
export const SERVED_KINDS: readonly ServedKind[] = [
  custom(SIP_CLUSTERS, sipClusterDefinition),
  custom(DIALOG_SHARDS, dialogShardDefinition),
  stored(PODS, 'A process of this machine that runs "rehome", with an address of its own.', ['po'], ['all']),
  stored(
    DEPLOYMENTS,
    'Keeps a number of pods, and replaces them when its template changes.',
    ['deploy'],
    ['all'],
  ),
  stored(SERVICES, `${STORED_ONLY} Pods are reached at their own addresses.`, ['svc'], ['all']),
  stored(NAMESPACES, 'Created with the first object in it.', ['ns']),
  stored(NODES, 'Runs pods. All nodes are on this machine.', ['no']),
  stored(CONFIG_MAPS, 'Configuration that pods mount as files.', ['cm']),
  stored(SECRETS, 'Confidential data that pods mount as files, in base64.'),
  stored(EVENTS, 'What happened to an object.', ['ev']),
  {
    ...stored(CORE_EVENTS, 'What happened to an object.', ['ev']),
    verbs: READING,
    view: { stored: EVENTS, shown: coreEvent },
  },
  stored(LEASES, 'Names the leader of the operators, or shows that a node is alive.'),
  stored(POD_DISRUPTION_BUDGETS, 'Limits how many pods are evicted at a time.', ['pdb']),
  stored(ENDPOINT_SLICES, STORED_ONLY),
  stored(NETWORK_POLICIES, STORED_ONLY, ['netpol']),
  stored(DEFINITIONS, `${STORED_ONLY} The kinds of Rehome are always there.`, ['crd', 'crds']),
  question(POD_SIGNALS, 'Sends a signal to the process of a pod.'),
  question(ACCESS_REVIEWS, 'Asks whether the client may do something; it may do everything.'),
  question(RULES_REVIEWS, 'Asks what the client may do; it may do everything.'),
  question(SELF_REVIEWS, 'Asks who the client is.'),
];

function stored(
  kind: ResourceKind,
  description: string,
  shortNames: readonly string[] = [],
  categories: readonly string[] = [],
): ServedKind {
  return { kind, description, shortNames, categories, verbs: ALL };
}

/** A kind whose objects are answered when they are created, and not stored. */
function question(kind: ResourceKind, description: string): ServedKind {
  return { ...stored(kind, description), verbs: ['create'] };
}

function custom(kind: ResourceKind, definition: CustomResourceDefinition): ServedKind {
  const { shortNames, categories } = definition.spec.names;
  return { ...stored(kind, '', shortNames, categories), definition };
}
