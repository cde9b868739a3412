import type { InformerParts } from '../kube/informer.ts';
import { EVENTS } from '../kube/kinds.ts';
import type { KubeEvent, Service } from '../kube/objects.ts';
import { isPendingLoadBalancer } from '../reconcile/status/load-balancers.ts';
import { timeOf } from '../reconcile/views/pod-view.ts';
import { SelectedWatches } from './selected-watches.ts';

/** The most characters of a warning. A provider may quote a whole response of its API. */
const MAX_LENGTH = 300;

/** What providers say about load balancers. The Events of a Service are watched only while its load balancer does not work. */
export class ServiceWarnings {
  readonly #watches: SelectedWatches<KubeEvent>;

  /** `onChange` is called with `namespace/name` of the Service. */
  constructor(parts: InformerParts, onChange: (service: string) => void) {
    this.#watches = new SelectedWatches({ ...parts, kind: EVENTS, trim: (event) => event, onChange });
  }

  /** Watches the Events of the pending load balancers among `services`, which must be all Services of all clusters. */
  follow(services: readonly Service[]): void {
    const selections = services.filter(isPendingLoadBalancer).map(({ metadata }) => {
      const { name, namespace = '', uid = '' } = metadata;
      return [
        `${namespace}/${name}`,
        { namespace, fields: { 'regarding.uid': uid, type: 'Warning' } },
      ] as const;
    });
    this.#watches.follow(new Map(selections));
  }

  /** The last warning about each of these Services that has one, by its name. */
  of(services: readonly Service[]): Record<string, string> {
    const entries = services.flatMap(({ metadata: { name, namespace = '' } }) => {
      const { objects } = this.#watches.of(`${namespace}/${name}`);
      const [last] = objects.sort((left, right) => lastSeenMs(right) - lastSeenMs(left));
      return last === undefined ? [] : [[name, `${last.reason}: ${last.note}`.slice(0, MAX_LENGTH)] as const];
    });
    return Object.fromEntries(entries);
  }

  stop(): Promise<void> {
    return this.#watches.stop();
  }
}

function lastSeenMs({ deprecatedLastTimestamp, metadata, series }: KubeEvent): number {
  return Math.max(
    ...[series?.lastObservedTime, deprecatedLastTimestamp, metadata.creationTimestamp].map(timeOf),
  );
}
