import type { SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { Call } from '../../calls/call.ts';
import type { RequestClaim, RequestClaims } from '../../calls/request-claims.ts';
import type { RingingCopies, RingingCopy } from '../../calls/ringing-copies.ts';
import type { LeavingPods } from '../../cluster/leaving-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { SENDER_TIMEOUT_MS, type ServerHandle } from '../../transactions/handles.ts';
import { STALL_LIMIT_MS } from '../../../mesh/protocol/index.ts';
import type { RequestMarks } from './request-marks.ts';

/** By then, a pod that has taken a ringing call over has ended the callee's first dialog, in ms. */
const UNDECIDED_LIMIT_MS = STALL_LIMIT_MS + 3_000;

/** The INVITE, its call, and what ends that call without a trace because another pod goes on with it. */
export interface ExclusiveStart {
  readonly call: Call;
  readonly copy: RingingCopy;
  readonly server: ServerHandle;
  readonly withdraw: () => void;
}

export interface ExclusiveInviteParts {
  readonly calls: Calls;
  readonly claims: RequestClaims;
  readonly leaving: LeavingPods;
  readonly marks: RequestMarks;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly siteReach: SiteReach;
  readonly ringing: RingingCopies;
}

/** Keeps one INVITE from becoming two calls: after a stall, the outbox of its call waits until no other pod has it (design §4). */
export class ExclusiveInvite {
  readonly #runtime: Runtime;
  readonly #parts: ExclusiveInviteParts;
  readonly #start: ExclusiveStart;
  /** Pods that counted as dead before this time cannot have the INVITE. How long it has waited at another pod is not known here. */
  readonly #rivalsSinceMs: number;
  /** The INVITE has been claimed, so all pods send its repeats here. */
  #hasAsked = false;
  /** A callee has sent a 2xx. */
  #isAnswered = false;
  #isClaiming = false;
  /** Each lets the outbox go on; undefined unless it waits for the claim. */
  #holds: (() => void)[] | undefined;
  /** A 2xx has waited for so long that it may be outdated. If it is not, the callee repeats it. */
  #awaitsRepeat = false;
  /** The pod that goes on with the INVITE instead of this one. */
  #winner: string | undefined;

  constructor(runtime: Runtime, parts: ExclusiveInviteParts, start: ExclusiveStart) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#start = start;
    const { request } = start.server;
    this.#rivalsSinceMs = parts.marks.wasLate(request)
      ? -Infinity
      : runtime.monotonicMs() - runtime.lag.behindMs;
    parts.marks.checkLate(request);
    start.call.isResumed = parts.marks.isResumed(request);
  }

  get mayBeTakenOver(): boolean {
    return this.#parts.ringing.mayBeTakenOver(this.#start.copy);
  }

  /** Goes on with a new call. A caller repeats its INVITE until it has the 100, so another pod may have a late one, too. */
  beforeCalling(run: () => void): void {
    const { flow, request } = this.#start.server;
    const { leaving, marks } = this.#parts;
    this.#leaveIfAnswered();
    if (this.#start.copy.calleeSequence !== this.#start.copy.firstSequence) this.#leaveIfSuperseded();
    // A Service turns away from a pod that stops, also from an INVITE whose 100 was lost.
    const mayBeRepeat = marks.wasLate(request) || (leaving.isAny && flow.transport === 'UDP');
    if (!this.#hasAsked && mayBeRepeat && marks.mayHaveRival(request, flow)) {
      this.#hasAsked = true;
      this.#claim({ ringsIn: undefined, isNew: true, sinceMs: this.#rivalsSinceMs });
    }
    this.#afterClaim(run);
  }

  /** Passes on a final response of the callee. Without the lease, another pod may have taken the call over. */
  beforeFinal({ status }: Pick<SipMessage, 'status'>, run: () => void): void {
    const { call, copy, server } = this.#start;
    const isKnownElsewhere = server.flow.via !== undefined || copy.reach !== 'none';
    this.#leaveIfAnswered();
    if (this.#isClaiming) this.#leaveIfSuperseded();
    if (this.#awaitsRepeat) this.#release();
    this.#isAnswered ||= status < 300;
    if (call.phase.name === 'ringing' && isKnownElsewhere && !this.#parts.mesh.mayAct(copy.shard))
      this.#claim({ ringsIn: copy.shard });
    this.#afterClaim(run);
  }

  /** Unless the answer `isSafe`, standbys that know the call as ringing would end its dialog if this pod were partitioned from now on. */
  beforeAnswering(isSafe: boolean): void {
    const { reach, shard } = this.#start.copy;
    // The answer may have been in the outbox before the claim began.
    if (this.#isClaiming) this.#hold();
    else if (!isSafe && reach !== 'none') this.#claim({ ringsIn: shard });
  }

  /** Acts on the caller's CANCEL, or gives it to the pod that has the call. */
  beforeCancelling({ text }: SipMessage, run: () => void): void {
    // No other pod has answered this caller, and the callee may have stopped repeating its 2xx.
    if (this.#awaitsRepeat) this.#release();
    this.#afterClaim(() => {
      if (this.#winner === undefined) run();
      else this.#parts.messenger.send(this.#winner, { kind: 'handle', flow: this.#start.server.flow, text });
    });
  }

  /**
   * The next owner finds only the callee in its copy. It calls again and ends the first record, so the answer of any other callee would
   * begin a dialog that the majority denies (protocol §6). A pod of another site calls nobody again.
   */
  #leaveIfSuperseded(): void {
    const { mesh, siteReach, ringing } = this.#parts;
    if (!this.mayBeTakenOver || !ringing.lacksCallee(this.#start.copy) || !mesh.isCutOff()) return;
    if (mesh.silentPods().some((pod) => siteReach.isNear(pod))) this.#lose(undefined);
  }

  /** The pod that had the INVITE first was only partitioned, and has given this pod the answered call (protocol §6). */
  #leaveIfAnswered(): void {
    const { calls, marks } = this.#parts;
    const { call, server } = this.#start;
    if (marks.isResumed(server.request) && calls.hasAnsweredTwin(call.record)) this.#lose(undefined);
  }

  #afterClaim(run: () => void): void {
    if (this.#isClaiming) this.#start.call.outbox.admit(run);
    else run();
  }

  #claim(claim: Pick<RequestClaim, 'isNew' | 'ringsIn' | 'sinceMs'>): void {
    if (this.#isClaiming) return;
    const { flow, key } = this.#start.server;
    const isLocal = (): boolean => !this.#mayRingRemotely();
    const startMs = this.#runtime.monotonicMs();
    const limit = new SilenceTimer(this.#runtime, UNDECIDED_LIMIT_MS, () => {
      if (this.#isAnswered) this.#awaitsRepeat = true;
      else this.#release();
    });
    const done = (winner: string | undefined): void => {
      limit.stop();
      this.#isClaiming = false;
      if (winner !== undefined || this.#isAnswerOutdated(startMs)) this.#lose(winner);
      this.#release();
    };
    this.#isClaiming = true;
    this.#holds = [];
    this.#parts.claims.claim({ ...claim, key, isLocal, via: flow.via, done });
    this.#hold();
  }

  /**
   * The pod that has taken the call over may have forgotten the INVITE, or still be partitioned. But only an ACK stops a 2xx over UDP, and no
   * callee waits longer than a transaction lasts.
   */
  #isAnswerOutdated(sinceMs: number): boolean {
    const isOverUdp = this.#start.call.record.legs[1].transport === 'UDP';
    const limitMs = isOverUdp ? 2 * UNDECIDED_LIMIT_MS : SENDER_TIMEOUT_MS;
    return this.#awaitsRepeat && this.#runtime.monotonicMs() - sinceMs > limitMs;
  }

  #hold(): void {
    const holds = this.#holds;
    if (holds)
      this.#start.call.outbox.after(
        (release) => holds.push(release),
        () => undefined,
      );
  }

  #release(): void {
    const holds = this.#holds ?? [];
    this.#holds = undefined;
    this.#awaitsRepeat = false;
    for (const release of holds) release();
  }

  #lose(winner: string | undefined): void {
    const { call, server, withdraw } = this.#start;
    if (call.phase.name === 'ended' || server.tx.state !== 'proceeding') return;
    this.#winner = winner;
    this.#parts.claims.giveWay(server);
    withdraw();
  }

  /** A pod beyond the WAN needs the INVITE and both endpoints to go on with the call, and the lease has to be over (protocol §11). */
  #mayRingRemotely(): boolean {
    const { mesh, siteReach } = this.#parts;
    const { call, copy, server } = this.#start;
    if (mesh.mayAct(call.record.shard)) return false;
    return (
      !siteReach.isNear(server.flow.via ?? '') ||
      (copy.reach !== 'none' && !siteReach.isBoundHere(call.record))
    );
  }
}
