import { encodeRecord } from '../../dialog/snapshot.ts';
import type { ProgramEffect } from '../../mesh/node/mesh-node.ts';
import { parseMessage, SipMessage } from '../../sip/index.ts';
import type { LimitedCalls } from '../admission/limited-calls.ts';
import { reportFailure, type Runtime } from '../base/runtime.ts';
import type { AbsentEndpoints } from '../calls/absent-endpoints.ts';
import type { CallTable } from '../calls/call-table.ts';
import type { Replicator } from '../calls/replicator.ts';
import type { RingingCopies } from '../calls/ringing-copies.ts';
import type { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import { localFlow, type LeavingPods, type Peers } from '../cluster/peers.ts';
import { decodePodMessage, type PodMessage } from '../cluster/pod-message.ts';
import type { Reconnections } from '../cluster/reconnections.ts';
import type { SharedConnections } from '../cluster/shared-connections.ts';
import type { Dispatcher } from '../inbound/dispatcher.ts';
import type { ForwardedRequests } from '../inbound/forwarded-requests.ts';
import type { Registrations } from '../phones/registrations.ts';
import type { TargetRegistrations } from '../routes/target-registrations.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { Backlog } from '../transport/backlog.ts';
import type { Flow, Send } from '../transport/flow.ts';
import type { Handovers } from './handovers.ts';
import type { MovedCalls } from './moved-calls.ts';
import type { OwnerChanges } from './owner-changes.ts';
import type { PendingLegs } from './pending-legs.ts';

/** The parts that act on what the mesh reports. */
export interface MeshReceivers {
  readonly absent: AbsentEndpoints;
  readonly addresses: ClusterAddresses;
  /** Messages of other pods may wait there, and later events must not overtake them. */
  readonly backlog: Backlog;
  readonly calls: CallTable;
  readonly dispatcher: Dispatcher;
  readonly forwarded: ForwardedRequests;
  readonly handovers: Handovers;
  readonly leaving: LeavingPods;
  readonly sharedConnections: SharedConnections;
  readonly mesh: MeshView;
  readonly moved: MovedCalls;
  readonly owners: Pick<
    OwnerChanges,
    | 'actsFor'
    | 'adopt'
    | 'endedElsewhere'
    | 'lost'
    | 'merged'
    | 'ownerChanged'
    | 'paused'
    | 'podDied'
    | 'received'
    | 'takenOver'
  >;
  readonly peers: Peers;
  readonly pendingLegs: PendingLegs;
  readonly reconnections: Reconnections;
  readonly registrations: Registrations;
  readonly replicator: Replicator;
  readonly ringing: RingingCopies;
  readonly send: Send;
  readonly limitedCalls: LimitedCalls;
  readonly targetRegistrations: TargetRegistrations;
  readonly transactions: Transactions;
  /** The pod's report may have changed. */
  readonly touchReport: () => void;
}

type QuestionOrAnswer = Extract<PodMessage, { offerId: number }>;

/** Effects that change only counts in the pod's report. */
const COUNTS_ONLY: ReadonlySet<ProgramEffect['kind']> = new Set<ProgramEffect['kind']>([
  'acknowledged',
  'payload',
  'merged',
]);

/**
 * Connects the mesh with the parts of the pod. Each effect goes, in this order, to
 * 1. the mesh view, so that all others see the new state,
 * 2. the calls of the shard or pod, and then the requests that were held for them,
 * 3. the report for the operator.
 */
export class MeshEvents {
  readonly #runtime: Runtime;
  #receivers: MeshReceivers | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Starts to pass on events. The mesh has none before it starts. */
  connect(receivers: MeshReceivers): void {
    this.#receivers = receivers;
  }

  /** The bytes of a record of this pod, for the mesh to send. */
  read(shard: string, key: string): Uint8Array | undefined {
    if (!this.#receivers) return undefined;
    const { calls, moved, registrations, ringing } = this.#receivers;
    if (ringing.isKey(key)) return ringing.read(key);
    if (registrations.isKey(key)) return registrations.read(key);
    const call = calls.get(key);
    return moved.read(shard, key) ?? (call && encodeRecord(call.record));
  }

  /** Never throws, so that the mesh can go on with its next effect. */
  readonly dispatch = (effect: ProgramEffect): void => {
    const to = this.#receivers;
    if (!to) return;
    to.mesh.update(effect);
    try {
      this.#act(to, effect);
    } catch (error) {
      reportFailure(this.#runtime, 'UNCAUGHT', error);
    }
    if (!COUNTS_ONLY.has(effect.kind)) to.touchReport();
  };

  #act(to: MeshReceivers, effect: ProgramEffect): void {
    switch (effect.kind) {
      case 'takenOver':
        to.owners.takenOver(effect, () => {
          this.#shardReady(to, effect.shard);
        });
        return;
      case 'paused':
        to.owners.paused(effect.shard);
        to.targetRegistrations.update();
        return;
      case 'lost':
        to.owners.lost(effect.shard);
        to.dispatcher.retryHeld(effect.shard);
        to.handovers.settled(effect.shard, effect.owner.pod);
        to.targetRegistrations.update();
        return;
      case 'owner':
        // If this pod loses the shard, the effect `lost` follows, and has to handle its calls first.
        if (to.owners.actsFor(effect.shard)) return;
        to.dispatcher.retryHeld(effect.shard);
        to.owners.ownerChanged(effect.shard);
        return;
      case 'merged':
        to.owners.merged(effect);
        return;
      case 'acknowledged':
        to.replicator.acknowledged(effect.shard, effect.sequence);
        return;
      case 'standbys':
        if (effect.inSync === 0) to.replicator.releaseAll(effect.shard);
        // A standby that takes over has to recognise the addresses of this pod.
        else to.addresses.announce();
        return;
      case 'member':
        this.#memberChanged(to, effect);
        return;
      case 'payload':
        this.#receive(to, effect.from, effect.bytes);
        return;
      default:
    }
  }

  #shardReady(
    { dispatcher, handovers, mesh, targetRegistrations, touchReport }: MeshReceivers,
    shard: string,
  ): void {
    mesh.setReady(shard);
    dispatcher.retryHeld(shard);
    handovers.settled(shard, undefined);
    targetRegistrations.update();
    touchReport();
  }

  #memberChanged(
    { backlog, dispatcher, leaving, owners, transactions }: MeshReceivers,
    { alive, pod }: ProgramEffect & { kind: 'member' },
  ): void {
    if (alive) return;
    leaving.remove(pod);
    for (const shard of owners.podDied(pod)) dispatcher.retryHeld(shard);
    dispatcher.retryForwarded(pod);
    backlog.append(() => {
      transactions.podDied(pod);
    });
  }

  #receive(to: MeshReceivers, from: string, payload: Uint8Array): void {
    const message = decodePodMessage(payload);
    if (message === undefined) this.#runtime.metrics.drops.inc({ reason: 'pod_message' });
    else if ('offerId' in message) this.#takeQuestionOrAnswer(to, from, message);
    else this.#take(to, from, message);
  }

  #take(to: MeshReceivers, from: string, message: Exclude<PodMessage, QuestionOrAnswer>): void {
    switch (message.kind) {
      case 'handle':
        this.#handle(to, from, message);
        return;
      case 'emit':
        this.#emit(to, from, message);
        return;
      case 'unsent':
        to.backlog.append(() => {
          to.transactions.unsent(message.key);
        });
        return;
      case 'copied':
        to.forwarded.copied(message.key);
        return;
      case 'connected':
        to.absent.connected({ ...message.flow, via: from });
        return;
      case 'adopt':
        to.owners.adopt(from, message.record);
        return;
      case 'ended':
        to.owners.endedElsewhere(message);
        return;
      default:
        this.#learn(to, from, message);
    }
  }

  #handle(
    { dispatcher, mesh, owners }: MeshReceivers,
    from: string,
    message: PodMessage & { kind: 'handle' },
  ): void {
    if (message.record) owners.received(message.record);
    dispatcher.receiveForwarded(from, message.text, flowFrom(from, message.flow, mesh.pod), message);
  }

  /** Handles what another pod reports about itself, about a phone, or about a call that has changed its shard. */
  #learn(
    { addresses, leaving, moved, reconnections, limitedCalls }: MeshReceivers,
    from: string,
    message: PodMessage & { kind: 'addresses' | 'leaving' | 'moved' | 'reconnected' | 'limitedCalls' },
  ): void {
    if (message.kind === 'addresses') addresses.learn(from, message);
    else if (message.kind === 'leaving') leaving.add(from, message.hasCalls);
    else if (message.kind === 'moved') moved.learn(message.shard, message.record);
    else if (message.kind === 'reconnected') reconnections.learn(message);
    else limitedCalls.learn(from, message.counts);
  }

  #takeQuestionOrAnswer(to: MeshReceivers, from: string, message: QuestionOrAnswer): void {
    const { offerId } = message;
    switch (message.kind) {
      case 'offer':
        to.backlog.append(this.#answerOffer.bind(this, to, from, message));
        return;
      case 'find':
        this.#answerFind(to, from, message);
        return;
      case 'needed':
        to.peers.send(from, { kind: to.pendingLegs.need(from) ? 'accept' : 'decline', offerId });
        return;
      case 'accept':
        to.peers.accepted(from, offerId, message.replaces);
        return;
      case 'decline':
        to.peers.declined(from, offerId);
    }
  }

  /** Sends no answer while this pod does not know whether the request is its own: a 481 would end a live call. */
  #answerOffer(
    { dispatcher, peers }: MeshReceivers,
    from: string,
    { flow, offerId, text }: PodMessage & { kind: 'offer' },
  ): void {
    const isWanted = dispatcher.hasPlaceFor(text, { ...flow, via: from });
    if (isWanted !== undefined) peers.send(from, { kind: isWanted ? 'accept' : 'decline', offerId });
  }

  #answerFind(
    { calls, peers }: MeshReceivers,
    from: string,
    { offerId, replaces }: PodMessage & { kind: 'find' },
  ): void {
    const found = calls.findReplaced(replaces);
    peers.send(
      from,
      found ? { kind: 'accept', offerId, replaces: found.value } : { kind: 'decline', offerId },
    );
  }

  /** Sends what another pod has written: a request to an endpoint, or the answer to a request that this pod forwarded. */
  #emit(
    { forwarded, sharedConnections, send }: MeshReceivers,
    from: string,
    emitted: PodMessage & { kind: 'emit' },
  ): void {
    const { text } = emitted;
    const flow = localFlow(emitted.flow);
    const isAnswer = text.startsWith('SIP/2.0 ');
    const message = isAnswer && forwarded.size === 0 ? undefined : parseMessage(text);
    if (isAnswer) {
      if (message instanceof SipMessage) forwarded.answered(message);
      send(flow, text);
    } else if (message instanceof SipMessage) {
      sharedConnections.send(from, flow, message);
    }
  }
}

/**
 * The flow of a request that pod `from` forwarded to pod `self`. If it was forwarded before, the pod that it reached first
 * still answers it; that may be this one, when a shard comes back.
 */
function flowFrom(from: string, flow: Flow, self: string): Flow {
  return flow.via === self ? localFlow(flow) : { ...flow, via: flow.via ?? from };
}
