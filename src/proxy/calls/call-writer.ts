import { mayUseCSeq } from '../../dialog/epoch-cseq.ts';
import type { DialogRecord, Leg, LegIndex } from '../../dialog/record.ts';
import { encodeRecord } from '../../dialog/snapshot.ts';
import { publicPartOf } from '../../dialog/token.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { RemoteCopies } from '../../mesh/protocol/index.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { RecordCopy } from '../cluster/pod-message.ts';
import { DeliveryQueue, type CallGate } from '../media/delivery-queue.ts';
import type { MediaLayer } from '../media/layer.ts';
import type { CallTable } from './call-table.ts';
import type { Call, CopiedCSeqs } from './call.ts';
import type { FormerCalls } from './former-calls.ts';

/** Dependencies of `CallWriter`. */
export interface CallWriterParts extends MediaLayer {
  readonly calls: CallTable;
  readonly formerCalls: FormerCalls;
}

/** When the standbys get a change, and how long what follows from it waits for them. */
export type Durability =
  /** With the next change. */
  | 'local'
  /** With the next batch. */
  | 'soon'
  | 'now'
  /** Waits as long as `replication` allows. */
  | 'request'
  /** The same, and a wait in vain counts as an unprotected answer. */
  | 'answer'
  /** Waits whatever `replication` says. Without a standby in sync, the lease is enough. */
  | 'confirmed'
  /** The same, but a remote standby that is in sync must have it. */
  | 'remote';

/** What follows from a change. `isSafe`: it is as durable as was asked for. */
type AfterChange = (isSafe: boolean) => void;

/**
 * How long a request waits for a copy before it may have a CSeq, in ms. A standby that takes longer does not count as in
 * sync.
 */
const COPY_TIMEOUT_MS = 4_000;
/** How long the messages of a call wait while it is decided whether it moves to another shard, in ms. */
const DECISION_TIMEOUT_MS = 500;
/** What a standby in another site gets at least to acknowledge a change, besides the round trip (protocol §11). */
const REMOTE_PROTECT_MS = 70;
/** A longer round trip was measured during a stall, and would make the callee repeat its answer. */
const MAX_ROUND_TRIP_MS = 400;
/** Methods that never wait for a CSeq: an ACK has that of its INVITE, and no request follows a BYE. */
const NEVER_HELD: ReadonlySet<string> = new Set(['ACK', 'BYE']);

/** The only one that changes answered calls. It sends the changes to the standbys, and holds messages back until they have them (promise 2). */
export class CallWriter {
  readonly #runtime: Runtime;
  readonly #parts: CallWriterParts;
  /** The gates that are closed, by shard and in the order of their sequences. */
  readonly #gates = new Map<string, Gate[]>();
  /** The same for gates that wait for a standby in another site. */
  readonly #remoteGates = new Map<string, Gate[]>();
  /** By shard, the sequence up to which a standby has everything. */
  readonly #acknowledged = new Map<string, number>();

