import { orderForCall } from '../../../common/rendezvous.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Reconnections } from '../../cluster/flows/reconnections.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { evidenceOf } from '../../transactions/guessed-answers.ts';
import type { Flow } from '../../transport/flow.ts';
import { contactFlowOf, flowOf, type Binding } from './binding.ts';
import type { NatNeighbours } from './nat-neighbours.ts';
import { pingPhone, type PhonePingsParts } from './phone-pings.ts';
import type { Registrations } from './registrations.ts';

/** How long requests wait for a phone whose flow has ended, in ms. */
export const PHONE_WAIT_MS = 10_000;
/** Shortest time between two probes of one phone, in ms. */
const PAUSE_MS = 4_000;

export interface FlowProbesParts extends PhonePingsParts {
  readonly mesh: MeshView;
  readonly natNeighbours: NatNeighbours;
  readonly siteReach: SiteReach;
  readonly reconnections: Reconnections;
  readonly registrations: Registrations;
}

/**
 * Tries whether a phone over UDP whose flow has ended can be reached from this pod, or from its spare pod: a NAT or
 * firewall may let in neither. The first pod that the phone answers has its flow from then on. A phone whose connection
 * has ended is tried at its Contact, unless another account has that host and port, too.
 */
export class FlowProbes {
  readonly #parts: FlowProbesParts;
  /** Ids of the bindings that were probed a moment ago. */
  readonly #probed = new Set<string>();

  constructor(parts: FlowProbesParts) {
    this.#parts = parts;
  }

  /** Sends OPTIONS to a phone, unless it has just got them. */
  start(lost: Binding | undefined): void {
    const flow = lost?.flow.transport === 'UDP' ? lost.flow : lost && contactFlowOf(lost);
    if (!lost || !flow || this.#probed.has(lost.id)) return;
    this.#probed.add(lost.id);
    this.#parts.runtime.wheel.set(PAUSE_MS, () => this.#probed.delete(lost.id));
    if (flow === lost.flow) this.#probe(lost, flow);
    else
      this.#parts.natNeighbours.askAt(lost, flow.port, (isShared) => {
        if (!isShared) this.#probe(lost, flow);
      });
  }

  #probe(lost: Binding, flow: Flow): void {
    const { mesh, siteReach } = this.#parts;
    const spare = flow === lost.flow ? sparePodOf(lost, this.#parts) : undefined;
    const pods = [mesh.pod, spare ?? mesh.pod];
    for (const via of new Set(pods.filter((pod) => siteReach.isSameHost(lost.flow.address, lost.pod, pod))))
      pingPhone(this.#parts, { contact: lost.contact, flow: { ...flow, via } }, (_hasResponded, response) => {
        if (response && (flow === lost.flow || evidenceOf(response) !== 'denies'))
          this.#move(lost, flow, via);
      });
  }

  #move(lost: Binding, flow: Flow, pod: string): void {
    const { listeners, reconnections, registrations } = this.#parts;
    const known = registrations.get(lost.id);
    // The phone may have registered again meanwhile, or answered the other pod.
    if (known?.flow !== lost.flow || (known.pod === pod && flow === lost.flow)) return;
    const moved = { ...known, flow: { ...flow, listener: listeners.nameOf(flow.listener) }, pod };
    registrations.save(moved);
    reconnections.announce({ aor: known.aor, from: flowOf(known), to: flowOf(moved) });
  }
}

export interface SparePodOfParts {
  readonly mesh: MeshView;
  readonly siteReach: SiteReach;
}

/**
 * The pod that takes over the flow of a phone over UDP if the one that has it dies; undefined if there is no other. Every pod finds the
 * same one, before and after that death. It is near that pod if any is.
 */
export function sparePodOf(
  binding: Pick<Binding, 'flow' | 'id' | 'pod'>,
  { mesh, siteReach }: SparePodOfParts,
): string | undefined {
  const { id, pod } = binding;
  const others = [mesh.pod, ...mesh.alivePods()].filter((each) => each !== pod);
  const inOrder = orderForCall(others, id, (key) => ({ key, weight: 1 }));
  return (
    inOrder.find((each) => siteReach.isNear(each, pod)) ??
    inOrder.find((each) => siteReach.isSameHost(binding.flow.address, pod, each))
  );
}
