import { ANNOTATIONS, LABELS } from '../schema/annotations.ts';
import type { ClusterPolicy } from '../schema/cluster-policy.ts';
import type { DialogShard } from '../schema/dialog-shard.ts';
import type { KubeObject, ObjectMeta } from '../schema/object-type.ts';
import type { SipCluster } from '../schema/sip-cluster.ts';
import { isPlainObject } from '../common/plain-object.ts';
import { KubeError, type KubeApi, type ResourceKind, type Selection } from '../kube/api.ts';
import { Informer, type RelistCause } from '../kube/informer.ts';
import {
  CONFIG_MAPS,
  DIALOG_SHARDS,
  ENDPOINT_SLICES,
  LEASES,
  NETWORK_POLICIES,
  NODES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  SECRETS,
  SERVICES,
  SIP_CLUSTERS,
} from '../kube/kinds.ts';
import type { Change } from '../kube/object-cache.ts';
import type {
  ConfigMap,
  Lease,
  NetworkPolicy,
  Node,
  Pod,
  PodDisruptionBudget,
  Secret,
  Service,
} from '../kube/objects.ts';
import { KEY_SECRET } from '../reconcile/key-secret.ts';
import type { Clock } from '../runtime/clock.ts';
import { EndpointWatches } from './endpoint-watches.ts';
import { isCordoned, observeNode, type ClusterObjects, type ServiceObjects } from './observe.ts';
import { targetServices } from './target-services.ts';

/** Dependencies of `Caches`. */
export interface CachesParts {
  readonly api: KubeApi;
  /** Empty for all namespaces. */
  readonly namespace: string;
  readonly policy: ClusterPolicy;
  readonly clock: Clock;
  readonly random: () => number;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
  readonly onFailure: (plural: string, error: unknown) => void;
  /** Called after each list of a kind, with its cause and the number of changes that no watch had reported. */
  readonly onRelist?: (plural: string, cause: RelistCause, found: number) => void;
}

/** Namespace of the Leases that kubelets renew for their nodes. */
const NODE_LEASE_NAMESPACE = 'kube-node-lease';

/** A kubelet renews its Lease every 10 s. If no Lease of any node was renewed for this long, the operator cannot see Leases. */
const LEASES_TIMEOUT_MS = 20_000;

/** What follows the name of a cluster in the names of its objects. */
const OWN_SUFFIX = /-(?:mesh|proxy|\d+)$/;

/** Caches of all objects that the operator reads, by the cluster that they belong to. */
export class Caches {
  /** Called with `namespace/name` of each cluster for which something changed. */
  onChange: ((key: string) => void) | undefined;
  readonly #parts: CachesParts;
  readonly #informers = new Map<string, Informer<KubeObject>>();
  readonly #clusters: Informer<SipCluster>;
  readonly #shards: Informer<DialogShard>;
  readonly #pods: Informer<Pod>;
  readonly #nodes: Informer<Node>;
  readonly #nodeLeases: Informer<Lease>;
  /** When each Lease of a node was last seen to be renewed, by the clock of this process, because the clocks of nodes may be wrong. */
  readonly #renewedAtMs = new Map<string, number>();
  /** Kinds (plural) that the operator has no permission to read, with the message of the API server. */
  readonly #forbidden = new Map<string, string>();
  readonly #configMaps: Informer<ConfigMap>;
  readonly #keySecrets: Informer<Secret>;
  readonly #budgets: Informer<PodDisruptionBudget>;
  readonly #endpoints: EndpointWatches;
  readonly #services: Informer<Service>;
  readonly #policies: Informer<NetworkPolicy>;

