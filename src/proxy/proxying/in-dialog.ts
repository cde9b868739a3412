import { applyNoResponse, applyRequest, applyResponse, type Applied } from '../../dialog/apply.ts';
import { forwardRequest, type ForwardedRequest } from '../../dialog/forward-request.ts';
import { forwardResponse } from '../../dialog/forward-response.ts';
import { noteHangUp } from '../../dialog/hang-up.ts';
import { viaOver, withBranch, type LegHop } from '../../dialog/hop.ts';
import { endsCall, legOfRequest } from '../../dialog/in-dialog-check.ts';
import { otherLeg, type LegIndex } from '../../dialog/record.ts';
import { formatReason, H, MAGIC_COOKIE, type SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { connectionOf, type AbsentEndpoints } from '../calls/absent-endpoints.ts';
import type { Call } from '../calls/call.ts';
import type { CallCloser, EndCause } from '../calls/call-closer.ts';
import { OutgoingInvite, TIMER_C_MS } from '../calls/outgoing-invite.ts';
import type { OwnRequests } from '../calls/own-requests.ts';
import { withHeader, type ReplacedCalls } from '../calls/replaced-calls.ts';
import type { Replicator } from '../calls/replicator.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { MediaSessions } from '../media/media-sessions.ts';
import { PHONE_WAIT_MS } from '../phones/flow-probes.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';
import type { Credentials, SentRequest } from '../routes/credentials.ts';
import { LogIn } from '../routes/log-in.ts';
import type { NextHops } from '../routes/next-hop.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import { requestHash } from '../transactions/request-hash.ts';
import { acceptsInvite } from '../transactions/responses.ts';
import type { Transactions } from '../transactions/transactions.ts';
import { sourceOf, type Flow, type Send } from '../transport/flow.ts';
import type { Listeners } from '../transport/listeners.ts';
import { entersDialog } from './enter-dialog.ts';
import { statusOfRefusal } from './refused-request.ts';
import { repeatAnswer } from './repeated-answer.ts';
import type { Responder } from './responder.ts';

/** Dependencies of `InDialogRequests`. */
export interface InDialogParts {
  readonly absent: AbsentEndpoints;
  readonly closer: CallCloser;
  readonly credentials: Credentials;
  readonly listeners: Listeners;
  readonly media: MediaSessions;
  readonly mesh: MeshView;
  readonly nextHops: NextHops;
  readonly rehoming: Rehoming;
  readonly replaced: ReplacedCalls;
  readonly replicator: Replicator;
  readonly requests: OwnRequests;
  readonly responder: Responder;
  readonly send: Send;
  readonly transactions: Transactions;
}

/** One request on its way through the pod. */
interface Relay {
  call: Call;
  from: LegIndex;
  server: ServerHandle;
  /** The request for the other endpoint, without the headers that its leg will set. */
  request: SipMessage;
  /** This pod's address as the sender sees it. */
  back: LegHop;
  /** The Refer-To for the other endpoint, if it differs. */
  referTo?: string | undefined;
  logIn: LogIn;
  isCancelled?: boolean;
  /** It has waited until its receiver connected again. */
  wasHeld?: boolean;
  /** Has the request located again, once this pod has a lease or knows the new owner. */
  postpone: () => void;
}

/** A request as it is sent to the other endpoint. */
type Written = Pick<ForwardedRequest, 'branch' | 'text'>;

const UNUSABLE = formatReason({ protocol: 'SIP', cause: 502, text: 'Malformed answer' });
const UNKNOWN = formatReason({ protocol: 'SIP', cause: 481, text: 'Unknown to an endpoint' });

/** Relays requests inside dialogs: each is a server transaction on one leg and a client transaction on the other. */
export class InDialogRequests {
  readonly #runtime: Runtime;
  readonly #parts: InDialogParts;

  constructor(runtime: Runtime, parts: InDialogParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Takes a request of a call that this pod relays for. `postpone` is called if only the holder of the lease can do that. */
  receive(call: Call, request: SipMessage, flow: Flow, postpone: () => void): void {
    call.needsLease = false;
    const from = legOfRequest(call.record, request);
    if (from !== undefined) call.noteHeard(from);
    if (request.method === 'ACK') {
      if (from !== undefined) this.#acknowledge(call, from, request, flow);
      else this.#runtime.metrics.drops.inc({ reason: 'stray_ack' });
      return;
    }
    const server = this.#parts.transactions.openServer(request, flow, call.transactions);
    if (!server) return;
    if (from === undefined) this.#parts.responder.respond(server, 481);
    else this.#relay({ call, from, server, postpone });
  }

  #relay({ call, from, server, postpone }: Pick<Relay, 'call' | 'from' | 'postpone' | 'server'>): void {
    const { listeners, rehoming, responder } = this.#parts;
    const { request } = server;
    if (request.method === 'INVITE') responder.respond(server, 100);
    const refusal = statusOfRefusal(call, from, request) ?? rehoming.refusal(call, from, request);
    if (refusal !== undefined) {
      responder.respond(server, refusal);
      return;
    }
    rehoming.reached(call, from, request);
    const leg = call.record.legs[from];
    const back = listeners.hop(leg.listener, leg.transport);
    if (!back) {
      responder.respond(server, 503);
      return;
    }
    this.#parts.media.translate(call, from, request, (translated) => {
      const logIn = new LogIn(this.#parts.credentials);
      this.#findNextHop({ call, from, server, postpone, back, logIn, request: translated });
    });
  }

  #findNextHop(relay: Relay): void {
    const { nextHops, replaced } = this.#parts;
    replaced.translate(relay.request, (referTo) => {
      relay.referTo = referTo;
      nextHops.ofLeg(relay.call.record, otherLeg(relay.from), (onward) => {
        this.#forward(relay, onward);
      });
    });
  }

  #forward(relay: Relay, onward: Flow): void {
    const { call, from, logIn, referTo, request, server } = relay;
    const { listeners, mesh } = this.#parts;
    const hop = listeners.newHop(onward.listener, onward.transport);
    if (!hop) {
      this.#parts.responder.respond(server, 503);
      return;
    }
    // Another phone may have rung while the next hop was looked up.
    entersDialog(call, from, request);
    hop.credentials = logIn.credentials;
    const forwarded = forwardRequest(call.record, from, request, hop);
    if (request.method === 'BYE') noteHangUp(call.record, from, request, this.#runtime.wallMs());
    const { connectedTo, peer, transport } = sourceOf(server.flow, call.record.legs[from], mesh.pod);
    const vias = request.vias;
    const context = { ...forwarded, vias, connectedTo, peer, transport };
    const applied = applyRequest(call.record, from, request, context);
    const text = referTo === undefined ? forwarded.text : withHeader(forwarded.text, H.ReferTo, referTo);
    this.#save(call, applied, () => {
      this.#open(relay, { text, branch: forwarded.branch }, onward);
    });
  }

  /** Replicates what a message changed and delivers it: after the acknowledgement, if it completes an offer and answer. */
  #save(call: Call, applied: Applied, deliver: () => void): void {
    if (applied.completesOfferAnswer) {
      this.#parts.replicator.protect(call, deliver);
      return;
    }
    if (applied.changed && call.phase.name !== 'ringing') this.#parts.replicator.replicate(call, false);
    deliver();
  }

  #open(relay: Relay, sent: Written, flow: Flow): void {
    const { call, server } = relay;
    const { method } = server.request;
    // In any other phase the end of the call is all that matters.
    if (method === 'BYE' && call.phase.name === 'up') call.enter({ name: 'ending' });
    const receiver = call.record.legs[otherLeg(relay.from)];
    const connection = connectionOf(receiver);
    const user = {
      response: (message: SipMessage): void => {
        this.#receiveResponse(relay, message, { text: sent.text, flow, target: call.record.target });
      },
      failed: (cause: 'timeout' | 'transport'): void => {
        if (cause === 'timeout' || !this.#hold(relay, sent, connection)) this.#failed(relay, cause);
      },
      unusable: (success: SipMessage): void => {
        this.#endUnusable(relay, success);
      },
    };
    const { absent, transactions } = this.#parts;
    const client = { transactions, wheel: this.#runtime.wheel };
    const request = { text: sent.text, method, branch: sent.branch, flow, account: call.transactions };
    const invite = method === 'INVITE' && new OutgoingInvite(client, request, TIMER_C_MS);
    const cancel = (message: SipMessage): void => {
      relay.isCancelled = true;
      if (invite) invite.cancel(message.all(H.Reason));
    };
    if (invite) server.cancel = cancel;
    if (absent.isHolding(receiver)) user.failed('transport');
    else if (invite) invite.send(user);
    else transactions.openClient(request, user);
  }

  /** Keeps a request that could not be sent until its receiver has connected again. False if it cannot be kept. */
  #hold(relay: Relay, sent: Written, connection: string): boolean {
    const { call, server, wasHeld = false } = relay;
    if (wasHeld || server.request.method === 'BYE') return false;
    relay.wasHeld = true;
    const { absent, mesh, nextHops } = this.#parts;
    const to = otherLeg(relay.from);
    const over = (isBack: boolean): void => {
      // Only that pod knows whether the endpoint has connected to it again from the same port.
      const mayBeBack = isBack || mesh.isAlive(call.record.legs[to].connectedTo);
      if (!mayBeBack || relay.isCancelled || call.phase.name === 'ended') this.#failed(relay, 'transport');
      else
        nextHops.ofLeg(call.record, to, (flow) => {
          this.#open(relay, { ...sent, text: viaOver(sent.text, flow.transport) }, flow);
        });
    };
    const bytes = call.bytes + sent.text.length;
    const untilMs = this.#runtime.monotonicMs() + PHONE_WAIT_MS;
    return absent.hold(call.record.legs[to], { bytes, connection, untilMs, over });
  }

  #receiveResponse(relay: Relay, response: SipMessage, sent: SentRequest): void {
    const { call, from, server } = relay;
    call.noteHeard(otherLeg(from));
    if (response.status === 100) return;
    const { gate } = call.replication;
    if (gate) {
      gate.push(() => {
        this.#receiveResponse(relay, response, sent);
      });
      return;
    }
    if (this.#isOutdated(call, response)) {
      this.#giveUp(relay);
      this.#answerOutdated(relay);
      return;
    }
    const step = relay.logIn.next(response, sent);
    if (step !== 'relay') {
      this.#answerChallenge(relay, step);
      return;
    }
    // Another phone may have rung since the request was sent.
    entersDialog(call, from, server.request);
    this.#parts.media.translate(call, otherLeg(from), response, (translated) => {
      this.#deliver(relay, translated);
    });
    if (call.phase.name === 'ended') this.#acceptLate(relay, response);
    if (response.method === 'BYE' && call.phase.name === 'ending') {
      call.enter({ name: 'up' });
      call.record.hangUp = undefined;
    }
    // A 2xx to an UPDATE proves nothing: some endpoints keep the old target.
    if (acceptsInvite(response)) this.#parts.rehoming.answered(call, otherLeg(from));
  }

  /** Sends a request again with credentials and the next CSeq number (RFC 3261 §22.2), unless nobody waits for it any more. */
  #answerChallenge(relay: Relay, step: 'repeat' | 'refused'): void {
    const { call, from, isCancelled, server } = relay;
    const { request } = server;
    if (
      step === 'repeat' &&
      !isCancelled &&
      call.phase.name !== 'ended' &&
      entersDialog(call, from, request)
    ) {
      // The repeated request is another one to its receiver.
      applyNoResponse(call.record, from, request);
      this.#parts.nextHops.ofLeg(call.record, otherLeg(from), (onward) => {
        this.#forward(relay, onward);
      });
    } else if (request.method === 'BYE') {
      this.#failed(relay, 'transport');
    } else {
      this.#giveUp(relay);
      this.#parts.responder.respond(server, isCancelled ? 487 : 403);
    }
  }

  /** Acknowledges a 2xx to a re-INVITE after the call has ended: the ACK of the sender no longer finds the call (RFC 3261 §13.2.2.4). */
  #acceptLate({ call, from }: Relay, response: SipMessage): void {
    if (acceptsInvite(response)) this.#parts.requests.acknowledge(call.record, otherLeg(from), response);
  }

  #deliver(relay: Relay, response: SipMessage): void {
    const { call, server } = relay;
    if (response.status >= 300) this.#parts.media.refused(call, relay.request);
    const { text, applied } = this.#translate(relay, response);
    const deliver = (): void => {
      this.#parts.transactions.respond(server, response.status, text);
    };
    if (applied.ends) {
      deliver();
      if (server.request.method === 'BYE') this.#end(call, 'bye');
      else this.#end(call, 'lost', UNKNOWN);
    } else if (call.phase.name === 'ringing') {
      deliver();
    } else {
      this.#save(call, applied, deliver);
      const { mesh, transactions } = this.#parts;
      if (acceptsInvite(response) && applied.completesOfferAnswer)
        repeatAnswer({ mesh, transactions, wheel: this.#runtime.wheel }, call, relay.from, server);
    }
  }

  /** Without the lease, the pod's CSeq may be lower than one that a new owner has used, which is what a 500 says then (protocol §4). */
  #isOutdated({ phase, record }: Call, { status }: SipMessage): boolean {
    return status === 500 && phase.name !== 'ringing' && !this.#parts.mesh.mayAct(record.shard);
  }

  /** The sender does not see that 500, since its request was fine. */
  #answerOutdated({ call, postpone, server }: Relay): void {
    const { method } = server.request;
    if (method === 'INVITE' || method === 'UPDATE') {
      this.#parts.responder.respond(server, 491);
    } else if (method === 'BYE') {
      this.#parts.responder.respond(server, 200);
      this.#end(call, 'bye');
    } else {
      this.#parts.transactions.abandon(server);
      call.needsLease = true;
      postpone();
    }
  }

  /** Makes an endpoint's response into the other one's, and applies it to the record. */
  #translate({ call, from, request, back }: Relay, response: SipMessage): { text: string; applied: Applied } {
    const exchange = { response, request, vias: request.vias };
    const text = forwardResponse(call.record, otherLeg(from), exchange, back);
    const nowMs = this.#runtime.wallMs();
    return { text, applied: applyResponse(call.record, otherLeg(from), exchange, { text, nowMs }) };
  }

  #failed(relay: Relay, cause: 'timeout' | 'transport'): void {
    const { call, server } = relay;
    const { method } = server.request;
    const { absent, requests, responder, transactions } = this.#parts;
    const to = otherLeg(relay.from);
    this.#giveUp(relay);
    if (method === 'BYE') {
      // The endpoint that hangs up gets its 200 anyway; the other one cannot be reached, at least until it connects again.
      responder.respond(server, 200);
      if (!endsCall(call.record, server.request)) return;
      if (absent.isAway(call.record.legs[to], cause))
        requests.hangUp(call.record, to, { reasons: relay.request.all(H.Reason) });
      this.#end(call, 'unreachable');
    } else if (cause === 'timeout' && method !== 'INVITE') {
      // RFC 4320 §4.2: no 408 to a non-INVITE request; its sender has given up by now.
      transactions.abandon(server);
    } else {
      const status = cause === 'timeout' ? 408 : 503;
      responder.respond(server, relay.isCancelled ? 487 : status);
    }
  }

  /** Ends a call on both legs: one endpoint has changed the session, and the other one cannot be shown how. */
  #endUnusable({ call, from, server }: Relay, { cseq }: SipMessage): void {
    const { requests, responder } = this.#parts;
    requests.acknowledge(call.record, otherLeg(from), { cseq });
    responder.respond(server, 502);
    if (call.phase.name === 'ended') return;
    for (const leg of [0, 1] as const) requests.hangUp(call.record, leg, { reasons: [UNUSABLE] });
    this.#end(call, 'lost', UNUSABLE);
  }

  #end(call: Call, cause: EndCause, reason?: string): void {
    this.#parts.rehoming.stop(call);
    this.#parts.closer.close(call, cause, reason);
  }

  /** The other endpoint will not answer this request. */
  #giveUp({ call, from, server }: Relay): void {
    const { changed } = applyNoResponse(call.record, from, server.request);
    this.#parts.media.refused(call, server.request);
    if (changed && call.phase.name !== 'ringing') this.#parts.replicator.replicate(call, false);
  }

  #acknowledge(call: Call, from: LegIndex, given: SipMessage, flow: Flow): void {
    const { listeners, media, mesh, nextHops, rehoming, send } = this.#parts;
    media.translate(call, from, given, (ack) => {
      nextHops.ofLeg(call.record, otherLeg(from), (onward) => {
        const hop = listeners.hop(onward.listener, onward.transport);
        if (!hop) return;
        // So that its receiver recognises a repeat (RFC 3261 §16.11).
        const branch = MAGIC_COOKIE + requestHash(given);
        const forwarded = forwardRequest(call.record, from, ack, withBranch(hop, branch));
        const { connectedTo, peer, transport } = sourceOf(flow, call.record.legs[from], mesh.pod);
        const context = { ...forwarded, vias: [], connectedTo, peer, transport };
        const applied = applyRequest(call.record, from, ack, context);
        rehoming.reached(call, from, ack);
        this.#save(call, applied, () => {
          send(onward, forwarded.text);
        });
      });
    });
  }
}
