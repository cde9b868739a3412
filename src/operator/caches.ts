import { Informer, type AnyInformer, type InformerParts, type ObjectChange } from '../kube/informer.ts';
import { LABELS } from '../schema/resources/annotations.ts';
import { API_GROUP } from '../schema/resources/api-group.ts';
import type { ClusterPolicy } from '../schema/resources/cluster-policy.ts';
import type { DialogShard } from '../schema/resources/dialog-shard.ts';
import type { KubeObject, ObjectMeta } from '../schema/resources/object-type.ts';
import type { SipCluster } from '../schema/resources/sip-cluster.ts';
import { isPlainObject } from '../common/plain-object.ts';
import type { ResourceKind, Selection } from '../kube/api.ts';
import {
  CONFIG_MAPS,
  DIALOG_SHARDS,
  NETWORK_POLICIES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  SECRETS,
  SERVICES,
  SIP_CLUSTERS,
} from '../kube/kinds.ts';
import type { ConfigMap, NetworkPolicy, Pod, PodDisruptionBudget, Secret, Service } from '../kube/objects.ts';
import { KEY_SECRET } from '../reconcile/config/key-secret.ts';
import { hasController, isOwnedBy } from '../reconcile/owner.ts';
import { NodeCache } from './node-cache.ts';
import type { ClusterObjects } from './observe.ts';
import { SelectedWatches } from './selected-watches.ts';
import { ServiceWarnings } from './service-warnings.ts';
import { siteSecrets, type SiteSecret } from './site-secret.ts';
import { tableConfigMaps } from './cluster-tables.ts';
import { targetServices } from './target-services.ts';
import { named, TargetWatches } from './target-watches.ts';
import { trimMetadata, trimOwn } from './trimmed-objects.ts';
import { voteRecordName } from './vote/vote-objects.ts';

export interface CachesParts extends InformerParts {
  /** Empty for all namespaces. */
  readonly namespace: string;
  readonly policy: ClusterPolicy;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
}

/** Caches of the operator's own objects, of nodes, and of what targets refer to, by the cluster that they belong to. */
export class Caches {
  /** Called with `namespace/name` of each cluster for which something changed. */
  onChange: ((key: string) => void) | undefined;
  readonly #parts: CachesParts;
  readonly #informers: AnyInformer[] = [];
  readonly #clusters: Informer<SipCluster>;
  readonly #shards: Informer<DialogShard>;
  readonly #pods: Informer<Pod>;
  readonly #nodes: NodeCache;
  readonly #configMaps: Informer<ConfigMap>;
  readonly #keySecrets: Informer<Secret>;
  readonly #budgets: Informer<PodDisruptionBudget>;
  readonly #targets: TargetWatches;
  /** The ConfigMaps of number tables, by `namespace/name`. Each has a watch of its own, so it needs no label. */
  readonly #tableParts: SelectedWatches<ConfigMap>;
  /** The Secrets with the keys that sites share, by `namespace/name`. */
  readonly #siteSecrets: SelectedWatches<Secret>;
  readonly #services: Informer<Service>;
  readonly #warnings: ServiceWarnings;
  readonly #policies: Informer<NetworkPolicy>;