  constructor(runtime: Runtime, parts: CallWriterParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Edits the record of a call, and saves it. */
  change(
    call: Call,
    edit: (record: DialogRecord) => void,
    durability?: Durability,
    then?: AfterChange,
  ): void {
    this.#parts.calls.update(call, edit);
    this.save(call, durability, then);
  }

  /** Saves a record to which a message has been applied. Until `then` runs, later messages of the call wait. */
  save(call: Call, durability: Durability = 'soon', then?: AfterChange): void {
    if (durability === 'local' || call.phase.name === 'ringing') {
      call.measure();
      then?.(true);
      return;
    }
    const sequence = this.#write(call, durability !== 'soon');
    if (!then) return;
    if (durability === 'soon' || durability === 'now') then(true);
    else if (durability === 'request' || durability === 'answer')
      this.#protect(call, sequence, durability, then);
    else this.#confirm(call, sequence, durability, then);
  }

  /** The callee has answered. The answer goes on when a standby has the call, or the wait is over. */
  answered(call: Call, then: AfterChange): void {
    call.enter({ name: 'up' });
    this.save(call, 'answer', then);
  }

  /** Goes on with a record that another pod has written. What this pod was doing with its own one ends. */
  adopt(call: Call, record: DialogRecord): void {
    this.#runtime.clock.adopt(record);
    this.#parts.calls.update(call, () => {
      call.record = record;
    });
    call.slot.clear();
  }

  /** Saves a call with a version above that of a copy which the standbys must forget. */
  supersede(call: Call, version: number): void {
    const record: DialogRecord = call.record;
    record.version = Math.max(record.version, version);
    this.save(call, 'now');
  }

  /** Makes the next version of a record. Returns its sequence, or undefined if another pod owns the shard and gets the call. */
  #write(call: Call, prompt: boolean): number | undefined {
    const { mesh } = this.#parts;
    const record: DialogRecord = call.record;
    const owner = mesh.ownerOf(record.shard);
    record.version++;
    call.measure();
    if (owner?.pod !== mesh.pod) {
      if (owner && record.state === 'confirmed') this.#giveTo(owner.pod, call);
      return undefined;
    }
    const broken = brokenInvariant(call, owner.epoch);
    if (broken !== undefined)
      this.#runtime.log.error('inconsistent call', {
        code: 'CALL_INVARIANT',
        dialog: publicPartOf(record.id),
        broken,
      });
    record.epoch = owner.epoch;
    const sequence = mesh.put(record.shard, record.id, record.version, prompt);
    if (sequence !== undefined) call.replication.sent ??= { sequence, cseqs: copiedCSeqs(record) };
    return sequence;
  }

  #protect(call: Call, sequence: number | undefined, message: 'answer' | 'request', then: AfterChange): void {
    const { config, mesh } = this.#parts;
    const unprotected = message === 'answer' ? this.#runtime.metrics.unprotectedAnswers : undefined;
    if (config.replication.durability === 'async') {
      then(true);
    } else if (sequence === undefined || mesh.inSyncStandbys(call.record.shard) === 0) {
      unprotected?.inc({ reason: 'no_standby' });
      then(sequence === undefined);
    } else {
      const expired = (): void => unprotected?.inc({ reason: 'timeout' });
      this.#close(call, { sequence, timeoutMs: this.#protectTimeoutMs(call), expired }).push(() => {
        then(sequence <= (this.#acknowledged.get(call.record.shard) ?? 0));
      });
    }
  }

  #confirm(call: Call, sequence: number | undefined, by: 'confirmed' | 'remote', then: AfterChange): void {
    const { mesh } = this.#parts;
    const { shard } = call.record;
    if (sequence === undefined || mesh.inSyncStandbys(shard) === 0) {
      then(mesh.mayAct(shard));
    } else if (by === 'confirmed' || (mesh.remoteCopies(shard)?.inSync ?? 0) === 0) {
      this.hold(call, sequence, then);
    } else {
      this.#close(call, { sequence, timeoutMs: DECISION_TIMEOUT_MS }, this.#remoteGates).push(() => {
        then(sequence <= (mesh.remoteCopies(shard)?.acknowledged ?? 0));
      });
    }
  }

  /**
   * The gate that a request has to wait behind, if any: an earlier message closed it, or this closes it, because a
   * standby must have a newer copy before the request may have a CSeq (protocol §8).
   */
  gateFor(call: Call, { method }: SipMessage): CallGate | undefined {
    const { replication } = call;
    if (replication.gate || NEVER_HELD.has(method)) return replication.gate;
    if (this.#mayUseNextCSeq(call, 0) && this.#mayUseNextCSeq(call, 1)) return undefined;
    const sequence = this.#write(call, true);
    if (sequence === undefined) return undefined;
    const expired = (): void => {
      replication.acknowledged = undefined;
    };
    return this.#close(call, { sequence, timeoutMs: COPY_TIMEOUT_MS, expired });
  }

  /** Holds the messages of a call until a standby has everything up to `sequence`, or the wait is over. Before they go on, `decide` runs. */
  hold(call: Call, sequence: number, decide: (isAcknowledged: boolean) => void): void {
    this.#close(call, { sequence, timeoutMs: DECISION_TIMEOUT_MS }).push(() => {
      decide(sequence <= (this.#acknowledged.get(call.record.shard) ?? 0));
    });
  }

  /** Starts again from a record that came from a copy. */
  reset({ record, replication }: Call): void {
    replication.acknowledged = copiedCSeqs(record);
    replication.sent = undefined;
  }

  /** A standby has everything of this shard up to `sequence`. */
  acknowledged(shard: string, sequence: number): void {
    this.#acknowledged.set(shard, sequence);
    const gates = this.#gates.get(shard);
    while (gates?.[0] && gates[0].sequence <= sequence) gates[0].release();
  }

  /** A standby in another site has acknowledged more, or their number has changed. */
  remoteCopiesChanged({ acknowledged, inSync, shard }: RemoteCopies): void {
    const gates = this.#remoteGates.get(shard);
    while (gates?.[0] && gates[0].sequence <= acknowledged) gates[0].release();
    if (inSync === 0) for (const gate of [...(gates ?? [])]) gate.release();
  }

  /** Releases all messages of a shard, because no acknowledgement will come. */
  releaseAll(shard: string): void {
    for (const gate of [...(this.#gates.get(shard) ?? []), ...(this.#remoteGates.get(shard) ?? [])])
      gate.release();
  }

  /**
   * Whether a request of the pod's own may have the next CSeq of a leg. It must not overtake one that waits at a gate. If the number is too
   * high, the standbys get a newer copy, which allows it.
   */
  prepareCSeq(call: Call, leg: LegIndex): boolean {
    if (call.replication.gate) return false;
    if (this.#mayUseNextCSeq(call, leg)) return true;
    this.#write(call, true);
    return false;
  }

  /** Whether the next CSeq of a leg is below the first one that a successor would use (protocol §8). */
  #mayUseNextCSeq({ record, replication }: Call, leg: LegIndex): boolean {
    const { sent } = replication;
    if (sent && sent.sequence <= (this.#acknowledged.get(record.shard) ?? 0)) {
      replication.acknowledged = sent.cseqs;
      replication.sent = undefined;
    }
    if (!replication.acknowledged || this.#parts.mesh.inSyncStandbys(record.shard) === 0) return true;
    return mayUseCSeq(record.legs[leg].localCSeq + 1, record.epoch, replication.acknowledged[leg]);
  }

  /** Only if all standbys in sync are in other sites does a message wait for the WAN (protocol §11). */
  #protectTimeoutMs({ record }: Call): number {
    const { config, mesh } = this.#parts;
    const { protectTimeoutMs } = config.replication;
    const remote = mesh.remoteCopies(record.shard);
    if (remote === undefined || remote.inSync < mesh.inSyncStandbys(record.shard)) return protectTimeoutMs;
    return Math.max(protectTimeoutMs, REMOTE_PROTECT_MS) + Math.min(remote.rttMs, MAX_ROUND_TRIP_MS);
  }

  #close(call: Call, wait: GateWait, byShard = this.#gates): Gate {
    const { shard } = call.record;
    const gates = byShard.get(shard) ?? [];
    const gate: Gate = new Gate(this.#runtime, wait, () => {
      // A message whose next hop had to be looked up may have closed a later gate meanwhile.
      if (call.replication.gate === gate) call.replication.gate = undefined;
      const at = gates.indexOf(gate);
      if (at >= 0) gates.splice(at, 1);
    });
    call.replication.gate = gate;
    gates.push(gate);
    byShard.set(shard, gates);
    return gate;
  }

  /** Gives an answered call to the pod that owns its shard by now. That pod re-homes it once no exchange is open here. */
  #giveTo(owner: string, call: Call): void {
    const { mesh, peers, formerCalls } = this.#parts;
    const record = copyOf(call);
    // If the owner dies right after, this pod has the copy that the next one fetches.
    mesh.merge(record);
    peers.send(owner, { kind: 'adopt', record });
    formerCalls.add(record.shard, [call], this.#runtime.monotonicMs());
  }
}

/** What must never hold for a record that the owner of `epoch` gives to its standbys; undefined if nothing does. */
function brokenInvariant({ phase, record }: Call, epoch: number): string | undefined {
  const [caller, callee] = record.legs;
  if (Math.max(record.epoch, caller.localCSeqEpoch, callee.localCSeqEpoch) > epoch)
    return 'is from a later epoch';
  if (phase.name === 'ended' && record.state !== 'ended') return 'would come back after its end';
  if (record.replacement?.calling && record.replacement.switched) return 'gets two new servers at once';
  return undefined;
}

/** A call's record as other pods get it. */
export function copyOf({ record }: Call): RecordCopy {
  const { shard, id, epoch, version } = record;
  return { shard, id, epoch, version, bytes: encodeRecord(record) };
}

/** The CSeqs that a copy of the record has if it is made now. */
export function copiedCSeqs({ legs }: DialogRecord): CopiedCSeqs {
  const ofLeg = ({ localCSeq, localCSeqEpoch }: Leg): CopiedCSeqs[LegIndex] => ({
    last: localCSeq,
    epoch: localCSeqEpoch,
  });
  return [ofLeg(legs[0]), ofLeg(legs[1])];
}

/** What a gate waits for. */
interface GateWait {
  /** The sequence that must be acknowledged. */
  sequence: number;
  /** Longest wait for the acknowledgement, in ms. */
  timeoutMs: number;
  /** Called if the wait ends without it. */
  expired?: () => void;
}

/**
 * Holds a message until a standby has acknowledged a change, and all later messages of the dialog behind it. A gate serves
 * one wait.
 */
class Gate implements CallGate {
  readonly sequence: number;
  readonly #runtime: Runtime;
  readonly #opened: () => void;
  readonly #held: DeliveryQueue;
  readonly #timer: TimerEntry;

  /** `opened` is called before the messages leave. */
  constructor(runtime: Runtime, wait: GateWait, opened: () => void) {
    this.sequence = wait.sequence;
    this.#runtime = runtime;
    this.#opened = opened;
    this.#held = new DeliveryQueue(runtime);
    this.#timer = runtime.wheel.set(wait.timeoutMs, () => {
      wait.expired?.();
      this.#open();
    });
  }

  get isFull(): boolean {
    return this.#held.isFull;
  }

  /** Runs `deliver` when the gate opens, after all that was pushed before. */
  push(deliver: () => void): void {
    this.#held.push(deliver);
  }

  /** Opens the gate now. */
  release(): void {
    this.#runtime.wheel.clear(this.#timer);
    this.#open();
  }

  #open(): void {
    this.#opened();
    this.#held.deliver();
  }
}
