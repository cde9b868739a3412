// The one service that speaks on a leg. Features decide what to say, and this service keeps the rules of a dialog:
//
// 1. A message of an endpoint updates its leg: CSeq, flow, site and gateway (protocol §11 and §12).
// 2. A response that completes an offer and answer leaves only when a standby has it (promise 2).
// 3. A 2xx to an INVITE is repeated until its ACK, unless its author does that (RFC 3261 §13.3.1.4).
// 4. A request takes the best path to its endpoint, gets credentials for a challenge, and is retransmitted only while
//    the pod may do so.
// 5. A 481 reaches a feature only if it proves that the call is over (`EndProofs`). Otherwise the request has failed.
//
// The service has no state of its own: all that it knows of a leg is in the record.

import { isAckForPod } from '../../dialog/first-only/agent-legs.ts';
import { takeCSeq } from '../../dialog/messages/epoch-cseq.ts';
import { viaOver, type Hop, withBranch, type LegHop } from '../../dialog/addresses/hop.ts';
import { forwardRequest, type ForwardedRequest } from '../../dialog/messages/forward-request.ts';
import { forwardResponse, type Exchange } from '../../dialog/messages/forward-response.ts';
import { makesOffer } from '../../dialog/messages/in-dialog-check.ts';
import { buildLegRequest, type LegRequest } from '../../dialog/messages/local-request.ts';
import { applyRequest, applyResponse, type Applied } from '../../dialog/record/apply.ts';
import { hasReferrerLeft } from '../../dialog/record/either-leg.ts';
import { abilitiesOf } from '../../dialog/record/leg-abilities.ts';
import { otherLeg, type EditableRecord, type Leg, type LegIndex } from '../../dialog/record/record.ts';
import { H, type HeaderLine, type SipMessage, MAGIC_COOKIE } from '../../sip/index.ts';
import { editableOf, type Dialog, EDIT } from '../base/edit-key.ts';
import type { Sites } from '../base/sites.ts';
import type { Credentials } from '../routing/targets/credentials.ts';
import type { NextHops } from '../routing/next-hop/next-hop.ts';
import { LogIn } from '../routing/targets/log-in.ts';
import type { ClientUser, ClientRequest, ServerHandle } from '../transactions/handles.ts';
import { requestHash } from '../transactions/request-hash.ts';
import { acceptsInvite } from '../transactions/responses.ts';
import { flowTo, type Flow, sourceOf, legAt } from '../transport/flow.ts';
import type { KnownTargets } from '../transport/known-targets.ts';
import type { Listeners } from '../transport/listeners.ts';
import type { CallWriter, Durability } from './call-writer.ts';
import { Call } from './call.ts';
import { OwedAnswers, type OwedAnswerParts } from './delivery/owed-answers.ts';
import type { OwedResponses } from './delivery/owed-responses.ts';
import { deniesCall, type Doubt, type EndProofs } from './liveness/end-proofs.ts';
import { withChangedLeg } from './liveness/invented-dialog.ts';
import { OutgoingInvite, TIMER_C_MS } from './ringing/outgoing-invite.ts';
import {
  OwedByes,
  refusesBye,
  type ByeOptions,
  type ByeOutcome,
  type EndedDialog,
  type OwedByesParts,
} from './ending/owed-byes.ts';
import { allowingTransfers } from './transferred-calls.ts';

/** How often a BYE is repeated with credentials. */
const MAX_CHALLENGES = 2;

/** The result of a check that an agent does not get, or whose 481 the call's audio contradicts. */
const NO_PROOF = 503;

/** The requests that ask whether an endpoint knows a dialog. */
export type PingMethod = 'OPTIONS' | 'INFO';

/** A request that asks whether an endpoint knows a dialog. It has no body, and changes no call (RFC 2976 §2.2). */
export interface Ping {
  readonly method: PingMethod;
  /** If set, `cseq` replaces the next CSeq of the leg, and `localTag` its tag. */
  readonly cseq?: number;
  readonly localTag?: string;
  /** Another pod, from whose socket or connection the request is to leave. */
  readonly through?: string | undefined;
  /** The request goes even to an endpoint that takes no checks. */
  readonly isLastResort?: boolean;
}

/**
 * The Content-Type of a check by INFO. The SIP library diago looks for the dialog of an INFO only if it has this type,
 * which an empty body may have (RFC 3261 §20.15).
 */
const INFO_TYPE: HeaderLine = [H.ContentType, 'application/dtmf-relay'];

