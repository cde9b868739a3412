import { clientKey, type SipMessage } from '../../sip/index.ts';
import type { AskingLayer } from '../asking/layer.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { RequestClaim } from '../calls/request-claims.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import { InviteContest } from './invite-contest.ts';

/** The INVITE, its call, and what ends that call without a trace because another pod goes on with it. */
export interface ExclusiveStart {
  readonly call: Call;
  readonly server: ServerHandle;
  readonly withdraw: () => void;
}

/** Keeps one INVITE from becoming two calls: after a stall, each step that an endpoint would notice waits until no other pod has it. */
export class ExclusiveInvite {
  readonly #runtime: Runtime;
  readonly #parts: AskingLayer;
  readonly #start: ExclusiveStart;
  #contest: InviteContest | undefined;
  /** The pod that goes on with the INVITE instead of this one. */
  #winner: string | undefined;

  constructor(runtime: Runtime, parts: AskingLayer, start: ExclusiveStart) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#start = start;
  }

  /** Calls the callee. Until the caller has the 100 it repeats its INVITE, so the delay is judged after that has left. */
  beforeCalling(wasLate: boolean, run: () => void): void {
    const { claims, wire } = this.#parts;
    const readMs = this.#runtime.monotonicMs();
    wire.afterSending(() => {
      // How long the INVITE has waited at another pod is not known here.
      const sinceMs = wasLate ? -Infinity : readMs - this.#runtime.lag.behindMs;
      if (!wasLate && !claims.isLate(readMs)) run();
      else this.#open({ ringsIn: undefined, sinceMs }).add({ run });
    });
  }

  /** Passes on a final response of the callee. Without the lease, another pod may have taken the call over. */
  beforeFinal({ status }: SipMessage, run: () => void): void {
    const { mesh, ringing } = this.#parts;
    const { call, server } = this.#start;
    const { shard } = call.record;
    const isKnownElsewhere = server.flow.via !== undefined || ringing.wasCopied(call);
    if (call.phase.name !== 'ringing' || !isKnownElsewhere) run();
    else if (this.#contest?.isDecided !== false && mesh.mayAct(shard)) run();
    else this.#open({ ringsIn: shard }).add({ run, needsDecision: status < 300 });
  }

  /**
   * Sends the answer to the caller. `isUnprotected`: standbys know the call only as ringing, and would end its dialog if this pod were cut
   * off from now on.
   */
  beforeAnswering(isUnprotected: boolean, run: () => void): void {
    if (isUnprotected)
      this.#open({ ringsIn: this.#start.call.record.shard }).add({ run, needsDecision: true });
    else if (this.#contest) this.#contest.add({ run });
    else run();
  }

  /** Acts on the caller's CANCEL, or gives it to the pod that has the call. */
  beforeCancelling({ text }: SipMessage, run: () => void): void {
    const decided = (): void => {
      if (this.#winner === undefined) run();
      else this.#parts.peers.send(this.#winner, { kind: 'handle', flow: this.#start.server.flow, text });
    };
    if (this.#contest) this.#contest.add({ run: decided });
    else run();
  }

  #open(claim: Pick<RequestClaim, 'ringsIn' | 'sinceMs'>): InviteContest {
    if (this.#contest?.isDecided === false) return this.#contest;
    const { call, server, withdraw } = this.#start;
    const lost = (winner: string): void => {
      if (call.phase.name === 'ended' || server.tx.state !== 'proceeding') return;
      this.#winner = winner;
      this.#runtime.metrics.drops.inc({ reason: 'taken_elsewhere' });
      // The pod that has forwarded the INVITE would otherwise start it again when this one leaves.
      const { via } = server.flow;
      const key = clientKey(server.request) ?? '';
      if (via !== undefined) this.#parts.peers.send(via, { kind: 'copied', key });
      withdraw();
    };
    const { key, flow } = server;
    const isLocal = (): boolean => claim.ringsIn === undefined || !this.#mayRingAbroad();
    this.#contest = new InviteContest(
      this.#runtime,
      this.#parts.claims,
      { ...claim, key, isLocal, via: flow.via },
      lost,
    );
    return this.#contest;
  }

  /** A pod beyond the WAN needs the INVITE and both endpoints to go on with the call, and the lease has to be over (protocol §11). */
  #mayRingAbroad(): boolean {
    const { mesh, ringing, ways } = this.#parts;
    const { call, server } = this.#start;
    if (mesh.mayAct(call.record.shard)) return false;
    return !ways.isNear(server.flow.via ?? '') || (ringing.wasCopied(call) && !ways.isBoundHere(call.record));
  }
}
