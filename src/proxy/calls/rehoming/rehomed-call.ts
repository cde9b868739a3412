// Watches a call after its re-home has begun, and derives an outcome for each leg: whether the endpoint followed,
// refused, was unreachable, dropped the call, or still sends to a former pod. The outcomes go to `PeerOutcomes`.

import { hasStableContact } from '../../../dialog/addresses/hop.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import type { RehomeEffect } from '../../../policy/rehoming/index.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { FollowResult } from '../../../schema/reports/rehome-outcome.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call, RequestWatcher } from '../call.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { isPhoneLeg } from '../../routing/next-hop/phone-leg.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import { wasAlive, type Answer } from '../liveness/cross-check.ts';
import type { Liveness } from '../liveness/liveness.ts';
import { newOutcome } from './new-outcome.ts';
import type { DatedOutcome, PeerOutcomes } from './peer-outcomes.ts';

/**
 * For how long after an endpoint has followed its requests may still be older than the re-home, in ms. A request to a
 * dead pod is retransmitted for 64*T1.
 */
const CROSSING_MS = { planned: 2_000, failover: 32_000 };
/**
 * For so long after the start of a re-home, these refusals are retried and do not count, in ms. The endpoint may wait for the response to a
 * request of its own. In a planned move, a 488 is more often about the offer, so it has only one retry.
 */
const RETRIED_MS: Readonly<Record<'failover' | 'planned', Partial<Record<number, number>>>> = {
  planned: { 488: 5_000, 491: 33_000, 500: 33_000 },
  failover: { 488: 37_000, 491: 37_000, 500: 37_000 },
};

export interface RehomedCallParts {
  readonly config: ProxyConfig;
  readonly listeners: Listeners;
  readonly liveness: Liveness;
  readonly mesh: MeshView;
  readonly outcomes: PeerOutcomes;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
}

interface WatchedLeg extends DatedOutcome {
  /** The endpoint's tag, which tells it from another endpoint that has got its leg since. */
  readonly remoteTag: string;
  /** When the endpoint has accepted the re-home, by the wall clock; Infinity before that. */
  followedMs: number;
  /** The method of the last request that the endpoint has sent to a former pod. */
  strayMethod?: string;
  /** The pod that has handed the call over; undefined after a failover. */
  readonly formerPod: string | undefined;
  /** Whether the endpoint was still in the call when the re-home began. */
  life: 'unknown' | 'checking' | 'unproven' | 'proven';
}

/** The watcher of a call's re-home; undefined unless this pod has re-homed the call, or is doing so. */
export function rehomedOf({ rehomed }: Call): RehomedCall | undefined {
  return rehomed instanceof RehomedCall ? rehomed : undefined;
}

/** Finds the outcomes of one re-home, from the responses of the endpoints and from where their later requests go. */
export class RehomedCall implements RequestWatcher {
  readonly #parts: RehomedCallParts;
  readonly #call: Call;
  readonly #legs: readonly [WatchedLeg, WatchedLeg];

  constructor(parts: RehomedCallParts, call: Call, isPlanned: boolean) {
    this.#parts = parts;
    this.#call = call;
    this.#legs = [this.#watch(0, isPlanned), this.#watch(1, isPlanned)];
  }

  /** When the endpoint has accepted the re-home, if its BYE might yet go to a former pod; otherwise Infinity. */
  straysSinceMs(leg: LegIndex): number {
    const { followedMs, outcome } = this.#legs[leg];
    return !outcome.hasStableContact && this.#isSameEndpoint(leg) ? followedMs : Infinity;
  }

  /** A request of the re-home that has left along `flow` has got this response. */
  responded(leg: LegIndex, { status }: SipMessage, { via = '', way }: Flow): void {
    const { followedMs, outcome } = this.#legs[leg];
    if (status < 200 || (followedMs < Infinity && status !== 481)) return;
    outcome.status = status;
    outcome.sentThrough = way === undefined && this.#isOtherPod(via, leg) ? via : '';
  }

