import { takeCSeq } from '../../dialog/epoch-cseq.ts';
import { withTokenOf } from '../../dialog/hop.ts';
import { buildLegRequest } from '../../dialog/local-request.ts';
import type { DialogRecord } from '../../dialog/record.ts';
import { sdpOf, type HeaderLine, type SipMessage } from '../../sip/index.ts';
import type { CallEnd } from '../calls/cdr/cdr.ts';
import { answeredLeg, sendInheritedCancel } from '../calls/inherited-cancel.ts';
import type { OwnRequestUser } from '../calls/own-requests.ts';
import { peersOf, type Turn } from '../calls/pacer.ts';
import { flowTo } from '../transport/flow.ts';
import { answeredParty, INTERRUPTED, type Party, type PartyAnswer } from './party.ts';
import type { RunningTransfer, TransferParts } from './running-transfer.ts';

/** A party that has picked up waits longer than this for its ACK, in ms (RFC 3261 §13.3.1.4). */
const ACK_PATIENCE_MS = 30_000;
/** How often the party is asked, if it challenges that or is still busy with the first INVITE. */
const MAX_QUESTIONS = 4;
const QUESTION_PAUSE_MS = 500;

/**
 * A party whose responses go to a former owner. A CANCEL stops it if it still rings. An ACK and a re-INVITE then show whether it has picked
 * up, and if so, bring its answer here.
 */
export class InheritedParty implements Party {
  record: DialogRecord;
  answer: PartyAnswer | undefined;
  failure: CallEnd | undefined;
  /** The party has shown that nobody has picked up. */
  mayRingAgain = false;
  readonly #parts: TransferParts;
  readonly #running: RunningTransfer;
  readonly #firstCSeq: number;
  /** The CANCEL has reached the endpoint that rang, and not a proxy with further branches. */
  #isCancelled = false;
  #isUnknown = false;
  #state: 'asking' | 'over' | 'abandoned' = 'asking';

  constructor(parts: TransferParts, running: RunningTransfer, record: DialogRecord) {
    const { call, transfer } = running;
    const [, party] = record.legs;
    this.#parts = parts;
    this.#running = running;
    this.record = record;
    this.#firstCSeq = party.localCSeq;
    parts.runtime.clock.adopt(record);
    parts.routes.completeRewrites(record);
    record.epoch = call.record.epoch;
    party.home = { pod: parts.mesh.pod, epoch: record.epoch };
    sendInheritedCancel(
      parts.transactions,
      transfer.dialling?.cancel ?? '',
      flowTo(party),
      this.#cancelled.bind(this),
    );
  }

  #cancelled(toTag: string): void {
    const { legs } = this.record;
    this.#isCancelled = toTag !== '' && toTag === legs[1].remoteTag;
    legs[1] = answeredLeg(legs[1], legs[1].remoteTag || toTag);
    if (this.#state === 'abandoned') this.abandon();
    else if (legs[1].remoteTag === '') this.failure = INTERRUPTED;
    else this.#queue(1, []);
  }

  #queue(count: number, credentials: readonly HeaderLine[]): void {
    const { mesh, pacer } = this.#parts;
    const run = (): Turn => {
      if (this.#state !== 'asking') return 'needless';
      if (!mesh.mayAct(this.record.shard)) return 'later';
      this.#ask(count, credentials);
      return 'sent';
    };
    pacer.add({ priority: 'call', peers: peersOf(this.record, [1]), run });
  }

  #ask(count: number, extraHeaders: readonly HeaderLine[]): void {
    const { listeners, requests, wheel } = this.#parts;
    const { call, transfer } = this.#running;
    const { record } = this;
    const [, party] = record.legs;
    const failed = (): void => {
      this.failure = INTERRUPTED;
    };
    const hop = listeners.newHop(party.listener, party.transport);
    if (!hop) {
      failed();
      return;
    }
    const cseq = takeCSeq(party, record.epoch);
    const written = buildLegRequest(record, 1, {
      method: 'INVITE',
      hop,
      cseq,
      sdp: party.sdpSent,
      extraHeaders,
    });
    const text = withTokenOf(written, record, call.record.id, transfer.leg);
    const response: OwnRequestUser['response'] = (message, flow, credentials) => {
      const { status } = message;
      const mayPass = credentials !== undefined || status === 491 || status === 500;
      this.#parts.gateways.noteResponse(party, flow, message);
      if (mayPass && count < MAX_QUESTIONS)
        wheel.set(QUESTION_PAUSE_MS, this.#queue.bind(this, count + 1, credentials ?? extraHeaders));
      else if (status >= 300) this.#refused(status);
      else if (status >= 200) this.#succeeded(message, extraHeaders);
    };
    requests.acknowledge(record, 1, { cseq: this.#firstCSeq });
    requests.open(record, 1, { method: 'INVITE', text, branch: hop.branch }, { response, failed });
  }

  #refused(status: number): void {
    const { answeredMs, createdMs } = this.record;
    const isInTime = this.#parts.runtime.wallMs() - createdMs < ACK_PATIENCE_MS;
    this.#isUnknown = status === 481;
    this.mayRingAgain = this.#isUnknown && this.#isCancelled && answeredMs === 0 && isInTime;
    this.failure = INTERRUPTED;
  }

  #succeeded(success: SipMessage, credentials: readonly HeaderLine[]): void {
    const { requests, runtime } = this.#parts;
    const [, { routeSet }] = this.record.legs;
    // The first ACK may have been lost, and its 2xx is not repeated to this pod.
    for (const cseq of [this.#firstCSeq, success.cseq]) requests.acknowledge(this.record, 1, { cseq });
    if (this.answer) return;
    this.answer = { success, sdp: sdpOf(success), credentials };
    this.record = answeredParty(this.record, success, runtime.wallMs());
    this.record.legs[1].routeSet = routeSet;
  }

  handOver(): () => void {
    this.leave();
    return () => undefined;
  }

  abandon(): void {
    this.#state = 'abandoned';
    if (this.#isUnknown || this.record.legs[1].remoteTag === '') return;
    this.#isUnknown = true;
    this.#parts.requests.endFork(this.record, this.#firstCSeq);
  }

  leave(): void {
    this.#state = 'over';
  }
}
