import { isIP } from 'node:net';
import { shownUrl } from '../../../schema/config/proxy-config.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { reachKey, type ReachRow, type ReachTable } from '../../cluster/reach/reach-table.ts';
import type { MediaRelays } from '../../media/relays.ts';
import type { Route } from '../routes/routes.ts';
import type { Flow } from '../../transport/flow.ts';

export interface NewCallNeedsParts {
  readonly mesh: MeshView;
  readonly reach: ReachTable;
  readonly relays: MediaRelays;
}

/** Says which pods reach what a new call needs. */
export class NewCallNeeds {
  readonly #parts: NewCallNeedsParts;

  constructor(parts: NewCallNeedsParts) {
    this.#parts = parts;
  }

  /**
   * The pods that should take a new call instead. Empty if it should stay here, perhaps to reach its server through a
   * gateway.
   */
  betterPods(route: Route, from: Flow): string[] {
    const { mesh, reach } = this.#parts;
    if (reach.judged.size === 0) return [];
    const essentials = this.#essentialsOf(route);
    const missed = essentials.filter((keys) => reach.missesAll(mesh.pod, keys));
    const able = reach.sitePods.filter((pod) => !essentials.some((keys) => reach.missesAll(pod, keys)));
    if (missed.length > 0) return able.filter((pod) => missed.every((keys) => this.#doesBetter(pod, keys)));
    const servers = reach.keysOfTarget(route.target);
    if (from.via !== undefined || !reach.missesAll(mesh.pod, servers)) return [];
    // The other pod must reach the calling trunk, too: only the pod that the trunk has called is sure to be reachable
    // for it.
    const senders = reach.rowsAt(from.address);
    const reachesSender = (pod: string): boolean =>
      senders.length === 0 || senders.some(({ key }) => reach.entryOf(pod, key)?.state === 'reached');
    return able.filter((pod) => this.#doesBetter(pod, servers) && reachesSender(pod));
  }

  /** Whether another pod reaches all that a new call needs, and its caller, as far as is known. */
  areMetAt(pod: string, route: Route, from: Flow): boolean {
    const { reach } = this.#parts;
    const senders = reach.rowsAt(from.address).map(({ key }) => key);
    const needs = [...this.#essentialsOf(route), reach.keysOfTarget(route.target), senders];
    return !needs.some((keys) => reach.missesAll(pod, keys));
  }

  /**
   * The row keys of what a pod has to reach without a gateway: hook, relays and DNS names. The call needs one of each
   * list.
   */
  #essentialsOf({ addresses, media, origin }: Route): string[][] {
    const { hook } = origin.config;
    const relays = this.#parts.relays.reports.filter(({ target }) => target === media);
    const names = addresses.filter(({ address }) => isIP(address) === 0);
    return [
      hook ? [reachKey({ kind: 'hook', name: shownUrl(hook.url) })] : [],
      relays.map(({ address }) => reachKey({ kind: 'relay', name: address })),
      ...names.map(({ address }) => [reachKey({ kind: 'name', name: address })]),
    ];
  }

  /**
   * Whether surveys show that a pod does better for any of these rows. After a verdict by calls, new calls stay to
   * retry the path.
   */
  #doesBetter(pod: string, keys: readonly string[]): boolean {
    const { reach } = this.#parts;
    const isBetter = (row: ReachRow | undefined): boolean =>
      row?.verdict?.by === 'surveys' && reach.matters(row) && reach.betterPods(row).includes(pod);
    return keys.some((key) => isBetter(reach.get(key)));
  }
}
