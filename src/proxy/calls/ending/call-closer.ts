// Every call and subscription ends here. The closer notes who has hung up, sends the pod's own BYEs, ends the record at
// the standbys, and has the CDR written, for which it decides whether the end time is known or only guessed.

import { maxDurationOf } from '../../../dialog/record/billing.ts';
import { noteHangUp } from '../../../dialog/messages/hang-up.ts';
import { lastAliveOf, noteInCall, noteUnattended } from '../../../dialog/record/last-alive.ts';
import {
  otherLeg,
  type DialogRecord,
  type EditableRecord,
  type HangUp,
  type LegIndex,
} from '../../../dialog/record/record.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { END_CAUSES } from '../../base/call-metrics.ts';
import { EDIT, ENTER } from '../../base/edit-key.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { Measured, MediaSessions } from '../../media/media-sessions.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import { ByeReceipts } from './bye-receipts.ts';
import { signsAtEnd } from '../liveness/call-signs.ts';
import type { CallWriter } from '../call-writer.ts';
import { BOTH_LEGS, type Call } from '../call.ts';
import type { CallTable } from '../call-table.ts';
import type { CdrWriter } from '../../cdr/cdr-writer.ts';
import type { CallEnd } from '../../cdr/cdr.ts';
import type { LateByes } from './late-byes.ts';
import type { LegService } from '../leg-service.ts';
import { peersOf, type Pacer, type Turn } from '../pacer.ts';
import { RecordEnds, type RecordEndsParts } from './record-ends.ts';
import {
  acknowledgedUntilMs,
  mayBeSecondAnswer,
  noteMissingAck,
  UNWANTED_MS,
} from '../ringing/second-answer.ts';
import type { ServiceGaps } from './service-gaps.ts';
import type { TransferredCalls } from '../transferred-calls.ts';

/** How often a call that needs the lease to end checks whether the lease is back, in ms. That may take hours. */
const LEASE_CHECK_MS = 1_000;
/** If a call has outlasted `calls.maxDuration` by more than this, in ms, no pod was there to end it in time. */
const OVERDUE_MS = 5_000;
/** An end that is at most this long after the last sign of life is no guess, in ms. */
const CERTAIN_MS = 1_000;

/** The causes with which the pod only discovers that a call is already over, so that its end time is a guess. */
const FOUND_ENDED: readonly EndCause[] = [
  'left',
  'lost',
  'session_expired',
  'keep_alive',
  'server_lost',
  'site_lost',
];

/** The causes with which the pod ends a call that may have been over for long. That is ruled out only if both endpoints accept the BYE. */
const MAYBE_STALE: readonly EndCause[] = ['max_duration', 'hangup', 'no_media'];

/** Why an answered call ended, in CDR and metrics. */
export type EndCause = (typeof END_CAUSES)[number];

/** Why the pod ends a call. */
export interface Ending {
  readonly cause: EndCause;
  /** The Reason in its BYEs (RFC 3326); '' for none. */
  readonly reason: string;
  /** The legs that get a BYE; both if left out. */
  readonly legs?: readonly LegIndex[];
}

/**
 * When this pod has read a BYE, and the earliest time at which the BYE may have reached a pod's socket, by the wall
 * clock.
 */
export interface Arrival {
  readonly readMs: number;
  readonly earliestMs: number;
}

/**
 * A listener for the billing of a call. With `awaitMedia`, it can ask for the statistics of the call's media relay, if any.
 */
type BillListener = (record: EditableRecord, end: CallEnd, awaitMedia: (measured: Measured) => void) => void;

export interface CallCloserParts extends RecordEndsParts {
  readonly calls: CallTable;
  readonly cdrs: CdrWriter;
  readonly config: ProxyConfig;
  readonly gaps: ServiceGaps;
  readonly lateByes: LateByes;
  readonly media: MediaSessions;
  readonly pacer: Pacer;
  readonly siteReach: SiteReach;
  readonly legService: LegService;
  readonly transfers: TransferredCalls;
  readonly wheel: TimingWheel;
  readonly writer: CallWriter;
}

