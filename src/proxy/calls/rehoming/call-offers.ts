// The I/O side of re-homes and session refreshes. The pure `RehomeJob` decides which requests a call's endpoints get.
// `CallOffers` feeds it responses, timeouts and other events, and performs the effects that it returns.

import { isReplaced } from '../../../dialog/messages/in-dialog-check.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../../../dialog/record/record.ts';
import {
  bringsOffer,
  next,
  refusesPeer,
  type RehomeEffect,
  type RehomeEvent,
  type RehomeJob,
} from '../../../policy/rehoming/index.ts';
import { formatReason, type SipMessage } from '../../../sip/index.ts';
import type { Decisions } from '../../base/decisions.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { AbsentEndpoints } from '../delivery/absent-endpoints.ts';
import { BOTH_LEGS, type Call } from '../call.ts';
import type { CallCloser, Ending } from '../ending/call-closer.ts';
import type { Calls } from '../call-table.ts';
import type { CallWriter } from '../call-writer.ts';
import type { LateByes } from '../ending/late-byes.ts';
import type { LostCalls } from '../ending/lost-calls.ts';
import type { EndProofs } from '../liveness/end-proofs.ts';
import type { Run } from '../operations/operation-run.ts';
import type { OwnOffers } from '../operations/operation-slot.ts';
import type { Operations } from '../operations/operations.ts';
import type { OwedResponses } from '../delivery/owed-responses.ts';
import type { LegService, Failure } from '../leg-service.ts';
import type { Pacer, Turn } from '../pacer.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
import type { SilentEndpoints } from '../../routing/paths/silent-endpoints.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { ReachedPeers } from './reached-peers.ts';
import type { RehomeObserver } from './rehome-observer.ts';
import { rehomedOf, type RehomedCall } from './rehomed-call.ts';

const HOME = ['the caller sends to this pod now', 'the callee sends to this pod now'] as const;

export interface CallOfferParts {
  readonly absent: AbsentEndpoints;
  readonly calls: Calls;
  readonly closer: CallCloser;
  readonly endProofs: EndProofs;
  readonly gateways: GatewayPods;
  readonly lateByes: LateByes;
  readonly listeners: Listeners;
  readonly lostCalls: LostCalls;
  readonly media: MediaSessions;
  readonly nextHops: NextHops;
  readonly operations: Operations;
  readonly owedResponses: OwedResponses;
  readonly pacer: Pacer;
  /** The number of legs of all calls that wait for their turn. */
  readonly queued: { legs: number };
  readonly siteReach: SiteReach;
  readonly reached: ReachedPeers;
  readonly legService: LegService;
  readonly runtime: Runtime;
  readonly silentEndpoints: SilentEndpoints;
  readonly writer: CallWriter;
}

/** Methods that re-home a leg. */
const REHOMES: ReadonlySet<string> = new Set(['INVITE', 'UPDATE', 'SUBSCRIBE']);
/** Interval at which a job with a leg that is left alone is checked, in ms. */
const REVIEW_MS = 1_000;

/** The offers that are under way in a call. */
export function offersOf({ slot: { offers } }: Call): CallOffers | undefined {
  return offers instanceof CallOffers ? offers : undefined;
}

/**
 * The re-home or refresh of one call. It gives each event to the call's `RehomeJob`, and performs what the job decides.
 */
export class CallOffers implements OwnOffers {
  readonly kind: 'rehome' | 'refresh';
  /** For each leg, the requests in a row that its endpoint has not answered. */
  readonly misses: [number, number] = [0, 0];
  readonly #parts: CallOfferParts;
  readonly #call: Call;
  readonly #job: RehomeJob;
  /** The observer that was given when the offers began, and the observer of the last reoffer. */
  #observers: readonly [RehomeObserver, RehomeObserver];
  readonly #run: Run;
  /** Collects the outcomes of the re-home; undefined for a refresh, and for a subscription. */
  readonly #rehomed: RehomedCall | undefined;

