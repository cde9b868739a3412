import { ANY_REFER, legOfRequest } from '../../../dialog/messages/in-dialog-check.ts';
import { abilitiesOf } from '../../../dialog/record/leg-abilities.ts';
import { allows } from '../../../dialog/record/peer-capabilities.ts';
import { otherLeg, type LegIndex } from '../../../dialog/record/record.ts';
import { noteRemoteCSeq } from '../../../dialog/messages/skipped-cseqs.ts';
import { keyPressIn, type SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { ReplacedCalls } from '../../calls/replaced-calls.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import type { FormerLegs } from '../../calls/leg-swap/former-legs.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Flow } from '../../transport/flow.ts';
import type { KnownTargets } from '../../transport/known-targets.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { AgentRequests } from '../first-only/agent-requests.ts';
import type { InDialogExchange } from './in-dialog-exchange.ts';
import { type ExchangeStart, type OtherDelivery } from './in-dialog-exchange.ts';
import type { ListenerMoves } from './listener-moves.ts';
import { statusOfRefusal } from './refused-request.ts';
import type { ConsentTaker, ReceivedRequest, ReferTaker } from './request-takers.ts';
import type { Responder } from './responder.ts';
import type { ReconnectedCallers } from './reconnected-callers.ts';

/**
 * The delay of the 100 to a re-INVITE, in ms. It is as long as RFC 3261 §17.2.1 allows, since until the 100 the sender
 * would retransmit the re-INVITE to a pod that has restarted.
 */
const TRYING_MS = 200;

export interface InDialogParts {
  readonly agentRequests: AgentRequests;
  readonly consents: ConsentTaker;
  readonly formerLegs: FormerLegs;
  readonly knownTargets: KnownTargets;
  readonly legService: LegService;
  readonly listenerMoves: ListenerMoves;
  readonly listeners: Listeners;
  readonly media: MediaSessions;
  readonly newExchange: (start: ExchangeStart) => InDialogExchange;
  readonly nextHops: NextHops;
  readonly reconnected: ReconnectedCallers;
  readonly referrals: ReferTaker;
  readonly replaced: ReplacedCalls;
  readonly responder: Responder;
  readonly writer: CallWriter;
}

/** A request of one of the endpoints. */
type OwnRequest = ReceivedRequest & { readonly from: LegIndex };

/** Takes the requests inside dialogs: refuses those that may not pass, and starts an exchange for any other but an ACK. */
export class InDialogRequests {
  readonly #runtime: Runtime;
  readonly #parts: InDialogParts;

  constructor(runtime: Runtime, parts: InDialogParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /**
   * Takes a request of a call that this pod acts for. `postpone` is called if the request has to wait, as for the
   * lease.
   */
  receive(call: Call, request: SipMessage, flow: Flow, postpone: () => void): void {
    if (call.phase.name !== 'finishing') call.needsLease = false;
    const from = legOfRequest(call.record, request);
    if (from !== undefined) {
      call.noteHeard(from);
      call.rehomed?.requested(from, request, flow);
    }
    if (request.method === 'ACK') {
      if (from !== undefined) this.#passAck(call, from, request, flow);
      else this.#runtime.metrics.drops.inc({ reason: 'stray_ack' });
      return;
    }
    const server = this.#parts.legService.serve(call, from, request, flow);
    if (server) this.#take({ call, from, server, postpone });
  }

  #passAck(call: Call, from: LegIndex, ack: SipMessage, flow: Flow): void {
    const { agentRequests, legService, media, nextHops } = this.#parts;
    const translator = abilitiesOf(call.record.legs[otherLeg(from)]).takesOffers ? media : agentRequests;
    translator.translate(call, from, ack, (request) => {
      const forward = legService.forwardAck.bind(legService, call, from, { flow, request });
      call.outbox.after(nextHops.ofCall.bind(nextHops, call, otherLeg(from)), forward);
    });
  }

  #take(received: ReceivedRequest): void {
    const { call, from, postpone, server } = received;
    const { request } = server;
    const passOn = (sender: LegIndex): void => {
      this.#passOn({ call, from: sender, server, postpone });
    };
    const mayConcern =
      call.record.transfer ?? (request.method === 'SUBSCRIBE' || ANY_REFER.test(request.method));
    if (mayConcern && this.#parts.referrals.take(received, passOn)) return;
    if (from === undefined)
      this.#parts.responder.respond(server, this.#parts.formerLegs.answer(call, request));
    else passOn(from);
  }