/** A request of the pod's own, written out and ready to send. */
export interface OwnRequest {
  method: string;
  text: string;
  branch: string;
  /** No other pod knows the request's dialog, so it is retransmitted even without the lease. */
  isPrivate?: boolean | undefined;
}

/** What a request of the pod's own says. */
export interface NewRequest extends Omit<LegRequest, 'cseq' | 'hop'>, Pick<OwnRequest, 'isPrivate'> {
  /** Changes the finished text. */
  readonly edit?: ((text: string) => string) | undefined;
}

export type Failure = Doubt | 'timeout' | 'transport';

/** Like a `ClientUser`, for a request inside a dialog. */
export interface LegUser extends Required<ClientUser> {
  failed(cause: Failure): void;
}

/** The callbacks by which the sender of an `OwnRequest` learns its outcome. */
export interface OwnRequestUser {
  /**
   * If the response is a challenge that the target's credentials can answer, `credentials` are the headers for a retry.
   */
  response(message: SipMessage, flow: Flow, credentials: readonly HeaderLine[] | undefined): void;
  /** No final response came, the request could not be sent, or its 481 proves nothing. */
  failed(flow: Flow, cause: Failure): void;
  /** Whether a later request has replaced this one, which is then neither retransmitted nor copied to a new path. */
  isSuperseded?(): boolean;
}

/** A request of the endpoint of leg `from`, with its transaction. */
export interface LegTransaction {
  readonly call: Call;
  readonly from: LegIndex;
  readonly server: ServerHandle;
}

/** A response for an endpoint, written out and applied to the record. */
export interface LegResponse {
  readonly status: number;
  readonly text: string;
  /** How the record is saved before the response leaves; not at all if left out. */
  readonly durability?: Durability | undefined;
  /** The pod has written the response itself, so no endpoint repeats it. */
  readonly isOwn?: boolean;
}

/** The request of an endpoint as the other endpoint gets it, and what it has changed in the record. */
export interface Forwarded extends ForwardedRequest {
  readonly applied: Applied;
}

/** The endpoint of a leg, and the path to it. */
interface Receiver {
  readonly dialog: Dialog;
  readonly leg: LegIndex;
  readonly flow: Flow;
}

/** A request as it has come. `vias` are those that its responses need. */
interface Arrival {
  readonly flow: Flow;
  readonly request: SipMessage;
  readonly vias: readonly string[];
}

const NOT_FORWARDED: ForwardedRequest = { branch: '', credentials: undefined, cseqOut: 0, text: '' };

export interface LegServiceParts extends OwedByesParts, OwedAnswerParts {
  readonly credentials: Credentials;
  readonly endProofs: EndProofs;
  readonly knownTargets: KnownTargets;
  readonly listeners: Listeners;
  readonly nextHops: NextHops;
  readonly owedResponses: OwedResponses;
  readonly sites: Sites;
  readonly writer: CallWriter;
}

/** Receives, responds and sends requests on the legs of calls. */
export class LegService {
  /** The 2xx responses that have no ACK yet. */
  readonly answers: OwedAnswers;
  readonly #parts: LegServiceParts;
  readonly #byes: OwedByes;

  constructor(parts: LegServiceParts) {
    this.answers = new OwedAnswers(parts, this);
    this.#byes = new OwedByes(parts, this.#sendBye.bind(this, []));
    this.#parts = parts;
  }

  /** Opens the transaction of a request inside a call. `from` is undefined if the request belongs to neither leg. */
  serve(call: Call, from: LegIndex | undefined, request: SipMessage, flow: Flow): ServerHandle | undefined {
    const { gateways, owedResponses, transactions } = this.#parts;
    if (from === undefined) return transactions.openServer(request, flow, call.transactions);
    const server = transactions.openServer(
      request,
      gateways.fromLeg(call.record.legs[from], flow),
      call.transactions,
    );
    if (server && flow.via !== undefined) owedResponses.watch(call, from, server);
    return server;
  }

  /** Applies a request that the pod answers itself to the record. */
  receive({ call, from, server: { flow, request } }: LegTransaction): void {
    this.#apply(call, from, { flow, request, vias: request.vias }, NOT_FORWARDED);
  }

  /** Applies a request to the record, and writes it for the other endpoint. `request` is its translation by a media relay, if any. */
  forward({ call, from, server }: LegTransaction, request: SipMessage, hop: Hop): Forwarded {
    const forwarded = forwardRequest(call[EDIT], from, request, hop);
    const applied = this.#apply(call, from, { flow: server.flow, request, vias: request.vias }, forwarded);
    return {
      ...forwarded,
      applied,
      text: this.#withOwnAllow(call, otherLeg(from), getsAllow(call, from, request), forwarded.text),
    };
  }

