import { fnv1a } from '../../../common/fnv.ts';
import { sortedBy } from '../../../common/order.ts';
import type { Leg } from '../../../dialog/record/record.ts';
import { flowTo, type Flow } from '../../transport/flow.ts';
import { isBound } from '../../transport/path.ts';
import type { LeavingPods } from '../leaving-pods.ts';
import type { MeshView } from '../mesh-view.ts';
import type { ReachRow, ReachTable } from './reach-table.ts';
import type { ServiceStates } from '../service-states.ts';

/** After one call has retried a silent path, no other call does for this long, in ms. */
const RETRY_MS = 32_000;
/** The time after a verdict by which a pod has decided whether it steps back, in ms. */
const DECIDED_MS = 1_500;

export interface LocalGatewaysParts {
  readonly leaving: Pick<LeavingPods, 'has'>;
  readonly mesh: Pick<MeshView, 'isAlive' | 'isStuck' | 'pod'>;
  readonly monotonicMs: () => number;
  readonly reach: ReachTable;
  readonly serviceStates: ServiceStates;
}

/** The part of `GatewayPods` that chooses the pod of this site through which a server is reached while the path to it is broken (protocol §12). */
export class LocalGateways {
  readonly #parts: LocalGatewaysParts;

  constructor(parts: LocalGatewaysParts) {
    this.#parts = parts;
  }

  /** The flow of a request, through a gateway if it needs one. A flow that the peer has opened stays as it is. */
  route(flow: Flow, leg?: Leg): Flow {
    const { mesh, reach } = this.#parts;
    if (reach.judged.size === 0 || flow.way === 'direct' || isBound(flow)) return flow;
    const isChosen = flow.via !== undefined && (flow.way === undefined || mesh.isAlive(flow.via));
    return isChosen ? flow : this.#around(flow, leg);
  }

  /**
   * Routes a flow through a gateway if its path is broken. An endpoint that still reaches this pod keeps this pod's
   * Contact.
   */
  #around(flow: Flow, leg: Leg | undefined): Flow {
    const { mesh, reach } = this.#parts;
    const row = reach.rowFor(flow);
    const via = this.#choose(row, leg);
    if (!row || via === undefined) return flow;
    return { ...flow, via, way: isCut(row) && leg?.gateway !== mesh.pod ? 'detour' : 'transit' };
  }

  /**
   * Like `route`, for the INVITE of a new call. If only calls have shown the fault, no OPTIONS can show its repair, so
   * now and then a call retries the direct path.
   */
  routeNewCall(flow: Flow): Flow {
    const { monotonicMs, reach } = this.#parts;
    const verdict = reach.listedAt(flow)?.verdict;
    if (verdict?.by !== 'calls' || monotonicMs() < verdict.retryAtMs) return this.route(flow);
    if (verdict.state === 'silent') verdict.retryAtMs = monotonicMs() + RETRY_MS;
    return { ...flow, way: 'direct' };
  }

  /** The pod through which a response goes as well, because a datagram of this pod may not arrive. */
  forResponse({ address, port, transport }: Flow): string | undefined {
    if (transport !== 'UDP') return undefined;
    const rows = this.#parts.reach.rowsAt(address);
    return this.#choose(rows.find((row) => isCut(row) && row.dependency.flow?.port === port));
  }

  /** Whether the host at the far end of a flow may not reach this pod, and has to get the Contact of the pod with the socket. */
  isMissed(flow: Flow): boolean {
    const { reach } = this.#parts;
    if (flow.way !== undefined) return flow.way === 'detour';
    if (reach.judged.size === 0) return false;
    return [reach.rowFor(flow), ...reach.rowsAt(flow.address)].some((row) => row && isCut(row));
  }

  /** Whether a socket of this pod is of no use for a flow. A connection over a broken path looks open for minutes. */
  isCut(flow: Flow): boolean {
    const { reach } = this.#parts;
    if (reach.judged.size === 0) return false;
    const listed = flow.transport === 'UDP' ? undefined : reach.listedAt(flow);
    if (listed) return reach.isBroken(listed);
    // A server that never took this pod's requests may still have opened this flow itself.
    const row = reach.rowFor(flow);
    return row !== undefined && row.hasWorked && isCut(row) && reach.isBroken(row);
  }

  /** Whether the server at the far end of a flow refuses the pod that has its socket. */
  isRefused(flow: Flow): boolean {
    const { mesh, reach } = this.#parts;
    const { via = mesh.pod } = flow;
    const row = via === mesh.pod && reach.judged.size === 0 ? undefined : reach.rowFor(flow);
    return row !== undefined && reach.entryOf(via, row.key)?.state === 'refused';
  }

  /** Whether the endpoint of a leg sends to a pod that it does not reach or that leaves, and there is a better one. */
  needsAnother(leg: Leg): boolean {
    const { leaving, mesh, reach } = this.#parts;
    const { gateway } = leg;
    if (gateway === mesh.pod || leg.target === '' || hasSharedContact(leg)) return false;
    const row = reach.rowFor(flowTo(leg));
    if (gateway === '') return this.#needsFirst(row);
    const isUsable = mesh.isAlive(gateway) && !leaving.has(gateway) && !this.#misses(gateway, row);
    return !isUsable && this.#hasOtherWay(leg, row);
  }

  /** Whether a leg without a gateway needs one now. Not if this pod steps back: its successors then send the re-INVITEs. */
  #needsFirst(row: ReachRow | undefined): boolean {
    const { monotonicMs, reach, serviceStates } = this.#parts;
    if (!row || !isCut(row) || serviceStates.reason !== undefined) return false;
    return monotonicMs() - row.entry.sinceMs >= DECIDED_MS && reach.isBroken(row);
  }

  #misses(pod: string, row: ReachRow | undefined): boolean {
    return row !== undefined && this.#parts.reach.missesAll(pod, [row.key]);
  }

  #hasOtherWay(leg: Leg, row: ReachRow | undefined): boolean {
    return (
      !row?.verdict ||
      !this.#parts.reach.matters(row) ||
      (this.#choose(row, leg) ?? leg.gateway) !== leg.gateway
    );
  }

  /**
   * Chooses the gateway for a broken path. A leg keeps its gateway if it can. Otherwise all requests to one server take
   * the same pod, so a retransmission or a CANCEL follows its request.
   */
  #choose(row: ReachRow | undefined, leg?: Leg): string | undefined {
    const { leaving, mesh, reach } = this.#parts;
    if (!row || !reach.isBroken(row)) return undefined;
    const pods = reach.betterPods(row).filter((pod) => !mesh.isStuck(pod));
    return sortedBy(pods, (pod) => [leaving.has(pod), pod !== leg?.gateway, fnv1a(`${pod} ${row.key}`)])[0];
  }
}

/** Whether the endpoint of a leg gets the same Contact from every pod of a site. */
export function hasSharedContact({ listenerContact, stableContact }: Leg): boolean {
  return listenerContact !== '' || stableContact !== '';
}

/** Whether nothing gets through. A server that refuses this pod, or misses only its large requests, can still send to it. */
function isCut({ last, verdict }: ReachRow): boolean {
  return verdict?.state === 'silent' && last.state !== 'reached';
}
