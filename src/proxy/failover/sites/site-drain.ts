import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { parseSiteCordon, type SiteCordon } from '../../../schema/reports/orders.ts';
import type { SiteDrainStatus } from '../../../schema/reports/pod-report.ts';
import { NO_SITE } from '../../../policy/sites/view.ts';
import type { Sites } from '../../base/sites.ts';
import type { Call } from '../../calls/call.ts';
import type { SiteNeed } from '../../../policy/sites/site-status.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ShardTable } from '../../cluster/placement.ts';
import type { Orders } from '../handover/orders.ts';
import type { SiteStatuses } from './site-statuses.ts';

/** What still needs a site. */
type Remainder = Pick<SiteDrainStatus, 'shards' | 'calls' | 'callsThroughPods'>;

export interface SiteDrainParts {
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly orders: Orders;
  readonly shards: ShardTable;
  readonly sites: Sites;
  readonly siteStatuses: SiteStatuses;
}

/** Whether the site of this pod is drained, and to which one (protocol §11). */
export class SiteDrain {
  readonly #parts: SiteDrainParts;
  #request: SiteCordon | undefined;
  #to = '';
  #isDrained = false;
  /** Whether nothing needed the drained site at the last decision. */
  #wasEmpty = false;

  constructor(parts: SiteDrainParts) {
    this.#parts = parts;
  }

  /** What an order or the config asks for; undefined if they ask for no drain. */
  get request(): SiteCordon | undefined {
    return this.#request;
  }

  /** The site that gets the calls; '' if none does. */
  get to(): string {
    return this.#to;
  }

  /** False if no drain is asked for, or if the site has to stay in service. */
  get isDrained(): boolean {
    return this.#isDrained;
  }

  get status(): SiteDrainStatus | undefined {
    if (this.#request === undefined) return undefined;
    const problem = this.#problem(this.#request);
    return { to: this.#to, ...(problem !== undefined && { problem }), ...this.remainder() };
  }

  /** Reads the orders and the config. */
  readRequest(): void {
    const { config, orders, sites } = this.#parts;
    const text = orders.valueOf('cordonSite', sites.own);
    const order = text === undefined ? undefined : parseSiteCordon(text);
    const to = config.sites?.drainTo ?? sites.own;
    if (order?.ok) this.#request = order.value;
    else this.#request = to === sites.own ? undefined : { reason: 'sites.drainTo is set', to };
  }

  decide(): void {
    const { mesh, shards, sites } = this.#parts;
    const request = this.#request;
    const isValid = request !== undefined && sites.all.includes(request.to ?? sites.own);
    const isHere = (pod = ''): boolean => mesh.isUp(pod) && sites.isLocal(pod);
    this.#to = isValid ? (this.receiverOf(sites.own, request.to) ?? '') : '';
    // A site without shards stays drained even if no site takes its calls: its pods could only refuse new ones.
    this.#isDrained =
      isValid && (this.#to !== '' || !shards.all.some((shard) => isHere(mesh.ownerOf(shard)?.pod)));
    const left = this.#isDrained ? this.remainder() : undefined;
    this.#wasEmpty = left?.shards === 0 && left.calls === 0;
  }

  /** The site that would get the calls of `from`: the named one if it can. */
  receiverOf(from: string, named: string | undefined): string | undefined {
    const { all } = this.#parts.sites;
    const candidates = named === undefined ? all : [named, ...all];
    return candidates.find((site) => site !== from && this.receivers(site).length > 0);
  }

  /** The pods of a site that take the shards of a drained one. */
  receivers(site: string): string[] {
    const { siteStatuses } = this.#parts;
    return siteStatuses.trusted(site).filter((pod) => siteStatuses.of(pod)?.isAskedToDrain === false);
  }

  /**
   * Counts the shards and calls that still need this site. A shard that has left counts until its new owner has
   * reported its calls, unless the site was empty before the shard moved.
   */
  remainder(): Remainder {
    const { mesh, shards, sites, siteStatuses } = this.#parts;
    const owners = shards.all.map((shard) => mesh.ownerOf(shard)?.pod);
    const total = { shards: 0, calls: 0, callsThroughPods: 0 };
    for (const pod of [mesh.pod, ...mesh.alivePods()]) {
      const status = siteStatuses.of(pod);
      const counted = sites.isLocal(pod) ? 0 : (status?.shards ?? 0);
      if (sites.isLocal(pod) || !this.#wasEmpty)
        total.shards += Math.max(0, owners.filter((owner) => owner === pod).length - counted);
      const need = status?.needs.find(({ site }) => site === sites.own);
      total.calls += need?.calls ?? 0;
      total.callsThroughPods += need?.callsThroughPods ?? 0;
    }
    return total;
  }

  #problem({ to }: SiteCordon): string | undefined {
    const { mesh, sites, siteStatuses } = this.#parts;
    if (to === undefined) return this.#to === '' ? 'no other site takes calls' : undefined;
    if (to === this.#to) return undefined;
    if (!sites.all.includes(to)) return `there is no site ${to}`;
    const pods = mesh.alivePods().filter((pod) => sites.siteOf(pod) === to);
    if (pods.length === 0) return `no proxy of ${to} is heard`;
    if (pods.some((pod) => siteStatuses.of(pod)?.isAskedToDrain)) return `${to} is to be drained, too`;
    return `no proxy of ${to} has been ready for long enough`;
  }
}

/** How many of a pod's calls need each site. All calls need the pod's own site. */
export function countSiteNeeds(calls: Iterable<Call>, sites: Sites): SiteNeed[] {
  const own = { site: sites.own, calls: 0, callsThroughPods: 0 };
  const needs = new Map([[own.site, own]]);
  for (const call of calls) {
    if (call.phase.name === 'relayed' || call.record.state === 'ended' || call.record.subscription) continue;
    own.calls++;
    own.callsThroughPods++;
    if (isAllHere(call, sites)) continue;
    for (const [site, needsPods] of otherSitesOf(call, sites)) {
      const need = needs.get(site) ?? { site, calls: 0, callsThroughPods: 0 };
      needs.set(site, need);
      need.calls++;
      if (needsPods) need.callsThroughPods++;
    }
  }
  return [...needs.values()];
}

/** Whether a call needs no other site. This is a cheap test that is true for most calls. */
function isAllHere({ record: { legs, media } }: Call, sites: Sites): boolean {
  const isHere = (site = ''): boolean => site === '' || site === sites.own;
  return (
    isHere(media?.site) &&
    legs.every((leg) => isHere(leg.site) && sites.isLocal(leg.home.pod) && sites.isLocal(leg.connectedTo))
  );
}

/** The other sites that a call needs, and whether it needs their pods. */
function otherSitesOf({ record: { legs, media }, servers }: Call, sites: Sites): Map<string, boolean> {
  const found = new Map<string, boolean>();
  const note = (site: string, needsPods: boolean): void => {
    if (site !== NO_SITE && site !== sites.own) found.set(site, needsPods || found.get(site) === true);
  };
  if (media?.site !== undefined) note(media.site, !sites.reaches(media.site, media.relay.address));
  for (const [leg, { connectedTo, gateway, home, peer, server, site }] of legs.entries()) {
    if (!sites.reaches(site, peer.address)) note(site, true);
    // An address that all sites reach may be anywhere, unless the config says otherwise.
    else if (server !== undefined) note(servers[leg]?.site ?? site, false);
    for (const pod of [home.pod, connectedTo, gateway]) note(sites.siteOf(pod), true);
  }
  return found;
}
