import { defined } from '../../common/defined.ts';
import { sortedBy } from '../../common/order.ts';
import { withOwnLegs } from '../../dialog/record/either-leg.ts';
import { hasStableContact } from '../../dialog/addresses/hop.ts';
import { peerOf } from '../../dialog/record/peer-of.ts';
import type { DialogRecord, Leg, LegIndex } from '../../dialog/record/record.ts';
import { publicPartOf } from '../../dialog/addresses/token.ts';
import type { Survey } from '../../policy/reach/comparison.ts';
import { isBetter } from '../../policy/reach/entry.ts';
import type { LegReach, ReachReport } from '../../schema/reports/rehome-outcome.ts';
import { BOTH_LEGS } from '../calls/call.ts';
import type { Calls } from '../calls/call-table.ts';
import type { LeavingPods } from '../cluster/leaving-pods.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import { localFlow } from '../cluster/pod-messenger.ts';
import type { ReachTable } from '../cluster/reach/reach-table.ts';
import type { NextHops } from '../routing/next-hop/next-hop.ts';
import type { OrderRefusal } from '../failover/orders/order-desk.ts';
import type { Surveys } from '../routing/paths/surveys.ts';
import { flowTo } from '../transport/flow.ts';
import { isBound, type Path } from '../transport/path.ts';
import { phoneReach, type PhoneReachParts } from './phone-reach.ts';

/** The most calls that are surveyed at a time. This limits the SIP requests that HTTP clients can cause. */
const MAX_OPEN = 4;
const MAX_PATHS = 3;

export interface ReachReportsParts extends PhoneReachParts {
  readonly calls: Calls;
  readonly leaving: LeavingPods;
  readonly mesh: MeshView;
  readonly nextHops: NextHops;
  readonly reach: ReachTable;
  readonly surveys: Surveys;
}

/** Has all pods of the site try the endpoints of one call, for a drill. */
export class ReachReports {
  readonly #parts: ReachReportsParts;
  #open = 0;

  constructor(parts: ReachReportsParts) {
    this.#parts = parts;
  }

  async of(id: string): Promise<ReachReport | OrderRefusal> {
    const { calls, mesh } = this.#parts;
    if (this.#open >= MAX_OPEN) return { status: 503, problem: 'other calls are being surveyed; try again' };
    const call = [...calls.values()].find(({ record }) => publicPartOf(record.id) === id);
    if (call?.phase.name !== 'up')
      return { status: 409, problem: 'this pod has no answered call with this id' };
    this.#open++;
    const legs = await Promise.all(BOTH_LEGS.map((leg) => this.#survey(call.record, leg))).finally(
      () => this.#open--,
    );
    return { pod: mesh.pod, firstPod: call.record.formerPods[0] ?? mesh.pod, legs };
  }

  /**
   * Has all pods of the site try the endpoint of one leg. Paths over an existing connection are left out, since a
   * connection dies with its pod. UDP paths count, since any pod can send a datagram.
   */
  async #survey(record: DialogRecord, leg: LegIndex): Promise<LegReach> {
    const { leaving, mesh, nextHops, reach, surveys } = this.#parts;
    const peer = peerOf(record.legs[leg]);
    const { target } = record.legs[leg];
    const contact = lastingContactOf(record.legs[leg]);
    // A target at which pods register may turn away every pod that has not, so an OPTIONS would tell nothing.
    if (!reach.mattersAt(target)) return defined({ peer, pods: [], contact, registeredAt: target });
    const paths = await new Promise<readonly Path[]>((resolve) => {
      nextHops.allOf(withOwnLegs(record), leg, resolve);
    });
    const flows = paths.filter((path) => path.transport === 'UDP' || !isBound(path)).slice(0, MAX_PATHS);
    const taken = await Promise.all(
      flows.map(
        (path) =>
          new Promise<Survey>((resolve) => {
            const dependency = { kind: 'peer', name: peer, flow: localFlow(path) } as const;
            surveys.take({ dependency, purpose: 'drill' }, reach.sitePods, resolve);
          }),
      ),
    );
    const opinions = taken.flatMap((survey) => [{ pod: mesh.pod, ...survey.own }, ...survey.opinions]);
    // A pod that is stopping, or has given no opinion, says nothing about the endpoint.
    const counts = (pod: string): boolean =>
      !leaving.has(pod) && (flows.length === 0 || opinions.some((each) => each.pod === pod));
    const { key = '' } = reach.rowFor(flowTo(record.legs[leg])) ?? {};
    const pods = [mesh.pod, ...reach.sitePods.filter(counts)].map((pod) => {
      const responses = opinions.filter((each) => each.pod === pod && each.state === 'reached');
      const isRefused = responses.every((own) => opinions.some((other) => isBetter(other, own)));
      // The table also knows of a server that answers every OPTIONS, and refuses the calls of a pod.
      const entry = reach.entryOf(pod, key);
      const refusal = entry?.state === 'refused' ? entry : isRefused && responses[0];
      const [best] = sortedBy(responses, ({ status }) => [status]);
      const refusedWith = refusal ? refusal.status : undefined;
      return defined<LegReach['pods'][number]>({
        pod,
        reaches: best !== undefined,
        status: best?.status,
        refusedWith,
      });
    });
    const phone = await phoneReach(this.#parts, record, leg);
    return defined({ peer, pods, contact, phone });
  }
}

function lastingContactOf(leg: Leg): string | undefined {
  return hasStableContact(leg) ? leg.stableContact || leg.listenerContact : undefined;
}
