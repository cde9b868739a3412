import { BoundedMap } from '../../../common/bounded-map.ts';
import { isSecure } from '../../../common/transport.ts';
import { hasStableContact } from '../../../dialog/addresses/hop.ts';
import type { Leg } from '../../../dialog/record/record.ts';
import { flowTo, type Flow } from '../../transport/flow.ts';
import { pathKey, type Path } from '../../transport/path.ts';
import type { SipConnections } from '../../transport/sockets.ts';
import type { GatewayPods } from '../reach/gateway-pods.ts';
import type { MeshView } from '../mesh-view.ts';
import { deviceNamesOf, serverNamesOf } from './peer-names.ts';

const MAX_FLOWS_OF_PEER = 3;
/**
 * How many peers are remembered, and for how long. The pod that has a trunk's flow announces it again every 5 s. A device's
 * flow is announced once, and later only on request.
 */
const BOUNDS = { trunk: { count: 10_000, ms: 12_000 }, device: { count: 20_000, ms: 600_000 } } as const;

type PeerKind = keyof typeof BOUNDS;

interface KnownFlow {
  readonly flow: Path;
  /** The process that has the flow. */
  readonly boot: string;
  untilMs: number;
  /** The legs whose dialogs were denied over this flow. */
  denied?: WeakSet<Leg>;
}

export interface PeerFlowsParts {
  readonly connections: SipConnections;
  readonly gateways: GatewayPods;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
}

/** The living flows of trunks and devices at all pods, by the names of `peer-names.ts`. */
export class PeerFlows {
  readonly #parts: PeerFlowsParts;
  /** The newest flow of each peer comes first. */
  readonly #known: Readonly<Record<PeerKind, BoundedMap<string, KnownFlow[]>>>;

  constructor(parts: PeerFlowsParts) {
    const table = ({ count, ms }: (typeof BOUNDS)[PeerKind]): BoundedMap<string, KnownFlow[]> =>
      new BoundedMap({ count, age: { ms, nowMs: parts.monotonicMs } });
    this.#parts = parts;
    this.#known = { trunk: table(BOUNDS.trunk), device: table(BOUNDS.device) };
  }

  /** A peer has a flow to the pod `via`. */
  learn(kind: PeerKind, name: string, { address, listener, port, transport, via = '' }: Flow): void {
    const { mesh, monotonicMs } = this.#parts;
    const flow: Path = { listener, transport, address, port, via };
    // A trunk's flow is only a guessed path, since several of its servers may call themselves by one name.
    if (kind === 'trunk') flow.guess = 'open';
    const untilMs = monotonicMs() + BOUNDS[kind].ms;
    // A device that has registered over a new flow has given up the former one.
    const flows =
      kind === 'device' ? [] : (this.#known[kind].get(name) ?? []).filter((each) => this.#lives(each));
    const known = flows.find((each) => this.#isSame(each.flow, flow));
    if (known) known.untilMs = untilMs;
    else flows.unshift({ flow, boot: mesh.bootOf(via), untilMs });
    this.#known[kind].set(name, flows.slice(0, MAX_FLOWS_OF_PEER));
  }

  /**
   * The flows of a leg's peer, other than that of the leg itself. Unless `withDenied`, flows on which the leg's dialog was
   * denied are left out: they are no sign that its endpoint is back.
   */
  of(leg: Leg, { withDenied = false } = {}): Path[] {
    const isUsable = (flow: Flow): boolean =>
      !this.#isSame(flow, flowTo(leg)) && (isSecure(flow.transport) || !isSecure(leg.transport));
    return this.#entriesOf(leg)
      .filter((each) => this.#lives(each) && (withDenied || !each.denied?.has(leg)))
      .map(({ flow }) => flow)
      .filter(isUsable);
  }

  /** Forgets a flow of a leg's peer, because a request could not be sent over it. */
  forget(leg: Leg, flow: Flow): void {
    for (const known of this.#entriesOf(leg)) if (this.#isSame(known.flow, flow)) known.untilMs = 0;
  }

  noteDenial(leg: Leg, flow: Flow): void {
    for (const known of this.#entriesOf(leg))
      if (this.#isSame(known.flow, flow)) (known.denied ??= new WeakSet()).add(leg);
  }

  #entriesOf(leg: Leg): KnownFlow[] {
    const { device, trunk } = this.#known;
    const isStream = leg.transport !== 'UDP';
    const ofDevice =
      isStream && device.size > 0 ? deviceNamesOf(leg).flatMap((name) => device.get(name) ?? []) : [];
    if (
      trunk.size === 0 ||
      !(isStream || hasStableContact(leg)) ||
      this.#parts.gateways.isBeyondReach(flowTo(leg))
    )
      return ofDevice;
    const ofTrunk = serverNamesOf(leg).flatMap((name) => trunk.get(name) ?? []);
    // A stranger must not get onto the flow of a trunk by naming it.
    const isKnown = leg.target !== '' && leg.sharedSource === '';
    return [...ofDevice, ...ofTrunk.filter(({ flow }) => isKnown || flow.address === leg.peer.address)];
  }

  #lives({ boot, flow, untilMs }: KnownFlow): boolean {
    const { connections, mesh, monotonicMs } = this.#parts;
    const { transport, via = '' } = flow;
    if (untilMs <= monotonicMs()) return false;
    if (via === mesh.pod) return transport === 'UDP' || connections.hasConnection(flow);
    return mesh.isAlive(via) && mesh.bootOf(via) === boot;
  }

  #isSame(one: Flow, other: Flow): boolean {
    const { pod } = this.#parts.mesh;
    return pathKey(one, pod) === pathKey(other, pod);
  }
}
