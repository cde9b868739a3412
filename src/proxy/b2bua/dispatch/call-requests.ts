import { cseqOrder, legOfRequest } from '../../../dialog/messages/in-dialog-check.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import { isSkipped, skipAgain } from '../../../dialog/messages/skipped-cseqs.ts';
import { serverKey, type SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { RequestClaims } from '../../calls/ringing/request-claims.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { entersDialog } from '../requests/enter-dialog.ts';
import type { InDialogRequests } from '../requests/in-dialog.ts';
import type { RequestMarks } from '../requests/request-marks.ts';
import { LATE_ANSWER_MS, mayFollowAnswer } from '../requests/unknown-dialog.ts';
import type { Flow } from '../../transport/flow.ts';
import type { HeldRequests } from './held-requests.ts';
import type { RequestLimits } from './request-limits.ts';
import { UNTIL_ANSWER } from './request-location.ts';
import type { SenderQueues } from './sender-queues.ts';

export interface CallRequestParts {
  readonly claims: RequestClaims;
  readonly held: HeldRequests;
  readonly inDialog: InDialogRequests;
  readonly limits: RequestLimits;
  readonly marks: RequestMarks;
  readonly mesh: MeshView;
  readonly legService: LegService;
  readonly writer: CallWriter;
}

/** How a request gets another turn. */
export interface LaterTurns {
  readonly queues: SenderQueues;
  /** Locates the request again at once. */
  readonly retry: (request: SipMessage, flow: Flow) => void;
}

/** Lets the requests of this pod's calls pass, or has them wait. */
export class CallRequests {
  readonly #runtime: Runtime;
  readonly #parts: CallRequestParts;
  readonly #later: LaterTurns;
  /** Requests of which no other pod has a transaction. */
  readonly #claimed = new WeakSet<SipMessage>();

  constructor(runtime: Runtime, parts: CallRequestParts, later: LaterTurns) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#later = later;
  }

  /** Passes a request to its call, or lets it wait. A request that waits is located again in its turn. */
  receive(call: Call, request: SipMessage, flow: Flow): void {
    const { limits, legService, writer } = this.#parts;
    if (!limits.admits(request, flow, call)) return;
    writer.prepareRequest(call, request);
    const { queues } = this.#later;
    const pending = { request, flow };
    if (call.outbox.isWaiting) queues.awaitOutbox(pending, call.outbox.admit.bind(call.outbox));
    else if (legService.answers.isEarly(call, request))
      queues.awaitOutbox(pending, legService.answers.hold.bind(legService.answers, call));
    else if (this.#awaitsAnswer(call, request)) queues.hold(pending, UNTIL_ANSWER);
    else this.#pass(call, request, flow);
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
      this.#later.queues.hold({ request, flow }, { kind: 'hold', shard: call.record.shard });
    });
  }

  /** The leg of a request whose CSeq has been used before; undefined for a new one. */
  #legThatHad({ record }: Call, request: SipMessage): LegIndex | undefined {
    const from = request.method === 'ACK' ? undefined : legOfRequest(record, request);
    const leg = from === undefined ? undefined : record.legs[from];
    return leg && cseqOrder(leg, request) !== 'new' && !isSkipped(leg, request.cseq) ? from : undefined;
  }

  /**
   * Claims a request whose CSeq was used before. It may be a retransmission that a Kubernetes Service has led here,
   * while a former owner has its transaction.
   */
  #claim(request: SipMessage, flow: Flow): void {
    const done = (winner: string | undefined): void => {
      if (winner === undefined) this.#claimed.add(request);
      if (winner === undefined || ![flow.via, this.#parts.mesh.pod].includes(winner))
        this.#later.retry(request, flow);
    };
    this.#parts.claims.claim({ key: serverKey(request) ?? '', ringsIn: undefined, done });
  }
}
