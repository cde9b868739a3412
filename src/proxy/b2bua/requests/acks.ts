import { isAckForPod } from '../../../dialog/first-only/agent-legs.ts';
import { applyRequest } from '../../../dialog/record/apply.ts';
import { hasReferrerLeft } from '../../../dialog/record/either-leg.ts';
import { forwardRequest } from '../../../dialog/messages/forward-request.ts';
import { withBranch } from '../../../dialog/addresses/hop.ts';
import { otherLeg, type LegIndex } from '../../../dialog/record/record.ts';
import { MAGIC_COOKIE, type SipMessage } from '../../../sip/index.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { OwedAnswers } from '../../calls/delivery/owed-answers.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
import { requestHash } from '../../transactions/request-hash.ts';
import { sourceOf, type Flow, type Send } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { AgentRequests } from '../first-only/agent-requests.ts';

export interface AcksParts {
  readonly agentRequests: AgentRequests;
  readonly gateways: GatewayPods;
  readonly listeners: Listeners;
  readonly media: MediaSessions;
  readonly mesh: MeshView;
  readonly nextHops: NextHops;
  readonly owedAnswers: OwedAnswers;
  readonly send: Send;
  readonly writer: CallWriter;
}

/** Passes the ACK of a 2xx on to the other endpoint, and applies it to the record. */
export class Acks {
  readonly #parts: AcksParts;

  constructor(parts: AcksParts) {
    this.#parts = parts;
  }

  receive(call: Call, from: LegIndex, given: SipMessage, flow: Flow): void {
    const { agentRequests, listeners, media, mesh, nextHops, writer, send } = this.#parts;
    const translator = call.record.legs[otherLeg(from)].firstOnly ? agentRequests : media;
    translator.translate(call, from, given, (ack) => {
      call.outbox.after<Flow>(nextHops.ofCall.bind(nextHops, call, otherLeg(from)), (onward) => {
        const hop = listeners.hop(onward.listener, onward.transport);
        if (!hop) return;
        if (from === 0) this.#parts.owedAnswers.noteAck(call);
        // The branch is derived from the received ACK, so that the receiver recognises a retransmission
        // (RFC 3261 §16.11).
        const branch = MAGIC_COOKIE + requestHash(given);
        const { applied, text } = writer.edit(call, (record) => {
          const forwarded = forwardRequest(record, from, ack, withBranch(hop, branch));
          const { connectedTo, isAside, peer, receiver, transport } = sourceOf(flow, record.legs[from], mesh);
          if (!isAside) this.#parts.gateways.noteRequest(record.legs[from], flow);
          const context = { ...forwarded, vias: [], connectedTo, isAside, peer, receiver, transport };
          return { applied: applyRequest(record, from, ack, context), text: forwarded.text };
        });
        call.slot.offers?.reached(from, ack);
        writer.saveApplied(call, applied, () => {
          const { record } = call;
          if (!isAckForPod(record, from, ack) && !hasReferrerLeft(record, otherLeg(from))) send(onward, text);
          if (call.repeats) this.#parts.owedAnswers.review(call);
        });
      });
    });
  }
}
