import type { DialogRecord, LegIndex } from '../../dialog/record.ts';
import {
  createJob,
  legsAway,
  next,
  Pacing,
  type PacedLeg,
  type PacingPolicy,
  refusesPeer,
  type NewOwner,
  type RehomeEffect,
  type RehomeEvent,
  type RehomeJob,
  type RehomePolicy,
} from '../../rehoming/index.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { type SipMessage, formatReason } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { CaptureLayer } from '../capture/layer.ts';
import { flowTo } from '../transport/flow.ts';
import { JobAlarms, RETRY_MS } from './job-alarms.ts';
import { noteLeg } from './leg-notes.ts';
import { PaceTimer } from './pace-timer.ts';
import type { RehomeObserver } from './rehome-observer.ts';
import { RehomeRequests, type Rescue } from './rehome-requests.ts';
import { SiteHolds } from './site-holds.ts';

/** The re-homing of one call. */
interface Work {
  readonly job: RehomeJob;
  /** Absent if both endpoints send to this pod already, and only the media relay changes. */
  readonly observer: RehomeObserver | undefined;
  /** Observes the last change of the media relay. */
  relayObserver: RehomeObserver | undefined;
}

/** Methods that re-home a leg. */
const REHOMES: ReadonlySet<string> = new Set(['INVITE', 'UPDATE', 'SUBSCRIBE']);

/** Re-homes the calls of this pod: keeps a job for each, paces them, and performs what they decide. */
export class Rehoming {
  /** The calls that wait for another site. */
  readonly holds: SiteHolds;
  readonly #alarms: JobAlarms;
  readonly #runtime: Runtime;
  readonly #parts: CaptureLayer;
  readonly #pacing: Pacing;
  readonly #paceTimer: PaceTimer;
  readonly #work = new Map<Call, Work>();
  readonly #requests: RehomeRequests;
  #policy: RehomePolicy;
  #pace: PacingPolicy;
  #rescue: Rescue = () => false;

