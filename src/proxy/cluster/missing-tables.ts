import { lacksTable } from '../../schema/routing/number-settings.ts';
import type { RouteConfig } from '../../schema/config/proxy-config.ts';
import { BoundedMap } from '../../common/bounded-map.ts';
import { AnnouncedValue, type AnnouncementParts } from './announced-value.ts';

/** How long a new pod counts as lacking tables, in ms: it may have its replicas before its first announcement arrives. */
const NEW_POD_MS = 1_000;

/** The pods that cannot route new calls yet, because they wait for a number table. */
export class MissingTables {
  readonly #areMissing: AnnouncedValue<'tables', boolean>;
  readonly #newPods: BoundedMap<string, true>;
  #areUsed = false;
  #areMissingHere = false;

  constructor(parts: AnnouncementParts) {
    this.#newPods = new BoundedMap({ age: { ms: NEW_POD_MS, nowMs: parts.runtime.monotonicMs } });
    this.#areMissing = new AnnouncedValue(parts, 'tables', {
      own: () => ({ kind: 'tables', areMissing: this.#areMissingHere }),
      read: ({ areMissing }) => areMissing,
      isBlank: ({ areMissing }) => !areMissing,
      repeatMs: NEW_POD_MS / 2,
    });
    parts.mesh.onAlive((pod) => {
      if (this.#areUsed) this.#newPods.set(pod, true);
    });
  }

  /** Checks whether the routes now in force lack a table, and tells the other pods. */
  follow(routes: readonly RouteConfig[]): void {
    this.#areUsed = routes.some(({ numbers }) => numbers !== undefined);
    this.#areMissingHere = routes.some(lacksTable);
    this.#areMissing.update();
  }

  /** Whether another pod waits for a number table. */
  at(pod: string): boolean {
    return this.#areMissing.of(pod) ?? this.#newPods.has(pod);
  }

  /** Whether another pod would refuse calls that this one can route. */
  isBehind(pod: string): boolean {
    return !this.#areMissingHere && this.at(pod);
  }
}
