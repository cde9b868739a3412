import type { KubeApi } from '../kube/api.ts';
import { Informer, type RelistCause } from '../kube/informer.ts';
import { ENDPOINT_SLICES } from '../kube/kinds.ts';
import type { EndpointSlice } from '../kube/objects.ts';
import type { Clock } from '../runtime/clock.ts';

/** Label of an EndpointSlice with the name of its Service. */
const SERVICE_LABEL = 'kubernetes.io/service-name';

/** Dependencies of `EndpointWatches`. */
export interface EndpointWatchesParts {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: () => number;
  /** Called with `namespace/name` of a Service when its endpoints, or the permission to read them, have changed. */
  readonly onChange: (service: string) => void;
  readonly onFailure: (plural: string, error: unknown) => void;
  /** Called after each list, with its cause and the number of changes that no watch had reported. */
  readonly onRelist: (cause: RelistCause, found: number) => void;
}

/** The endpoints of a Service. */
export interface WatchedEndpoints {
  slices: EndpointSlice[];
  hasSynced: boolean;
  /** Message of the last failure, until the next successful list. */
  failure: string | undefined;
}

interface Watch {
  informer: Informer<EndpointSlice>;
  failure: string | undefined;
}

/** Watches the EndpointSlices of selected Services only. */
export class EndpointWatches {
  readonly #parts: EndpointWatchesParts;
  readonly #watches = new Map<string, Watch>();

  constructor(parts: EndpointWatchesParts) {
    this.#parts = parts;
  }

  /** Watches these Services, given as `namespace/name`, and stops watching all others. */
  follow(services: ReadonlySet<string>): void {
    for (const [service, { informer }] of this.#watches) {
      if (services.has(service)) continue;
      this.#watches.delete(service);
      void informer.stop();
    }
    for (const service of services) if (!this.#watches.has(service)) this.#open(service);
  }

  /** The known endpoints; none for a Service that is not watched. */
  of(service: string): WatchedEndpoints {
    const watch = this.#watches.get(service);
    if (watch === undefined) return { slices: [], hasSynced: false, failure: undefined };
    const { informer, failure } = watch;
    return { slices: informer.list(), hasSynced: informer.hasSynced(), failure };
  }

  /** The oldest contact with the API server among the watched Services; undefined if there are none. */
  lastContactMs(): number | undefined {
    const heard = [...this.#watches.values()].map(({ informer }) => informer.lastContactMs());
    return heard.length === 0 ? undefined : Math.min(...heard);
  }

  async stop(): Promise<void> {
    const all = [...this.#watches.values()];
    this.#watches.clear();
    await Promise.all(all.map(({ informer }) => informer.stop()));
  }

  #open(service: string): void {
    const [namespace = '', name = ''] = service.split('/');
    const { api, clock, random, onChange, onFailure, onRelist } = this.#parts;
    const setFailure = (failure: string | undefined): void => {
      if (watch.failure === failure) return;
      watch.failure = failure;
      onChange(service);
    };
    const informer = new Informer({
      api,
      kind: ENDPOINT_SLICES,
      clock,
      random,
      selection: { namespace, labels: { [SERVICE_LABEL]: name } },
      onChange: () => {
        onChange(service);
      },
      onRelist: (cause, found) => {
        onRelist(cause, found);
        watch.failure = undefined;
        // An empty list is a change, too.
        onChange(service);
      },
      onFailure: (error) => {
        setFailure(error instanceof Error ? error.message : String(error));
        onFailure(ENDPOINT_SLICES.plural, error);
      },
    });
    const watch: Watch = { informer, failure: undefined };
    this.#watches.set(service, watch);
    informer.start();
  }
}