  constructor(parts: CallOfferParts, call: Call, job: RehomeJob, observer: RehomeObserver) {
    this.kind = job.owner.homeSince > 0 ? 'rehome' : 'refresh';
    this.#parts = parts;
    this.#call = call;
    this.#job = job;
    this.#rehomed = this.kind === 'rehome' ? rehomedOf(call) : undefined;
    this.#observers = [observer, {}];
    this.#run = parts.operations.beginOffers(call, this);
  }

  /** Whether the endpoints have got anything. */
  get hasSent(): boolean {
    const { hasInherited, legs, postponed } = this.#job;
    return (hasInherited && postponed.length === 0) || legs.some(({ cseq }) => cseq > 0);
  }

  isDue(leg: LegIndex): boolean {
    return this.#job.legs[leg].phase !== 'home';
  }

  /** Whether the offer of a leg waits for the end of a network partition. */
  isLeftAlone(leg: LegIndex): boolean {
    return this.isDue(leg) && this.#job.legs[leg].isLeftAlone;
  }

  /** Whether a leg is due, and its endpoint has neither refused for good nor let a request time out. */
  isPending(leg: LegIndex): boolean {
    const { refusals, silences } = this.#job.legs[leg];
    return this.isDue(leg) && refusals + silences === 0;
  }

  isAsking(only?: LegIndex): boolean {
    return this.#job.legs.some(({ leg, phase }) => phase === 'inFlight' && leg === (only ?? leg));
  }

