import { flat } from '../../../common/flat.ts';
import { formatHostPort } from '../../../common/host-port.ts';
import { SECOND_MS } from '../../../common/time-units.ts';
import { firstCallerOf } from '../../../dialog/record/either-leg.ts';
import { peerOf } from '../../../dialog/record/peer-of.ts';
import { otherLeg, type DialogRecord, type Leg } from '../../../dialog/record/record.ts';
import type { Cdr } from '../../../schema/reports/cdr.ts';
import { diagnosisText, faultOf, type CallStep, type Diagnosis } from '../../../schema/reports/diagnoses.ts';
import type { Runtime } from '../../base/runtime.ts';
import { HEARD_MS, legWithPrivateMedia } from './answered-call.ts';
import { SHORT_CALL_MS } from './call-tally.ts';
import { KnownCallers, type Sender } from './known-callers.ts';
import { PacketLosses } from './packet-losses.ts';
import { failedRequest, type CallSigns, type InviteSigns } from './signs.ts';
import type { CountKey, Example } from './step-count.ts';
import { StepCounts } from './step-counts.ts';
import { Traffic } from './traffic.ts';
import { TrunkNeighbours, type TrunkNeighboursParts } from './trunk-neighbours.ts';
import { diagnoseAttempt } from './unanswered-call.ts';

const MAX_CALL_ID = 128;
const MAX_DETAIL = 80;

/** The faults that no caller can provoke. They count against a peer even in the calls of strangers. */
const BEYOND_CALLERS: ReadonlySet<Diagnosis> = new Set([
  'no_response',
  'unreachable',
  'credentials_rejected',
]);

/**
 * Gives the diagnosis of each call to the trace, the metric and the counts from which the status finds problems. A call counts as a fault
 * at the step where it has failed, or else as a pass at each step that it has shown to work.
 */
export class Diagnoses {
  readonly counts: StepCounts;
  readonly neighbours: TrunkNeighbours;
  readonly losses: PacketLosses;
  readonly traffic: Traffic;
  readonly #runtime: Runtime;
  readonly #callers: KnownCallers;
  /** The callers who have had more than a short call. A scanner whose calls are answered and cut off is not among them. */
  readonly #talkers: KnownCallers;

  constructor(parts: TrunkNeighboursParts) {
    const { named, runtime } = parts;
    this.neighbours = new TrunkNeighbours(parts);
    this.#runtime = runtime;
    this.#callers = new KnownCallers(named);
    this.#talkers = new KnownCallers(named);
    this.counts = new StepCounts(runtime);
    this.losses = new PacketLosses(runtime);
    this.traffic = new Traffic(runtime, this.losses);
  }

  /**
   * Counts a call that is sent to an address. `invite` describes its failed INVITE to the previous address, if any.
   * That failure is counted now instead of at the end, since the call may last for hours.
   */
  trying(record: DialogRecord, invite: InviteSigns | undefined): void {
    this.traffic.sent(record.target, this.#callers.has(senderOf(firstCallerOf(record))));
    const attempt = record.attempts?.at(-1);
    if (!attempt || !invite) return;
    const diagnosis = diagnoseAttempt(attempt, invite, record.ringMs > 0);
    const detail = attempt.outcome === 'rejected' ? String(attempt.status) : '';
    this.#count(record, keyOf('setup', record.legs[1]), diagnosis, detail);
    const example = this.#proofOf(record, diagnosis);
    this.traffic.unanswered(record.legs[1], { diagnosis, example, hasFailed: true, isLast: false });
  }

  /**
   * Counts the steps that a call has passed when its first ACK arrives. If they were counted at its end, the faulty
   * calls, which end sooner, would seem to be the majority.
   */
  established(record: DialogRecord): void {
    const [caller] = record.legs;
    this.#callers.add(caller.peer.address);
    this.#passSetup(record);
    this.counts.add(keyOf('ack', caller), 'normal');
  }

  /** The pod has refused a call before it had a record. */
  refused(cdr: Cdr, sender: Sender): void {
    this.#runtime.metrics.countDiagnosis(cdr.diagnosis);
    if (cdr.rule !== '') this.#countRefusal(cdr, sender);
  }

  /** A call with a record has ended on this pod. */
  ended(record: DialogRecord, cdr: Cdr, signs: CallSigns = {}): void {
    const { decisions, metrics } = this.#runtime;
    const { diagnosis, suspect } = cdr;
    metrics.countDiagnosis(diagnosis);
    if (diagnosis !== 'normal') decisions.aboutCall(record, 'diagnosis', diagnosisText(diagnosis, suspect));
    if (record.answeredMs > 0) this.traffic.ended(record, cdr);
    // A change of pods explains most faults of such a call, and the outcomes of re-homing report those.
    if (record.formerPods.length > 0) return;
    if (record.answeredMs === 0) this.#countUnanswered(record, cdr);
    else if (cdr.transferOf !== '') this.#countTransferred(record);
    else this.#countAnswered(record, cdr, signs);
  }

  #countTransferred(record: DialogRecord): void {
    this.counts.add(keyOf('setup', record.legs[1]), 'normal');
    this.traffic.answered(record);
  }

