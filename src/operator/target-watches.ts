import type { AnyInformer, InformerParts } from '../kube/informer.ts';
import type { KubeObject } from '../schema/resources/object-type.ts';
import { ANNOTATIONS } from '../schema/resources/annotations.ts';
import type { SipCluster } from '../schema/resources/sip-cluster.ts';
import type { Selection } from '../kube/api.ts';
import { ENDPOINT_SLICES, PODS, SERVICES } from '../kube/kinds.ts';
import type { EndpointSlice, Pod, Service } from '../kube/objects.ts';
import { isCordoned, type ServiceObjects } from './observe.ts';
import { SelectedWatches } from './selected-watches.ts';
import { relayServices, targetServices } from './target-services.ts';
import { trimRelayPod, trimService, trimMetadata } from './trimmed-objects.ts';

/** Label of an EndpointSlice with the name of its Service. */
const SERVICE_LABEL = 'kubernetes.io/service-name';

export interface TargetWatchesParts extends InformerParts {
  /** Empty for all namespaces. */
  readonly namespace: string;
  /** Called when something changed that belongs to a Service of a target. */
  readonly onChange: (service: string) => void;
}

/** Watches what targets refer to: Services, their EndpointSlices, and the pods of media relays. Services are named `namespace/name`. */
export class TargetWatches {
  readonly #namespace: string;
  readonly #services: SelectedWatches<Service>;
  readonly #slices: SelectedWatches<EndpointSlice>;
  /**
   * The pods of media relays. The key is `namespace/service`, or `namespace/service pod` if the Service has no
   * selector.
   */
  readonly #relayPods: SelectedWatches<Pod>;
  #relays: ReadonlySet<string> = new Set();
  #isStopped = false;

  constructor(parts: TargetWatchesParts) {
    this.#namespace = parts.namespace;
    const onChange = (service: string): void => {
      if (this.#relays.has(service)) this.#followRelayPods();
      parts.onChange(service);
    };
    this.#services = new SelectedWatches({ ...parts, kind: SERVICES, trim: trimService, onChange });
    this.#slices = new SelectedWatches({ ...parts, kind: ENDPOINT_SLICES, trim: trimMetadata, onChange });
    this.#relayPods = new SelectedWatches({
      ...parts,
      kind: PODS,
      trim: trimRelayPod,
      onChange: (key) => {
        parts.onChange(key.split(' ')[0] ?? '');
      },
    });
  }

  /** Watches the Services that these clusters refer to, and stops watching all others. */
  follow(clusters: readonly SipCluster[]): void {
    const all = clusters.flatMap((cluster) => [...targetServices(cluster)]);
    const readable = all.filter((key) => this.#isWatched(key));
    this.#slices.follow(new Map(all.map((key) => [key, slicesOf(key)])));
    this.#services.follow(new Map(readable.map((key) => [key, named(key)])));
    this.#relays = new Set(clusters.flatMap((cluster) => [...relayServices(cluster)]));
    this.#followRelayPods();
  }

  /** The cached objects of the Service `key`, as a SipCluster in the namespace `from` may see them. */
  of(key: string, from: string): ServiceObjects {
    const [namespace = ''] = key.split('/');
    const isWatched = this.#isWatched(key);
    const { objects, hasSynced } = this.#services.of(key);
    const [service] = objects;
    const pods = this.#relayPodsOf(key).map(([each]) => this.#relayPods.of(each));
    const cordoned = pods.flatMap((each) => each.objects.filter(isCordoned));
    return {
      endpoints: this.#slices.of(key),
      isWatched,
      isPending: (isWatched && !hasSynced) || pods.some((each) => !each.hasSynced),
      // An operator that cannot read the Service reads its endpoints with a permission that was granted in that namespace.
      isAllowed: namespace === from || !isWatched || (service !== undefined && allows(service, from)),
      service,
      isCordoned: (pod) => cordoned.some(({ metadata }) => metadata.name === pod),
    };
  }

  /** The informer of each watch. */
  get informers(): AnyInformer[] {
    return [this.#services, this.#slices, this.#relayPods].flatMap((each) => each.informers);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all([this.#services.stop(), this.#slices.stop(), this.#relayPods.stop()]);
  }

  #isWatched(key: string): boolean {
    return this.#namespace === '' || key.startsWith(`${this.#namespace}/`);
  }

  #followRelayPods(): void {
    if (this.#isStopped) return;
    this.#relayPods.follow(new Map([...this.#relays].flatMap((key) => this.#relayPodsOf(key))));
  }

  /**
   * The selections for the pods behind a Service of media relays: its selector, or else each pod that its endpoints
   * name.
   */
  #relayPodsOf(key: string): [key: string, selection: Selection][] {
    if (!this.#relays.has(key) || !this.#isWatched(key)) return [];
    const [namespace = ''] = key.split('/');
    const { objects, hasSynced } = this.#services.of(key);
    if (!hasSynced) return [];
    const labels = objects[0]?.spec.selector ?? {};
    if (Object.keys(labels).length > 0) return [[key, { namespace, labels }]];
    return this.#slices
      .of(key)
      .objects.flatMap(podNamesIn)
      .map((pod) => [`${key} ${pod}`, named(`${namespace}/${pod}`)]);
  }
}

/** Selects the object `namespace/name`. */
export function named(key: string): Selection {
  const [namespace = '', name = ''] = key.split('/');
  return { namespace, fields: { 'metadata.name': name } };
}

function slicesOf(service: string): Selection {
  const [namespace = '', name = ''] = service.split('/');
  return { namespace, labels: { [SERVICE_LABEL]: name } };
}

/**
 * The pods that an EndpointSlice names. Invalid names are dropped: Kubernetes does not validate them, and they would
 * make a field selector invalid.
 */
function podNamesIn({ endpoints }: EndpointSlice): string[] {
  return (endpoints ?? [])
    .map(({ targetRef }) => (targetRef?.kind === 'Pod' ? (targetRef.name ?? '') : ''))
    .filter((name) => /^[a-z0-9][a-z0-9.-]*$/.test(name));
}

/** Whether a Service allows SipClusters of another namespace to use it. */
function allows({ metadata }: KubeObject, namespace: string): boolean {
  const allowed = (metadata.annotations?.[ANNOTATIONS.allowFrom.key] ?? '').split(',');
  return allowed.some((each) => ['*', namespace].includes(each.trim()));
}
