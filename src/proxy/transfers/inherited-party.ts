import { withTokenOf } from '../../dialog/hop.ts';
import type { EditableRecord } from '../../dialog/record.ts';
import type { Transfer } from '../../dialog/transfer-record.ts';
import { sdpOf, type HeaderLine, type SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { CallEnd } from '../cdr/cdr.ts';
import type { InheritedCallee } from '../calls/inherited-callee.ts';
import type { Run } from '../calls/operation-run.ts';
import type { OwnRequests } from '../calls/own-requests.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { RouteTable } from '../routes/routes.ts';
import { answeredParty, INTERRUPTED, type Party, type PartyAnswer } from './party.ts';

/** A party that has picked up waits longer than this for its ACK, in ms (RFC 3261 §13.3.1.4). */
const ACK_PATIENCE_MS = 30_000;

export interface InheritedPartyParts {
  readonly mesh: MeshView;
  readonly newInheritedCallee: (record: EditableRecord, cancel: string) => InheritedCallee;
  readonly requests: OwnRequests;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
}

/** The party of a transfer that a former owner has dialled. */
export class InheritedParty implements Party {
  record: EditableRecord;
  answer: PartyAnswer | undefined;
  failure: CallEnd | undefined;
  /** The party has shown that nobody has picked up. */
  mayRingAgain = false;
  readonly #parts: InheritedPartyParts;
  readonly #run: Run;
  readonly #callee: InheritedCallee;

  constructor(parts: InheritedPartyParts, run: Run, transfer: Transfer, record: EditableRecord) {
    const { call } = run;
    const [, party] = record.legs;
    this.#parts = parts;
    this.#run = run;
    this.record = record;
    parts.runtime.clock.adopt(record);
    parts.routes.completeRewrites(record);
    record.epoch = call.record.epoch;
    party.home = { pod: parts.mesh.pod, epoch: record.epoch };
    const question = {
      offer: party.sdpSent,
      edit: (text: string) => withTokenOf(text, record, call.record.id, transfer.leg),
      answered: this.#succeeded.bind(this),
      failed: this.#refused.bind(this),
    };
    this.#callee = parts.newInheritedCallee(record, transfer.dialling?.cancel ?? '');
    this.#callee.cancel(() => {
      if (this.#callee.mayHaveDialog) this.#callee.ask(question);
      else this.#refused(0);
    });
  }

  #refused(status: number): void {
    const { answeredMs, createdMs, state } = this.record;
    const isInTime = state !== 'ended' && this.#parts.runtime.wallMs() - createdMs < ACK_PATIENCE_MS;
    this.mayRingAgain = status === 481 && this.#callee.isCancelled && answeredMs === 0 && isInTime;
    this.failure = INTERRUPTED;
    this.#run.wake();
  }

  #succeeded(success: SipMessage, credentials: readonly HeaderLine[]): void {
    const { requests, runtime } = this.#parts;
    const [, { routeSet }] = this.record.legs;
    requests.acknowledge(this.record, 1, { cseq: success.cseq });
    if (this.answer) return;
    this.answer = { success, sdp: sdpOf(success), credentials };
    this.record = answeredParty(this.record, success, runtime.wallMs());
    this.record.legs[1].routeSet = routeSet;
    this.#run.wake();
  }

  handOver(): () => void {
    this.leave();
    return () => undefined;
  }

  abandon(): void {
    this.#callee.hangUp();
  }

  leave(): void {
    this.#callee.leave();
  }
}