  constructor(parts: CachesParts) {
    this.#parts = parts;
    const { api, clock, random, onFailure } = parts;
    this.#endpoints = new EndpointWatches({
      api,
      clock,
      random,
      onFailure,
      onChange: (service) => {
        this.#notifyReferrers(service);
      },
      onRelist: (cause, found) => parts.onRelist?.(ENDPOINT_SLICES.plural, cause, found),
    });
    this.#clusters = this.#open(
      SIP_CLUSTERS,
      ({ metadata }) => metadata.name,
      () => {
        this.#followServices();
      },
    );
    this.#shards = this.#open(DIALOG_SHARDS, clusterOf);
    this.#pods = this.#open(PODS, labelOf, (_name, { before, after }) => {
      // It may be a media relay of any cluster.
      if (isCordoned(before) !== isCordoned(after)) this.#allChanged();
    });
    this.#configMaps = this.#open(CONFIG_MAPS, labelOf);
    // The operator has no permission to read any other Secret.
    this.#keySecrets = this.#informer(
      SECRETS,
      { ...this.#watched, fields: { 'metadata.name': KEY_SECRET } },
      ({ before, after }) => {
        this.#notifyNamespace((after ?? before)?.metadata.namespace);
      },
    );
    this.#budgets = this.#open(POD_DISRUPTION_BUDGETS, labelOf);
    this.#services = this.#open(SERVICES, labelOf, (service) => {
      this.#notifyReferrers(service);
    });
    this.#policies = this.#open(NETWORK_POLICIES, labelOf);
    this.#nodes = this.#informer(NODES, {}, (change) => {
      this.#nodeChanged(change);
    });
    this.#nodeLeases = this.#informer(LEASES, { namespace: NODE_LEASE_NAMESPACE }, (change) => {
      this.#leaseChanged(change);
    });
  }

  start(): void {
    for (const informer of this.#informers.values()) informer.start();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#endpoints, ...this.#informers.values()].map((each) => each.stop()));
  }

  /** Required kinds that have not been listed yet. Nodes and Leases may stay forbidden. */
  get missing(): string[] {
    const { plural: nodes } = NODES;
    const { plural: leases } = LEASES;
    const isDispensable = (plural: string): boolean =>
      plural === leases || (plural === nodes && this.#forbidden.has(nodes));
    return [...this.#informers]
      .filter(([plural, informer]) => !informer.hasSynced() && !isDispensable(plural))
      .map(([plural]) => plural);
  }

  /** When the API server last sent something about each kind; -Infinity if never. */
  lastContactMs(): [plural: string, atMs: number][] {
    const heard = [...this.#informers].map(([plural, informer]): [string, number] => [
      plural,
      informer.lastContactMs(),
    ]);
    const endpointsMs = this.#endpoints.lastContactMs();
    if (endpointsMs !== undefined) heard.push([ENDPOINT_SLICES.plural, endpointsMs]);
    return heard;
  }

  /** Whether the cache of a kind is at least as new as a resourceVersion. */
  hasSeen(plural: string, version: string): boolean {
    return this.#informers.get(plural)?.hasSeen(version) ?? false;
  }

  /** Keys of all clusters, and of missing clusters that DialogShards refer to or that have keys. */
  keys(): string[] {
    const clusters = this.#clusters.list().map(({ metadata }) => keyOf(metadata, metadata.name));
    const shards = this.#shards.list().map((shard) => keyOf(shard.metadata, clusterOf(shard)));
    const secrets = this.#keySecrets
      .list()
      .flatMap(({ metadata, data }) => clustersWithKeys(data).map((cluster) => keyOf(metadata, cluster)));
    return [...new Set([...clusters, ...shards, ...secrets])];
  }

  /** The DialogShards that refer to a cluster, which may be missing. */
  shardsOf(key: string): DialogShard[] {
    return this.#shards.list().filter((shard) => keyOf(shard.metadata, clusterOf(shard)) === key);
  }

  /** The Secret with the keys of a cluster. */
  keySecretOf(key: string): Secret | undefined {
    const [namespace = ''] = key.split('/');
    return this.#keySecrets.get({ namespace, name: KEY_SECRET });
  }

  /** The objects of a cluster; undefined if it does not exist. */
  objectsOf(key: string): ClusterObjects | undefined {
    const [namespace = '', name = ''] = key.split('/');
    const cluster = this.#clusters.get({ namespace, name });
    if (cluster === undefined) return undefined;
    const { uid = '' } = cluster.metadata;
    const isOfFormer = ({ metadata }: KubeObject): boolean => isControlledByOther(metadata, uid);
    const own = <T extends KubeObject>(object: T | undefined): T | undefined =>
      object === undefined || isOfFormer(object) ? undefined : object;
    const near = this.#pods.list().filter((pod) => pod.metadata.namespace === namespace);
    const isOwn = (pod: Pod): boolean => labelOf(pod) === name && !isOfFormer(pod);
    const others = near.filter((pod) => !isOwn(pod)).map(({ metadata }) => metadata.name);
    return {
      cluster,
      policy: this.#parts.policy,
      shards: this.shardsOf(key).filter((shard) => !isOfFormer(shard)),
      pods: near.filter(isOwn),
      takenNames: others.filter((pod) => pod.startsWith(`${name}-`)),
      ...this.#visibleNodes(),
      configMap: own(this.#configMaps.get({ namespace, name: `${name}-proxy` })),
      keySecret: this.keySecretOf(key),
      serviceOf: (service) => this.#serviceOf(service, namespace),
      objects: this.#objectsNamedAfter(key),
      disruptionBudget: own(this.#budgets.get({ namespace, name })),
    };
  }

  /** All objects with names that the operator uses for a cluster. The data of ConfigMaps is left out. */
  #objectsNamedAfter(key: string): KubeObject[] {
    const [namespace = '', name = ''] = key.split('/');
    const shards = this.#shards.list().filter((shard) => {
      const { metadata } = shard;
      return (
        metadata.namespace === namespace && metadata.name.startsWith(`${name}-`) && clusterOf(shard) !== name
      );
    });
    const others = [
      this.#configMaps.get({ namespace, name: `${name}-proxy` }),
      this.#budgets.get({ namespace, name }),
      ...shards,
    ];
    return [
      this.#services.get({ namespace, name }),
      this.#services.get({ namespace, name: `${name}-mesh` }),
      this.#policies.get({ namespace, name }),
      ...others.map(
        (each) => each && { apiVersion: each.apiVersion, kind: each.kind, metadata: each.metadata },
      ),
    ].filter((object) => object !== undefined);
  }

  /** Cached nodes are outdated once the operator has lost the permission to read them. */
  #visibleNodes(): Pick<ClusterObjects, 'nodes' | 'nodesHidden' | 'nodesRenewedAtMs'> {
    const nodesHidden = this.#forbidden.get(NODES.plural);
    if (nodesHidden !== undefined) return { nodes: [], nodesHidden };
    const nodes = this.#nodes.list();
    // If no Lease at all is renewed, this process is cut off rather than the nodes.
    const silentMs = this.#parts.clock.nowMs() - this.#nodeLeases.lastContactMs();
    return silentMs > LEASES_TIMEOUT_MS ? { nodes } : { nodes, nodesRenewedAtMs: this.#renewedAtMs };
  }

  /** `from`: the namespace of the SipCluster. */
  #serviceOf(key: string, from: string): ServiceObjects {
    const [namespace = '', name = ''] = key.split('/');
    const isWatched = this.#parts.namespace === '' || this.#parts.namespace === namespace;
    const service = this.#services.get({ namespace, name });
    // An operator that cannot read the Service reads its endpoints with a permission that was granted in that namespace.
    const isAllowed = namespace === from || !isWatched || (service !== undefined && allows(service, from));
    return {
      endpoints: this.#endpoints.of(key),
      isWatched,
      isAllowed,
      service,
      isCordoned: (pod) => isCordoned(this.#pods.get({ namespace, name: pod })),
    };
  }

  /** Watches the endpoints of the Services that clusters refer to. */
  #followServices(): void {
    const named = this.#clusters.list().flatMap((cluster) => [...targetServices(cluster)]);
    this.#endpoints.follow(new Set(named));
  }

  /** Reports a change of an object that has a name which the operator uses for a cluster, whoever owns it. */
  #notifyNamesake(object: string): void {
    for (const key of new Set([object, object.replace(OWN_SUFFIX, '')])) {
      const [namespace = '', name = ''] = key.split('/');
      if (this.#clusters.get({ namespace, name }) !== undefined) this.onChange?.(key);
    }
  }

  /** Reports a change of a Service that clusters may refer to. */
  #notifyReferrers(service: string): void {
    for (const cluster of this.#clusters.list())
      if (targetServices(cluster).has(service))
        this.onChange?.(keyOf(cluster.metadata, cluster.metadata.name));
  }

  /** Reports a change of an object that all clusters of a namespace share. */
  #notifyNamespace(namespace = ''): void {
    for (const key of this.keys()) if (key.startsWith(`${namespace}/`)) this.onChange?.(key);
  }

  /**
   * A cache of objects that each belong to one cluster in their namespace. `onObject` gets `namespace/name` of each changed object.
   */
  #open<T extends KubeObject>(
    kind: ResourceKind<T>,
    nameOf: (object: T) => string,
    onObject: (object: string, change: Change<T>) => void = () => undefined,
  ): Informer<T> {
    return this.#informer(kind, this.#watched, (change) => {
      const { before, after } = change;
      const objects = [before, after].filter((object) => object !== undefined);
      const named = objects.filter((object) => nameOf(object) !== '');
      for (const key of new Set(named.map((object) => keyOf(object.metadata, nameOf(object)))))
        this.onChange?.(key);
      for (const name of new Set(objects.map(({ metadata }) => keyOf(metadata, metadata.name)))) {
        this.#notifyNamesake(name);
        onObject(name, change);
      }
    });
  }

  /** Selects the objects of the watched namespaces. */
  get #watched(): Selection {
    const { namespace } = this.#parts;
    return namespace === '' ? {} : { namespace };
  }

  #informer<T extends KubeObject>(
    kind: ResourceKind<T>,
    selection: Selection,
    onChange: (change: Change<T>) => void,
  ): Informer<T> {
    const { api, clock, random, onFailure } = this.#parts;
    const informer = new Informer({
      api,
      kind,
      selection,
      clock,
      random,
      onChange,
      onFailure: (error) => {
        if (isForbidden(error)) this.#setForbidden(kind.plural, error.message);
        onFailure(kind.plural, error);
      },
      onRelist: (cause, found) => {
        this.#setForbidden(kind.plural, undefined);
        this.#parts.onRelist?.(kind.plural, cause, found);
      },
    });
    this.#informers.set(kind.plural, informer as unknown as Informer<KubeObject>);
    return informer;
  }

  #setForbidden(plural: string, why: string | undefined): void {
    if (this.#forbidden.get(plural) === why) return;
    if (why === undefined) this.#forbidden.delete(plural);
    else this.#forbidden.set(plural, why);
    if (plural === NODES.plural) this.#allChanged();
  }

  #allChanged(): void {
    for (const key of this.keys()) this.onChange?.(key);
  }

  /** A renewal is recorded, but does not need a new plan: only its absence matters. */
  #leaseChanged({ before, after }: Change<Lease>): void {
    const name = (after ?? before)?.metadata.name ?? '';
    if (after === undefined) this.#renewedAtMs.delete(name);
    else if (after.spec.renewTime !== before?.spec.renewTime)
      this.#renewedAtMs.set(name, this.#parts.wallMs());
  }

  /** Only some fields of a node matter; kubelets update the others all the time. */
  #nodeChanged({ before, after }: Change<Node>): void {
    if (nodeText(before) !== nodeText(after)) this.#allChanged();
  }
}