/** Ends calls and subscriptions, which no other class may do. Subscriptions get no CDR. */
export class CallCloser {
  readonly #runtime: Runtime;
  readonly #parts: CallCloserParts;
  readonly #ends: RecordEnds;
  readonly #closeListeners: ((record: EditableRecord) => void)[] = [];
  readonly #billListeners: BillListener[] = [];
  /**
   * The earliest time at which a BYE may have arrived, for calls whose BYE was read late. A response that was read
   * after that time may have been delayed, too, so it does not prove that the call was still up.
   */
  readonly #earliestByeMs = new WeakMap<Call, number>();

  constructor(runtime: Runtime, parts: CallCloserParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#ends = new RecordEnds(parts);
  }

  /** Calls `listener` for each answered call that ends here. */
  onClosed(listener: (record: EditableRecord) => void): void {
    this.#closeListeners.push(listener);
  }

  /** Calls `listener` for each answered call that has ended here, as soon as its end is settled for the CDR. */
  onBilled(listener: BillListener): void {
    this.#billListeners.push(listener);
  }

  /** An endpoint has sent a BYE or CANCEL, or has refused the call. */
  noteHangUp(call: Call, by: LegIndex, message: SipMessage): void {
    noteHangUp(call[EDIT], by, message, this.#runtime.wallMs());
  }

  /**
   * Notes that an endpoint has hung up with a BYE. The BYE may have been sent well before it was read, and may have
   * overtaken the answer.
   */
  noteBye(
    call: Call,
    by: LegIndex,
    { flow, request }: Pick<ServerHandle, 'flow' | 'request'>,
    { earliestMs, readMs }: Arrival,
  ): void {
    const record = call[EDIT];
    if (record.hangUp?.by === otherLeg(by)) call.signs = { ...call.signs, haveByesCrossed: true };
    noteHangUp(record, by, request, Math.max(record.answeredMs, readMs));
    noteMissingAck(call);
    this.#parts.gaps.noteBye(record.legs[by], flow);
    if (earliestMs < readMs)
      this.#earliestByeMs.set(call, Math.min(earliestMs, this.#earliestByeMs.get(call) ?? Infinity));
  }

  /**
   * Puts a call that is up into the phase `ending`, while an endpoint's BYE is passed on. A call in any other phase
   * stays there until it ends.
   */
  beginEnd(call: Call): void {
    if (call.phase.name === 'up') call[ENTER]({ name: 'ending' });
  }

  /** Takes a call from `ending` back to `up`, because the BYE that was passed on has been challenged or postponed. */
  cancelEnd(call: Call): void {
    if (call.phase.name !== 'ending') return;
    const record = call[EDIT];
    call[ENTER]({ name: 'up' });
    record.hangUp = undefined;
    this.#earliestByeMs.delete(call);
  }

  /** Whether BYEs to these legs may leave now: the pod has the lease, and its standbys allow their CSeq numbers. */
  mayHangUp(call: Call, { legs = BOTH_LEGS }: Ending): boolean {
    const { mesh, writer } = this.#parts;
    return mesh.mayAct(call.record.shard) && legs.every((leg) => writer.prepareCSeq(call, leg));
  }

  /**
   * Ends a call with the pod's own BYEs. `answered` is called for each leg when its BYE has a response, or the first
   * attempt is over.
   */
  hangUp(call: Call, { cause, legs = BOTH_LEGS, reason }: Ending, answered?: (leg: LegIndex) => void): void {
    const unproven = unprovenLegs(call.record, cause, legs);
    const receipts = unproven.length > 0 ? new ByeReceipts(unproven) : undefined;
    const tried = (leg: LegIndex, status?: number): void => {
      receipts?.note(leg, status);
      answered?.(leg);
    };
    call.outbox.add(() => {
      for (const leg of legs)
        this.#parts.legService.hangUp(call, leg, { reason, tried: tried.bind(undefined, leg) });
    });
    this.close(call, cause, reason, receipts);
  }

  /** Passes on the BYE of an endpoint that could not leave when it came. */
  finishHangUp(call: Call, hangUp: HangUp): void {
    const record = call[EDIT];
    record.hangUp = hangUp;
    this.hangUp(call, { cause: 'bye', legs: [otherLeg(hangUp.by)], reason: hangUp.reason });
  }

  /**
   * Calls `finishHangUp` once this pod has its lease again. If the pod loses the call instead, the next owner finds the
   * hang-up in the record.
   */
  finishUnderLease(call: Call): void {
    const { mesh, pacer, wheel } = this.#parts;
    const run = (): Turn => {
      const { hangUp, shard } = call.record;
      if (call.phase.name !== 'ending' || !hangUp) return 'needless';
      if (!mesh.mayAct(shard)) return 'later';
      this.finishHangUp(call, hangUp);
      return 'sent';
    };
    if (mesh.mayAct(call.record.shard)) pacer.add({ priority: 'hangUp', peers: peersOf(call.record), run });
    else if (call.phase.name === 'ending') wheel.set(LEASE_CHECK_MS, this.finishUnderLease.bind(this, call));
  }

  /** Ends a call on this pod only, without a CDR: it was never answered, or has ended at another pod. False if it is gone already. */
  forget(call: Call): boolean {
    return this.#parts.calls.end(call);
  }

  /** Lets go of a call that goes on at another pod. */
  release(call: Call): void {
    this.#parts.calls.remove(call);
  }

  /** Makes the standbys of a shard forget a call that ends, or has ended, with a CDR from elsewhere. */
  endCopies(shard: string, record: DialogRecord): void {
    this.#ends.end(shard, record);
  }

  /** Makes the standbys forget a call that this pod does not carry, so that any copy that turns up later is ignored. */
  discard({ id, shard }: Pick<DialogRecord, 'id' | 'shard'>): void {
    this.#parts.mesh[EDIT].end(shard, id, 0);
  }

  /**
   * Ends a call for all pods. `reason`: a value of Reason (RFC 3326) for a call that no endpoint ended. With `receipts`,
   * the CDR waits for the responses to the pod's BYEs.
   */
  close(call: Call, cause: EndCause, reason = '', receipts?: ByeReceipts): void {
    const { calls, cdrs, lateByes, media, transfers } = this.#parts;
    const record = call[EDIT];
    noteMissingAck(call);
    if (!calls.end(call)) return;
    if (record.subscription) {
      this.#ends.end(record.shard, record);
      return;
    }
    if (record.answeredMs === 0) {
      // A BYE ends a ringing call like a CANCEL (RFC 3261 §15.1.2).
      media.end(record);
      cdrs.unanswered(record, { cause: 'cancelled', status: 487 });
      return;
    }
    this.#ends.end(record.shard, record);
    if (cause === 'bye') transfers.add(call);
    if (cause === 'left') lateByes.missed(record.id);
    this.#countIfLost(call, cause);
    this.#settle(call, { cause: knownCause(record, cause), reason }, receipts);
  }

  /** Settles the end of an answered call, and has it billed. */
  #settle(call: Call, ending: Ending, receipts: ByeReceipts | undefined): void {
    const { cause, reason } = ending;
    const record = call[EDIT];
    noteDenial(call);
    const isFound = !record.hangUp && FOUND_ENDED.includes(cause);
    const endOf = this.#endOf.bind(this, call, ending, record.hangUp?.atMs ?? this.#runtime.wallMs());
    const end = endOf(isFound || receipts !== undefined);
    if (cause === 'left' && call.unknownSince) record.hangUp = { ...call.unknownSince, reason };
    this.#runtime.metrics.countCallEnded(cause);
    for (const listener of this.#closeListeners) listener(record);
    if (receipts)
      this.#billLater(record, receipts, end, () => endOf(isFound || receipts.accepted.length < 2));
    else this.#bill(record, end);
  }

  /** Bills a call that the pod has hung up, once it knows which endpoints were still there. Until then, `unproven` is its end. */
  #billLater(record: EditableRecord, receipts: ByeReceipts, unproven: CallEnd, endOf: () => CallEnd): void {
    const atMs = this.#runtime.wallMs();
    const bill = (): void => {
      for (const leg of receipts.accepted) noteInCall(record.legs[leg], atMs);
      this.#bill(record, { ...endOf(), atMs });
    };
    receipts.wait(this.#runtime, this.#parts.cdrs.postpone(record, { ...unproven, atMs }, bill));
  }

  #bill(record: EditableRecord, end: CallEnd): void {
    const others: Measured[] = [];
    const awaitMedia = (measured: Measured): number => others.push(measured);
    for (const listener of this.#billListeners) listener(record, end, awaitMedia);
    this.#parts.cdrs.answered(record, end, others);
  }

  #countIfLost({ rehomed }: Call, cause: EndCause): void {
    const { callsLost } = this.#runtime.metrics;
    if (cause === 'shutdown') callsLost.inc({ reason: 'shutdown' });
    else if (rehomed && cause === 'unreachable') callsLost.inc({ reason: 'rehome' });
  }

