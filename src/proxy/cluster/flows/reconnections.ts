import { Tally } from '../../../common/tally.ts';
import { isSecure } from '../../../common/transport.ts';
import type { EditableLeg, Leg } from '../../../dialog/record/record.ts';
import { flowTo, type Flow } from '../../transport/flow.ts';
import type { GatewayPods } from '../reach/gateway-pods.ts';
import type { MeshView } from '../mesh-view.ts';
import type { PeerFlows } from './peer-flows.ts';
import { aorsOf, deviceName, flowMark } from './peer-names.ts';
import type { PodMessenger } from '../pod-messenger.ts';

/** How long the new connection of a phone is remembered for calls that began over the old one, in ms. */
const TTL_MS = 600_000;
/** Maximum number of connections that are remembered; the oldest are forgotten first. */
const MAX_KNOWN = 20_000;
/** How often a phone may have changed its connection since its leg was last looked at. */
const MAX_CHANGES = 10;
/** Maximum number of addresses of record that are remembered for one connection. */
const MAX_LINES = 16;

/** A phone has changed its connection. `via` of both flows names the pod with the connection. */
export interface Reconnection {
  readonly aor: string;
  readonly from: Flow;
  readonly to: Flow;
  /** Its `+sip.instance` in lower case, if it has one. */
  readonly instance?: string | undefined;
}

export interface ReconnectionsParts {
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly peerFlows: PeerFlows;
  readonly messenger: PodMessenger;
}

/**
 * The connections over which phones have registered again after theirs had ended. Only a phone whose REGISTER a registrar has
 * accepted gets the requests of its calls over another connection.
 */
export class Reconnections {
  readonly #parts: ReconnectionsParts;
  readonly #gateways: GatewayPods;
  /** The reconnections by the key of the old connection; the oldest come first. */
  readonly #known = new Map<string, { aors: string[]; from: Flow; to: Flow; untilMs: number }>();
  /** Number of old connections by address. It rules most legs out without building a key. */
  readonly #byAddress = new Tally();
  /** Called after each reconnection that this pod learns of. */
  onLearnt: () => void = () => undefined;

  constructor(parts: ReconnectionsParts, gateways: GatewayPods) {
    this.#parts = parts;
    this.#gateways = gateways;
  }

  /** A phone has registered here over another connection; all pods learn that. */
  announce(reconnection: Reconnection): void {
    this.learn(reconnection);
    this.#parts.messenger.broadcast({ kind: 'reconnected', ...reconnection });
  }

  /**
   * Stores a phone's new connection, at whichever pod it is. It also goes into `PeerFlows`, for the phone's legs that use
   * other connections than the replaced one.
   */
  learn({ aor, from, instance, to }: Reconnection): void {
    for (const device of to.transport === 'UDP' ? [] : [instance, flowMark(from)])
      if (device !== undefined)
        this.#parts.peerFlows.learn('device', deviceName(to.listener, aor, device), to);
    const nowMs = this.#parts.monotonicMs();
    // The lines of one phone share its connection, and register again one after the other.
    const known = this.#known.get(keyOf(from));
    const isSameMove = known !== undefined && keyOf(known.to) === keyOf(to) && known.to.via === to.via;
    const others = isSameMove ? known.aors.filter((each) => each !== aor) : [];
    const aors = [aor, ...others].slice(0, MAX_LINES);
    for (const flow of [from, to]) this.#forget(keyOf(flow));
    this.#known.set(keyOf(from), { aors, from, to, untilMs: nowMs + TTL_MS });
    this.#byAddress.add(from.address, 1);
    this.onLearnt();
    for (const [oldest, { untilMs }] of this.#known) {
      if (untilMs > nowMs && this.#known.size <= MAX_KNOWN) return;
      this.#forget(oldest);
    }
  }

  /** Whether {@link follow} would change a leg. */
  hasMoved(leg: Leg): boolean {
    return this.#nextOf(leg) !== undefined;
  }

  /** Directs a leg to the current connection of its phone; false if it was there already. */
  follow(leg: EditableLeg): boolean {
    for (let changes = 0; changes < MAX_CHANGES; changes++) {
      const next = this.#nextOf(leg);
      if (next === undefined) return changes > 0;
      this.move(leg, next);
    }
    return true;
  }

  /** Makes another flow of its peer the flow of a leg. */
  move(leg: EditableLeg, flow: Flow): void {
    const { address, port, transport, via = '' } = flow;
    if (address !== leg.peer.address || port !== leg.peer.port) leg.firstPeer ??= leg.peer;
    this.#gateways.locate(leg, flow);
    Object.assign(leg, { connectedTo: via, peer: { address, port }, transport } satisfies Partial<Leg>);
  }

  /** The connection that has replaced the one of a leg. Over UDP, that may be the same address at another pod. */
  #nextOf(leg: Leg): Flow | undefined {
    if (this.#known.size === 0 || this.#byAddress.countOf(leg.peer.address) === 0) return undefined;
    const key = keyOf(flowTo(leg));
    const next = this.#known.get(key);
    if (next === undefined || isLessSecure(next.to, leg)) return undefined;
    // Behind a NAT, another phone may have got the port of the old connection.
    if (!aorsOf(leg).some((aor) => next.aors.includes(aor)) || next.to.listener !== leg.listener)
      return undefined;
    const isThere = keyOf(next.to) === key && leg.connectedTo === next.to.via;
    const isLost = leg.transport === 'UDP' && !this.#parts.mesh.isUp(next.to.via);
    return isThere || isLost ? undefined : next.to;
  }

  #forget(key: string): void {
    const known = this.#known.get(key);
    if (known) this.#byAddress.add(known.from.address, -1);
    this.#known.delete(key);
  }
}

function isLessSecure({ transport }: Flow, leg: Leg): boolean {
  return isSecure(leg.transport) && !isSecure(transport);
}

/** A connection, as it is known in the whole cluster; over UDP, the address of the phone. */
export function keyOf({ address, port, transport, via = '' }: Flow): string {
  return [transport === 'UDP' ? '' : via, transport, address, port].join(' ');
}