  #countUnanswered(record: DialogRecord, cdr: Cdr): void {
    const [caller, callee] = record.legs;
    if (cdr.diagnosis === 'refused') {
      this.#countRefusal(cdr, senderOf(caller));
      this.traffic.withdrawn(record.target);
      return;
    }
    const hasPassed = cdr.diagnosis === 'cancelled' && record.ringMs > 0;
    const wasSent = cdr.destination !== '';
    const called = wasSent ? callee : { ...callee, target: record.target, server: undefined };
    const detail = cdr.endedBy === 'callee' ? cdr.calleeStatusLine.slice(0, 3) : '';
    // A call that has ended before it had a target or a phone counts for no peer.
    if (called.target === '' && called.listener === '') return;
    this.#count(record, keyOf('setup', called), hasPassed ? 'normal' : cdr.diagnosis, detail);
    const { diagnosis } = cdr;
    const example = this.#proofOf(record, diagnosis);
    this.traffic.unanswered(called, { diagnosis, example, hasFailed: !hasPassed, isLast: true });
    if (record.ringMs > 0) this.counts.add(admissionOf(caller), 'normal');
  }

  #countAnswered(record: DialogRecord, cdr: Cdr, signs: CallSigns): void {
    const step = faultOf(cdr.diagnosis)?.step;
    if (signs.lacksAck) this.#passSetup(record);
    this.#countDuration(record, cdr);
    // The samples of packet loss make a problem of their own.
    if (step && !(cdr.diagnosis === 'poor_audio' && signs.lossy !== undefined)) {
      const { detail, part } = particularsOf(cdr, signs);
      const key = keyOf(step, record.legs[cdr.suspect === 'caller' ? 0 : 1], part);
      this.#count(record, key, cdr.diagnosis, detail);
    }
    if (cdr.diagnosis === 'normal' || step === 'directAudio') this.#passRest(record, cdr, signs);
  }

  #countDuration(record: DialogRecord, cdr: Cdr): void {
    const caller = firstCallerOf(record);
    if (cdr.durationMs >= SHORT_CALL_MS) {
      this.#talkers.add(caller.peer.address);
      return;
    }
    const isKnown = this.#talkers.has(senderOf(caller));
    this.traffic.endedSoon(record, cdr, isKnown ? exampleOf(caller.callId, '') : undefined);
  }

  #passSetup(record: DialogRecord): void {
    const [caller, callee] = record.legs;
    this.traffic.answered(record);
    this.counts.add(admissionOf(caller), 'normal');
    this.counts.add(keyOf('setup', callee), 'normal');
  }

  #passRest({ hangUp, legs }: DialogRecord, cdr: Cdr, { requests = [] }: CallSigns): void {
    const pass = (step: CallStep, leg: Leg, part?: string): void => {
      this.counts.add(keyOf(step, leg, part), 'normal');
    };
    for (const leg of legs) {
      pass('talk', leg);
      if (cdr.callerPackets > 0 && cdr.calleePackets > 0) pass('relayedAudio', leg, cdr.mediaRelay);
      if (leg.session && cdr.durationMs > leg.session.intervalSeconds * SECOND_MS) pass('refresh', leg);
    }
    for (const { method, to } of requests) pass('request', legs[to], method);
    const behindNat = cdr.durationMs >= HEARD_MS ? legWithPrivateMedia(cdr) : undefined;
    if (behindNat !== undefined) pass('directAudio', legs[behindNat]);
    if (!hangUp) return;
    pass('ownBye', legs[hangUp.by]);
    pass('bye', legs[otherLeg(hangUp.by)]);
  }

  #count(record: DialogRecord, key: CountKey, diagnosis: Diagnosis, detail: string): void {
    if (!faultOf(diagnosis)) {
      this.counts.add(key, diagnosis);
      return;
    }
    const isOfStrangers = this.#isOfStranger(record, diagnosis);
    this.counts.add({ ...key, isOfStrangers }, diagnosis, exampleOf(firstCallerOf(record).callId, detail));
  }

  #isOfStranger(record: DialogRecord, diagnosis: Diagnosis): boolean {
    return !BEYOND_CALLERS.has(diagnosis) && !this.#callers.has(senderOf(firstCallerOf(record)));
  }

  /** A call as an example of its diagnosis; undefined if a stranger may have provoked that. */
  #proofOf(record: DialogRecord, diagnosis: Diagnosis): Example | undefined {
    return this.#isOfStranger(record, diagnosis) ? undefined : exampleOf(firstCallerOf(record).callId, '');
  }

  #countRefusal({ callId, rule }: Cdr, sender: Sender): void {
    const example = exampleOf(callId, `${sender.address} on listener ${sender.listener}`);
    const isOfStrangers = !this.#callers.has(sender);
    if (isOfStrangers && rule === 'forbidden_source' && this.neighbours.add(sender, example.callId)) return;
    this.counts.add({ ...admissionOf(sender), part: rule, isOfStrangers }, 'refused', example);
  }
}