/** Whether a Service allows SipClusters of another namespace to use it. */
function allows({ metadata }: Service, namespace: string): boolean {
  const allowed = (metadata.annotations?.[ANNOTATIONS.allowFrom.key] ?? '').split(',');
  return allowed.some((each) => ['*', namespace].includes(each.trim()));
}

function isForbidden(error: unknown): error is KubeError {
  return error instanceof KubeError && error.reason === 'Forbidden';
}

function nodeText(node: Node | undefined): string {
  if (node === undefined) return '';
  const { metadata, ...seen } = observeNode(node);
  return JSON.stringify([metadata.uid, metadata.labels, metadata.annotations, seen]);
}

/** Empty if the object belongs to no cluster. */
function labelOf({ metadata }: KubeObject): string {
  return metadata.labels?.[LABELS.cluster.key] ?? '';
}

/** Names of the clusters that have keys in a Secret. */
function clustersWithKeys(data: Secret['data'] = {}): string[] {
  return Object.keys(data).map((entry) => entry.slice(0, Math.max(0, entry.lastIndexOf('.'))));
}

function clusterOf({ spec }: DialogShard): string {
  const name = isPlainObject(spec) ? spec['clusterRef'] : undefined;
  return typeof name === 'string' ? name : '';
}

/**
 * Whether an object belongs to a SipCluster with another uid: a deleted one with the same name, whose objects Kubernetes has not deleted yet.
 */
function isControlledByOther({ ownerReferences = [] }: ObjectMeta, uid: string): boolean {
  return ownerReferences.some((owner) => owner.kind === 'SipCluster' && owner.uid !== uid);
}

function keyOf({ namespace = '' }: ObjectMeta, cluster: string): string {
  return `${namespace}/${cluster}`;
}