  /** Passes a request on to the other endpoint, if the call can take it. */
  #passOn(received: OwnRequest): void {
    const { call, from, server } = received;
    const { consents, responder } = this.#parts;
    const { request } = server;
    // The leg moves even if the request meets an offer of the pod, since that offer has to reach the endpoint first.
    const refusal =
      statusOfRefusal(this.#parts.writer, call, from, request) ??
      (this.#parts.listenerMoves.follow(call, from, server) ? call.slot.refusal(from, request) : 403);
    if (request.method === 'INVITE') {
      this.#runtime.wheel.set(TRYING_MS, sayTrying.bind(undefined, responder, server));
      this.#parts.reconnected.watch(call, from, server);
    }
    if (refusal !== undefined) {
      responder.respond(server, refusal);
      return;
    }
    call.slot.offers?.reached(from, request);
    if (consents.isConsent(call, from, request)) {
      consents.receive(call, from, request, (status) => {
        responder.respond(server, status);
      });
      return;
    }
    if (
      !abilitiesOf(call.record.legs[otherLeg(from)]).takesOffers &&
      this.#parts.agentRequests.take(received)
    )
      return;
    if (request.method === 'INFO') playKey(this.#parts, received, this.#relay.bind(this, received));
    else this.#relay(received);
  }

  #relay({ call, from, server, postpone }: OwnRequest, deliverOtherwise?: OtherDelivery): void {
    const { listeners, media, newExchange, referrals, replaced, responder } = this.#parts;
    const { request } = server;
    const leg = call.record.legs[from];
    const back = listeners.hop(leg.listener, leg.transport);
    if (!back) {
      responder.respond(server, 503);
      return;
    }
    media.translate(call, from, request, (translated, flaw) => {
      if (flaw !== undefined) {
        this.#runtime.decisions.aboutCall(
          call.record,
          'failed',
          `refuses the offer in ${request.method}: ${flaw}`,
        );
        responder.respond(server, 488);
        return;
      }
      const start = (referTo?: string): void => {
        newExchange({
          call,
          from,
          server,
          postpone,
          back,
          referTo,
          referrals,
          deliverOtherwise,
          request: translated,
        }).start();
      };
      if (request.method !== 'REFER') start();
      else
        call.outbox.after<string | undefined>(replaced.translate.bind(replaced, translated), (referTo) => {
          start(referTo ?? referrals.referToFor(call, from, translated));
        });
    });
  }
}

function sayTrying(responder: Responder, server: ServerHandle): void {
  if (server.tx.state === 'proceeding' && server.tx.response === '') responder.respond(server, 100);
}

/** Has the relay play the key in an INFO to a server with `dtmf: RFC4733`. Calls `passOn` if the server has to get the INFO itself. */
function playKey(
  { knownTargets, media, responder, writer }: InDialogParts,
  { call, from, server }: Pick<ExchangeStart, 'call' | 'from' | 'server'>,
  passOn: (deliverOtherwise?: OtherDelivery) => void,
): void {
  const { record, servers } = call;
  const to = otherLeg(from);
  const { sharedSource, target } = record.legs[to];
  const settings = sharedSource === '' ? servers[to]?.settings : knownTargets.named(target);
  const takesEvents = settings?.dtmf === 'RFC4733' && /telephone-event/i.test(record.legs[to].sdpOriginal);
  const key = takesEvents ? keyPressIn(server.request) : undefined;
  if (!key) {
    passOn();
    return;
  }
  // During a pause in the audio, the INFO is the faster way, if the server takes it.
  const mayWait = record.legs[to].allow !== '' && !allows(record.legs[to], 'INFO');
  media.play(call, { from, key, mayWait }, (isPlayed) => {
    if (!isPlayed) {
      passOn(mayWait ? undefined : media.play.bind(media, call, { from, key, mayWait: true }));
      return;
    }
    responder.respond(server, 200);
    if (call.phase.name === 'up')
      writer.change(call, ({ legs }) => {
        noteRemoteCSeq(legs[from], server.request.cseq);
      });
  });
}
