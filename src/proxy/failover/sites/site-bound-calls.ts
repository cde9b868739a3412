import type { DialogRecord } from '../../../dialog/record/record.ts';
import { bindingOf, boundSites } from '../../../dialog/record/site-binding.ts';
import { NO_SITE } from '../../../policy/sites/view.ts';
import type { Sites } from '../../base/sites.ts';
import type { Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { CallMoves } from '../call-moves/call-moves.ts';
import type { SiteStatuses } from './site-statuses.ts';

/** The most calls that begin to move in one round. */
const MOVES_PER_ROUND = 250;

export interface SiteBoundCallsParts {
  readonly callMoves: CallMoves;
  readonly calls: Calls;
  readonly mesh: MeshView;
  readonly sites: Sites;
  readonly siteStatuses: SiteStatuses;
}

/** Moves each call that only one site can reach into a shard of that site (protocol §11). */
export class SiteBoundCalls {
  readonly #parts: SiteBoundCallsParts;
  /** The calls that could not move, because the site that they are bound to has no shard left for them. */
  readonly #failed = new WeakSet<Call>();

  constructor(parts: SiteBoundCallsParts) {
    this.#parts = parts;
  }

  /**
   * Begins the next moves. A call that is bound to this site moves only if its shard is among the `returning` ones.
   * Returns the returning shards that still have such calls.
   */
  moveAway(returning: ReadonlySet<string>): Set<string> {
    const { callMoves, calls, sites } = this.#parts;
    const staying = new Set<string>();
    const podsOf = this.#podsBySite();
    let left = MOVES_PER_ROUND;
    for (const call of [...calls.values()].filter((each) => this.#isMisplaced(each))) {
      const { shard } = call.record;
      const site = this.#siteOf(call.record) ?? '';
      if (site === sites.own && !returning.has(shard)) continue;
      if (left === 0 && (site !== sites.own || staying.has(shard))) continue;
      const pod = this.#receiver(call, site, podsOf(site));
      if (pod === undefined) continue;
      if (site === sites.own) staying.add(shard);
      if (left === 0 || !callMoves.mayMove(call, pod)) continue;
      left--;
      callMoves.move(call, pod, (result) => {
        if (result === 'failed') this.#failed.add(call);
      });
    }
    return staying;
  }

  /** The pods that may get calls in each site. */
  #podsBySite(): (site: string) => readonly string[] {
    const { mesh, sites, siteStatuses } = this.#parts;
    const pods = new Map(sites.all.map((site) => [site, siteStatuses.steady(site)]));
    // This pod first: the endpoints send to it already.
    pods.set(sites.own, [mesh.pod, ...siteStatuses.trusted(sites.own)]);
    return (site) => pods.get(site) ?? [];
  }

  #receiver(call: Call, site: string, pods: readonly string[]): string | undefined {
    const { callMoves, mesh, sites } = this.#parts;
    if (site === sites.own && callMoves.homePodFor(call, [mesh.pod]) !== undefined) return mesh.pod;
    return callMoves.homePodFor(call, pods);
  }

  #isMisplaced(call: Call): boolean {
    const { mesh, sites } = this.#parts;
    const { phase, record } = call;
    if (phase.name === 'relayed' || record.subscription) return false;
    const home = sites.homeOf(record.shard);
    const isElsewhere = (site = ''): boolean => site !== '' && site !== home;
    const [caller, callee] = record.legs;
    if (!isElsewhere(caller.site) && !isElsewhere(callee.site) && !isElsewhere(record.media?.site))
      return false;
    return isElsewhere(this.#siteOf(record)) && mesh.owns(record.shard) && !this.#failed.has(call);
  }

  /**
   * The only site that reaches a call; undefined if all sites do, or none. A private relay binds a call only to the
   * site in which it is already, since other sites can command the relay through a pod.
   */
  #siteOf(record: DialogRecord): string | undefined {
    const { sites } = this.#parts;
    const [site, other] = boundSites(record, sites);
    if (site !== undefined) return other === undefined ? site : undefined;
    return bindingOf(record, NO_SITE, sites)?.site === sites.own ? sites.own : undefined;
  }
}