  refusal(from: LegIndex, { method }: SipMessage): number | undefined {
    return refusesPeer(this.#job, from, method);
  }

  /**
   * An endpoint's request has reached this pod. Its leg is home if the endpoint has been sent this pod's address or a
   * lasting one, and uses it. Before the pod has sent its Contact, the request proves nothing: it may be a late one
   * from an earlier time when this pod owned the call.
   */
  reached(from: LegIndex, { requestUri }: SipMessage): void {
    const isStable = this.#call.record.legs[from].stableContact !== '';
    if (this.#job.legs[from].cseq > 0 && (isStable || this.#parts.listeners.isOwnUri(requestUri)))
      this.notify({ type: 'proved', leg: from });
  }

  answered(leg: LegIndex): void {
    this.notify({ type: 'proved', leg });
  }

  /**
   * The phone of this leg has a new flow. If the response to the open request may be lost with the old flow, the next
   * request is sent at once.
   */
  moved(leg: LegIndex): void {
    const progress = this.#job.legs[leg];
    const isAtOtherListener = this.#updateHop(leg);
    // The requests that wait for an absent endpoint have to leave first.
    if (this.#parts.absent.has(this.#call, leg)) return;
    if (isAtOtherListener || progress.boundMs === Infinity || this.#call.record.legs[leg].transport !== 'UDP')
      this.notify({ type: 'silence', leg, cseq: progress.cseq, othersReached: false });
    if (progress.silences > 0) this.notify({ type: 'awaited', leg, isBack: true });
  }

  /** The way to the endpoint of a leg has changed, so a request that has failed is repeated without its pause. */
  repeatNow(leg: LegIndex): void {
    if (this.#job.legs[leg].phase === 'waiting') this.notify({ type: 'awaited', leg, isBack: true });
  }

  /** Sends these legs a re-INVITE, because what they are offered has changed. */
  reoffer(legs: readonly LegIndex[], observer: RehomeObserver): void {
    const [first, last] = this.#observers;
    last.settled?.(this.#call, 'stopped');
    this.#observers = [first, observer];
    // A new endpoint may be at another listener.
    for (const leg of BOTH_LEGS) this.#updateHop(leg);
    this.notify({ type: 'relay', reoffers: legs });
  }

  /** Gives the job the address of a leg's present listener, and returns whether that is another one. */
  #updateHop(leg: LegIndex): boolean {
    const { hops } = this.#job.owner;
    const { listener, transport } = this.#call.record.legs[leg];
    const former = hops[leg];
    hops[leg] = this.#parts.listeners.hop(listener, transport) ?? former;
    return hops[leg].sentBy !== former.sentBy;
  }

  step(): void {
    this.notify({ type: 'time' });
  }

  stepWhileEnding(): void {
    this.step();
  }

  interrupt(): void {
    this.notify({ type: 'stop' });
    this.#settle('stopped');
  }

  /**
   * Gives the job an event, and performs its effects. A job that is over still gets events, so that it acknowledges a
   * late 2xx.
   */
  notify(event: RehomeEvent): void {
    const { calls, runtime } = this.#parts;
    const call = this.#call;
    const job = this.#job;
    if (this.#run.isCurrent) this.#review();
    for (const effect of next(job, event, runtime.wallMs(), () => runtime.random.next()))
      this.#perform(effect);
    call.slot.change?.notify();
    if (!this.#run.isCurrent) return;
    const isDue = this.#review();
    const reviewMs = job.legs[0].isLeftAlone || job.legs[1].isLeftAlone ? REVIEW_MS : Infinity;
    this.#run.wakeIn(isDue ? 0 : Math.min(reviewMs, job.wakeAtMs - runtime.wallMs()));
    if (calls.isLeftAlone(call)) this.#observers[0].leftAlone?.(call);
  }

  /** Marks the legs that are left alone now; returns whether that has changed. */
  #review(): boolean {
    const { calls, siteReach } = this.#parts;
    const { legs, record, state } = this.#job;
    if (state !== 'active' || !this.#mayBeLeftAlone()) return false;
    const replaced = this.#call.slot.current?.leg;
    let hasChanged = false;
    for (const progress of legs) {
      const { isLeftAlone, leg, reoffer } = progress;
      // While a server is being replaced, the other endpoint stays left alone, so that it gets a single re-INVITE for
      // both its new server and this pod.
      const awaitsServer = isLeftAlone && otherLeg(leg) === replaced && !reoffer;
      progress.isLeftAlone = awaitsServer || siteReach.isLeftAlone(record, leg);
      hasChanged ||= isLeftAlone !== progress.isLeftAlone;
    }
    calls.setLeftAlone(this.#call, legs[0].isLeftAlone && legs[1].isLeftAlone);
    return hasChanged;
  }

  /** Whether there is a network partition, or the call still has a mark from one. */
  #mayBeLeftAlone(): boolean {
    const { calls, siteReach } = this.#parts;
    const { legs } = this.#job;
    return legs[0].isLeftAlone || legs[1].isLeftAlone || calls.isLeftAlone(this.#call) || siteReach.hasOutage;
  }

  #perform(effect: RehomeEffect): void {
    const { pacer, legService, writer } = this.#parts;
    const call = this.#call;
    switch (effect.type) {
      case 'request':
        if (REHOMES.has(effect.method)) this.#observers[0].requestSent?.();
        this.#send(effect);
        return;
      case 'ack':
        legService.acknowledge(call, effect.leg, effect.text);
        return;
      case 'reply':
        this.#reply(effect);
        return;
      case 'queue':
        this.#queue(effect);
        return;
      case 'release':
        pacer.release(effect.peer);
        return;
      case 'changed':
        writer.save(call);
        return;
      case 'home':
      case 'kept':
        this.#report(effect);
        return;
      case 'ended':
        this.#end(effect);
        return;
      case 'done':
        this.#settle('rehomed');
    }
  }

  #report(effect: RehomeEffect & { type: 'home' | 'kept' }): void {
    noteLeg(this.#parts.runtime.decisions, this.#call.record, effect);
    this.#rehomed?.attempted(effect);
    for (const observer of this.#observers) observer.leg?.(this.#call, effect);
  }

  /** Sends a response that the job has written. The job itself retransmits a 2xx until its ACK. */
  #reply({ leg, peer, text }: RehomeEffect & { type: 'reply' }): void {
    this.#parts.owedResponses.deliver(this.#call, leg, text, {
      peer,
      isRepeated: text.startsWith('SIP/2.0 2'),
    });
  }

  #queue({ dueAtMs, leg, peer }: RehomeEffect & { type: 'queue' }): void {
    const { gateways, queued } = this.#parts;
    const send = (): Turn => {
      // A request that waits in the outbox already has its CSeq, and must not be overtaken.
      if (this.#call.outbox.isWaiting) return 'later';
      if (gateways.registered.isMoving(this.#call.record.legs[leg].target)) return 'later';
      queued.legs--;
      this.notify({ type: 'go', leg });
      return 'sent';
    };
    const priority = dueAtMs === Infinity ? 'retry' : 'rehome';
    queued.legs++;
    this.#run.pace({ priority, dueAtMs, peers: [peer], isCounted: true }, send, () => queued.legs--);
  }

  #send(effect: RehomeEffect & { type: 'request' }): void {
    const { gateways, legService, media, reached, runtime } = this.#parts;
    const { leg, method, cseq } = effect;
    const call = this.#call;
    const sentOn = call.record.legs[leg];
    const gateway = gateways.registered.podFor(sentOn.target);

    legService.open(call, leg, effect, {
      isSuperseded: () => REHOMES.has(method) && this.#job.legs[leg].cseq > cseq,
      response: (message, flow, credentials) => {
        if (isReplaced(call.record, leg, sentOn)) return;
        this.misses[leg] = 0;
        reached.add(flow, runtime.monotonicMs());
        this.#rehomed?.responded(leg, message, flow);
        legService.noteResponse(call, leg, flow, message);
        this.#parts.writer.edit(call, ({ legs }) => {
          this.#parts.nextHops.noteResponse(legs[leg]);
        });
        const othersReached = this.#reachesOthers(flow);
        const translate = bringsOffer(this.#job.legs[leg], message) ? 'answerOffer' : 'translate';
        media[translate](call, leg, message, (translated) => {
          this.#judge({ type: 'response', leg, message: translated, othersReached, credentials });
          if (message.status >= 400 && gateways.registered.hasMoved(sentOn.target, gateway))
            this.repeatNow(leg);
          // The transaction lasts another 32 s, and must not keep the job and its messages in memory.
          const { ack } = this.#job.legs[leg];
          if (method === 'INVITE' && ack?.cseq === cseq)
            legService.acknowledgeRepeats(call, leg, effect.branch, ack.text);
        });
      },
      failed: (flow, cause) => {
        if (!isReplaced(call.record, leg, sentOn)) this.#failed(effect, flow, cause);
      },
    });
  }

  #failed({ cseq, leg }: RehomeEffect & { type: 'request' }, flow: Flow, cause: Failure): void {
    const { lostCalls } = this.#parts;
    const call = this.#call;
    const report = (othersReached: boolean): void => {
      this.notify({ type: 'silence', leg, cseq, othersReached });
    };
    if (cause === 'audio') this.#rehomed?.noteAlive(leg);
    else if (call.may('act') && this.#parts.siteReach.silenceCounts(call.record)) this.misses[leg]++;
    const silence =
      cause === 'timeout' || cause === 'transport' ? this.#silenceOf(leg, flow, cause) : undefined;
    if (silence === undefined) report(false);
    else
      this.#listen(leg, (hasAudio) => {
        if (hasAudio || cause !== 'timeout' || !lostCalls.serverGone(call, leg, 'silent'))
          report(!hasAudio && silence === 'confirmed');
      });
  }

  /** What the silence of an endpoint means; undefined if it proves nothing, as towards a pod without the lease. */
  #silenceOf(leg: LegIndex, flow: Flow, cause: 'timeout' | 'transport'): 'confirmed' | 'open' | undefined {
    const call = this.#call;
    const isAwaited = cause === 'transport' && this.#awaits(leg);
    if (isAwaited || !call.may('conclude') || !this.#reachesOthers(flow)) return undefined;
    const silence = this.#parts.silentEndpoints.of(call.record, leg);
    if (silence !== 'onlyHere') return silence;
    this.#rehomed?.noteAlive(leg);
    return undefined;
  }

  /** Asks the relay before silence may end the call. `use` is dropped if the leg gets another endpoint meanwhile. */
  #listen(leg: LegIndex, use: (hasAudio: boolean) => void): void {
    const call = this.#call;
    const silent = call.record.legs[leg];
    this.#parts.endProofs.hasAudio(call, (hasAudio) => {
      if (!isReplaced(call.record, leg, silent)) use(hasAudio);
    });
  }

