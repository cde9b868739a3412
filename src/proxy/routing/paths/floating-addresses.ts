import { splitHostPort } from '../../../common/host-port.ts';
import { podNameOf } from '../../../schema/base/member-id.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { PodFacts } from '../../cluster/facts-message.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { SipConnections } from '../../transport/sockets.ts';
import type { SharedPathFacts } from './shared-path-facts.ts';

/** keepalived counts as running for this long after it has asked whether the pod is ready, in ms. */
const CHECKED_MS = 10_000;

/** What the pods of one site say about a floating address. */
export interface Holding {
  readonly address: string;
  /** The names of the pods whose machines have the address. */
  readonly holders: string[];
  /** Whether keepalived checks each running pod, by its name: `recent`, `none`, or '' if the pod does not say. */
  readonly checks: ReadonlyMap<string, string>;
  /** Whether every pod has said if it has the address. A pod that is down has not. */
  readonly isComplete: boolean;
  /** Whether this pod has ever seen a holder. Until then, the address may be that of a load balancer in the same subnet. */
  readonly wasHeld: boolean;
}

export interface FloatingAddressesParts {
  readonly connections: SipConnections;
  readonly live: LiveConfig;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly siteReach: SiteReach;
  readonly sharedFacts: SharedPathFacts;
}

/** Knows which machines have each `contact` that keepalived moves. */
export class FloatingAddresses {
  readonly #parts: FloatingAddressesParts;
  readonly #everHeld = new Set<string>();
  #checkedMs = -Infinity;

  constructor(parts: FloatingAddressesParts) {
    this.#parts = parts;
  }

  /** A program on this machine has asked whether the pod is ready, as keepalived does every second. */
  noteCheck(): void {
    this.#checkedMs = this.#parts.monotonicMs();
  }

  /** What this pod tells the others. */
  get own(): PodFacts['floating'] {
    const { connections, live, monotonicMs } = this.#parts;
    const check = monotonicMs() - this.#checkedMs < CHECKED_MS ? 'recent' : 'none';
    const hosts = live.current.listeners.flatMap(({ contact = '' }) => splitHostPort(contact)?.host ?? []);
    return [...new Set(hosts)].flatMap((address) => {
      const isHere = connections.holdsFloating?.(address);
      return isHere === undefined ? [] : { address, isHere, check };
    });
  }

  /** Compares the reports of all pods. */
  look(): Holding[] {
    const { live, mesh, siteReach, sharedFacts } = this.#parts;
    const { own } = this;
    if (own.length === 0) return [];
    // The last report that came over a stuck stream is out of date.
    const others = sharedFacts.others.filter(({ pod }) => siteReach.isNear(pod) && !mesh.isStuck(pod));
    const all = [{ pod: mesh.pod, floating: own }, ...others];
    const { roster, site } = live.current;
    const expected = roster.members.filter((member) => member.role === 'proxy' && member.site === site);
    return own.map(({ address }) => {
      const reports = all.flatMap(({ floating, pod }) =>
        floating.filter((each) => each.address === address).map((each) => ({ ...each, pod })),
      );
      const holders = reports.flatMap(({ isHere, pod }) => (isHere ? podNameOf(pod) : [])).sort();
      if (holders.length > 0) this.#everHeld.add(address);
      const isComplete = reports.length >= expected.length;
      const checks = new Map(reports.map(({ check, pod }) => [podNameOf(pod), check]));
      return { address, holders, checks, isComplete, wasHeld: this.#everHeld.has(address) };
    });
  }
}
