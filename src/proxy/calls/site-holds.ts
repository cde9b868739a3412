import { otherLeg, type DialogRecord, type Leg, type LegIndex } from '../../dialog/record.ts';
import type { RehomeJob } from '../../rehoming/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MediaLayer } from '../media/layer.ts';
import type { CallTable } from './call-table.ts';
import type { Call } from './call.ts';

/** Dependencies of `SiteHolds`. */
export interface SiteHoldParts extends MediaLayer {
  readonly calls: CallTable;
}

/** Decides which endpoints are left alone, because a site that is only cut off may still carry their call (protocol §11). */
export class SiteHolds {
  readonly #runtime: Runtime;
  readonly #parts: SiteHoldParts;
  /** The calls of which neither endpoint gets anything. */
  readonly #calls = new Set<Call>();

  constructor(runtime: Runtime, parts: SiteHoldParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Whether neither endpoint of a call gets anything. */
  has(call: Call): boolean {
    return this.#calls.has(call);
  }

  /** Whether the outage of a site explains why an endpoint of a call is silent. That must not end the call. */
  isInDoubt({ legs }: DialogRecord): boolean {
    const { outages, sites } = this.#parts;
    if (!sites.exist) return false;
    const involved = legs.flatMap(({ gateway, home, site }) => [
      site,
      sites.siteOf(gateway),
      sites.siteOf(home.pod),
    ]);
    return involved.some((site) => outages.has(site) && !outages.isGivenUp(site));
  }

  /** Whether an endpoint has been out of reach for so long that its site counts as dead. */
  isGivenUp({ legs }: DialogRecord): boolean {
    const { outages, sites } = this.#parts;
    const isLost = (leg: Leg): boolean =>
      this.#isUnreachable(leg)
        ? outages.isGivenUp(leg.site)
        : !this.#hasResponded(leg) && outages.isGivenUp(sites.siteOf(leg.home.pod));
    return outages.exist && legs.some(isLost);
  }

  /** Whether an endpoint is in a silent site, and has not responded to this pod. */
  isAway(leg: Leg): boolean {
    return this.#isUnreachable(leg) || (this.#parts.outages.isSilent(leg.site) && !this.#hasResponded(leg));
  }

  /** Marks the legs of a job that are left alone now; returns whether that has changed. */
  review(call: Call, job: RehomeJob): boolean {
    if (!this.#parts.sites.exist || job.state !== 'active') return false;
    let hasChanged = false;
    for (const progress of job.legs) {
      // The caller gets one re-INVITE, for both its new server and this pod.
      const awaitsServer =
        progress.leg === 0 &&
        progress.isLeftAlone &&
        call.slot.current?.kind === 'replacement' &&
        !progress.reoffer;
      const isLeftAlone = awaitsServer || this.#leavesAlone(job.record, progress.leg);
      hasChanged ||= isLeftAlone !== progress.isLeftAlone;
      progress.isLeftAlone = isLeftAlone;
    }
    this.#note(call, job.legs[0].isLeftAlone && job.legs[1].isLeftAlone);
    return hasChanged;
  }

  /** The call is not re-homed any more. */
  forget(call: Call): void {
    this.#note(call, false);
  }

  #leavesAlone({ legs }: DialogRecord, index: LegIndex): boolean {
    const { outages, sites } = this.#parts;
    const [leg, other] = [legs[index], legs[otherLeg(index)]];
    if (this.#isUnreachable(leg)) return true;
    const carrier = sites.siteOf(leg.home.pod);
    if (!outages.has(carrier)) return false;
    // The pod that has carried the call may not have reported it yet.
    if (!outages.isSilent(carrier)) return leg.site === carrier || other.site === carrier;
    return this.#isUnreachable(other) || (this.isAway(other) && (index === 0 || !this.isAway(leg)));
  }

  #isUnreachable({ peer, site }: Leg): boolean {
    const { outages, sites } = this.#parts;
    return outages.isSilent(site) && !sites.reaches(site, peer.address);
  }

  #hasResponded({ home, rehomeResult }: Leg): boolean {
    return home.pod === this.#parts.mesh.pod || rehomeResult.state === 'refused';
  }

  /** Such a call is probably dead, and must not keep new ones from a route or target with a limit. */
  #note(call: Call, isLeftAlone: boolean): void {
    if (isLeftAlone === this.#calls.has(call)) return;
    if (isLeftAlone) this.#calls.add(call);
    else this.#calls.delete(call);
    this.#parts.calls.exempt(call, isLeftAlone);
    this.#runtime.metrics.callsLeftAlone.set(this.#calls.size);
    if (isLeftAlone)
      this.#runtime.decisions.aboutCall(
        call.record,
        'takeover',
        'leaves the endpoints alone: a silent site may still carry the call',
      );
  }
}