  /** Whether the call waits for an endpoint to connect again. */
  #awaits(leg: LegIndex): boolean {
    const { absent, siteReach } = this.#parts;
    if (!this.#run.isCurrent) return false;
    return absent.add(this.#call, leg, (isBack) => {
      // Its absence is ignored during a partition, since the endpoint may still be connected to a pod on the other
      // side.
      if (isBack) this.notify({ type: 'awaited', leg, isBack });
      else if (siteReach.silenceCounts(this.#call.record))
        this.#listen(leg, (hasAudio) => {
          if (!hasAudio) this.notify({ type: 'awaited', leg, isBack });
        });
    });
  }

  /** Gives a response to the job. After a 481, it first waits for a BYE that may explain the 481. */
  #judge(event: RehomeEvent & { type: 'response' }): void {
    const { lateByes, lostCalls } = this.#parts;
    const { leg, message } = event;
    const call = this.#call;
    if (message.status !== 481) {
      this.notify(event);
      return;
    }
    lateByes.wait(call, leg, () => {
      const isRescued = isReplaced(call.record, leg, message) || lostCalls.serverGone(call, leg, 'restarted');
      if (!isRescued) this.notify(event);
    });
  }

  /** Whether silence is the fault of the endpoint, and not of this pod's network or of a network partition. */
  #reachesOthers(flow: Flow): boolean {
    const { reached, siteReach, runtime } = this.#parts;
    return siteReach.silenceCounts(this.#call.record) && reached.hasOthers(flow, runtime.monotonicMs());
  }

  #end(effect: RehomeEffect & { type: 'ended' }): void {
    const call = this.#call;
    const { cause, reason } = endingOf(effect, this.#observers[0]);
    // An endpoint that has just hung up no longer knows the call: nothing was lost.
    const isHungUp = call.phase.name === 'ending';
    if (!isHungUp) this.#rehomed?.dropped(effect.leg);
    if (isHungUp || call.record.subscription) this.#settle('stopped');
    else for (const observer of this.#leave()) observer.ended?.(call, effect);
    this.#parts.closer.hangUp(call, { cause: isHungUp ? 'bye' : cause, legs: effect.byes, reason });
  }

  #settle(result: 'rehomed' | 'stopped'): void {
    for (const observer of this.#leave()) observer.settled?.(this.#call, result);
  }

  /** Frees the slot, and returns the observers that have yet to be told. */
  #leave(): readonly RehomeObserver[] {
    const { absent, calls } = this.#parts;
    const observers = this.#observers;
    this.#observers = [{}, {}];
    this.#run.end();
    calls.setLeftAlone(this.#call, false);
    absent.forget(this.#call);
    return observers;
  }
}

function endingOf(effect: RehomeEffect & { type: 'ended' }, { ending }: RehomeObserver): Ending {
  const reason = formatReason({ protocol: 'SIP', cause: effect.status, text: effect.reason });
  return effect.status === 481 ? (ending ?? { cause: 'left', reason }) : { cause: 'lost', reason };
}

/** Tells the trace of a call how the re-homing of one leg went. */
function noteLeg(
  decisions: Decisions,
  record: DialogRecord,
  effect: RehomeEffect & { type: 'home' | 'kept' },
): void {
  if (effect.type === 'home') {
    decisions.aboutCall(record, 'home', HOME[effect.leg]);
    return;
  }
  const side = effect.leg === 0 ? 'caller' : 'callee';
  decisions.aboutCall(
    record,
    'away',
    `could not re-home the ${side}, and tries again later: ${effect.reason}`,
  );
}
