// The part of a keep-alive that the pod with the flow does. The owner of a binding asks for it once (`NatKeepAlive`), and hears only when
// the phone begins or ceases to answer.
//
// The end of a request may be lost with the mesh stream over which it came, so the owner repeats its requests on a new stream. While the
// owner is out of reach, the keep-alives go on until another owner asks for them.
// The requests of two owners are kept apart, so their order does not matter when a shard moves.

import type { TimerEntry, TimingWheel } from '../../../runtime/timing-wheel.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodInbox } from '../../cluster/pod-inbox.ts';
import type { FlowState, PodMessage } from '../../cluster/pod-message.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { Listeners } from '../../transport/listeners.ts';
import { sparePodOf } from './flow-probes.ts';
import type { KeepAlivePings, PingResult } from './keep-alive-pings.ts';
import { PacedQueue } from './paced-queue.ts';
import type { PingedPhone } from './phone-pings.ts';

/** A phone counts as gone after this many keep-alives in a row without an answer. */
export const MAX_MISSES = 2;
/** Keep-alives leave at this many moments of an interval, because a pod needs far less CPU time for each one of a batch. */
const BATCHES = 20;
/** A flow that has lost a datagram counts as lossy for this many keep-alives. */
const LOSSY_ROUNDS = 15;

/** How long a flow is kept open for an owner that is out of reach, in ms. Few phones register for longer. */
const WITHOUT_OWNER_MS = 3_600_000;

/** The flows that this pod keeps open for one owner. Each owner has a pace of its own, as the limit on bindings is per owner. */
interface Owner {
  readonly pod: string;
  readonly flows: Map<string, Kept>;
  readonly due: PacedQueue<Kept>;
  /** The flows that are to be opened for their spare pod. Sent together, these OPTIONS wake that pod less often. */
  readonly answered: PacedQueue<Kept>;
}

interface Kept extends PingedPhone {
  /** The id of the binding. */
  readonly id: string;
  /** The pod with the flow. */
  readonly pod: string;
  readonly owner: Owner;
  readonly intervalMs: number;
  /** The stream over which the request came; undefined once the owner has been out of reach. */
  stream: number | undefined;
  /** When the owner was last within reach, by the monotonic clock. */
  ownedMs: number;
  timer: TimerEntry | undefined;
  /** The pauses before the further OPTIONS for the spare pod in this interval, in ms, and the timer of the next one. */
  sparePausesMs: number[];
  spareTimer: TimerEntry | undefined;
  /** The misses in a row that the owner has been told of; undefined if it has been told nothing. */
  toldMisses: number | undefined;
  lossyRounds: number;
}

export interface KeptFlowsParts {
  readonly addresses: ClusterAddresses;
  readonly inbox: PodInbox;
  readonly keepAlivePings: KeepAlivePings;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly monotonicMs: () => number;
  readonly siteReach: SiteReach;
  readonly wheel: TimingWheel;
}

/** Keeps the NATs of phones over UDP open, for the pod with the flow and for a spare one. */
export class KeptFlows {
  readonly #parts: KeptFlowsParts;
  readonly #owners = new Map<string, Owner>();

  constructor(parts: KeptFlowsParts) {
    this.#parts = parts;
  }

