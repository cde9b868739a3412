// Settles one call that was ringing when its pod died. In the usual case, this pod checks that the caller still waits,
// cancels the INVITE at the callee, and finds out by a re-INVITE whether the callee had picked up. It then passes the
// answer on, or calls again.

import { defaultPort } from '../../../common/transport.ts';
import { confirmCallee, MAX_EARLY_DIALOGS, shownTagOf } from '../../../dialog/record/early-dialogs.ts';
import type { EditableRecord } from '../../../dialog/record/record.ts';
import { sentInvite } from '../../../dialog/messages/whole-reinvite.ts';
import { podNameOf } from '../../../schema/base/member-id.ts';
import { buildResponse, flat, parseMessage, sdpOf, serverKey, SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { Setup } from '../../calls/call-phase.ts';
import type { Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { CallEnd } from '../../cdr/cdr.ts';
import type { CdrWriter } from '../../cdr/cdr-writer.ts';
import type { Answer } from '../../calls/liveness/cross-check.ts';
import type { Liveness } from '../../calls/liveness/liveness.ts';
import type { InheritedCallee } from '../../calls/ringing/inherited-callee.ts';
import type { OwedResponses } from '../../calls/delivery/owed-responses.ts';
import type { PickUpCheck } from '../../calls/ringing/pick-up-check.ts';
import { resumedKey, type RingingCall } from '../../calls/ringing/ringing-call.ts';
import type { RingingCopies } from '../../calls/ringing/ringing-copies.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Dispatcher } from '../../b2bua/dispatch/dispatcher.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import { CANCELLED } from '../../b2bua/requests/call-failures.ts';
import type { Consents } from '../server-replacement/consents.ts';
import type { Challenges } from '../../routing/targets/challenges.ts';
import { shiftedLimits, type TimeLimits } from '../../routing/routes/time-limits.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { CallTakeover } from './call-takeover.ts';
import type { SoughtCaller } from './caller-search.ts';

/**
 * How long to wait after a 503 before the caller is asked about its dialogs, in ms. The 503 has been sent three times
 * by then.
 */
const REFUSAL_MS = 2_000;

const TAG_DIGITS = 16;

export interface InheritedInviteParts {
  readonly calls: Calls;
  readonly callTakeover: CallTakeover;
  readonly cdrs: CdrWriter;
  readonly challenges: Challenges;
  readonly closer: CallCloser;
  readonly consents: Consents;
  readonly legService: LegService;
  readonly liveness: Liveness;
  readonly gateways: GatewayPods;
  readonly listeners: Listeners;
  readonly media: MediaSessions;
  readonly mesh: MeshView;
  readonly newPickUpCheck: (record: EditableRecord, cancel: string) => PickUpCheck;
  readonly owedResponses: OwedResponses;
  /** Treats the INVITE as a new one, whose balancing key keeps its server. */
  readonly resumeInvite: Dispatcher['resumeInvite'];
  readonly ringing: RingingCopies;
  readonly runtime: Runtime;
  readonly seekCaller: (caller: SoughtCaller) => void;
  readonly transactions: Transactions;
  readonly writer: CallWriter;
}

/** The INVITE of a call that was not answered when its pod died. Each method settles it in one way (design §7). */
export class InheritedInvite {
  readonly #parts: InheritedInviteParts;
  readonly #ringing: RingingCall;
  readonly #record: EditableRecord;
  readonly #invite: SipMessage;
  readonly #check: PickUpCheck;
  readonly #callee: InheritedCallee;
  /** The pod at which the call rang. */
  readonly #pod: string;
  readonly #settled: () => void;
  /** The path that reaches a caller whose source is that of a load balancer. */
  #otherPath: Flow | undefined;
  /** Set once the call rings or is answered at this pod. */
  #here: { readonly call: Call; readonly server: ServerHandle | undefined } | undefined;

  /** `settled` is called when the copy is no longer needed. */
  constructor(
    parts: InheritedInviteParts,
    ringing: RingingCall<EditableRecord>,
    invite: SipMessage,
    settled: () => void,
  ) {
    const { record } = ringing;
    this.#parts = parts;
    this.#ringing = ringing;
    this.#record = record;
    this.#invite = invite;
    this.#pod = record.legs[0].home.pod;
    this.#settled = settled;
    parts.runtime.clock.adopt(record);

    record.epoch = parts.mesh.ownerOf(record.shard)?.epoch ?? record.epoch;
    record.formerPods = [...record.formerPods, this.#pod];
    this.#check = parts.newPickUpCheck(record, ringing.cancel);
    this.#callee = this.#check.callee;
  }

  /** Connects the caller to a callee that has picked up, and otherwise calls again. */
  resume(): void {
    const { hangUp } = this.#record;
    if (this.#ringing.refusal) this.#repeatRefusal();
    else if (hangUp?.by === 0) this.#end({ status: 487, cause: 'cancelled' });
    else this.#seekCaller();
  }

  #seekCaller(): void {
    const flow = this.#callerFlow();
    const viaPort = this.#invite.via?.port ?? defaultPort(flow.transport);
    const found = (back: Flow | undefined): void => {
      if (back) {
        // The routes judge the INVITE by its source, which must stay the same.
        if (back.address !== flow.address) this.#otherPath = back;
        else if (back !== flow) this.#ringing.caller = back;
        this.#goOn();
      } else {
        this.#note('ends the ringing call: its caller has given up, or cannot be reached');
        this.#end(lost('lost'));
      }
    };
    this.#parts.seekCaller({ record: this.#record, flow, viaPort, found });
    // The callee is cancelled already now, since the search takes seconds. A pod that is only partitioned would pass on
    // a 2xx that is still being retransmitted by then (protocol §4).
    if (!this.#check.hasBegun)
      this.#check.cancel(() => {
        this.#callee.acknowledge();
      });
  }

  #goOn(): void {
    this.#note(`takes the ringing call over from ${podNameOf(this.#pod)}: that pod is gone`);
    const { monotonicMs, wallMs } = this.#parts.runtime;
    const record = this.#record;
    const [open] = record.open;
    const [, { listener, transport }] = record.legs;
    const invite = sentInvite(record, this.#invite, this.#parts.listeners.hop(listener, transport));
    // Without the open exchange, the copy does not say what a relay has made of the offer.
    if (!open || !invite) {
      this.#check.cancel(this.#callAgain.bind(this));
      return;
    }
    const sinceStart: TimeLimits = this.#ringing.tried?.at(-1) ?? {};
    this.#check.ask({
      invite,
      offer: record.legs[1].sdpSent || open.offer || sdpOf(this.#invite),
      answerMs: shiftedLimits(sinceStart, monotonicMs() - (wallMs() - record.createdMs)).answerMs,
      ringing: () => {
        this.#note('lets the call ring on: the callee has taken the re-INVITE for a new call');
        this.#enter();
      },
      answered: this.#answer.bind(this),
      repeated: this.#callee.acknowledgeRepeat.bind(this.#callee),
      refused: this.#end.bind(this),
      missed: this.#callAgain.bind(this),
    });
  }

  /**
   * Ends what the dead pod had begun, because the caller has retransmitted its INVITE to another pod, which has begun a
   * call of its own.
   */
  giveWay(): void {
    this.#release();
  }

  /**
   * Fails a call that may have been answered where no copy knows of it. A CANCEL, an ACK and a 503 do nothing to such a call, so the callee
   * gets its BYE only when the caller has denied the dialog.
   */
  fail(cause: 'lost' | 'site_lost'): void {
    const { calls, mesh, runtime } = this.#parts;
    const { id, shard } = this.#record;
    if (cause === 'lost') this.#refuse(lost(cause));
    this.#callee.cancel(() => {
      if (calls.get(id) || mesh.hasEnded(shard, id)) return;
      // A callee that this pod does not reach may still be ringing for a pod beyond a network partition.
      if (cause === 'site_lost') this.#refuse(lost(cause));
      this.#callee.acknowledge();
      runtime.wheel.set(REFUSAL_MS, this.#endIfDenied.bind(this, this.#callee.shownTags));
    });
    this.#settled();
  }

  /** Asks the caller about each dialog that it may have, and hangs up on the callee if the caller denies them all. */
  #endIfDenied([localTag, ...others]: readonly string[]): void {
    const { liveness, media } = this.#parts;
    const record = this.#record;
    if (localTag === undefined) {
      this.#callee.hangUp();
      media.end(record);
      return;
    }
    const done = (answer: Answer): void => {
      if (answer === 'gone') this.#endIfDenied(others);
    };
    // INFO goes first, because many endpoints accept an OPTIONS in any dialog.
    liveness.crossCheck(record, 0, { first: 'INFO', localTag, done });
  }

  /** Writes the CDR of a call that no pod within reach can end. */
  writeOff(): void {
    this.#bill(lost('site_lost'));
    this.#settled();
  }

  /** Adds the call to the table, and takes the caller's INVITE, unless that has been done. */
  #enter(): { call: Call; server: ServerHandle | undefined } {
    const { calls, closer, mesh, transactions } = this.#parts;
    const record = this.#record;
    if (this.#here) return this.#here;
    record.legs[1].home = { pod: mesh.pod, epoch: record.epoch };
    const server = transactions.openServer(this.#invite, this.#callerFlow());
    this.#useOtherPath();
    const call = calls.add(record, { name: 'ringing', setup: this.#setup() });
    if (server)
      server.cancel = (cancel) => {
        if (call.phase.name !== 'ringing') return;
        closer.noteHangUp(call, 0, cancel);
        this.#end(CANCELLED);
      };
    // A pod that was only partitioned learns from this that the call has gone on.
    mesh.end(record.shard, resumedKey(record.id));
    return (this.#here = { call, server });
  }

  /** Answers the caller with the callee's 2xx to the re-INVITE, in place of the 2xx that the dead pod has missed. */
  #answer(success: SipMessage, isNewCall: boolean): void {
    const record = this.#record;
    const [caller] = record.legs;
    const hadSession = caller.sdpSent !== '';
    for (const open of record.open) {
      open.cseqOut = success.cseq;
      if (!open.lateOffer) open.offer ||= flat(sdpOf(this.#invite));
    }
    if (record.media) caller.sdpOriginal ||= flat(sdpOf(this.#invite));
    if (isNewCall || caller.localTag === '' || record.ringMs === 0) confirmCallee([], record, success);
    // The caller would ignore another answer to its offer in the same early dialog (RFC 3261 §13.2.1).
    if (isNewCall && hadSession) caller.localTag = shownTagOf(record, '', MAX_EARLY_DIALOGS + 1);
    const { call, server } = this.#enter();
    this.#note('passes on the answer: the callee had picked up');
    this.#parts.media.translate(call, 1, success, (response) => {
      if (server && call.phase.name === 'ringing') this.#connect(call, server, response);
    });
  }

  #connect(call: Call, server: ServerHandle, response: SipMessage): void {
    const { callTakeover, consents, legService, listeners, runtime, transactions, writer } = this.#parts;
    const request = this.#invite;

    const hop = listeners.hop(server.flow.listener, server.flow.transport);
    if (!hop) return;
    const { text } = legService.forwardResponse(call, 0, { response, request, vias: request.vias }, hop);
    consents.answered(call, request, response);
    runtime.metrics.callsAnswered.inc();
    runtime.metrics.ringingResumed.inc();
    writer.answered(call, () => {
      legService.respond({ call, from: 0, server }, { status: response.status, text });
      transactions.release(server);
      callTakeover.answered(call);
    });
    this.#settled();
  }

  /** A minimal `Setup` for the time in which the callee rings for the re-INVITE, or a media relay translates the answer. */
  #setup(): Setup {
    const ignore = (): undefined => undefined;
    const giveUp = this.#end.bind(this);
    return { early: [], version: 0, copy: ignore, leaveServer: ignore, withdraw: ignore, giveUp };
  }

  /**
   * Sends the callee a BYE, and then starts the call again. If the callee has not responded so far, the new call does
   * not wait for the response to that BYE.
   */
  #callAgain(isInTime: boolean): void {
    // The callee has picked up and hung up, or the caller has left.
    if (this.#parts.ringing.inherited.get(this.#record.id) === 'hungUp') {
      this.#end({ ...lost('lost'), status: 480 });
      return;
    }
    this.#check.hangUp(isInTime, this.#startAgain.bind(this));
  }

  #startAgain(): void {
    const { challenges, closer, media, resumeInvite, runtime } = this.#parts;
    const { cancel, invite, tried } = this.#ringing;
    const record = this.#record;
    const ageMs = runtime.wallMs() - record.createdMs;
    if (this.#here && !closer.forget(this.#here.call)) return;
    if (this.#here?.server) this.#parts.transactions.abandon(this.#here.server);
    this.#here = undefined;
    if (tried)
      challenges.resume(
        this.#invite,
        tried.map((server) => shiftedLimits(server, -ageMs)),
      );
    this.#note(
      cancel === '' ? 'begins the call again: nobody had been called' : 'calls again: nobody had picked up',
    );
    // A record of the first dialog must not come back with its pod.
    closer.discard(record);
    media.end(record);
    if (resumeInvite(invite, this.#callerFlow(), record)) {
      this.#useOtherPath();
      runtime.metrics.ringingResumed.inc();
      runtime.log.info('ringing call resumed', { callId: record.legs[0].callId, shard: record.shard });
    } else {
      this.#refuse(lost('lost'));
    }
    this.#settled();
  }

  /**
   * Sends the stored refusal and writes its CDR. The dead pod may have done both already, so both are repeated
   * unchanged.
   */
  #repeatRefusal(): void {
    const { cdrs } = this.#parts;
    const { end, status = 0, text = '' } = this.#ringing.refusal ?? {};
    this.#sendRefusal(status, text);
    if (end) cdrs.unanswered(this.#record, { ...end, status, offer: sdpOf(this.#invite) });
    this.#release();
  }

  #end(end: CallEnd): void {
    if (this.#here) this.#parts.closer.forget(this.#here.call);
    this.#refuse(end);
    this.#release();
  }

  /** Ends all that the dead pod has begun for the INVITE. */
  #release(): void {
    const { closer, media } = this.#parts;
    this.#check.release();
    closer.discard(this.#record);
    media.end(this.#record);
    this.#settled();
  }

  /** Sends the caller a final response, and writes the CDR. After a 503, the caller may try elsewhere. */
  #refuse(end: CallEnd): void {
    const toTag = this.#parts.runtime.random.hex(TAG_DIGITS);
    this.#sendRefusal(end.status, buildResponse(this.#invite, end.status, { toTag }));
    this.#bill(end);
  }

  #sendRefusal(status: number, text: string): void {
    const { mesh, owedResponses, transactions } = this.#parts;
    const flow = this.#callerFlow();
    const server = this.#here?.server ?? transactions.openServer(this.#invite, flow);
    if (server) transactions.respond(server, status, text);
    if (!mesh.isUp(flow.via) && owedResponses.needsPath(this.#record.legs[0]))
      owedResponses.deliver(this.#record, 0, text);
  }

  #useOtherPath(): void {
    const [invite, path] = [this.#invite, this.#otherPath];
    if (path)
      this.#parts.transactions.respondAlong(serverKey(invite) ?? '', path, buildResponse(invite, 100));
  }

  #bill(end: CallEnd): void {
    const { cdrs, runtime } = this.#parts;
    const { legs, shard } = this.#record;
    if (end.isGuess === true) {
      runtime.metrics.callsLost.inc({ reason: 'ringing' });
      runtime.log.warn('ringing call lost with its pod', { callId: legs[0].callId, shard });
    }
    cdrs.unanswered(this.#record, end);
  }

  #callerFlow(): Flow {
    const [{ site }] = this.#record.legs;
    const { caller } = this.#ringing;
    return site === '' ? caller : this.#parts.gateways.route({ ...caller, site });
  }

  #note(text: string): void {
    this.#parts.runtime.decisions.aboutCall(this.#record, 'takeover', text);
  }
}

/** The INVITE in the copy of a call; undefined if it is unreadable. */
export function inviteOf({ invite }: RingingCall): SipMessage | undefined {
  const message = parseMessage(invite);
  return message instanceof SipMessage ? message : undefined;
}

function lost(cause: 'lost' | 'site_lost'): CallEnd {
  return { status: 503, cause, isGuess: true };
}