/** The key under which a step of a leg's peer is counted. `part` defaults to the address of the leg's server. */
function keyOf(step: CallStep, leg: Leg, part?: string): CountKey {
  const { server } = leg;
  return {
    peer: peerOf(leg),
    step,
    part: part ?? (server ? formatHostPort(server.address, server.port) : ''),
    isOfStrangers: false,
  };
}

function admissionOf({ listener, target = '' }: Pick<Sender, 'listener' | 'target'>): CountKey {
  return { peer: peerOf({ listener, target }), step: 'admission', part: '', isOfStrangers: false };
}

function senderOf({ listener, login, peer, target }: Leg): Sender {
  return { address: peer.address, listener, login, target };
}

/**
 * For the fault of an answered call: the detail that its example shows, and the part (a method or a relay) under which
 * it is counted instead of the server.
 */
function particularsOf(
  { diagnosis, mediaRelay, reason }: Cdr,
  signs: CallSigns,
): { detail: string; part?: string } {
  const { method = '', status = 0 } = failedRequest(signs) ?? {};
  const refusal = `${String(status)} to ${method}`;
  if (diagnosis === 'request_failed') return { detail: refusal, part: method };
  if (diagnosis === 'bye_refused') return { detail: refusal };
  if (diagnosis === 'aborted') return { detail: `Reason: ${reason}` };
  return faultOf(diagnosis)?.step === 'relayedAudio' ? { detail: '', part: mediaRelay } : { detail: '' };
}

function exampleOf(callId: string, detail: string): Example {
  return {
    callId: callId.length > MAX_CALL_ID ? '' : flat(callId),
    detail: flat(detail.slice(0, MAX_DETAIL)),
  };
}