  /** `isFound`: no endpoint has shown that the call has lasted until `endMs`. */
  #endOf(call: Call, { cause, reason }: Ending, endMs: number, isFound: boolean): CallEnd {
    const { record } = call;
    const heardMs = lastAliveOf(record, endMs, isFound);
    const signs = signsAtEnd(call);
    const isSecond = !call.isWanted && mayBeSecondAnswer(call, endMs, this.#parts.gaps);
    const lacksAck = signs.lacksAck === true && endMs - record.answeredMs > CERTAIN_MS;
    const aliveMs = Math.min(
      heardMs,
      this.#earliestByeMs.get(call) ?? Infinity,
      isSecond ? endMs - UNWANTED_MS : Infinity,
      lacksAck ? acknowledgedUntilMs(record, endMs) : Infinity,
    );
    const isGuess =
      isFound || isSecond || lacksAck || endMs - aliveMs > CERTAIN_MS || this.#isGuess(call, cause, endMs);
    return { cause, status: 200, reason, isGuess, aliveMs, signs };
  }

  /** Whether the call may have ended earlier, unseen by this pod. */
  #isGuess({ record, takenFrom, unknownSince }: Call, cause: EndCause, endMs: number): boolean {
    const { answeredMs, hangUp } = record;
    const { config, siteReach } = this.#parts;
    // If the other endpoint had left before this BYE, its own may have reached a pod beyond a network partition.
    if (hangUp || cause === 'bye')
      return (
        unknownSince !== undefined && unknownSince.by !== hangUp?.by && siteReach.awaitedFor(answeredMs) > 0
      );

