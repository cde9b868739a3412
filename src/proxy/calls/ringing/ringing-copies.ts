// Replicates calls that are not answered yet, so that the next owner can continue or cancel them if this pod dies. Each
// pending INVITE has one `RingingCopy`, which tracks what the standbys have of it.

import { TransientMap } from '../../../common/transient-map.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { clientKey } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { KindKey } from '../../cluster/record-kinds.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Call } from '../call.ts';
import { protectTimeoutMs, type CopyWaits } from '../copy-waits.ts';
import { reportOverlooked } from '../overlooked.ts';
import {
  encodeRingingCall,
  ringingKey,
  resumedKey,
  type CopiedRefusal,
  type RingingCall,
} from './ringing-call.ts';

/**
 * The time between two rounds over the copies that have changed or wait for something, in ms. A round replicates new
 * early dialogs, and drops refusals that have their ACK.
 */
const ROUND_MS = 100;
/** The time between two sweeps over all copies for a change that no event has announced, in ms. */
const SWEEP_MS = 5_000;

export interface RingingCopyParts {
  readonly config: ProxyConfig;
  readonly copies: CopyWaits;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly runtime: Runtime;
  readonly transactions: Transactions;
  readonly wheel: TimingWheel;
}

/** What the standbys have of one INVITE that is not answered. Only `RingingCopies` changes it. */
export interface RingingCopy {
  readonly shard: string;
  readonly server: ServerHandle;
  /** The INVITE's call; undefined while its target is being chosen, and after its end. */
  call: Call | undefined;
  /** The key of the replica in the mesh; '' while the mesh has no copy from this pod. */
  key: KindKey | '';
  version: number;
  /** The version of the call's set-up that was copied last. */
  setupVersion: number;
  /** The sequences of the first copy, and of the one that names the present callee; Infinity if the mesh has not taken that copy. */
  firstSequence: number;
  calleeSequence: number;
  /** What was copied last. */
  ringing: RingingCall | undefined;
  /**
   * Whether another pod can have the copy. `shared`: a next owner may find it. `taken`: the shard was taken from this
   * pod, with the copy.
   */
  reach: 'none' | 'shared' | 'taken';
}

/**
 * Replicates each new INVITE before the pod stops its repeats or passes it on, and its refusal until the ACK (protocol §6). The copy has a
 * key of its own, because it ends when the call is answered or another pod gets the shard, and a record that has ended stays ended.
 */
export class RingingCopies {
  /** The calls that rang at another pod, and that this one is about to resume: by the id of each, and by the key of its INVITE. */
  readonly inherited: Map<string, 'waiting' | 'hungUp'> = new Map();
  readonly #parts: RingingCopyParts;
  readonly #rounds: RepeatedTask;
  readonly #sweeps: RepeatedTask;
  /** The copies that the next round reviews, by the key of their transaction. */
  readonly #unsettled = new TransientMap<RingingCopy>();
  readonly #byServer = new TransientMap<RingingCopy>();
  readonly #byKey = new TransientMap<RingingCopy>();