  /** Applies the ACK of a 2xx to the record, and passes it on along `onward` unless the other endpoint needs none. */
  forwardAck(call: Call, from: LegIndex, { flow, request }: Omit<Arrival, 'vias'>, onward: Flow): void {
    const { listeners, send, writer } = this.#parts;
    const hop = listeners.hop(onward.listener, onward.transport);
    if (!hop) return;
    if (from === 0) this.answers.noteAck(call);
    // The branch is derived from the received ACK, so that the receiver recognises a retransmission (RFC 3261 §16.11).
    const forwarded = forwardRequest(
      call[EDIT],
      from,
      request,
      withBranch(hop, MAGIC_COOKIE + requestHash(request)),
    );
    const applied = this.#apply(call, from, { flow, request, vias: [] }, forwarded);
    call.slot.offers?.reached(from, request);
    writer.saveApplied(call, applied, () => {
      const { record } = call;
      if (!isAckForPod(record, from, request) && !hasReferrerLeft(record, otherLeg(from)))
        send(onward, forwarded.text);
      if (call.repeats) this.answers.review(call);
    });
  }

  /** Applies a response to the record, and writes it for the endpoint of leg `to`, which has sent the request. */
  forwardResponse(
    call: Call,
    to: LegIndex,
    exchange: Exchange,
    hop: LegHop,
  ): { text: string; applied: Applied } {
    const relayed = forwardResponse(call[EDIT], otherLeg(to), exchange, hop);
    const text = this.#withOwnAllow(
      call,
      to,
      exchange.request.toTag === '' || getsAllow(call, otherLeg(to), exchange.response),
      relayed,
    );
    call.noteChange();
    return {
      text,
      applied: applyResponse(call[EDIT], otherLeg(to), exchange, {
        text,
        nowMs: this.#parts.runtime.wallMs(),
      }),
    };
  }

  /** Moves a leg to the listener and flow at which its endpoint has sent a target refresh. */
  move(call: Call, from: LegIndex, flow: Flow, isDirect: boolean): void {
    const { gateways, knownTargets, listeners, mesh, writer } = this.#parts;
    const { connectedTo, listener, peer, transport } = legAt(flow, mesh.pod);
    writer.change(call, ({ legs }) => {
      const leg = legs[from];
      gateways.noteRequest(leg, flow);
      Object.assign(leg, {
        listener,
        transport,
        peer,
        connectedTo,
        isDirect,
        balancedTo: '',
        answerSource: undefined,
        listenerContact: listeners.contactOf(listener, transport),
        stableContact: knownTargets.contactOf(leg.target, listener),
        firstContact: leg.target === '' ? '' : leg.firstContact || leg.remoteTarget,
        firstListener: leg.firstListener || leg.listener,
        firstPeer: leg.firstPeer ?? leg.peer,
      } satisfies Partial<Leg>);
    });
    call.slot.offers?.moved(from);
  }

  /** The endpoint of a leg has responded to a request that has left along this flow. */
  noteResponse(dialog: Dialog, leg: LegIndex, flow: Flow, response: SipMessage): void {
    this.#parts.gateways.noteResponse(editableOf(dialog).legs[leg], flow, response);
  }

  /** Sends an endpoint a response, once the record is as durable as the response needs. `then` follows it. */
  respond({ call, from, server }: LegTransaction, response: LegResponse, then?: () => void): void {
    const { gateways, runtime, sites, transactions, writer } = this.#parts;
    const { durability, isOwn = false, status } = response;
    const text = this.#withOwnAllow(
      call,
      from,
      isOwn && status < 300 && makesOffer(server.request),
      response.text,
    );
    const { method, toTag } = server.request;
    const needsAck = durability === 'answer' && acceptsInvite({ method, status });
    if (toTag !== '') gateways.noteOwnResponse(call[EDIT].legs[from], server.flow, { method, status });
    if (durability === 'answer' && sites.exist) call[EDIT].negotiatedMs = runtime.wallMs();
    const send = (): void => {
      transactions.respond(server, status, text);
      if (needsAck) this.answers.sent(call, from, server.flow, isOwn);
      then?.();
    };
    if (durability && call.phase.name !== 'ended') writer.save(call, durability, send);
    else send();
  }

  /**
   * Confirms a ringing call, and sends the caller its 2xx once a standby has the call. `beforeSending` learns whether one
   * has, and may make the call's outbox wait.
   */
  confirm(
    call: Call,
    server: ServerHandle,
    { status, text }: LegResponse,
    beforeSending: (isSafe: boolean) => void,
  ): void {
    const { runtime, transactions, writer } = this.#parts;
    writer.answered(call, (isSafe) => {
      beforeSending(isSafe);
      call.outbox.add(() => {
        call.answerWaitMs = Math.round(runtime.wallMs() - call.record.answeredMs);
        transactions.respond(server, status, text);
        this.answers.sent(call, 0, server.flow);
      });
    });
  }

  /** What answers the challenges to one forwarded request, so that its sender does not see them. */
  newLogIn(): LogIn {
    return new LogIn(this.#parts.credentials);
  }

  /** Sends a forwarded request to the other endpoint, and passes a CANCEL of it on. */
  passOn(
    { call, from, server }: LegTransaction,
    sent: Pick<ClientRequest, 'branch' | 'flow' | 'mayRetransmit' | 'text'>,
    user: LegUser,
  ): void {
    const { method } = server.request;

    const request = {
      text: sent.text,
      method,
      branch: sent.branch,
      flow: sent.flow,
      account: call.transactions,
      leg: call.record.legs[otherLeg(from)],
      mayRetransmit: () => sent.mayRetransmit?.() !== false && call.may('repeat'),
    };
    const invite = this.#transact(call, otherLeg(from), request, user);
    if (invite) server.cancel = (cancel) => invite.cancel(cancel.all(H.Reason));
  }

  /** Writes a request with the next CSeq of a leg, and sends it. False if this pod lacks the leg's listener. */
  request(dialog: Dialog, leg: LegIndex, request: NewRequest, user: OwnRequestUser): boolean {
    const record = editableOf(dialog);
    const { edit, isPrivate, method } = request;
    const hop = this.#parts.listeners.newHop(record.legs[leg].listener, record.legs[leg].transport);
    if (!hop) return false;
    const text = buildLegRequest(record, leg, {
      ...request,
      hop,
      cseq: takeCSeq(record.legs[leg], record.epoch),
    });
    this.open(dialog, leg, { method, text: edit?.(text) ?? text, branch: hop.branch, isPrivate }, user);
    return true;
  }

  /** Sends a finished request to a leg's endpoint, and retransmits it only while the pod may act for the call. */
  open(dialog: Dialog, leg: LegIndex, request: OwnRequest, user: OwnRequestUser): void {
    const record = editableOf(dialog);
    const { branch, isPrivate, method } = request;
    const hasAllow = method === 'INVITE' || method === 'UPDATE';
    const text = hasAllow
      ? allowingTransfers(this.#parts.knownTargets, { record }, leg, request.text)
      : request.text;
    this.#parts.nextHops.ofLeg(record, leg, (flow) => {
      this.#openAt(
        { dialog, leg, flow },
        { method, text: viaOver(text, flow.transport), branch, isPrivate },
        user,
      );
    });
  }

  /** Sends an ACK to a leg's endpoint: one that is written already, or a new one. */
  acknowledge(dialog: Dialog, leg: LegIndex, ack: string | { cseq: number; sdp?: string }): void {
    const record = editableOf(dialog);
    if (typeof ack === 'string') {
      this.#parts.nextHops.ofLeg(record, leg, (flow) => {
        this.#parts.send(flow, viaOver(ack, flow.transport));
      });
      return;
    }
    this.#withHop(record, leg, (hop, flow) => {
      this.#parts.send(
        flow,
        buildLegRequest(record, leg, { method: 'ACK', hop, cseq: ack.cseq, sdp: ack.sdp ?? '' }),
      );
    });
  }

  /**
   * Acknowledges a 2xx in place of the other endpoint, unless that endpoint still has to answer the offer in the 2xx.
   */
  acknowledgeInstead(dialog: Dialog, leg: LegIndex, { cseq }: Pick<SipMessage, 'cseq'>): void {
    const record = editableOf(dialog);
    const open = record.open.find(({ cseqOut, from }) => from !== leg && cseqOut === cseq);
    if (open?.lateOffer !== true) this.acknowledge(record, leg, { cseq });
    else if (open.settled) this.acknowledge(record, leg, { cseq, sdp: record.legs[leg].sdpSent });
  }

  /** Answers each further 2xx to the INVITE with this branch with the same ACK, instead of reporting it (RFC 3261 §13.2.2.4). */
  acknowledgeRepeats(dialog: Dialog, leg: LegIndex, branch: string, ack: string): void {
    this.#parts.transactions.handOn(branch, new RepeatedAck(this, editableOf(dialog), leg, ack));
  }

  /** Ends one leg, by a BYE that is kept until it is answered. */
  hangUp(dialog: Dialog, leg: LegIndex, options: ByeOptions = {}): void {
    const record = editableOf(dialog);
    this.#byes.add(record, leg, options);
    // The BYE takes its CSeq from a copy of the leg, so the leg itself has to skip that number.
    takeCSeq(record.legs[leg], record.epoch);
  }

  /**
   * Sends a BYE, and sends it again with credentials after a challenge, if the leg's target has any. `logIns` has the
   * credentials for each challenge so far.
   */
  #sendBye(
    logIns: readonly (readonly HeaderLine[])[],
    dialog: EndedDialog,
    isPrivate: boolean,
    done: ByeOutcome,
  ): void {
    const { by, reason } = dialog.hangUp;
    const leg = otherLeg(by);
    const cseq = takeCSeq(dialog.legs[leg], dialog.epoch);
    const extraHeaders = [...(logIns.at(-1) ?? [])];
    if (reason !== '') extraHeaders.unshift([H.Reason, reason]);
    const { registered } = this.#parts.gateways;
    const { target } = dialog.legs[leg];
    let gateway: string | undefined;
    const user: OwnRequestUser = {
      response: ({ status }, _flow, credentials) => {
        if (status < 200) return;
        if (credentials !== undefined && logIns.length < MAX_CHALLENGES)
          this.#sendBye([...logIns, credentials], dialog, isPrivate, done);
        else if (refusesBye(status) && registered.mayHaveShutOut(target, gateway))
          done('unregistered', status);
        else done(undefined, status);
      },
      failed: (_flow, failure) => {
        const cause = failure === 'timeout' ? failure : 'transport';
        done(registered.mayHaveShutOut(target, gateway) ? 'unregistered' : cause);
      },
    };
    const send = (hop: Hop, flow: Flow): void => {
      gateway = registered.podFor(target);
      const text = buildLegRequest(dialog, leg, { method: 'BYE', hop, cseq, extraHeaders });
      this.#openAt({ dialog, leg, flow }, { method: 'BYE', text, branch: hop.branch, isPrivate }, user);
    };
    this.#withHop(dialog, leg, send, done);
  }

  /** Sends a request without a body to a leg's endpoint. `done` gets the status of the response, 408 without one. */
  ping(dialog: Dialog, leg: LegIndex, ping: Ping, done: (status: number) => void): void {
    const record = editableOf(dialog);
    if (!abilitiesOf(record.legs[leg]).takesChecks && ping.isLastResort !== true) {
      done(NO_PROOF);
      return;
    }
    const { cseq = takeCSeq(record.legs[leg], record.epoch), localTag, method, through } = ping;
    const extraHeaders = method === 'INFO' ? [INFO_TYPE] : [];
    const written = localTag === undefined ? record : withChangedLeg(record, leg, { localTag });
    const failed = (_flow?: Flow, cause?: Failure): void => {
      done(cause === 'audio' ? NO_PROOF : 408);
    };
    const response = ({ status }: SipMessage): void => {
      if (status >= 200) done(status);
    };
    this.#withHop(
      record,
      leg,
      (hop, path) => {
        const flow = through === undefined ? path : flowThrough(through, record.legs[leg], path);
        const text = viaOver(
          buildLegRequest(written, leg, { method, hop, cseq, extraHeaders }),
          flow.transport,
        );
        this.#openAt({ dialog, leg, flow }, { method, text, branch: hop.branch }, { response, failed });
      },
      failed,
    );
  }

  /** Accepts a 2xx that no caller waits for, and ends its dialog at once (RFC 3261 §13.2.2.4). */
  endFork(fork: EditableRecord, inviteCSeq: number, done: () => void = () => undefined): void {
    this.acknowledge(fork, 1, { cseq: inviteCSeq });
    this.hangUp(fork, 1, { tried: done, isPrivate: true });
  }

  #apply(call: Call, from: LegIndex, { flow, request, vias }: Arrival, forwarded: ForwardedRequest): Applied {
    const { gateways, mesh } = this.#parts;
    const record = call[EDIT];
    const { connectedTo, isAside, peer, receiver, transport } = sourceOf(flow, record.legs[from], mesh);
    if (!isAside) gateways.noteRequest(record.legs[from], flow);
    call.noteChange();
    return applyRequest(record, from, request, {
      ...forwarded,
      vias,
      connectedTo,
      isAside,
      peer,
      receiver,
      transport,
    });
  }

  /**
   * Adds the pod's support for transfers to the responses to a first INVITE, and to any message with an Allow header, since an
   * endpoint goes by the last Allow that it has got.
   */
  #withOwnAllow(call: Call, to: LegIndex, isDue: boolean, text: string): string {
    return isDue ? allowingTransfers(this.#parts.knownTargets, call, to, text) : text;
  }

  #openAt({ dialog, flow, leg }: Receiver, request: OwnRequest, user: OwnRequestUser): void {
    const { credentials, siteReach } = this.#parts;
    const record = editableOf(dialog);
    const response = (message: SipMessage): void => {
      const answer = credentials.answer(message, { text: request.text, flow });
      user.response(message, flow, answer === 'refused' ? undefined : answer);
    };
    const { branch, isPrivate = false, method, text } = request;
    const sent = {
      text,
      method,
      branch,
      flow,
      mayRetransmit: () => user.isSuperseded?.() !== true && (isPrivate || siteReach.mayRefresh(record)),
    };
    const client: LegUser = {
      response,
      // Even a malformed 2xx shows that the endpoint has accepted the request.
      unusable: response,
      failed: (cause) => {
        user.failed(flow, cause);
      },
    };
    this.#transact(dialog, leg, sent, client);
  }

  /** Opens the transaction of a request, and has its 481 judged. Returns an INVITE, which can be cancelled. */
  #transact(
    dialog: Dialog,
    leg: LegIndex,
    request: ClientRequest,
    user: LegUser,
  ): OutgoingInvite | undefined {
    const { endProofs, runtime, transactions } = this.#parts;
    const response = (message: SipMessage): void => {
      if (message.status !== 481 || !(dialog instanceof Call) || !deniesCall(dialog, message))
        user.response(message);
      else
        endProofs.judge(dialog, leg, sent.flow, (doubt) => {
          if (doubt) user.failed(doubt);
          else user.response(message);
        });
    };
    const client = { ...user, response };
    // An INVITE gets Timer C, since some endpoints never send a final response if the call ends or moves meanwhile.
    const invite =
      request.method === 'INVITE'
        ? new OutgoingInvite({ transactions, wheel: runtime.wheel }, request, TIMER_C_MS)
        : undefined;
    const sent = invite ?? transactions.openClient(request, client);
    invite?.send(client);
    return invite;
  }

  /**
   * Finds the flow to a leg's endpoint, and calls `use` with it and a new hop. Calls `unreachable` instead if this pod
   * lacks the flow's listener.
   */
  #withHop(
    record: EditableRecord,
    leg: LegIndex,
    use: (hop: Hop, flow: Flow) => void,
    unreachable?: () => void,
  ): void {
    this.#parts.nextHops.ofLeg(record, leg, (flow) => {
      const hop = this.#parts.listeners.newHop(flow.listener, flow.transport);
      if (hop) use(hop, flow);
      else unreachable?.();
    });
  }
}

