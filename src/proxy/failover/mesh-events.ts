import type { ProgramEffect } from '../../mesh/node/mesh-node.ts';
import { reportFailure, type Runtime } from '../base/runtime.ts';
import type { CopyWaits } from '../calls/copy-waits.ts';
import type { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { PodInbox } from '../cluster/pod-inbox.ts';
import type { StalledPods } from '../cluster/stalled-pods.ts';
import type { Dispatcher } from '../b2bua/dispatch/dispatcher.ts';
import type { TargetRegistrations } from '../routing/trunk-registration/target-registrations.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { Backlog } from '../transport/backlog.ts';
import type { Handovers } from './handover/handovers.ts';
import type { OwnerChanges } from './takeover/owner-changes.ts';

export interface MeshEventParts {
  readonly addresses: ClusterAddresses;
  readonly backlog: Backlog;
  readonly copies: CopyWaits;
  readonly dispatcher: Dispatcher;
  readonly handovers: Handovers;
  readonly inbox: PodInbox;
  readonly mesh: MeshView;
  readonly owners: OwnerChanges;
  readonly stalled: StalledPods;
  readonly targetRegistrations: TargetRegistrations;
  readonly touchReport: () => void;
  readonly transactions: Transactions;
}

/** Effects that change only counts in the pod's report. */
const COUNTS_ONLY: ReadonlySet<ProgramEffect['kind']> = new Set<ProgramEffect['kind']>([
  'acknowledged',
  'payload',
  'expired',
  'linked',
  'merged',
  'remoteCopies',
]);

/**
 * Acts on what the mesh reports. Each effect goes, in this order, to
 * 1. the mesh view, so that all other parts of the pod see the new state,
 * 2. the calls of the shard or pod, and then the requests that were held for them,
 * 3. the report for the operator.
 */
export class MeshEvents {
  readonly #runtime: Runtime;
  readonly #parts: MeshEventParts;

  constructor(runtime: Runtime, parts: MeshEventParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Handles one effect of the mesh. Never throws, so that the mesh can go on with its next effect. */
  dispatch(effect: ProgramEffect): void {
    this.#parts.mesh.update(effect);
    try {
      this.#act(effect);
    } catch (error) {
      reportFailure(this.#runtime, 'UNCAUGHT', error);
    }
    if (!COUNTS_ONLY.has(effect.kind)) this.#parts.touchReport();
  }

  #act(effect: ProgramEffect): void {
    const { addresses, dispatcher, handovers, inbox, owners, copies, targetRegistrations } = this.#parts;
    switch (effect.kind) {
      case 'takenOver':
        if (effect.reason !== 'renew') this.#parts.stalled.tookOver(effect.shard, effect.previous);
        owners.takenOver(effect, () => {
          this.#shardReady(effect.shard);
        });
        return;
      case 'paused':
        owners.paused(effect.shard);
        return;
      case 'lost':
        owners.lost(effect.shard);
        dispatcher.retryHeld(effect.shard);
        handovers.settled(effect.shard, effect.owner.pod);
        targetRegistrations.update();
        return;
      case 'owner':
        // If this pod loses the shard, the effect `lost` follows, and has to handle its calls first.
        if (owners.actsFor(effect.shard)) return;
        dispatcher.retryHeld(effect.shard);
        owners.ownerChanged(effect.shard);
        targetRegistrations.update();
        return;
      case 'merged':
        owners.merged(effect);
        return;
      case 'acknowledged':
        copies.acknowledged(effect.shard, effect.sequence);
        return;
      case 'remoteCopies':
        copies.remoteCopiesChanged(effect);
        return;
      case 'standbys':
        if (effect.inSync === 0) copies.releaseAll(effect.shard);
        // A standby that takes over has to recognise the addresses of this pod.
        else addresses.announce();
        return;
      case 'member':
        if (!effect.alive) this.#podDied(effect.pod);
        return;
      case 'payload':
        inbox.receive(effect.from, effect.bytes, effect.isExpired);
        return;
      case 'expired':
        dispatcher.retryExpired(effect.pod, effect.frames);
        return;
      default:
    }
  }

  #shardReady(shard: string): void {
    const { dispatcher, handovers, mesh, targetRegistrations, touchReport } = this.#parts;
    mesh.setReady(shard);
    dispatcher.retryHeld(shard);
    handovers.settled(shard, undefined);
    targetRegistrations.update();
    touchReport();
  }

  #podDied(pod: string): void {
    const { backlog, dispatcher, mesh, owners, stalled, transactions } = this.#parts;
    if (mesh.wasAlive(pod)) stalled.podDied(pod);
    for (const shard of owners.podDied(pod)) dispatcher.retryHeld(shard);
    const diedMs = this.#runtime.monotonicMs();
    stalled.wait(pod, (isBack) => {
      dispatcher.retryForwarded(pod, isBack);
      // Messages of that pod may wait in the backlog, and its death must not overtake them.
      if (!isBack)
        backlog.append(transactions.podDied.bind(transactions, pod, mesh.isAlive(pod) ? diedMs : Infinity));
    });
  }
}
