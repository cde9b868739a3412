import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { clientKey, parseMessage, SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Peers } from '../cluster/peers.ts';
import type { MediaLayer } from '../media/layer.ts';
import type { Call } from './call.ts';
import { encodeRingingCall, ringingKey, type RingingCall } from './ringing-call.ts';

/** Time between two rounds over the ringing calls, in ms. A call that rings for less may never be copied. */
const COPY_INTERVAL_MS = 500;

/** What the standbys have of one call that nobody has answered. Only `RingingCopies` changes it. */
export interface RingingCopy {
  readonly shard: string;
  /** Undefined while the call waits for the choice of its target, and after the end. */
  call: Call | undefined;
  /** '' while the mesh has no copy from this pod. */
  key: string;
  version: number;
  bytes: Uint8Array | undefined;
  /** `shared`: a next owner may find it. `taken`: the shard was taken from this pod, with the copy. */
  reach: 'none' | 'shared' | 'taken';
}

/**
 * Replicates the calls that ring on this pod, or wait for their target. The copy has a key of its own, because it ends when the call is
 * answered or another pod gets the shard, and a record that has ended stays ended.
 */
export class RingingCopies {
  readonly #rounds: RepeatedTask;
  readonly #mesh: MeshView;
  readonly #peers: Peers;
  readonly #watched = new Set<RingingCopy>();
  readonly #byKey = new Map<string, RingingCopy>();

  constructor(runtime: Runtime, { mesh, peers }: MediaLayer) {
    this.#rounds = new RepeatedTask(runtime.wheel, COPY_INTERVAL_MS, () => {
      for (const copy of this.#watched) this.update(copy);
      return this.#watched.size > 0;
    });
    this.#mesh = mesh;
    this.#peers = peers;
  }

  /** A new call may ring soon. */
  watch(call: Call): RingingCopy {
    const copy = newCopy(call.record.shard, call);
    this.#watched.add(copy);
    this.#rounds.wake();
    return copy;
  }

  /** Copies a call that has no callee yet: at once, because most such waits are shorter than a round. Its caller has got 100, and repeats nothing. */
  addWaiting(waiting: Omit<RingingCall, 'cancel'>): RingingCopy {
    const copy = newCopy(waiting.record.shard, undefined);
    if (this.#mesh.isReady(copy.shard)) this.#put(copy, { ...waiting, cancel: '' }, 1, true);
    return copy;
  }

  /** The copy of a call that still rings here, for the mesh to send. */
  read(key: string): Uint8Array | undefined {
    return this.#byKey.get(key)?.bytes;
  }

  /** The call does not ring any more. */
  end(copy: RingingCopy): void {
    this.#watched.delete(copy);
    if (this.#byKey.delete(copy.key)) this.#mesh.end(copy.shard, copy.key);
    copy.bytes = undefined;
    copy.call = undefined;
  }

  /** Whether another pod may have gone on with the call, because this one was cut off or frozen and counted as dead. */
  mayBeTakenOver({ reach, shard }: RingingCopy): boolean {
    return reach === 'taken' || (reach === 'shared' && !this.#mesh.mayAct(shard));
  }

  /** Ends the copies of a shard that is handed over, because this pod finishes the calls that ring here. */
  withdraw(shard: string): void {
    this.#letGo(shard, 'none');
  }

  /** Another pod owns the shard. Without a handover, it has the copies. */
  lost(shard: string): void {
    this.#letGo(shard, 'taken');
  }

  /** The calls get new copies if the shard comes back. */
  #letGo(shard: string, reach: 'none' | 'taken'): void {
    for (const [key, copy] of this.#byKey) {
      if (copy.shard !== shard) continue;
      if (reach === 'none') this.#mesh.end(shard, key);
      if (copy.reach !== 'taken') copy.reach = reach;
      this.#byKey.delete(key);
      copy.key = '';
      copy.version = 0;
    }
  }

  /** Copies what has changed: with the next batch, unless it `isPrompt`. */
  update(copy: RingingCopy, isPrompt = false): void {
    const { call, key, shard } = copy;
    // Endpoints can also end a ringing call by BYE.
    if (call?.phase.name !== 'ringing') {
      this.end(copy);
      return;
    }
    const { setup } = call.phase;
    // A pod that goes on with the call ends its first record. The callee's 487 says the same, but may never come.
    if (copy.reach === 'taken' && this.#mesh.hasEnded(shard, call.record.id)) {
      setup.withdraw();
      return;
    }
    if (setup.version === copy.version || !this.#mesh.isReady(shard)) return;
    const ringing = key !== '' || this.#mesh.mayAct(shard) ? setup.copy() : undefined;
    if (!ringing) return;
    this.#put(copy, ringing, setup.version, isPrompt);
    if (key === '') this.#announce(ringing);
  }

  #put(copy: RingingCopy, ringing: RingingCall, version: number, isPrompt: boolean): void {
    const { shard } = copy;
    copy.key ||= ringingKey(ringing.record.id, this.#mesh.ownerOf(shard)?.epoch ?? 0);
    copy.version = version;
    copy.bytes = encodeRingingCall(ringing);
    // Without the lease, the copy might reach nobody, and its call would wait for the other pods in vain.
    if (copy.reach === 'none' && this.#mesh.mayAct(shard)) copy.reach = 'shared';
    this.#byKey.set(copy.key, copy);
    this.#mesh.put(shard, copy.key, version, isPrompt);
  }

  /** Tells the pod that forwarded the INVITE about the copy. Without one, that pod would start the call again if this one died. */
  #announce({ caller: { via }, invite }: RingingCall): void {
    const request = via === undefined ? undefined : parseMessage(invite);
    const key = request instanceof SipMessage ? clientKey(request) : undefined;
    if (via !== undefined && key !== undefined) this.#peers.send(via, { kind: 'copied', key });
  }
}

function newCopy(shard: string, call: Call | undefined): RingingCopy {
  return { shard, call, key: '', version: 0, bytes: undefined, reach: 'none' };
}
