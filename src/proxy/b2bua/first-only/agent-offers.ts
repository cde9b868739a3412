import { isAssumed } from '../../../dialog/first-only/assumed-offer.ts';
import {
  accept,
  connectsCodecs,
  flawOfOffer,
  forgetRequest,
  noteAnswer,
  noteOffer,
  presentSession,
} from '../../../dialog/first-only/later-offers.ts';
import { awaitsPrecondition, NO_PRECONDITION } from '../../../dialog/first-only/preconditions.ts';
import { narrowsAgent } from '../../../dialog/first-only/relayed-descriptions.ts';
import { otherLeg, type LegIndex } from '../../../dialog/record/record.ts';
import { changesStreams, untranslated } from '../../../dialog/sdp/holds.ts';
import { buildResponse, directionOf, sdpOf, type HeaderLine } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { LegService, LegTransaction } from '../../calls/leg-service.ts';
import { noteResult } from '../../calls/liveness/call-signs.ts';
import type { Description } from '../../media/engines/relay-engine.ts';
import { movesPorts, NO_RELAY, type MediaSessions } from '../../media/media-sessions.ts';
import type { Listeners } from '../../transport/listeners.ts';

export interface AgentOffersParts {
  readonly listeners: Listeners;
  readonly media: MediaSessions;
  readonly legService: LegService;
  readonly runtime: Runtime;
  readonly writer: CallWriter;
}

/** Negotiates with the other endpoint in an agent's place, and tells the media relay what they agree on. */
export class AgentOffers {
  readonly #parts: AgentOffersParts;

  constructor(parts: AgentOffersParts) {
    this.#parts = parts;
  }

  /** Answers an INVITE, UPDATE or PRACK that has been applied to the record. `isGlare`: another offer is unanswered. */
  answer(received: LegTransaction, isGlare: boolean): void {
    const { call, from, server } = received;
    const { legs } = call.record;
    const { method } = server.request;
    const sdp = sdpOf(server.request);
    const lacksAnswer = isAssumed(legs[from].sdpOriginal);
    if (sdp === '' && method !== 'INVITE') {
      this.#accept(received, '');
    } else if (method === 'PRACK' && lacksAnswer) {
      this.takeAnswer(call, from, sdp);
      call.outbox.add(this.#accept.bind(this, received, ''));
    } else if (isGlare || legs[from].sdpSent === '' || (lacksAnswer && call.phase.name === 'ringing')) {
      this.#refuse(received, 491, 'another offer has no answer yet');
    } else if (awaitsPrecondition(server.request)) {
      this.#refuse(received, NO_PRECONDITION.status, 'it requires a precondition', NO_PRECONDITION.headers);
    } else if (sdp === '') {
      this.#accept(received, presentSession(call.record, from, ''));
    } else {
      this.#takeOffer(received, sdp);
    }
  }

  /** Gives the relay the answer to an offer that the pod has made in a response; later messages of the call wait. */
  takeAnswer(call: Call, from: LegIndex, original: string): void {
    const { media, runtime, writer } = this.#parts;
    const { legs } = call.record;
    if (original === '' || original === legs[from].sdpOriginal) return;
    const flaw = flawOfOffer(call.record, from, original);
    if (flaw !== undefined) {
      runtime.decisions.aboutCall(call.record, 'failed', `ignores the answer to its own offer: ${flaw}`);
      return;
    }
    const exchange: Description[] = [
      { from: otherLeg(from), role: 'offer', sdp: legs[otherLeg(from)].sdpOriginal },
      { from, role: 'answer', sdp: original },
    ];
    media.exchange(call, exchange, ([offered, relayed = untranslated(legs[from], original)]) => {
      if (movesPorts(offered, legs[from].sdpSent)) media.noteLost(call);
      writer.edit(call, (record) => {
        noteAnswer(record, { from, original, relayed });
      });
      if (narrowsAgent(call.record, from)) media.restore(call);
    });
  }

  #takeOffer(received: LegTransaction, original: string): void {
    const { media, writer } = this.#parts;
    const { call, from } = received;
    const { legs } = call.record;
    const flaw = flawOfOffer(call.record, from, original);
    if (flaw !== undefined) {
      this.#refuse(received, 488, flaw);
      return;
    }
    if (original === legs[from].sdpOriginal) {
      this.#accept(received, presentSession(call.record, from, original));
      return;
    }
    // The next owner refuses the request if this pod dies while it waits for the relay.
    writer.save(call);
    const exchange: Description[] = [
      { from, role: 'offer', sdp: original },
      { from: otherLeg(from), role: 'answer', sdp: legs[otherLeg(from)].sdpOriginal, offer: original },
    ];
    media.exchange(call, exchange, ([relayed, answer]) => {
      const offer = { from, original, relayed: relayed ?? untranslated(legs[from], original) };
      if (movesPorts(relayed, legs[otherLeg(from)].sdpSent)) media.noteLost(call);
      if (answer !== undefined && !connectsCodecs(call.record, offer, answer)) {
        this.#refuse(received, 488, 'the media relay cannot connect its codecs with that of the server');
        media.restore(call);
      } else if (answer === undefined && changesStreams(legs[from], original)) {
        this.#refuse(received, 488, NO_RELAY);
      } else if (!call.may('answerOffer')) {
        this.#refuse(received, 491, 'the call has left this pod');
      } else {
        writer.edit(call, (record) => {
          noteOffer(record, offer);
        });
        // If the relay has failed, the media stays as it is until another relay has the call.
        this.#accept(received, answer ?? presentSession(call.record, from, original));
      }
    });
  }

  #accept(received: LegTransaction, sdp: string): void {
    const { listeners, legService, runtime, writer } = this.#parts;
    const { call, from, server } = received;
    const { request } = server;
    const hop = listeners.hop(call.record.legs[from].listener, call.record.legs[from].transport);
    if (!hop || !call.may('answerOffer')) {
      this.#refuse(received, hop ? 491 : 503, 'the call has left this pod');
      return;
    }
    const nowMs = runtime.wallMs();
    const text = writer.edit(call, (record) => accept(record, { from, hop, nowMs, request, sdp }));
    noteResult(call, otherLeg(from), request, 200);
    const session = sdp === '' ? '' : `, with ${directionOf(sdp)}`;
    runtime.decisions.aboutCall(
      call.record,
      'relay',
      `accepts ${request.method} in place of the server${session}`,
    );
    legService.respond(received, { status: 200, text, durability: 'answer', isOwn: true });
  }

  #refuse(received: LegTransaction, status: number, why: string, headers: readonly HeaderLine[] = []): void {
    const { legService, runtime, writer } = this.#parts;
    const { call, from, server } = received;
    const { request } = server;
    writer.edit(call, (record) => {
      forgetRequest(record, from, request);
    });

    noteResult(call, otherLeg(from), request, status);
    runtime.decisions.aboutCall(
      call.record,
      'failed',
      `refuses the offer in ${request.method} in place of the server: ${why}`,
    );
    legService.respond(received, {
      status,
      text: buildResponse(request, status, { headers }),
      durability: 'soon',
      isOwn: true,
    });
  }
}