  attempted(effect: RehomeEffect & { type: 'home' | 'kept' }): void {
    const { mesh, runtime } = this.#parts;
    const watched = this.#legs[effect.leg];
    if (watched.followedMs < Infinity) return;
    const isRefused = effect.type === 'kept' && effect.rehomeResult.state === 'refused';
    if (effect.type === 'home' || (isRefused && watched.outcome.hasStableContact)) {
      watched.followedMs = runtime.wallMs();
      this.#note(effect.leg, 'followed');
    } else if (mesh.mayAct(this.#call.record.shard)) {
      if (isRefused) this.#refused(effect.leg, effect.rehomeResult.status);
      else this.#failed(effect.leg, 'unreachable');
    }
  }

  /** The endpoint is silent towards this pod, but another pod reaches it. */
  noteAlive(leg: LegIndex): void {
    this.#legs[leg].life = 'proven';
  }

  #refused(leg: LegIndex, status: number): void {
    const { monotonicMs, wheel } = this.#parts.runtime;
    const { beganMs, followedMs, outcome } = this.#legs[leg];
    if (followedMs < Infinity || this.#call.rehomed !== this || this.#call.phase.name !== 'up') return;
    const leftMs =
      beganMs + (RETRIED_MS[outcome.isPlanned ? 'planned' : 'failover'][status] ?? 0) - monotonicMs();
    if (leftMs > 0) wheel.set(leftMs, this.#refused.bind(this, leg, 0));
    else this.#note(leg, 'refused');
  }

  /**
   * Reports a failed re-home, and asks whether the call was alive. A dropped call is reported at once. Silence is only
   * reported after the answer, because the report makes the former pod take the call back.
   */
  #failed(leg: LegIndex, result: 'dropped' | 'unreachable'): void {
    const watched = this.#legs[leg];
    const { outcome } = watched;
    outcome.result = result;
    if (watched.life === 'unknown' && !outcome.isReturn && this.#parts.config.rehoming.checkCalls !== false) {
      watched.life = 'checking';
      this.#askIfAlive(leg, (isAlive) => {
        if (watched.life === 'checking') watched.life = isAlive ? 'proven' : 'unproven';
        this.#note(leg, outcome.result);
      });
    }
    if (result === 'dropped' || watched.life !== 'checking') this.#note(leg, result);
  }

  /** Asks from the address of the former pod if that pod is up, since the endpoint may refuse only the new one. */
  #askIfAlive(leg: LegIndex, settle: (isAlive: boolean) => void): void {
    const { liveness, mesh } = this.#parts;
    const call = this.#call;
    const { formerPod, outcome } = this.#legs[leg];
    const { status } = outcome;
    const through = formerPod !== undefined && mesh.isUp(formerPod) ? formerPod : undefined;
    const isWanted = (): boolean => status === 481 || (through !== undefined && call.may('act'));
    const done = (answer: Answer | undefined): void => {
      settle(answer === 'known' || (answer !== undefined && outcome.isPlanned && wasAlive(answer, status)));
    };
    liveness.probe(call, leg, { isWanted, done }, through);
  }

  /** The re-home has ended the call, because of this endpoint. */
  dropped(leg: LegIndex): void {
    // The former owner has passed a BYE on, so nothing was lost.
    if (this.#call.record.hangUp) return;
    this.#parts.runtime.metrics.callsLost.inc({ reason: 'rehome' });
    this.#failed(leg, 'dropped');
  }

  /** The endpoint has left the call, and its BYE has reached no pod. */
  missedBye(leg: LegIndex): void {
    this.#note(leg, 'stale');
  }

  requested(leg: LegIndex, request: SipMessage, flow: Flow): void {
    const { listeners, runtime } = this.#parts;
    const watched = this.#legs[leg];
    const { followedMs, outcome } = watched;
    if (request.method === 'ACK' || followedMs === Infinity || this.#call.phase.name !== 'up') return;
    const isOwnUri = listeners.isOwnUri(request.requestUri);
    const pod = this.#addresseeOf(leg, flow, isOwnUri);
    const crossingMs = CROSSING_MS[outcome.isPlanned ? 'planned' : 'failover'];
    // A request with the new Request-URI is not stale at another pod, since a load balancer may have chosen that pod.
    const isStale = pod !== outcome.pod && !isOwnUri && runtime.wallMs() - followedMs >= crossingMs;
    if (isStale) watched.strayMethod = request.method;
    // A request may cross a slow re-home by any time. The next one of its kind shows where the endpoint really sends.
    const hasCrossed =
      outcome.result === 'stale' && pod === outcome.pod && request.method === watched.strayMethod;
    this.#noteRequest(leg, request, pod, isStale ? 'stale' : hasCrossed ? 'followed' : outcome.result);
  }

  #noteRequest(leg: LegIndex, { method }: SipMessage, pod: string, result: FollowResult): void {
    const { outcome } = this.#legs[leg];
    const field = method === 'BYE' ? 'byeTo' : 'requestTo';
    if (!this.#isSameEndpoint(leg) || (outcome[field] === pod && outcome.result === result)) return;
    outcome[field] = pod;
    this.#note(leg, result);
  }

  /**
   * The pod to which an endpoint has addressed a request. An endpoint may use its connection to a former pod for as
   * long as that lasts, so over a connection the Request-URI decides, which says where it would connect to.
   */
  #addresseeOf(leg: LegIndex, { transport, via = '' }: Flow, isOwnUri: boolean): string {
    const isAstray =
      this.straysSinceMs(leg) < Infinity && this.#isOtherPod(via, leg) && (transport === 'UDP' || !isOwnUri);
    return isAstray ? via : this.#parts.mesh.pod;
  }

  /**
   * Whether `pod` is another pod that a leg depends on. A gateway does not count: if it dies, another one takes its
   * place.
   */
  #isOtherPod(pod: string, leg: LegIndex): boolean {
    const { mesh } = this.#parts;
    const { gateway } = this.#call.record.legs[leg];
    return pod !== '' && pod !== mesh.pod && (gateway === '' || gateway === mesh.pod);
  }

  #isSameEndpoint(leg: LegIndex): boolean {
    return this.#legs[leg].remoteTag === this.#call.record.legs[leg].remoteTag;
  }

  #note(leg: LegIndex, result: FollowResult): void {
    const watched = this.#legs[leg];
    const { life, outcome } = watched;
    const needsProof = result === 'dropped' || result === 'unreachable';
    outcome.result = result;
    if (needsProof && (life === 'checking' || life === 'unproven')) outcome.doubt = life;
    else if (outcome.doubt) delete outcome.doubt;
    this.#parts.outcomes.note(watched, outcome.isPlanned && this.#call.record.formerShards.length > 0);
  }

  #watch(index: LegIndex, isPlanned: boolean): WatchedLeg {
    const { legs } = this.#call.record;
    const leg = legs[index];
    return {
      beganMs: this.#parts.runtime.monotonicMs(),
      followedMs: Infinity,
      formerPod: isPlanned ? leg.home.pod : undefined,
      life: 'unknown',
      remoteTag: leg.remoteTag,
      outcome: {
        ...newOutcome(this.#call.record, index, this.#parts.mesh.pod),
        isPlanned,
        isReturn: legs.some(
          ({ home, rehomeResult }) => home.pod === this.#parts.mesh.pod && rehomeResult.state !== 'settled',
        ),
        hasStableContact: hasStableContact(leg),
        ...(isPhoneLeg(leg, this.#parts.routes) && { isPhone: true }),
      },
    };
  }
}