/** Whether a message of the endpoint of leg `from` has an Allow when it is passed on. The pod writes one for an agent. */
function getsAllow({ record }: Call, from: LegIndex, message: SipMessage): boolean {
  return message.has(H.Allow) || (record.legs[from].firstOnly !== undefined && makesOffer(message));
}

/** The way in which another pod has reached a leg: over the leg's connection, or else to the address of this pod's path. */
function flowThrough(pod: string, leg: Leg, { address, port }: Flow): Flow {
  return { via: pod, ...flowTo(leg), ...(leg.transport === 'UDP' && { address, port }) };
}

/** Sends an ACK again for each 2xx. It is a class because it stays for 32 s, and closures take several times the memory. */
class RepeatedAck implements ClientUser {
  readonly #legService: LegService;
  readonly #record: EditableRecord;
  readonly #leg: LegIndex;
  readonly #ack: string;

  constructor(legService: LegService, record: EditableRecord, leg: LegIndex, ack: string) {
    this.#legService = legService;
    this.#record = record;
    this.#leg = leg;
    this.#ack = ack;
  }

  response(): void {
    this.#legService.acknowledge(this.#record, this.#leg, this.#ack);
  }

  unusable(): void {
    this.response();
  }

  failed(): void {
    // Nothing is to be done, since the INVITE has succeeded already.
  }
}