  constructor(parts: RingingCopyParts) {
    this.#parts = parts;
    this.#rounds = new RepeatedTask(parts.wheel, ROUND_MS, () => {
      for (const copy of this.#unsettled.values()) {
        this.#review(copy);
        if (this.#isSettled(copy)) this.#unsettled.delete(copy.server.key);
      }
      return this.#unsettled.size > 0;
    });
    this.#sweeps = new RepeatedTask(parts.wheel, SWEEP_MS, () => {
      for (const copy of this.#byServer.values())
        if (copy.call && !this.#unsettled.get(copy.server.key) && !this.#isSettled(copy)) {
          reportOverlooked(parts.runtime, copy.call);
          this.changed(copy);
        }
      return this.#byServer.size > 0;
    });
  }

  /**
   * Returns the `RingingCopy` of an INVITE, and creates an empty one if needed. `call` is left out while the target is
   * chosen.
   */
  watch(server: ServerHandle, shard: string, call?: Call): RingingCopy {
    let copy = this.#byServer.get(server.key);
    if (copy?.server !== server || copy.shard !== shard) {
      if (copy) this.end(copy);
      copy = {
        shard,
        server,
        call,
        key: '',
        version: 0,
        setupVersion: 0,
        firstSequence: Infinity,
        calleeSequence: Infinity,
        ringing: undefined,
        reach: 'none',
      };
      this.#byServer.set(server.key, copy);
      this.#sweeps.wake();
    }
    copy.call = call;
    if (!call) this.changed(copy);
    return copy;
  }

  /** The call of a copy has a new early dialog, or has left this pod. */
  changed(copy: RingingCopy): void {
    if (this.#copyOf(copy.server) !== copy) return;
    this.#unsettled.set(copy.server.key, copy);
    this.#rounds.wake();
  }

  /** Copies a call at once. Calls `then` when a standby has it, or it is no use waiting (promise 2). */
  save(copy: RingingCopy, ringing: RingingCall, then: () => void): void {
    const { config, copies, mesh } = this.#parts;
    const { shard } = copy;
    const isNewCallee = ringing.cancel !== copy.ringing?.cancel;
    const sequence = this.#put(copy, ringing, true);
    if (sequence === undefined || !copy.call) this.changed(copy);
    if (isNewCallee) copy.calleeSequence = sequence ?? Infinity;
    if (copy.firstSequence === Infinity) copy.firstSequence = copy.calleeSequence;
    if (
      sequence === undefined ||
      config.replication.durability === 'async' ||
      mesh.inSyncStandbys(shard) === 0
    )
      then();
    else copies.wait(shard, { sequence, timeoutMs: protectTimeoutMs(this.#parts, shard) }, then);
  }

  /**
   * Sends a refusal to an INVITE once a standby has it and can retransmit it, since a caller that has had a 100 does
   * not retransmit its INVITE.
   */
  refuse(server: ServerHandle, refusal: CopiedRefusal, then?: () => void): void {
    const copy = this.#copyOf(server);
    const send = (): void => {
      then?.();
      this.#parts.transactions.respond(server, refusal.status, refusal.text);
    };
    if (copy?.ringing?.refusal) return;
    if (copy?.ringing && copy.key !== '') {
      copy.call = undefined;
      this.save(copy, { ...copy.ringing, refusal }, send);
      return;
    }
    if (copy) this.end(copy);
    send();
  }

  /** The copy of a call that still rings here, for the mesh to send. */
  read(key: KindKey): Uint8Array | undefined {
    const ringing = this.#byKey.get(key)?.ringing;
    return ringing && encodeRingingCall(ringing);
  }

  /** Ends the replica of an INVITE, because no other pod has anything left to do for it. */
  end(copy: RingingCopy): void {
    if (this.#copyOf(copy.server) === copy)
      for (const copies of [this.#byServer, this.#unsettled]) copies.delete(copy.server.key);
    if (copy.key !== '' && this.#byKey.delete(copy.key)) this.#parts.mesh.end(copy.shard, copy.key);
    copy.key = '';
    copy.ringing = undefined;
    copy.call = undefined;
  }

  /** Whether another pod may have gone on with the call, because this one was partitioned or frozen and counted as dead. */
  mayBeTakenOver({ reach, shard }: RingingCopy): boolean {
    return reach === 'taken' || (reach === 'shared' && !this.#parts.mesh.mayAct(shard));
  }

  /** Whether a standby has the call, but perhaps not its present callee. */
  lacksCallee({ calleeSequence, firstSequence, shard }: RingingCopy): boolean {
    const { copies } = this.#parts;
    return copies.isCopied(shard, firstSequence) && !copies.isCopied(shard, calleeSequence);
  }

  /** Ends the copies of a shard that is handed over, because this pod finishes the calls that ring here. */
  withdraw(shard: string): void {
    this.#letGo(shard, 'none');
  }

  /** Another pod owns the shard. Without a handover, it has the copies. */
  lost(shard: string): void {
    this.#letGo(shard, 'taken');
  }

  /** Gives up the replicas of a shard's ringing calls. The calls get new replicas if the shard comes back. */
  #letGo(shard: string, reach: 'none' | 'taken'): void {
    for (const copy of this.#byKey.values()) {
      const { key } = copy;
      if (copy.shard !== shard || key === '') continue;
      if (reach === 'none') this.#parts.mesh.end(shard, key);
      if (copy.reach !== 'taken') copy.reach = reach;
      this.#byKey.delete(key);
      copy.key = '';
      copy.setupVersion = 0;
      this.changed(copy);
    }
  }

  /**
   * The copy of exactly this transaction. The key alone is not enough, since an INVITE whose transaction was abandoned
   * gets a new one with the same key when it is retransmitted.
   */
  #copyOf(server: ServerHandle): RingingCopy | undefined {
    const copy = this.#byServer.get(server.key);
    return copy?.server === server ? copy : undefined;
  }

  #isOver({ call, server }: RingingCopy): boolean {
    const isOpen = server.tx.state === 'proceeding' || server.tx.state === 'completed';
    return !isOpen || !this.#parts.transactions.hasServer(server.key) || call?.phase.name === 'ended';
  }

  /** Whether a copy is up to date, and its call rings, so that only a change of the call needs another review. */
  #isSettled(copy: RingingCopy): boolean {
    const phase = copy.call?.phase;
    const isCopied = phase?.name === 'ringing' && phase.setup.version === copy.setupVersion;
    return isCopied && copy.reach !== 'taken' && !this.#isOver(copy);
  }

  #review(copy: RingingCopy): void {
    if (this.#isOver(copy)) this.end(copy);
    const { mesh } = this.#parts;
    const { call, shard } = copy;
    if (call?.phase.name !== 'ringing') return;
    const { setup } = call.phase;
    const { id } = call.record;
    // The next owner has ended or answered the call, so this pod withdraws. The callee's 487 would show that, too, but
    // may never come.
    if (copy.reach === 'taken' && (mesh.hasEnded(shard, id) || mesh.hasEnded(shard, resumedKey(id)))) {
      setup.withdraw();
    } else if (setup.version !== copy.setupVersion && mesh.isReady(shard)) {
      const ringing = setup.copy();
      if (ringing) this.#put(copy, ringing, false);
    }
  }

  /** Replicates a ringing call. Returns the sequence of the change, or undefined if the shard takes no changes now. */
  #put(copy: RingingCopy, ringing: RingingCall, isPrompt: boolean): number | undefined {
    const { mesh } = this.#parts;
    const { call, key, shard } = copy;
    // Without the lease, a new copy might reach nobody, and a callee that it names would wait for the other pods in vain.
    const isInVain = key === '' && ringing.cancel !== '' && !mesh.mayAct(shard);
    if (!mesh.isReady(shard) || isInVain) return undefined;
    copy.ringing = ringing;
    copy.setupVersion = call?.phase.name === 'ringing' ? call.phase.setup.version : 0;
    const sharedKey = key === '' ? this.#share(copy, ringing) : key;
    if (copy.reach === 'none' && mesh.mayAct(shard)) copy.reach = 'shared';
    return mesh.put(shard, sharedKey, ++copy.version, isPrompt);
  }

  /**
   * Gives a copy its key in the mesh, and tells the pod that has forwarded the INVITE, which would otherwise start the
   * call again if this pod died.
   */
  #share(copy: RingingCopy, { record }: RingingCall): KindKey {
    const { mesh, messenger } = this.#parts;
    const { flow, request } = copy.server;
    copy.key = ringingKey(record.id, mesh.ownerOf(copy.shard)?.epoch ?? 0);
    this.#byKey.set(copy.key, copy);
    if (flow.via !== undefined) messenger.send(flow.via, { kind: 'copied', key: clientKey(request) ?? '' });
    return copy.key;
  }
}
