import type { SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import type { Call } from '../calls/call.ts';
import type { RequestClaim } from '../calls/request-claims.ts';
import type { RingingCopy } from '../calls/ringing-copies.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import { STALL_LIMIT_MS } from '../../mesh/protocol/index.ts';
import type { ResponderParts } from './responder.ts';

/** By then, a pod that has taken a ringing call over has ended the callee's first dialog, in ms. */
const UNDECIDED_LIMIT_MS = STALL_LIMIT_MS + 3_000;

/** The INVITE, its call, and what ends that call without a trace because another pod goes on with it. */
export interface ExclusiveStart {
  readonly call: Call;
  readonly copy: RingingCopy;
  readonly server: ServerHandle;
  readonly withdraw: () => void;
}

/** Keeps one INVITE from becoming two calls: after a stall, the outbox of its call waits until no other pod has it (design §4). */
export class ExclusiveInvite {
  readonly #runtime: Runtime;
  readonly #parts: ResponderParts;
  readonly #start: ExclusiveStart;
  #isClaiming = false;
  /** Each lets the outbox go on; undefined unless it waits for the claim. */
  #holds: (() => void)[] | undefined;
  /** A 2xx has waited for so long that it may be outdated. If it is not, the callee repeats it. */
  #awaitsRepeat = false;
  /** The pod that goes on with the INVITE instead of this one. */
  #winner: string | undefined;

  constructor(runtime: Runtime, parts: ResponderParts, start: ExclusiveStart) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#start = start;
  }

  get mayBeTakenOver(): boolean {
    return this.#parts.ringing.mayBeTakenOver(this.#start.copy);
  }

  /** Calls the callee. Until the caller has the 100 it repeats its INVITE, so the delay is judged after that has left. */
  beforeCalling(run: () => void): void {
    const { marks, wire } = this.#parts;
    const { lag, monotonicMs } = this.#runtime;
    const { request } = this.#start.server;
    const readMs = monotonicMs();
    wire.afterSending(() => {
      // How long the INVITE has waited at another pod is not known here.
      const sinceMs = marks.wasLate(request) ? -Infinity : readMs - lag.behindMs;
      if (marks.checkLate(request, monotonicMs() - readMs))
        this.#claim({ ringsIn: undefined, isNew: true, sinceMs }, false);
      this.#afterClaim(run);
    });
  }

  /** Passes on a final response of the callee. Without the lease, another pod may have taken the call over. */
  beforeFinal({ status }: Pick<SipMessage, 'status'>, run: () => void): void {
    const { call, copy, server } = this.#start;
    const isKnownElsewhere = server.flow.via !== undefined || copy.reach !== 'none';
    if (this.#awaitsRepeat) this.#release();
    if (call.phase.name === 'ringing' && isKnownElsewhere && !this.#parts.mesh.mayAct(copy.shard))
      this.#claim({ ringsIn: copy.shard }, status < 300);
    this.#afterClaim(run);
  }

  /** Unless the answer `isSafe`, standbys that know the call as ringing would end its dialog if this pod were cut off from now on. */
  beforeAnswering(isSafe: boolean): void {
    const { reach, shard } = this.#start.copy;
    // The answer may have been in the outbox before the claim began.
    if (this.#isClaiming) this.#hold();
    else if (!isSafe && reach !== 'none') this.#claim({ ringsIn: shard }, true);
  }

  /** Acts on the caller's CANCEL, or gives it to the pod that has the call. */
  beforeCancelling({ text }: SipMessage, run: () => void): void {
    // No other pod has answered this caller, and the callee may have stopped repeating its 2xx.
    if (this.#awaitsRepeat) this.#release();
    this.#afterClaim(() => {
      if (this.#winner === undefined) run();
      else this.#parts.peers.send(this.#winner, { kind: 'handle', flow: this.#start.server.flow, text });
    });
  }

  #afterClaim(run: () => void): void {
    if (this.#isClaiming) this.#start.call.outbox.admit(run);
    else run();
  }

  #claim(claim: Pick<RequestClaim, 'isNew' | 'ringsIn' | 'sinceMs'>, isAnswered: boolean): void {
    if (this.#isClaiming) return;
    const { flow, key } = this.#start.server;
    const isLocal = (): boolean => !this.#mayRingAbroad();
    const startMs = this.#runtime.monotonicMs();
    const limit = new SilenceTimer(this.#runtime, UNDECIDED_LIMIT_MS, () => {
      if (isAnswered) this.#awaitsRepeat = true;
      else this.#release();
    });
    const done = (winner: string | undefined): void => {
      limit.stop();
      this.#isClaiming = false;
      if (winner !== undefined || this.#wasAcknowledgedElsewhere(startMs)) this.#lose(winner);
      this.#release();
    };
    this.#isClaiming = true;
    this.#holds = [];
    this.#parts.claims.claim({ ...claim, key, isLocal, via: flow.via, done });
    this.#hold();
  }

  /** The pod that has taken the call over may have forgotten the INVITE, or still be cut off. But only an ACK stops a 2xx over UDP. */
  #wasAcknowledgedElsewhere(sinceMs: number): boolean {
    const isOverUdp = this.#start.call.record.legs[1].transport === 'UDP';
    return this.#awaitsRepeat && isOverUdp && this.#runtime.monotonicMs() - sinceMs > 2 * UNDECIDED_LIMIT_MS;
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
  #mayRingAbroad(): boolean {
    const { mesh, ways } = this.#parts;
    const { call, copy, server } = this.#start;
    if (mesh.mayAct(call.record.shard)) return false;
    return !ways.isNear(server.flow.via ?? '') || (copy.reach !== 'none' && !ways.isBoundHere(call.record));
  }
}
