import { isReplacedCallee } from '../../dialog/in-dialog-check.ts';
import type { LegIndex } from '../../dialog/record.ts';
import { bringsOffer, type RehomeEffect, type RehomeEvent, type RehomeJob } from '../../rehoming/index.ts';
import { H, parseMessage, SipMessage, type HeaderLine } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { CaptureLayer } from '../capture/layer.ts';
import type { Flow } from '../transport/flow.ts';
import { ReachedPeers } from './reached-peers.ts';
import type { SiteHolds } from './site-holds.ts';

/** A callee does not respond, or no longer knows its call. Returns whether the call gets another one. */
export type Rescue = (call: Call, cause: 'silent' | 'restarted') => boolean;

/** The jobs that requests are sent for. */
export interface RehomeJobs {
  readonly holds: SiteHolds;
  /** Whether a call is being re-homed. */
  isActive(call: Call): boolean;
  readonly rescue: Rescue;
  /** Gives an event to a call's job, or to an earlier `job` of it. */
  notify(call: Call, event: RehomeEvent, job?: RehomeJob): void;
}

/** Sends the requests that re-home calls, and tells their jobs of each response or silence. */
export class RehomeRequests {
  readonly #runtime: Runtime;
  readonly #parts: CaptureLayer;
  readonly #jobs: RehomeJobs;
  readonly #peers = new ReachedPeers();

  constructor(runtime: Runtime, parts: CaptureLayer, jobs: RehomeJobs) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#jobs = jobs;
  }

  send(call: Call, job: RehomeJob, effect: RehomeEffect & { type: 'request' }): void {
    const { leg, method, cseq } = effect;
    const sentOn = call.record.legs[leg];
    const isReplaced = (): boolean => leg === 1 && isReplacedCallee(call.record, sentOn);
    this.#parts.requests.open(call.record, leg, effect, {
      response: (message, flow, credentials) => {
        if (isReplaced()) return;
        this.#peers.add(flow, this.#runtime.monotonicMs());
        this.#parts.gateways.noteResponse(call.record.legs[leg], flow, message);
        if (method === 'BYE') this.#repeatBye(call, leg, effect.text, credentials);
        const othersReached = this.#reachesOthers(call, flow);
        const translate = bringsOffer(job.legs[leg], message) ? 'answerOffer' : 'translate';
        this.#parts.media[translate](call, leg, message, (translated) => {
          this.#judge(call, job, { type: 'response', leg, message: translated, othersReached, credentials });
          // The transaction lasts another 32 s, and must not keep the job and its messages in memory.
          const { ack } = job.legs[leg];
          if (method === 'INVITE' && ack?.cseq === cseq)
            this.#parts.requests.acknowledgeRepeats(call.record, leg, effect.branch, ack.text);
        });
      },
      failed: (flow, cause) => {
        if (isReplaced()) return;
        const isAwaited = cause === 'transport' && this.#awaits(call, leg);
        // Silence towards a pod without the lease proves nothing about the endpoint.
        const mayJudge = !isAwaited && this.#parts.mesh.mayAct(call.record.shard);
        const othersReached = mayJudge && this.#reachesOthers(call, flow);
        if (leg === 1 && cause === 'timeout' && othersReached && this.#jobs.rescue(call, 'silent')) return;
        this.#jobs.notify(call, { type: 'silence', leg, cseq, othersReached }, job);
      },
    });
  }

  /** Whether the call waits for an endpoint to connect again. */
  #awaits(call: Call, leg: LegIndex): boolean {
    if (!this.#jobs.isActive(call)) return false;
    return this.#parts.absent.add(call, leg, (isBack) => {
      // The endpoint may still have its connection to a pod that is cut off.
      if (isBack || !this.#jobs.holds.isInDoubt(call.record))
        this.#jobs.notify(call, { type: 'awaited', leg, isBack });
    });
  }

  /** Repeats a BYE that was challenged; the job that sent it is over. */
  #repeatBye(call: Call, leg: LegIndex, text: string, credentials: readonly HeaderLine[] | undefined): void {
    if (credentials === undefined) return;
    const bye = parseMessage(text);
    const reasons = bye instanceof SipMessage ? bye.all(H.Reason) : [];
    this.#parts.requests.hangUp(call.record, leg, { reasons, credentials });
  }

  /** Passes on a response. After a 481 it waits first for the BYE that may explain it. */
  #judge(call: Call, job: RehomeJob, event: RehomeEvent & { type: 'response' }): void {
    const notify = this.#jobs.notify.bind(this.#jobs, call, event, job);
    if (event.message.status !== 481) {
      notify();
      return;
    }
    this.#parts.lateByes.wait(call, event.leg, () => {
      const isRescued = (): boolean =>
        isReplacedCallee(call.record, event.message) || this.#jobs.rescue(call, 'restarted');
      if (event.leg === 0 || !isRescued()) notify();
    });
  }

  /** Whether silence is the fault of the endpoint, and not of this pod's network or of the way to another site. */
  #reachesOthers({ record }: Call, flow: Flow): boolean {
    return !this.#jobs.holds.isInDoubt(record) && this.#peers.hasOthers(flow, this.#runtime.monotonicMs());
  }
}