  constructor(runtime: Runtime, parts: CaptureLayer) {
    const { rehoming, sip } = parts.config;
    this.#runtime = runtime;
    this.#parts = parts;
    this.#policy = { method: rehoming.method, body: rehoming.body, t1Ms: sip.t1Ms, t2Ms: sip.t2Ms };
    this.#pace = rehoming;
    this.#pacing = new Pacing(rehoming, runtime.wallMs());
    this.#paceTimer = new PaceTimer(runtime, { backlog: parts.backlog, pacing: this.#pacing }, (paced) => {
      this.#start(paced);
    });
    this.holds = new SiteHolds(runtime, parts);
    this.#alarms = new JobAlarms(
      runtime,
      ({ record }) => parts.cutOff.mayRefresh(record),
      (call) => {
        this.#notify(call, { type: 'time' });
      },
    );
    this.#requests = new RehomeRequests(runtime, parts, {
      holds: this.holds,
      isActive: (call) => this.isActive(call),
      rescue: (call, cause) => this.#rescue(call, cause),
      notify: (call, event, job) => {
        this.#notify(call, event, job);
      },
    });
  }

  /** Changes the requests and their pace. Jobs that have begun keep their requests. */
  adjust(rehoming: ProxyConfig['rehoming']): void {
    const { t1Ms, t2Ms } = this.#parts.config.sip;
    this.#policy = { method: rehoming.method, body: rehoming.body, t1Ms, t2Ms };
    this.#pace = rehoming;
    this.#pacing.adjust(rehoming, this.#runtime.wallMs());
    this.#paceTimer.update();
  }

  /** Which requests are sent. */
  get policy(): RehomePolicy {
    return this.#policy;
  }

  /** The limits on requests to endpoints. */
  get pace(): PacingPolicy {
    return this.#pace;
  }

  /** Whether a media relay translates the descriptions of the endpoints again when a call comes to this pod. */
  get renewsMedia(): boolean {
    return this.#policy.body === 'Inbound';
  }

  /** The number of legs that wait for their turn. */
  get waiting(): number {
    return this.#pacing.waiting;
  }

  /** Whether a call is being re-homed. */
  isActive(call: Call): boolean {
    return this.#work.has(call);
  }

  /** Whether the endpoints have got anything from the job that re-homes a call. */
  hasSent(call: Call): boolean {
    const job = this.#work.get(call)?.job;
    return (
      job !== undefined &&
      ((job.hasInherited && job.postponed.length === 0) || job.legs.some(({ cseq }) => cseq > 0))
    );
  }

  /** Whether a leg is being re-homed. */
  isRehoming(call: Call, leg: LegIndex): boolean {
    return (this.#work.get(call)?.job.legs[leg].phase ?? 'home') !== 'home';
  }

  /** Whether the re-homing of a leg waits for another site. */
  isLeftAlone(call: Call, leg: LegIndex): boolean {
    return this.isRehoming(call, leg) && this.#work.get(call)?.job.legs[leg].isLeftAlone === true;
  }

  /** Whether a leg is being re-homed, and its endpoint has neither refused for good nor let a request time out. */
  isPending(call: Call, leg: LegIndex): boolean {
    const progress = this.#work.get(call)?.job.legs[leg];
    return progress !== undefined && progress.phase !== 'home' && progress.refusals + progress.silences === 0;
  }

  /** Whether a call waits for an endpoint to connect again. */
  isAwaiting(call: Call, leg: LegIndex): boolean {
    return this.#parts.absent.has(call, leg);
  }

  /** Whether a request to one of the call's endpoints is open, or to that of `only`. */
  isAsking(call: Call, only?: LegIndex): boolean {
    return (
      this.#work
        .get(call)
        ?.job.legs.some(({ leg, phase }) => phase === 'inFlight' && leg === (only ?? leg)) ?? false
    );
  }

  /** Starts re-homing a call that this pod acts for; false if both endpoints send here already. */
  begin(call: Call, owner: Omit<NewOwner, 'hops'>, observer: RehomeObserver): boolean {
    const { record } = call;
    const hops = this.#hopsOf(record);
    if (!hops) return false;
    const newOwner = { ...owner, hops };
    if (legsAway(record, newOwner).length === 0 && record.open.every((open) => open.acked)) return false;
    const job = createJob(record, newOwner, this.#policy, this.#runtime.wallMs());
    this.#work.set(call, { job, observer, relayObserver: undefined });
    // The former owner may have given the media relay an offer that is refused now.
    if (job.inherited.some(({ kind }) => kind === 'refusal')) this.#parts.media.restore(call);
    this.#notify(call, { type: 'begin' });
    return true;
  }

  /** Sends these legs a re-INVITE, because another media relay has changed what they are offered. */
  reoffer(call: Call, legs: readonly LegIndex[], observer: RehomeObserver): void {
    const work = this.#work.get(call) ?? this.#stay(call);
    if (!work) return;
    work.relayObserver?.settled(call, 'stopped');
    work.relayObserver = observer;
    this.#notify(call, { type: 'relay', reoffers: legs });
  }

  /** Refreshes the session of a leg that is home while the other one is re-homed, which may be tried for as long as the call lasts. */
  refresh(call: Call, leg: LegIndex): void {
    this.#notify(call, { type: 'refresh', leg });
  }

  /** Asks `rescue` before a call is ended because of its callee. */
  onCalleeGone(rescue: Rescue): void {
    this.#rescue = rescue;
  }

  /** Stops re-homing the leg of a callee that is being replaced. */
  forgetCallee(call: Call): void {
    this.#notify(call, { type: 'calleeGone' });
  }

  /** The call stays at its media relay, so re-homing it need not wait for another one. */
  keepRelay(call: Call): void {
    this.#notify(call, { type: 'relay' });
  }

  /** The work for a call whose endpoints send to this pod already. */
  #stay(call: Call): Work | undefined {
    const { mesh } = this.#parts;
    const { record } = call;
    const hops = this.#hopsOf(record);
    if (!hops) return undefined;
    const owner = { pod: mesh.pod, epoch: record.epoch, homeSince: 0, inSync: true, doubtful: false, hops };
    const job = createJob(record, owner, this.#policy, this.#runtime.wallMs());
    const work = { job, observer: undefined, relayObserver: undefined };
    this.#work.set(call, work);
    return work;
  }

  /** Stops re-homing a call that has ended, or that another pod acts for. */
  stop(call: Call): void {
    this.#notify(call, { type: 'stop' });
    for (const observer of this.#observersOf(call)) observer.settled(call, 'stopped');
    this.#forget(call);
  }

  /** The status with which an endpoint's request is rejected because a request of the pod itself is open; undefined if it may pass. */
  refusal(call: Call, from: LegIndex, request: SipMessage): number | undefined {
    const job = this.#work.get(call)?.job;
    return job && refusesPeer(job, from, request.method);
  }

  /**
   * A request of this leg's endpoint reached the pod. If the endpoint was sent this pod's address or a stable one, and uses it, its leg is
   * home. Before that, the request may be a late one from an earlier time when this pod owned the call.
   */
  reached(call: Call, from: LegIndex, request: SipMessage): void {
    const hasRequest = (this.#work.get(call)?.job.legs[from].cseq ?? 0) > 0;
    const isStable = call.record.legs[from].stableContact !== '';
    if (hasRequest && (isStable || this.#parts.listeners.isOwnUri(request.requestUri)))
      this.#notify(call, { type: 'proved', leg: from });
  }

  /** The endpoint of this leg accepted an INVITE that showed it this pod's Contact. */
  answered(call: Call, leg: LegIndex): void {
    this.#notify(call, { type: 'proved', leg });
  }

  /** The phone of this leg has another flow. A request that has had no response along the former one is followed by the next at once. */
  moved(call: Call, leg: LegIndex): void {
    const progress = this.#work.get(call)?.job.legs[leg];
    // The requests that wait for an absent endpoint have to leave first.
    if (!progress || this.isAwaiting(call, leg)) return;
    if (progress.boundMs === Infinity)
      this.#notify(call, { type: 'silence', leg, cseq: progress.cseq, othersReached: false });
    if (progress.silences > 0) this.#notify(call, { type: 'awaited', leg, isBack: true });
  }

  #hopsOf({ legs }: DialogRecord): NewOwner['hops'] | undefined {
    const { listeners } = this.#parts;
    const caller = listeners.hop(legs[0].listener, legs[0].transport);
    const callee = listeners.hop(legs[1].listener, legs[1].transport);
    return caller && callee ? [caller, callee] : undefined;
  }

  /** Gives an event to a call's job, or to an earlier `job` of it: one that is done still acknowledges a late 2xx. */
  #notify(call: Call, event: RehomeEvent, job: RehomeJob | undefined = this.#work.get(call)?.job): void {
    if (!job) return;
    const { random, wallMs } = this.#runtime;
    // An event of an earlier job changes nothing for the current one.
    const isCurrent = (): boolean => this.#work.get(call)?.job === job;
    if (isCurrent()) this.holds.review(call, job);
    for (const effect of next(job, event, wallMs(), () => random.next())) this.#perform(call, job, effect);
    if (isCurrent()) this.#alarms.set(call, job, this.holds.review(call, job));
    if (this.holds.has(call)) this.#work.get(call)?.observer?.leftAlone?.(call);
    this.#paceTimer.update();
  }

  #perform(call: Call, job: RehomeJob, effect: RehomeEffect): void {
    switch (effect.type) {
      case 'request':
        if (REHOMES.has(effect.method))
          for (const observer of this.#observersOf(call)) observer.requestSent();
        this.#requests.send(call, job, effect);
        return;
      case 'ack':
        this.#parts.requests.acknowledge(call.record, effect.leg, effect.text);
        return;
      case 'reply':
        this.#parts.send({ ...flowTo(call.record.legs[effect.leg]), ...effect.peer }, effect.text);
        return;
      case 'queue': {
        const { leg, peer, dueAtMs } = effect;
        this.#pacing.queue({ id: call.record.id, leg, peer, notBeforeMs: 0, dueAtMs });
        return;
      }
      case 'release':
        this.#pacing.release(effect.peer);
        return;
      case 'changed':
        this.#parts.replicator.replicate(call, false);
        return;
      case 'home':
      case 'kept':
        noteLeg(this.#runtime.decisions, call.record, effect);
        for (const observer of this.#observersOf(call)) observer.leg(call, effect);
        return;
      case 'ended':
        this.#end(call, effect);
        return;
      case 'done':
        this.#finish(call);
    }
  }

  #finish(call: Call): void {
    for (const observer of this.#observersOf(call)) observer.settled(call, 'rehomed');
    this.#forget(call);
  }

  #end(call: Call, effect: RehomeEffect & { type: 'ended' }): void {
    // An endpoint that has just hung up no longer knows the call: nothing was lost.
    const isHungUp = call.phase.name === 'ending';
    for (const observer of this.#observersOf(call)) {
      if (isHungUp || call.record.subscription) observer.settled(call, 'stopped');
      else observer.ended(call, effect);
    }
    const reason = formatReason({ protocol: 'SIP', cause: effect.status, text: effect.reason });
    const cause = effect.status === 481 ? 'left' : 'lost';
    this.#parts.closer.close(call, isHungUp ? 'bye' : cause, reason);
    this.#forget(call);
  }

  #observersOf(call: Call): RehomeObserver[] {
    const { observer, relayObserver } = this.#work.get(call) ?? {};
    return [observer, relayObserver].filter((each) => each !== undefined);
  }

  #forget(call: Call): void {
    this.#alarms.clear(call);
    this.holds.forget(call);
    this.#work.delete(call);
    this.#parts.absent.forget(call);
  }

  /** Lets a leg whose turn it is send its request, or queues it again if this pod may not act for the call now. */
  #start(paced: PacedLeg): void {
    const { calls, cutOff } = this.#parts;
    const call = calls.get(paced.id);
    const isActive = call !== undefined && this.#work.has(call);
    // A request that waits at the gate already has its CSeq, and must not be overtaken.
    if (
      isActive &&
      call.phase.name !== 'ending' &&
      !call.replication.gate &&
      cutOff.mayRefresh(call.record)
    ) {
      this.#notify(call, { type: 'go', leg: paced.leg });
    } else {
      this.#pacing.release(paced.peer);
      if (isActive) this.#pacing.queue({ ...paced, notBeforeMs: this.#runtime.wallMs() + RETRY_MS });
    }
  }
}
