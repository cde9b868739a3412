import { mayLeave, type Departure, type OtherPod, type Wait } from '../../../policy/leaving/may-leave.ts';
import type { Sites } from '../../base/sites.ts';
import type { LeavingPods } from '../../cluster/leaving-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ServiceStates } from '../../cluster/service-states.ts';
import type { TargetRegistrations } from '../../routing/trunk-registration/target-registrations.ts';
import type { ScarceTargets } from '../handover/scarce-targets.ts';
import type { Orders } from '../handover/orders.ts';
import type { PodStatuses } from '../rebalance/pod-statuses.ts';
import type { SiteStatuses } from '../sites/site-statuses.ts';

export interface OwnDepartureParts {
  readonly leaving: LeavingPods;
  readonly mesh: MeshView;
  readonly orders: Orders;
  readonly scarceTargets: ScarceTargets;
  readonly sites: Sites;
  readonly siteStatuses: SiteStatuses;
  readonly serviceStates: ServiceStates;
  readonly statuses: PodStatuses;
  readonly targetRegistrations: TargetRegistrations;
}

/**
 * Gathers the facts from which `mayLeave` judges whether this pod may leave, if it has no operator. Calls that have to
 * stay are not among these facts: the brake reports them.
 */
export class OwnDeparture {
  /** Why the cordon of this pod has not begun or cannot end; undefined if nothing keeps the pod, or if there is no cordon. */
  cordonWait: Wait | undefined;
  /** Whether this pod accepts calls; a witness never does. */
  isReady: () => boolean = () => false;
  readonly #parts: OwnDepartureParts;

  constructor(parts: OwnDepartureParts) {
    this.#parts = parts;
  }

  ask(departure: Extract<Departure, 'cordon' | 'restart'>, isForced: boolean, isAside = false): Wait | 'yes' {
    const { mesh, scarceTargets, sites, siteStatuses, targetRegistrations } = this.#parts;
    const others = mesh
      .alivePods()
      .filter((pod) => sites.isLocal(pod))
      .map((name): OtherPod => ({ name, state: this.#stateOf(name) }));
    return mayLeave({
      departure,
      isForced,
      state: isAside ? 'aside' : this.#ownState(),
      scarceTargets: isAside ? [] : scarceTargets.list,
      registrations: targetRegistrations.reports,
      others,
      // Only `rehome restart` knows which pods there should be, and waits for them.
      replicas: 1,
      quorum: this.#isNeededVoter() ? 'needsPod' : undefined,
      hasOtherSite: siteStatuses.takers().some((pod) => !sites.isLocal(pod)),
    });
  }

  #ownState(): 'serving' | 'unready' {
    return this.isReady() ? 'serving' : 'unready';
  }

  #stateOf(pod: string): OtherPod['state'] {
    const { leaving, orders, serviceStates, statuses } = this.#parts;
    if (leaving.has(pod)) return 'leaving';
    if (orders.valueOf('cordon', pod) !== undefined || serviceStates.of(pod) === 'out') return 'aside';
    return statuses.isUnready(pod) ? 'unready' : 'serving';
  }

  #isNeededVoter(): boolean {
    const { leaving, mesh } = this.#parts;
    const { members, roster, voter } = mesh.report();
    const staying = members.filter((each) => each.alive && each.voter && !leaving.has(each.pod));
    return voter && staying.length < roster.majority;
  }
}
