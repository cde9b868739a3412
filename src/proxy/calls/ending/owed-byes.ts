// Makes sure that the pod's own BYEs arrive, even across a failover, a network partition or a lost connection. A BYE
// without a response is replicated like a call, and sent again until it is answered or its endpoint is to blame.

import { fnv1a } from '../../../common/fnv.ts';
import { bareLeg } from '../../../dialog/record/either-leg.ts';
import { takeOverRecord } from '../../../dialog/messages/epoch-cseq.ts';
import {
  otherLeg,
  type EditableLeg,
  type EditableRecord,
  type HangUp,
  type LegIndex,
} from '../../../dialog/record/record.ts';
import { recordBytes } from '../../../dialog/record/record-bytes.ts';
import { decodeRecord, encodeRecord } from '../../../dialog/record/snapshot.ts';
import { LONGEST_OUTAGE_MS } from '../../../mesh/protocol/index.ts';
import { MEMORY_SHARES } from '../../../runtime/memory-shares.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import { RecentIds } from '../../base/recent-ids.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { Reconnections } from '../../cluster/flows/reconnections.ts';
import type { KindKey, KindRecord, RecordKind, RecordKinds } from '../../cluster/record-kinds.ts';
import { ABSENT_MS } from '../../cluster/flows/shared-connections.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { connectionOf, type AbsentEndpoints } from '../delivery/absent-endpoints.ts';
import type { Pacer, Turn } from '../pacer.ts';

const ROUND_MS = 1_000;
/** For how much longer than `suspectAfter` after a hang-up a failed BYE is blamed on a gateway or a change of owner, and so retried, in ms. */
const UNCONFIRMED_MS = 59_000;
/** Number of dialogs of which the pod remembers that their BYE is over. */
const MAX_REMEMBERED = 10_000;

/** `unregistered`: the BYE was refused or ignored by a target at which its sender was not registered. */
export type ByeFailure = 'timeout' | 'transport' | 'unregistered';

/** Whether a final response to a BYE leaves the dialog up at its endpoint. */
export function refusesBye(status: number): boolean {
  return status >= 300 && status !== 481;
}

/** A BYE of the pod's own. */
export interface ByeOptions {
  /** The value of Reason (RFC 3326). */
  readonly reason?: string;
  /** No other pod knows the BYE's dialog, so the BYE needs no lease and is not replicated. */
  readonly isPrivate?: boolean;
  /** The BYE takes the place of an endpoint's BYE, which has failed in this way. */
  readonly after?: ByeFailure;
  /** Called when the first attempt is over, with the status of its response if it had one, or when it has to wait. */
  readonly tried?: (status?: number) => void;
  /** Called when the BYE is answered or given up. */
  readonly settled?: () => void;
}

/** The dialog that a BYE ends. `hangUp` names the other leg. Its state is `ended`. */
export type EndedDialog = EditableRecord & { hangUp: HangUp };

export interface OwedByesParts {
  readonly absent: AbsentEndpoints;
  readonly gateways: GatewayPods;
  readonly mesh: MeshView;
  readonly pacer: Pacer;
  readonly messenger: PodMessenger;
  readonly siteReach: SiteReach;
  readonly reconnections: Reconnections;
  readonly records: RecordKinds;
  readonly runtime: Runtime;
}

/** Gets how a BYE has failed, or else the status of its final response. */
export type ByeOutcome = (failure?: ByeFailure, status?: number) => void;

/** Sends a BYE in one transaction. */
type SendBye = (dialog: EndedDialog, isPrivate: boolean, done: ByeOutcome) => void;

interface OwedBye {
  readonly key: KindKey;
  readonly dialog: EndedDialog;
  readonly leg: EditableLeg;
  readonly bytes: number;
  readonly isPrivate: boolean;
  settled?: (() => void) | undefined;
  /** The BYE is being sent, or waits for its turn or for a connection. */
  isBusy: boolean;
  /** The BYE is repeated only when a pod has registered at its target. */
  needsRegistration?: true;
  /** The last epoch of the shard in which the BYE was replicated, or sent to the shard's owner. */
  sharedIn?: number;
}

/**
 * Keeps each BYE of the pod's own until it is answered, or until only its endpoint can be to blame for the silence. A
 * BYE that is not answered within a round becomes a record of its shard, so that it outlives both its call and this pod
 * (protocol §5).
 */
