// Makes sure that one INVITE does not become two calls. If this pod has stalled or lost its lease, another pod may have
// got a retransmission of the INVITE, or taken the ringing call over. So before calling, and before passing on a final
// response, a pod in doubt claims the INVITE, and holds the call's outbox until the claim is settled.

import type { SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { Call } from '../../calls/call.ts';
import type { RequestClaim, RequestClaims } from '../../calls/ringing/request-claims.ts';
import type { RingingCopies, RingingCopy } from '../../calls/ringing/ringing-copies.ts';
import type { LeavingPods } from '../../cluster/leaving-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { SENDER_TIMEOUT_MS, type ServerHandle } from '../../transactions/handles.ts';
import { STALL_LIMIT_MS } from '../../../mesh/protocol/index.ts';
import type { RequestMarks } from './request-marks.ts';

/**
 * How much longer than `suspectAfter` the outbox waits for an open claim, in ms. By then, a pod that has taken a ringing
 * call over has ended the callee's first dialog.
 */
const UNDECIDED_MS = STALL_LIMIT_MS + 2_000;
/** A callee that still waits for its ACK retransmits its 2xx within this time, even if one retransmission is lost, in ms. */
const REPEATED_WITHIN_MS = 8_000;

/** The INVITE and its call. `withdraw` ends that call without a trace, because another pod goes on with it. */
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
  /**
   * Pods that counted as dead before this time cannot have the INVITE. It is -Infinity for a late INVITE, since this
   * pod does not know how long that has waited at another pod.
   */
  readonly #rivalsSinceMs: number;
  /** The INVITE has been claimed, so all pods send its repeats here. */
  #hasAsked = false;
  /** A callee has sent a 2xx. */
  #isAnswered = false;
  #isClaiming = false;
  /** The callbacks that release the outbox; undefined unless the outbox waits for the claim. */
  #holds: (() => void)[] | undefined;
  /**
   * A 2xx has waited for so long that it may be outdated. It is held until the callee retransmits it, which shows that
   * it is not.
   */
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

  /**
   * Calls `run` when this pod may call a callee. A late INVITE is claimed first: a caller retransmits its INVITE until
   * it has the 100, so another pod may have it, too.
   */
  beforeCalling(run: () => void): void {
    const { flow, request } = this.#start.server;
    const { leaving, marks } = this.#parts;
    this.#leaveIfAnswered();
    if (this.#start.copy.calleeSequence !== this.#start.copy.firstSequence) this.#leaveIfSuperseded();
    // While a pod is stopping, an INVITE may be a retransmission whose 100 was lost, which a Kubernetes Service has led
    // away from that pod.
    const mayBeRepeat = marks.wasLate(request) || (leaving.isAny && flow.transport === 'UDP');
    if (!this.#hasAsked && mayBeRepeat && marks.mayHaveRival(request, flow)) {
      this.#hasAsked = true;
      const newCall = { callId: request.callId, isInherited: this.#isInherited.bind(this) };
      this.#claim({ ringsIn: undefined, isNew: true, newCall, sinceMs: this.#rivalsSinceMs });
    }
    this.#afterClaim(run);
  }

  /** Keeps other pods from taking a copy of the INVITE after its transaction has ended. */
  reserve(): void {
    this.#parts.claims.reserve(this.#start.server.key);
  }

  /**
   * Calls `run` when a final response of the callee may be passed on. Without the lease, the INVITE is claimed first,
   * since another pod may have taken the call over.
   */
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

  /**
   * Claims the INVITE before the answer leaves, unless a standby has that answer (`isSafe`). Standbys that know the
   * call only as ringing would end its dialog if this pod were partitioned from now on.
   */
  beforeAnswering(isSafe: boolean): void {
    const { reach, shard } = this.#start.copy;
    // During a claim, the outbox is held once more, since the answer may have been in it before the claim began.
    if (this.#isClaiming) this.#hold();
    else if (!isSafe && reach !== 'none') this.#claim({ ringsIn: shard });
  }

  /** Acts on the caller's CANCEL, or gives it to the pod that has the call. */
  beforeCancelling({ text }: SipMessage, run: () => void): void {
    // The wait for a retransmitted 2xx ends: a CANCEL shows that no other pod has answered this caller, and the callee
    // may have stopped retransmitting.
    if (this.#awaitsRepeat) this.#release();
    this.#afterClaim(() => {
      if (this.#winner === undefined) run();
      else this.#parts.messenger.send(this.#winner, { kind: 'handle', flow: this.#start.server.flow, text });
    });
  }

  /**
   * Gives the call up if this pod is cut off, and the standbys do not know its present callee. The next owner finds
   * only the earlier callee in its copy. It calls again and ends the first record, so the answer of any other callee
   * would begin a dialog that the majority denies (protocol §6). This needs a silent pod nearby, since a pod of another
   * site calls nobody again.
   */
  #leaveIfSuperseded(): void {
    const { mesh, siteReach, ringing } = this.#parts;
    if (!this.mayBeTakenOver || !ringing.lacksCallee(this.#start.copy) || !mesh.isCutOff()) return;
    if (mesh.silentPods().some((pod) => siteReach.isNear(pod))) this.#lose(undefined);
  }

  /**
   * Gives a resumed call up if the same INVITE is answered already. The pod that had it first was then only
   * partitioned, and has given this pod the answered call (protocol §6).
   */
  #leaveIfAnswered(): void {
    const { calls, marks } = this.#parts;
    const { call, server } = this.#start;
    if (marks.isResumed(server.request) && calls.hasAnsweredTwin(call.record)) this.#lose(undefined);
  }

  /** Whether this pod has taken over a call that another pod has begun for the same INVITE. */
  #isInherited(): boolean {
    const { calls, ringing } = this.#parts;
    const { call, server } = this.#start;
    return ringing.inherited.has(server.key) || calls.hasAnsweredTwin(call.record);
  }

  #afterClaim(run: () => void): void {
    if (this.#isClaiming) this.#start.call.outbox.admit(run);
    else run();
  }

  #claim(claim: Pick<RequestClaim, 'isNew' | 'newCall' | 'ringsIn' | 'sinceMs'>): void {
    if (this.#isClaiming) return;
    const { flow, key } = this.#start.server;
    const isLocal = (): boolean => !this.#mayRingRemotely();
    const startMs = this.#runtime.monotonicMs();
    const limit = new SilenceTimer(this.#runtime, this.#undecidedLimitMs, () => {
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
   * Whether a held 2xx is too old to pass on. Winning the claim does not tell, since the pod that has taken the call
   * over may have forgotten the INVITE, or still be partitioned. But over UDP only an ACK stops a 2xx from being
   * retransmitted, and no callee waits longer than a transaction lasts.
   */
  #isAnswerOutdated(sinceMs: number): boolean {
    const isOverUdp = this.#start.call.record.legs[1].transport === 'UDP';
    const limitMs = isOverUdp ? this.#undecidedLimitMs + REPEATED_WITHIN_MS : SENDER_TIMEOUT_MS;
    return this.#awaitsRepeat && this.#runtime.monotonicMs() - sinceMs > limitMs;
  }

  /** The wait ends while the callee still retransmits its 2xx. */
  get #undecidedLimitMs(): number {
    return Math.min(this.#parts.mesh.suspectAfterMs + UNDECIDED_MS, SENDER_TIMEOUT_MS - REPEATED_WITHIN_MS);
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

  /**
   * Whether a pod beyond the WAN may have gone on with the call. It would need the INVITE and both endpoints, and this
   * pod's lease would have to be over (protocol §11).
   */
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
