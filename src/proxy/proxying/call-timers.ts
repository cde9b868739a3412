import { isBusy } from '../../dialog/open-request.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../../dialog/record.ts';
import { refreshDueAtMs, sessionEndsAtMs } from '../../dialog/session-timer.ts';
import { isExpired } from '../../dialog/subscription.ts';
import { formatReason } from '../../sip/index.ts';
import type { AskingLayer } from '../asking/layer.ts';
import type { Runtime } from '../base/runtime.ts';
import { type Call, BOTH_LEGS } from '../calls/call.ts';
import type { EndCause } from '../calls/call-closer.ts';
import type { RehomeObserver } from '../rehoming/rehome-observer.ts';
import { CallRounds } from './call-rounds.ts';
import { KeepAlive, type KeepAliveParts } from './keep-alive.ts';
import type { PhoneLegs } from './phone-legs.ts';

/** Delay before the pod refreshes a session again after a failed attempt, in ms. */
const REFRESH_RETRY_MS = 33_000;

/** Why the pod ends a call, and the Reason in its BYE (RFC 3326). */
interface Ending {
  readonly cause: EndCause;
  readonly reason: string;
}

const SESSION_EXPIRED: Ending = {
  cause: 'session_expired',
  reason: formatReason({ protocol: 'SIP', cause: 408, text: 'Session expired' }),
};
const MAX_DURATION: Ending = {
  cause: 'max_duration',
  reason: formatReason({ protocol: 'Q.850', cause: 16, text: 'Maximum call duration reached' }),
};
const KEEP_ALIVE: Ending = {
  cause: 'keep_alive',
  reason: formatReason({ protocol: 'SIP', cause: 408, text: 'Endpoint gone' }),
};

/** Dependencies of `CallTimers`. */
export interface CallTimerParts extends AskingLayer {
  readonly phoneLegs: PhoneLegs;
}

/**
 * Refreshes sessions where the pod is the refresher, and ends calls that are over: by session timer, maximum duration or
 * keep-alive; subscriptions too. All deadlines follow from the records, so no call has a timer of its own: rounds over all calls find what is due.
 */