    const longestMs = maxDurationOf(record, config.calls.maxDurationMs);
    const wasUnattended = longestMs > 0 && endMs - answeredMs - longestMs > OVERDUE_MS;
    return takenFrom !== undefined && (wasUnattended || siteReach.awaitedFor(answeredMs) > 0);
  }
}

/** An endpoint that has denied the call without a BYE of its own may have left long ago. */
function noteDenial({ [EDIT]: record, signs, unknownSince }: Call): void {
  if (unknownSince && unknownSince.by !== record.hangUp?.by && signs?.haveByesCrossed !== true)
    noteUnattended(record.legs[unknownSince.by], 0);
}

/**
 * The legs whose response to the pod's BYE would make more of a call safe to bill. In a call that was found ended, that can
 * only be the leg with the older proof.
 */
function unprovenLegs(record: DialogRecord, cause: EndCause, legs: readonly LegIndex[]): readonly LegIndex[] {
  if (MAYBE_STALE.includes(cause)) return legs;
  if (record.hangUp || !FOUND_ENDED.includes(cause)) return [];
  const provenMs = (leg: LegIndex): number => Math.max(record.answeredMs, record.legs[leg].aliveMs);
  return legs.filter((leg) => provenMs(leg) + CERTAIN_MS < provenMs(otherLeg(leg)));
}

/**
 * Turns the cause `left` or `lost` into `bye` if the record has a hang-up. The former owner then passed on a BYE before
 * it died, which explains why the endpoints no longer know the call.
 */
function knownCause({ hangUp }: DialogRecord, cause: EndCause): EndCause {
  return (cause === 'left' || cause === 'lost') && hangUp ? 'bye' : cause;
}