  constructor(parts: CachesParts) {
    this.#parts = parts;
    this.#targets = new TargetWatches({
      ...parts,
      onChange: (service) => {
        this.#notifyReferrers(service, targetServices);
      },
    });
    this.#tableParts = this.#watchReferred(CONFIG_MAPS, trimMetadata, tableConfigMaps);
    this.#siteSecrets = this.#watchReferred(SECRETS, trimOwn, siteSecrets);
    this.#clusters = this.#open(
      SIP_CLUSTERS,
      ({ metadata }) => metadata.name,
      this.#followReferences.bind(this),
    );
    this.#shards = this.#open(DIALOG_SHARDS, clusterOf);
    this.#pods = this.#open(PODS, labelOf);
    this.#configMaps = this.#open(CONFIG_MAPS, labelOf);
    // The operator has no permission to read any other Secret, but those of `policy.siteSecrets`.
    this.#keySecrets = new Informer({
      ...parts,
      kind: SECRETS,
      selection: { ...this.#watched, fields: { 'metadata.name': KEY_SECRET } },
      trim: trimOwn,
      onChange: ({ before, after }) => {
        this.#notifyNamespace((after ?? before)?.metadata.namespace);
      },
    });
    this.#informers.push(this.#keySecrets);
    this.#budgets = this.#open(POD_DISRUPTION_BUDGETS, labelOf);
    this.#warnings = new ServiceWarnings(parts, this.#notifyNamesake.bind(this));
    this.#services = this.#open(SERVICES, labelOf, () => {
      this.#warnings.follow(this.#services.list());
    });
    this.#policies = this.#open(NETWORK_POLICIES, labelOf);
    this.#nodes = new NodeCache({ ...parts, onChange: this.#allChanged.bind(this) });
    this.#informers.push(...this.#nodes.informers);
  }

  start(): void {
    for (const informer of this.#informers) informer.start();
  }

  async stop(): Promise<void> {
    const all = [this.#targets, this.#tableParts, this.#warnings, this.#siteSecrets, ...this.#informers];
    await Promise.all(all.map((each) => each.stop()));
  }

  /** Required kinds that have not been listed yet. Nodes and Leases may stay forbidden. */
  get missing(): string[] {
    const unlisted = this.#informers.filter((each) => !each.hasSynced()).map(({ plural }) => plural);
    return unlisted.filter((plural) => !this.#nodes.isDispensable(plural));
  }

  /**
   * When the API server last sent something about each kind; -Infinity if never. With several watches of a kind, the
   * oldest time counts.
   */
  lastContactMs(): [plural: string, atMs: number][] {
    const oldest = new Map<string, number>();
    for (const each of [...this.#informers, ...this.#targets.informers])
      oldest.set(each.plural, Math.min(each.lastContactMs(), oldest.get(each.plural) ?? Infinity));
    return [...oldest];
  }

  /** Whether the cache of a kind is at least as new as a resourceVersion. */
  hasSeen(plural: string, version: string): boolean {
    return this.#informers.some((each) => each.plural === plural && each.hasSeen(version));
  }

  /** The objects of a kind that are cached: all SipClusters and DialogShards, and other objects only if they have the label of a cluster. */
  selectionOf({ group }: ResourceKind): Selection {
    return group === API_GROUP ? this.#watched : { ...this.#watched, hasLabel: LABELS.cluster.key };
  }

  /** All SipClusters. */
  clusters(): SipCluster[] {
    return this.#clusters.list();
  }

  /** Keys of all clusters, and of missing clusters that DialogShards refer to. */
  keys(): string[] {
    const clusters = this.#clusters.list().map(({ metadata }) => keyOf(metadata, metadata.name));
    const shards = this.#shards.list().map((shard) => keyOf(shard.metadata, clusterOf(shard)));
    return [...new Set([...clusters, ...shards])];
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
    const allPods = this.#pods.list();
    const near = allPods.filter((pod) => pod.metadata.namespace === namespace);
    const isOwn = (pod: Pod): boolean =>
      labelOf(pod) === name && (isOwnedBy(pod, uid) || !hasController(pod.metadata));
    const others = near.filter((pod) => !isOwn(pod)).map(({ metadata }) => metadata.name);
    return {
      cluster,
      policy: this.#parts.policy,
      shards: this.shardsOf(key).filter((shard) => !isOfFormer(shard)),
      pods: near.filter(isOwn),
      allPods,
      takenNames: others.filter((pod) => isNamedAfter(pod, name)),
      ...this.#nodes.visible(),
      configMap: own(this.#configMaps.get({ namespace, name: `${name}-proxy` })),
      keySecret: this.keySecretOf(key),
      siteSecret: this.#siteSecretOf(cluster),
      serviceOf: (service) => this.#targets.of(service, namespace),
      tablePartOf: (part) => this.#tableParts.of(`${namespace}/${part}`),
      objects: this.#objectsNamedAfter(key),
      serviceWarnings: this.#warnings.of(this.#servicesNamedAfter(key)),
      disruptionBudget: own(this.#budgets.get({ namespace, name })),
    };
  }

  /** All cached objects with names that the operator uses for a cluster. The data of ConfigMaps is left out. */
  #objectsNamedAfter(key: string): KubeObject[] {
    const [namespace = '', name = ''] = key.split('/');
    const shards = this.#shards.list().filter((shard) => {
      const { metadata } = shard;
      return (
        metadata.namespace === namespace && isNamedAfter(metadata.name, name) && clusterOf(shard) !== name
      );
    });
    const others = [
      this.#configMaps.get({ namespace, name: `${name}-proxy` }),
      this.#configMaps.get({ namespace, name: voteRecordName(name) }),
      this.#budgets.get({ namespace, name }),
      ...shards,
    ];
    return [
      ...this.#servicesNamedAfter(key),
      this.#policies.get({ namespace, name }),
      ...others.map(
        (each) => each && { apiVersion: each.apiVersion, kind: each.kind, metadata: each.metadata },
      ),
    ].filter((object) => object !== undefined);
  }

  #servicesNamedAfter(key: string): Service[] {
    return this.#services
      .list()
      .filter(({ metadata }) => `${keyOf(metadata, metadata.name)}-`.startsWith(`${key}-`));
  }

  /** Reports a change of an object that has a name which the operator uses for a cluster, whoever owns it. */
  #notifyNamesake(object: string): void {
    const [namespace = '', whole = ''] = object.split('/');
    const words = whole.split('-');
    for (const name of words.map((_, index) => words.slice(0, index + 1).join('-'))) {
      if (this.#clusters.get({ namespace, name }) !== undefined) this.onChange?.(`${namespace}/${name}`);
    }
  }

  /** Watches what the clusters refer to. */
  #followReferences(): void {
    const clusters = this.#clusters.list();
    const parts = clusters.flatMap((cluster) => [...tableConfigMaps(cluster)]);
    this.#targets.follow(clusters);
    this.#tableParts.follow(new Map(parts.map((key) => [key, named(key)])));
    const secrets = clusters.flatMap((cluster) => [...siteSecrets(cluster)]);
    this.#siteSecrets.follow(new Map(secrets.map((key) => [key, named(key)])));
  }

  /** Watches of single objects that clusters refer to. */
  #watchReferred<T extends KubeObject>(
    kind: ResourceKind<T>,
    trim: (object: T) => T,
    referencesOf: (cluster: SipCluster) => ReadonlySet<string>,
  ): SelectedWatches<T> {
    const onChange = (key: string): void => {
      this.#notifyReferrers(key, referencesOf);
    };
    return new SelectedWatches({ ...this.#parts, kind, trim, onChange });
  }

  #siteSecretOf(cluster: SipCluster): SiteSecret | undefined {
    const [key] = siteSecrets(cluster);
    return key === undefined
      ? undefined
      : { name: key.slice(key.indexOf('/') + 1), ...this.#siteSecrets.of(key) };
  }

  /** Reports a change of an object that clusters may refer to. */
  #notifyReferrers(key: string, referencesOf: (cluster: SipCluster) => ReadonlySet<string>): void {
    for (const cluster of this.#clusters.list())
      if (referencesOf(cluster).has(key)) this.onChange?.(keyOf(cluster.metadata, cluster.metadata.name));
  }

  /** Reports a change of an object that all clusters of a namespace share. */
  #notifyNamespace(namespace = ''): void {
    for (const key of this.keys()) if (key.startsWith(`${namespace}/`)) this.onChange?.(key);
  }

  /**
   * A cache of objects that each belong to one cluster in their namespace. `onObject` is called for each change.
   */
  #open<T extends KubeObject>(
    kind: ResourceKind<T>,
    nameOf: (object: T) => string,
    onObject: () => void = () => undefined,
  ): Informer<T> {
    const onChange = ({ before, after }: ObjectChange<T>): void => {
      const objects = [before, after].filter((object) => object !== undefined);
      const named = objects.filter((object) => nameOf(object) !== '');
      for (const key of new Set(named.map((object) => keyOf(object.metadata, nameOf(object)))))
        this.onChange?.(key);
      for (const name of new Set(objects.map(({ metadata }) => keyOf(metadata, metadata.name))))
        this.#notifyNamesake(name);
      onObject();
    };
    const selection = this.selectionOf(kind);
    const informer = new Informer({ ...this.#parts, kind, selection, trim: trimOwn, onChange });
    this.#informers.push(informer);
    return informer;
  }

  /** Selects the objects of the watched namespaces. */
  get #watched(): Selection {
    const { namespace } = this.#parts;
    return namespace === '' ? {} : { namespace };
  }

  #allChanged(): void {
    for (const key of this.keys()) this.onChange?.(key);
  }
}

/** Whether a name may be that of a cluster's pod or shard: `<cluster>-...` or `<site>-<cluster>-...`. */
function isNamedAfter(name: string, cluster: string): boolean {
  return `-${name}`.includes(`-${cluster}-`);
}

/** The name of the cluster in an object's label; empty if the object belongs to no cluster. */
function labelOf({ metadata }: KubeObject): string {
  return metadata.labels?.[LABELS.cluster.key] ?? '';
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