  /** Sends keep-alives for a binding of the pod `from`, the first one at once. */
  keep(from: string, { contact, flow, id, intervalMs }: PodMessage & { kind: 'keepFlow' }): void {
    const { listeners, mesh, monotonicMs, wheel } = this.#parts;
    this.release(from, id);
    const owner = this.#owners.get(from) ?? {
      pod: from,
      flows: new Map<string, Kept>(),
      due: new PacedQueue(wheel, this.#renew),
      answered: new PacedQueue(wheel, this.#openForSpare.bind(this)),
    };
    const kept: Kept = {
      id,
      contact,
      flow: { ...flow, listener: listeners.nameOf(flow.listener) },
      pod: flow.via ?? mesh.pod,
      owner,
      intervalMs,
      stream: mesh.streamTo(from),
      ownedMs: monotonicMs(),
      timer: undefined,
      sparePausesMs: [],
      spareTimer: undefined,
      toldMisses: undefined,
      lossyRounds: 0,
    };
    this.#owners.set(from, owner);
    owner.flows.set(id, kept);
    // The owner has paced its requests already.
    this.#ping(kept);
  }

  release(from: string, id: string): void {
    const kept = this.#owners.get(from)?.flows.get(id);
    if (!kept) return;
    const { answered, due, flows } = kept.owner;
    this.#parts.wheel.clear(kept.timer);
    this.#parts.wheel.clear(kept.spareTimer);
    due.delete(kept);
    answered.delete(kept);
    flows.delete(id);
    if (flows.size === 0) this.#owners.delete(from);
  }

  readonly #renew = (kept: Kept): void => {
    const { mesh, monotonicMs } = this.#parts;
    const { pod } = kept.owner;
    const isReached = mesh.isUp(pod);
    if (isReached) kept.ownedMs = monotonicMs();
    else kept.stream = undefined;
    if (!isReached && !this.#outlivesOwner(kept)) {
      this.release(pod, kept.id);
      return;
    }
    this.#ping(kept);
    // The owner has an interval to repeat its request. One that has only stalled would not do that by itself.
    if (isReached && mesh.streamTo(pod) !== kept.stream && this.#tell(kept, 'dropped'))
      this.release(pod, kept.id);
  };

  /** Whether a flow stays open without its owner: no other owner has asked for it. */
  #outlivesOwner({ id, ownedMs, owner }: Kept): boolean {
    if (this.#parts.monotonicMs() - ownedMs > WITHOUT_OWNER_MS) return false;
    return ![...this.#owners.values()].some((other) => other !== owner && other.flows.has(id));
  }

  #ping(kept: Kept): void {
    const { keepAlivePings, monotonicMs, wheel } = this.#parts;
    const { intervalMs } = kept;
    kept.timer = wheel.set(intervalMs - (monotonicMs() % (intervalMs / BATCHES)), kept.owner.due.add, kept);
    keepAlivePings.send(kept, (result) => {
      if (kept.owner.flows.get(kept.id) !== kept) return;
      if (result === 'silent') this.#missed(kept);
      else this.#answered(kept, result);
    });
  }

  #missed(kept: Kept): void {
    const misses = (kept.toldMisses ?? 0) + 1;
    if (misses <= MAX_MISSES && this.#tell(kept, 'missed')) kept.toldMisses = misses;
  }

  #answered(kept: Kept, result: PingResult): void {
    const { intervalMs, toldMisses } = kept;
    // Two OPTIONS in each interval let the NAT stay open if one is lost. The very first one is soon repeated, too.
    kept.sparePausesMs = toldMisses === undefined ? [0.05 * intervalMs, 0.45 * intervalMs] : [intervalMs / 2];
    if (kept.toldMisses !== 0 && this.#tell(kept, 'answered')) kept.toldMisses = 0;
    kept.lossyRounds = result === 'repeated' ? LOSSY_ROUNDS : Math.max(0, kept.lossyRounds - 1);
    kept.owner.answered.add(kept);
  }

  /** Only the spare pod sees the response that opens the NAT for it, so on a lossy flow it has to send and retransmit the OPTIONS. */
  #openForSpare(kept: Kept): void {
    const { addresses, keepAlivePings, wheel } = this.#parts;
    const { contact, flow } = kept;
    const spare = sparePodOf(kept, this.#parts);
    if (spare === undefined) return;
    const sentBy = kept.lossyRounds === 0 ? addresses.sentByOf(spare, flow.listener) : undefined;
    if (sentBy === undefined) sendOrDeliver(this.#parts, spare, { kind: 'openNat', contact, flow });
    else {
      keepAlivePings.openNatFor(sentBy, kept);
      const pauseMs = kept.sparePausesMs.shift();
      wheel.clear(kept.spareTimer);
      if (pauseMs !== undefined) kept.spareTimer = wheel.set(pauseMs, kept.owner.answered.add, kept);
    }
  }

  #tell({ id, owner }: Kept, state: FlowState): boolean {
    return sendOrDeliver(this.#parts, owner.pod, { kind: 'flowState', id, state });
  }
}

/** Gives a message to a pod, which may be this one. False if that pod cannot be reached now. */
export function sendOrDeliver(
  { inbox, mesh, messenger }: Pick<KeptFlowsParts, 'inbox' | 'mesh' | 'messenger'>,
  pod: string,
  message: PodMessage,
): boolean {
  if (pod !== mesh.pod) return messenger.send(pod, message);
  inbox.deliver(pod, message);
  return true;
}
