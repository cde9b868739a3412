import type { ReplicatedRecord } from '../../mesh/protocol/index.ts';
import { parseMessage, SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { CallTable } from '../calls/call-table.ts';
import type { CdrWriter } from '../calls/cdr/cdr-writer.ts';
import type { OwnRequests } from '../calls/own-requests.ts';
import { decodeRingingCall, type RingingCall } from '../calls/ringing-call.ts';
import { type RingingCopies, RINGING_KEY_PREFIX } from '../calls/ringing-copies.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { RecordKinds, RecordKind } from '../cluster/record-kinds.ts';
import type { Dispatcher } from '../inbound/dispatcher.ts';
import type { MediaSessions } from '../media/media-sessions.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';
import type { Transactions } from '../transactions/transactions.ts';
import { flowTo } from '../transport/flow.ts';

/** Dependencies of `RingingTakeover`. */
export interface RingingTakeoverParts {
  readonly calls: CallTable;
  readonly cdrs: CdrWriter;
  readonly dispatcher: Dispatcher;
  readonly media: MediaSessions;
  readonly mesh: MeshView;
  readonly records: RecordKinds;
  readonly rehoming: Rehoming;
  readonly requests: OwnRequests;
  readonly ringing: RingingCopies;
  readonly transactions: Transactions;
}

/** How long a callee may take to answer the CANCEL before it is called again, in ms. */
const CANCEL_TIMEOUT_MS = 1_000;

/** Goes on with calls that rang when their pod died: ends the old INVITE to the callee, and calls again (design §7). */
export class RingingTakeover implements RecordKind {
  readonly keyPrefix: string = RINGING_KEY_PREFIX;
  readonly #runtime: Runtime;
  readonly #parts: RingingTakeoverParts;
  /** When the last call that waits for its turn is due, in ms. */
  #lastStartMs = 0;

  constructor(runtime: Runtime, parts: RingingTakeoverParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    parts.records.register(this);
  }

  read(_shard: string, key: string): Uint8Array | undefined {
    return this.#parts.ringing.read(key);
  }

  paused(shard: string): void {
    this.#parts.ringing.withdraw(shard);
  }

  lost(shard: string): void {
    this.#parts.ringing.lost(shard);
  }

  /** Takes the copy of a ringing call. The call itself goes on here if `deadOwner` had it; any other owner finishes it. */
  takeOver(shard: string, { key, bytes, doubtful }: ReplicatedRecord, deadOwner?: string): void {
    const { calls, mesh, ringing } = this.#parts;
    if (ringing.isOwn(key)) return;
    mesh.end(shard, key);
    if (deadOwner === undefined || doubtful) return;
    const call = decodeRingingCall(bytes);
    if (call === undefined) return;
    this.#runtime.wheel.set(this.#delayMs(), () => {
      // The record of the answered call may have arrived just before the end of this copy.
      if (calls.get(call.record.id) || !mesh.mayAct(shard)) return;
      this.#goOn(call, !mesh.silentPods().includes(deadOwner));
    });
  }

  /** At the pace of re-homing for one address, since a single trunk may have all these calls. */
  #delayMs(): number {
    const nowMs = this.#runtime.monotonicMs();
    const { legsPerSecond } = this.#parts.rehoming.pace.perPeer;
    this.#lastStartMs = Math.max(nowMs, this.#lastStartMs + 1000 / legsPerSecond);
    return this.#lastStartMs - nowMs;
  }

  /** `hasEnded`: the process of the former owner is gone. A silent one may have relayed an answer. */
  #goOn(ringing: RingingCall, hasEnded: boolean): void {
    const cancel = parseMessage(ringing.cancel);
    if (!(cancel instanceof SipMessage)) return;
    this.#cancel(ringing, cancel, () => {
      // A callee that picked up just now waits for an ACK of the dead pod.
      const { remoteTag } = ringing.record.legs[1];
      if (hasEnded && remoteTag !== '') this.#parts.requests.endFork(ringing.record, cancel.cseq);
      this.#callAgain(ringing);
    });
  }

  /** A CANCEL matches its INVITE by branch and sent-by, whatever address it comes from (RFC 3261 §9.2). */
  #cancel({ record }: RingingCall, { branch = '', text }: SipMessage, done: () => void): void {
    let isSettled = false;
    const settled = (): void => {
      if (isSettled) return;
      isSettled = true;
      done();
    };
    this.#runtime.wheel.set(CANCEL_TIMEOUT_MS, settled);
    const request = { text, method: 'CANCEL', branch, flow: flowTo(record.legs[1]) };
    this.#parts.transactions.openClient(request, { response: settled, failed: settled });
  }

  #callAgain({ caller, invite, record }: RingingCall): void {
    const { legs, shard } = record;
    const { log, metrics } = this.#runtime;
    const { callId } = legs[0];
    this.#parts.media.end(record);
    if (this.#parts.dispatcher.resumeInvite(invite, caller)) {
      metrics.ringingResumed.inc();
      log.info('ringing call resumed', { callId, shard });
    } else {
      metrics.callsLost.inc({ reason: 'ringing' });
      log.warn('ringing call lost with its pod', { callId, shard });
      this.#parts.cdrs.unanswered(record, { status: 503, cause: 'lost' });
    }
  }
}