export class OwedByes implements RecordKind {
  readonly keyPrefix: string = 'bye:';
  readonly #parts: OwedByesParts;
  readonly #send: SendBye;
  readonly #owed = new Map<string, OwedBye>();
  readonly #over = new RecentIds(MAX_REMEMBERED);
  readonly #rounds: RepeatedTask;
  #bytes = 0;
  #privateByes = 0;

  constructor(parts: OwedByesParts, send: SendBye) {
    this.#parts = parts;
    this.#send = send;
    this.#rounds = new RepeatedTask(parts.runtime.wheel, ROUND_MS, () => {
      for (const bye of this.#owed.values()) this.#check(bye);
      return this.#owed.size > 0;
    });
    parts.records.register(this);
  }

  /** Sends a BYE to end the dialog of a leg, unless that dialog has already had one. */
  add(record: EditableRecord, to: LegIndex, options: ByeOptions): void {
    const { isPrivate = false, reason = '', settled, tried } = options;
    const { runtime } = this.#parts;
    const dialog = endedDialog(record, { by: otherLeg(to), atMs: runtime.wallMs(), reason });
    const key = isPrivate ? (`private:${this.#privateByes++}` as const) : this.#keyOf(dialog);
    const bye = this.#keep(key, dialog, isPrivate);
    const kept = this.#owed.get(key);
    if (kept) kept.settled ??= settled;
    else settled?.();
    if (bye) this.#begin(bye, options);
    else if (tried) runtime.wheel.set(0, tried);
  }

  #begin(bye: OwedBye, { after, tried }: ByeOptions): void {
    const { runtime, siteReach } = this.#parts;
    if (after) this.#failed(bye, after, connectionOf(bye.leg));
    else if (siteReach.to(bye.leg) !== 'wait') this.#attempt(bye, tried);
    else if (tried) runtime.wheel.set(0, tried);
    if (!bye.isBusy) this.#share(bye);
  }

  read(_shard: string, key: string): Uint8Array | undefined {
    const bye = this.#owed.get(key);
    return bye && encodeRecord(bye.dialog);
  }

  takeOver(shard: string, { bytes, key }: KindRecord): void {
    this.adopt(bytes);
    if (!this.#owed.has(key)) this.#parts.mesh.end(shard, key);
  }

  adopt(bytes: Uint8Array): void {
    const record = decodeRecord(bytes);
    if (!record?.hangUp) return;
    this.#parts.runtime.clock.adopt(record);
    const dialog = { ...record, hangUp: record.hangUp };
    const key = this.#keyOf(dialog);
    const bye = this.#keep(key, dialog, false) ?? this.#owed.get(key);
    if (bye) this.#share(bye);
  }

  ended(_shard: string, key: string): void {
    const bye = this.#owed.get(key);
    if (bye) this.#settle(bye);
  }

  lost(): void {
    // This pod goes on sending the BYEs of a lost shard: the next owner may lack the copy, and a second BYE does no
    // harm.
  }

  /**
   * The key of a BYE's record. It includes the shard, since a call that moves may leave a BYE in both shards, each of
   * which has to end its own record.
   */
  #keyOf({ hangUp: { by }, id, legs, shard }: EndedDialog): KindKey {
    return `${this.keyPrefix}${shard}:${id}:${String(by)}:${String(fnv1a(legs[otherLeg(by)].callId))}`;
  }

  /**
   * Creates the entry for a BYE, or returns undefined if the BYE is known. Without room, the entry is returned but not
   * stored, so the BYE gets one attempt at most.
   */
  #keep(key: KindKey, dialog: EndedDialog, isPrivate: boolean): OwedBye | undefined {
    const { mesh, runtime } = this.#parts;
    if (this.#owed.has(key) || this.#over.has(key) || mesh.hasEnded(dialog.shard, key)) return undefined;
    const leg = dialog.legs[otherLeg(dialog.hangUp.by)];
    const bye = { key, dialog, leg, bytes: recordBytes(dialog), isPrivate, isBusy: false };
    if (this.#bytes + bye.bytes > MEMORY_SHARES.owedByes) {
      runtime.metrics.drops.inc({ reason: 'waiting_limit' });
      return bye;
    }
    this.#bytes += bye.bytes;
    this.#owed.set(key, bye);
    this.#rounds.wake();
    return bye;
  }

  #check(bye: OwedBye): void {
    const { gateways, mesh, pacer, siteReach } = this.#parts;
    const { dialog, key, leg } = bye;
    if (this.#ageOf(bye) >= LONGEST_OUTAGE_MS || mesh.hasEnded(dialog.shard, key)) {
      this.#settle(bye);
      return;
    }
    this.#share(bye);
    if (
      bye.isBusy ||
      (bye.needsRegistration && gateways.registered.isMissing(leg.target)) ||
      siteReach.isPartitioned(leg) ||
      !(this.#needsNoLease(bye) || siteReach.mayRefresh(dialog))
    )
      return;
    const run = (): Turn => {
      if (!this.#owed.has(key)) return 'needless';
      this.#attempt(bye);
      return 'sent';
    };
    bye.isBusy = true;
    pacer.add({ priority: 'hangUp', peers: [leg.peer], run });
  }

  /** Gives a BYE to the standbys, or to the pod that owns its shard by now. */
  #share(bye: OwedBye): void {
    const { mesh, messenger } = this.#parts;
    const { dialog, key } = bye;
    const { epoch, shard, version } = dialog;
    const owner = mesh.ownerOf(shard);
    if (!owner || bye.isPrivate || bye.sharedIn === owner.epoch || !this.#owed.has(key)) return;
    if (owner.pod === mesh.pod) {
      // The record moves to the new epoch and its CSeqs, since the former owner may have made further attempts.
      takeOverRecord(dialog, owner.epoch, false);
      if (mesh.put(shard, key, ++dialog.version, false) !== undefined) bye.sharedIn = owner.epoch;
    } else if (mesh.isAlive(owner.pod)) {
      const record = { shard, id: key, epoch, version, bytes: encodeRecord(dialog) };
      if (messenger.send(owner.pod, { kind: 'adopt', record })) bye.sharedIn = owner.epoch;
    }
  }

  #needsNoLease({ dialog, isPrivate }: OwedBye): boolean {
    return isPrivate || !this.#parts.mesh.owns(dialog.shard);
  }

  #attempt(bye: OwedBye, tried?: ByeOptions['tried']): void {
    bye.isBusy = true;
    this.#parts.reconnections.follow(bye.leg);
    const connection = connectionOf(bye.leg);
    this.#send(bye.dialog, this.#needsNoLease(bye), (failure, status) => {
      tried?.(status);
      if (failure) this.#failed(bye, failure, connection);
      else this.#settle(bye);
    });
  }

  #failed(bye: OwedBye, failure: ByeFailure, connection: string): void {
    const { absent, runtime } = this.#parts;
    const { bytes, dialog, leg } = bye;
    if (failure === 'unregistered') {
      bye.isBusy = false;
      bye.needsRegistration = true;
      return;
    }
    const over = (isBack: boolean): void => {
      bye.isBusy = false;
      if (isBack) this.#check(bye);
      else if (!this.#isUnconfirmed(bye)) this.#settle(bye);
    };
    const untilMs = runtime.monotonicMs() + ABSENT_MS - this.#ageOf(bye);
    const awaitsConnection = absent.isAway(leg, failure) && !this.#isUnconfirmed(bye);
    bye.isBusy = true;
    if (
      !awaitsConnection ||
      !absent.hold(dialog, otherLeg(dialog.hangUp.by), { bytes, connection, untilMs, over })
    )
      over(false);
  }

  /** Whether the cluster may be to blame for a failure. */
  #isUnconfirmed(bye: OwedBye): boolean {
    const { mesh, siteReach } = this.#parts;
    const lacksLease = !bye.isPrivate && !mesh.mayAct(bye.dialog.shard);
    if (siteReach.isAwaited(bye.leg) || (lacksLease && !this.#needsNoLease(bye))) return true;
    return (
      this.#ageOf(bye) < mesh.suspectAfterMs + UNCONFIRMED_MS &&
      (lacksLease || siteReach.hasOutage || siteReach.to(bye.leg) !== 'send')
    );
  }

  #ageOf({ dialog }: OwedBye): number {
    return this.#parts.runtime.wallMs() - dialog.hangUp.atMs;
  }

  #settle({ bytes, dialog, key, settled, sharedIn }: OwedBye): void {
    if (!this.#owed.delete(key)) return;
    this.#bytes -= bytes;
    this.#over.add(key);
    if (sharedIn !== undefined) this.#parts.mesh.end(dialog.shard, key);
    settled?.();
  }
}

/** A copy of a record that has only what a BYE needs. */
function endedDialog(record: EditableRecord, hangUp: HangUp): EndedDialog {
  const legs: EditableRecord['legs'] = [bareLeg(record.legs[0]), bareLeg(record.legs[1])];
  return { ...record, state: 'ended', hangUp, legs, open: [] };
}