export class CallTimers {
  readonly #runtime: Runtime;
  readonly #parts: CallTimerParts;
  readonly #keepAlive: KeepAlive;
  /** Since when this pod has owned each shard, by its wall clock. */
  readonly #owned = new Map<string, { epoch: number; sinceMs: number }>();
  /** When the pod last began to refresh a session of the call, unless the endpoint has accepted. */
  readonly #attemptMs = new WeakMap<Call, number>();
  /** When the outage of a site last explained why the session of a call was not refreshed, by the wall clock. */
  readonly #doubtedMs = new WeakMap<Call, number>();
  readonly #deadlines: CallRounds;
  /** Keep-alive has rounds of its own: with many calls they take minutes, and no session may expire meanwhile. */
  readonly #keepAliveRounds: CallRounds;
  /** Counts the results of refreshes. */
  readonly #observer: RehomeObserver = {
    requestSent: () => undefined,
    leg: (call, effect) => {
      if (effect.type === 'home' && effect.by === 'endpoint') return;
      if (effect.type === 'home') this.#attemptMs.delete(call);
      const result = effect.type === 'home' ? 'accepted' : effect.rehomeResult.state;
      this.#runtime.metrics.sessionRefreshes.inc({ result });
    },
    ended: () => undefined,
    settled: () => undefined,
  };

  constructor(runtime: Runtime, parts: CallTimerParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    const { calls, config, mesh, rehoming, replacements, replicator, requests } = parts;
    calls.onAdded(this.#wake.bind(this));
    this.#deadlines = new CallRounds(runtime, {
      calls,
      rehoming,
      begin: this.#newRound.bind(this),
      visit: this.#check.bind(this),
    });
    this.#keepAliveRounds = new CallRounds(runtime, {
      calls,
      rehoming,
      begin: () => (config.calls.keepAlive ? calls : []).values(),
      visit: this.#checkAlive.bind(this),
    });
    const lost = (call: Call, legs: readonly LegIndex[]): void => {
      // A 481 ends the call in any case.
      if (legs.length === 1 || !rehoming.holds.isInDoubt(call.record))
        this.#keepAliveRounds.spend(this.#end(call, KEEP_ALIVE, legs));
    };
    const refresh: KeepAliveParts['refresh'] = (call, leg, done) =>
      this.#refresh(call, leg, {
        ...this.#observer,
        leg: (_call, effect) => {
          this.#observer.leg(call, effect);
          const hasResponded = effect.type === 'home' || effect.rehomeResult.state !== 'unreached';
          runtime.wheel.set(0, () => {
            if (call.phase.name === 'up') done(hasResponded);
          });
        },
      });
    this.#keepAlive = new KeepAlive(runtime, {
      config,
      lost,
      mesh,
      refresh,
      rehoming,
      replacements,
      replicator,
      requests,
    });
  }

  /** Starts to check all calls at intervals. */
  start(): void {
    this.#deadlines.start();
    this.#keepAliveRounds.start();
  }

  /** The checks pause while there is no call. */
  #wake(): void {
    this.#deadlines.wake();
    this.#keepAliveRounds.wake();
  }

  #newRound(): Iterator<Call> {
    const { calls, mesh } = this.#parts;
    this.#runtime.clock.follow();
    for (const shard of mesh.ownedShards()) {
      const epoch = mesh.ownerOf(shard)?.epoch ?? 0;
      if (this.#owned.get(shard)?.epoch !== epoch)
        this.#owned.set(shard, { epoch, sinceMs: this.#runtime.wallMs() });
    }
    return calls.values();
  }

  /** Whether anything may be due for a call. This is asked for every call in every round, so it reads neither a clock nor the lease. */
  #mayBeDue(record: DialogRecord, nowMs: number): boolean {
    const { legs, subscription } = record;
    const { reconnections } = this.#parts;
    if (record.clock !== this.#runtime.clock.stamp) return true;
    if (reconnections.hasMoved(legs[0]) || reconnections.hasMoved(legs[1])) return true;
    if (subscription) return isExpired(subscription, nowMs) || this.#needsGateway(record);
    if (this.#endingOf(record, 0, nowMs)) return true;
    return this.#needsRefresh(record, 0, nowMs) || this.#needsRefresh(record, 1, nowMs);
  }

  #check(call: Call, nowMs: number): void {
    const { mesh, phoneLegs } = this.#parts;
    const { record } = call;
    phoneLegs.check(record);
    if (call.owesBye || this.#parts.rehoming.holds.isGivenUp(record)) this.#endAfterOutage(call);
    if (!this.#mayBeDue(record, nowMs)) return;
    const owned = this.#owned.get(record.shard);
    // A call that was taken over after the round began waits for the next one.
    if (owned === undefined || owned.epoch < record.epoch) return;
    if (call.phase.name !== 'up') return;
    if (mesh.mayAct(record.shard)) this.#act(call, owned.sinceMs, nowMs);
    else if (!record.subscription && this.#parts.cutOff.mayRefresh(record)) this.#refreshDue(call, nowMs);
  }

  #act(call: Call, ownedSinceMs: number, nowMs: number): void {
    const { record } = call;
    const { rehoming } = this.#parts;
    this.#follow(call);
    // The endpoints may send their refreshes to a pod that is cut off, or cannot reach this one.
    if (rehoming.holds.isInDoubt(record)) this.#doubtedMs.set(call, nowMs);
    const doubtedMs = this.#doubtedMs.get(call) ?? 0;
    if (record.subscription) {
      if (doubtedMs < nowMs && isExpired(record.subscription, nowMs)) this.#endSubscription(call);
      // The NOTIFY that follows reaches the subscriber.
      else if (this.#needsGateway(record) && !rehoming.isActive(call)) this.#refresh(call, 1);
      return;
    }
    const ending = this.#endingOf(record, Math.max(ownedSinceMs, doubtedMs), nowMs);
    if (ending) this.#deadlines.spend(this.#end(call, ending, BOTH_LEGS));
    else this.#refreshDue(call, nowMs);
  }

  #checkAlive(call: Call): void {
    const { phase, record } = call;
    if (phase.name !== 'up' || record.subscription) return;
    this.#keepAliveRounds.spend(this.#keepAlive.check(call));
  }

  /** The next owner may have started after the phone had connected again, or the system clock was set, so it learns that from the record. */
  #follow(call: Call): void {
    const { reconnections, rehoming, replicator } = this.#parts;
    const { clock } = this.#runtime;
    const moved = BOTH_LEGS.filter((leg) => reconnections.follow(call.record.legs[leg]));
    if (moved.length === 0 && call.record.clock === clock.stamp) return;
    clock.adopt(call.record);
    call.record.version++;
    replicator.replicate(call, false);
    for (const leg of moved) rehoming.moved(call, leg);
  }

  /** Sends the BYE that could not leave during a cut, or ends the call of a dead site without any: it may be alive after all (protocol §11). */
  #endAfterOutage(call: Call): void {
    const { closer, mesh, rehoming, requests } = this.#parts;
    const { owesBye, phase, record } = call;
    const { hangUp, shard } = record;
    if (phase.name !== (owesBye ? 'ending' : 'up') || !mesh.mayAct(shard)) return;
    if (owesBye && hangUp)
      requests.hangUp(record, otherLeg(hangUp.by), { reasons: hangUp.reason === '' ? [] : [hangUp.reason] });
    rehoming.stop(call);
    closer.close(call, owesBye ? 'bye' : 'site_lost');
  }

  #endSubscription(call: Call): void {
    this.#parts.rehoming.stop(call);
    this.#parts.closer.close(call, 'lost');
  }

  /**
   * Why a call is over now. A takeover restarts the session timers in full: the endpoints may have sent their refreshes to the
   * dead pod, and the clocks of two pods may differ.
   */
  #endingOf({ answeredMs, legs }: DialogRecord, sinceMs: number, nowMs: number): Ending | undefined {
    const { maxDurationMs } = this.#parts.config.calls;
    if (maxDurationMs > 0 && nowMs - answeredMs >= maxDurationMs) return MAX_DURATION;
    return legs.some((leg) => sessionEndsAtMs(leg, sinceMs) <= nowMs) ? SESSION_EXPIRED : undefined;
  }

  /** Returns the number of BYEs. Without a CSeq that the standbys allow, the next round tries again. */
  #end(call: Call, { cause, reason }: Ending, legs: readonly LegIndex[]): number {
    const { closer, rehoming, replicator, requests } = this.#parts;
    if (!legs.every((leg) => replicator.prepareCSeq(call, leg))) return 0;
    for (const leg of legs) requests.hangUp(call.record, leg, { reasons: [reason] });
    rehoming.stop(call);
    closer.close(call, cause, reason);
    return legs.length;
  }

  /** Whether the session of a leg is due, or its endpoint has to connect again or needs another gateway. */
  #needsRefresh(record: DialogRecord, leg: LegIndex, nowMs: number): boolean {
    const { gateways, nextHops } = this.#parts;
    const side = record.legs[leg];
    return refreshDueAtMs(record, leg) <= nowMs || nextHops.hasLostPod(side) || gateways.needsAnother(side);
  }

  #needsGateway({ legs }: DialogRecord): boolean {
    return legs.some((leg) => this.#parts.gateways.needsAnother(leg));
  }

  /** Starts to refresh one leg that needs it; the other one follows in a later round. */
  #refreshDue(call: Call, nowMs: number): void {
    const { rehoming } = this.#parts;
    const due = BOTH_LEGS.find(
      (leg) => this.#needsRefresh(call.record, leg, nowMs) && !rehoming.isRehoming(call, leg),
    );
    if (due !== undefined) this.#refresh(call, due);
  }

  /** False if it has to wait, or is part of re-homing the call, which ends the call if the endpoint does not respond. */
  #refresh(call: Call, refresh: LegIndex, observer = this.#observer): boolean {
    const { monotonicMs } = this.#runtime;
    const { gateways, mesh, rehoming, requests } = this.#parts;
    const { legs, open } = call.record;
    const hasLostGateway = gateways.hasLost(legs[refresh]);
    // An exchange that is open here must not be taken for one that a dead pod has left, unless its ACK goes to a dead gateway.
    const isOpen = hasLostGateway
      ? open.some(({ acked, answer }) => !acked && answer === '')
      : isBusy(call.record);
    if (isOpen || rehoming.isAsking(call) || call.isReplacing) return false;
    if (monotonicMs() - (this.#attemptMs.get(call) ?? -Infinity) < REFRESH_RETRY_MS) return false;
    this.#attemptMs.set(call, monotonicMs());
    // An ACK that belongs to no INVITE is ignored.
    if (hasLostGateway) requests.acknowledge(call.record, refresh, { cseq: legs[refresh].localCSeq });
    if (rehoming.isActive(call)) {
      rehoming.refresh(call, refresh);
      return false;
    }
    const { epoch } = call.record;
    const owner = { pod: mesh.pod, epoch, homeSince: 0, inSync: true, doubtful: false, refresh };
    return rehoming.begin(call, owner, observer);
  }
}
