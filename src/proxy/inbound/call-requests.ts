import { cseqOrder, legOfRequest } from '../../dialog/in-dialog-check.ts';
import type { LegIndex } from '../../dialog/record.ts';
import { isSkipped, skipAgain } from '../../dialog/skipped-cseqs.ts';
import { serverKey, type SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { CallWriter } from '../calls/call-writer.ts';
import type { OwedAnswers } from '../calls/owed-answers.ts';
import type { RequestClaims } from '../calls/request-claims.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import { entersDialog } from '../proxying/enter-dialog.ts';
import type { InDialogRequests } from '../proxying/in-dialog.ts';
import type { RequestMarks } from '../proxying/request-marks.ts';
import { LATE_ANSWER_MS, mayFollowAnswer } from '../proxying/unknown-dialog.ts';
import type { Flow } from '../transport/flow.ts';
import type { HeldRequests } from './held-requests.ts';
import { senderOf, type PendingRequest } from './pending-request.ts';
import type { RequestLimits } from './request-limits.ts';

export interface CallRequestParts {
  readonly claims: RequestClaims;
  readonly held: HeldRequests;
  readonly inDialog: InDialogRequests;
  readonly limits: RequestLimits;
  readonly marks: RequestMarks;
  readonly mesh: MeshView;
  readonly owedAnswers: OwedAnswers;
  readonly writer: CallWriter;
}

/** How a request gets another turn. */
export interface LaterTurns {
  /** Holds it until the shard has an owner that may act. */
  readonly hold: (shard: string, request: SipMessage, flow: Flow) => void;
  /** Locates it again now. */
  readonly retry: (request: SipMessage, flow: Flow) => void;
}

/** Lets the requests of this pod's calls pass, or has them wait. */
export class CallRequests {
  readonly #runtime: Runtime;
  readonly #parts: CallRequestParts;
  readonly #later: LaterTurns;
  /** Requests of which no other pod has a transaction. */
  readonly #claimed = new WeakSet<SipMessage>();
  /** The requests that have a place in the outbox of their call. */
  readonly #queued = new WeakMap<Call, Set<PendingRequest>>();

  constructor(runtime: Runtime, parts: CallRequestParts, later: LaterTurns) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#later = later;
  }

  /** A request that has to wait is located again in its turn. */
  receive(call: Call, request: SipMessage, flow: Flow): void {
    const { limits, owedAnswers, writer } = this.#parts;
    if (!limits.admits(request, flow, call)) return;
    writer.prepareRequest(call, request);
    const retry = this.#later.retry.bind(undefined, request, flow);
    if (call.outbox.isWaiting) this.#enqueue(call, { request, flow });
    else if (owedAnswers.isEarly(call, request)) owedAnswers.hold(call, retry);
    else if (this.#awaitsAnswer(call, request)) this.#later.hold(call.record.shard, request, flow);
    else this.#pass(call, request, flow);
  }

  /** A request that has left the outbox to be held comes back behind later ones of its sender, and gets the first of their turns. */
  #enqueue(call: Call, pending: PendingRequest): void {
    const queued = this.#queued.get(call) ?? new Set();
    const sender = senderOf(pending.request);
    const retryFirst = (): void => {
      const first = [...queued]
        .filter(({ request }) => senderOf(request) === sender)
        .reduce((lowest, each) => (each.request.cseq < lowest.request.cseq ? each : lowest));
      queued.delete(first);
      if (queued.size === 0) this.#queued.delete(call);
      this.#later.retry(first.request, first.flow);
    };
    if (call.outbox.admit(retryFirst)) this.#queued.set(call, queued.add(pending));
  }

  /** Whether a request makes sense only after a 2xx that has not come yet. A callee ends no early dialog by BYE (RFC 3261 §15). */
  #awaitsAnswer(call: Call, request: SipMessage): boolean {
    if (!mayFollowAnswer(call, request)) return false;
    const { held, marks } = this.#parts;
    if (held.waitedMs(request, this.#runtime.monotonicMs()) >= LATE_ANSWER_MS) return false;
    return (
      request.method === 'BYE' ||
      marks.isResumed(request) ||
      !entersDialog(this.#parts.writer, call, 1, request)
    );
  }

  #pass(call: Call, request: SipMessage, flow: Flow): void {
    const { claims, inDialog, marks, writer } = this.#parts;
    const leg = this.#legThatHad(call, request);
    if (leg !== undefined && marks.isResumed(request)) {
      writer.edit(call, ({ legs }) => {
        skipAgain(legs[leg], request.cseq);
      });
    } else if (leg !== undefined && call.record.formerPods.length > 0 && !this.#claimed.has(request)) {
      this.#claim(request, flow);
      return;
    }
    inDialog.receive(call, request, flow, () => {
      marks.postpone(request);
      claims.reserve(serverKey(request) ?? '');
      this.#later.hold(call.record.shard, request, flow);
    });
  }

  /** The leg of a request whose CSeq has been used before; undefined for a new one. */
  #legThatHad({ record }: Call, request: SipMessage): LegIndex | undefined {
    const from = request.method === 'ACK' ? undefined : legOfRequest(record, request);
    const leg = from === undefined ? undefined : record.legs[from];
    return leg && cseqOrder(leg, request) !== 'new' && !isSkipped(leg, request.cseq) ? from : undefined;
  }

  /** A former owner may have the transaction of a retransmission that a Service has led elsewhere. */
  #claim(request: SipMessage, flow: Flow): void {
    const done = (winner: string | undefined): void => {
      if (winner === undefined) this.#claimed.add(request);
      if (winner === undefined || ![flow.via, this.#parts.mesh.pod].includes(winner))
        this.#later.retry(request, flow);
    };
    this.#parts.claims.claim({ key: serverKey(request) ?? '', ringsIn: undefined, done });
  }
}
