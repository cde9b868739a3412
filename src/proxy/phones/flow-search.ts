import { isSameDestination } from '../../sip/index.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Peers } from '../cluster/peers.ts';
import type { Reconnections } from '../cluster/reconnections.ts';
import type { Flow } from '../transport/flow.ts';
import { flowOf, hasFlow, type Binding } from './binding.ts';
import type { FlowProbes } from './flow-probes.ts';
import { instanceOf } from './registered-contact.ts';
import type { Registrations } from './registrations.ts';

/** What a call knows of an endpoint that may be a registered phone. */
export interface SoughtPhone {
  readonly aor: string;
  readonly contact: string;
  readonly flow: Flow;
}

export interface FlowSearchParts {
  readonly flowProbes: FlowProbes;
  readonly mesh: MeshView;
  readonly peers: Peers;
  readonly reconnections: Reconnections;
  readonly registrations: Registrations;
}

/** Finds a living flow to the phone of a call. The owner of its binding announces that flow to all pods, as it does after a REGISTER. */
export class FlowSearch {
  readonly #parts: FlowSearchParts;

  constructor(parts: FlowSearchParts) {
    this.#parts = parts;
  }

  /** Asks all pods, because only the route of the phone's REGISTER tells which shard has its binding. */
  ask(sought: SoughtPhone): void {
    const { mesh, peers } = this.#parts;
    for (const pod of mesh.alivePods())
      if (!peers.isOutdated(pod)) peers.send(pod, { kind: 'findPhone', ...sought });
    this.answer(mesh.pod, sought);
  }

  /** The pod `asker` looks for a phone. Does nothing unless this pod has its binding. */
  answer(asker: string, sought: SoughtPhone): void {
    const { flowProbes, mesh, reconnections, registrations } = this.#parts;
    const { aor, flow } = sought;
    // A phone that has restarted may have left a binding with the same address.
    const bindings = registrations.ofAor(aor).sort((one, other) => other.untilMs - one.untilMs);
    const found =
      bindings.find((each) => isAt(each, flow)) ??
      bindings.find((each) => hasOtherPort(each, sought) && each.pod !== (flow.via ?? asker));
    if (!found) return;
    const flows = [found, ...bindings.filter((each) => isOtherFlowOf(found, each))];
    const living = flows.find(({ pod }) => mesh.isUp(pod));
    if (!living) flowProbes.start(found);
    else if (!hasFlow(living, flow)) reconnections.announce({ aor, from: flow, to: flowOf(living) });
  }
}

function isAt({ flow }: Binding, { address, port, transport }: Flow): boolean {
  return flow.address === address && flow.port === port && flow.transport === transport;
}

/** A phone has another port towards each pod if it connects to them, or its NAT is symmetric. */
function hasOtherPort(binding: Binding, { contact, flow }: SoughtPhone): boolean {
  return isAt(binding, { ...flow, port: binding.flow.port }) && isSameDestination(binding.contact, contact);
}

/** RFC 5626 §3.2: a phone may keep flows to several pods. A call stays with datagrams, or with connections. */
function isOtherFlowOf(one: Binding, other: Binding): boolean {
  const instance = instanceOf(one);
  if (instance === undefined || instance !== instanceOf(other) || one.account !== other.account) return false;
  return (one.flow.transport === 'UDP') === (other.flow.transport === 'UDP');
}
