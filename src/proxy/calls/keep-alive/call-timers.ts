// Enforces the deadlines of this pod's calls: session timers (RFC 4028), the maximum duration, the media timeout, and
// the expiry of subscriptions. It also refreshes legs that need a new connection or gateway, and starts the keep-alive.

import { maxDurationOf } from '../../../dialog/record/billing.ts';
import type { DialogRecord, LegIndex } from '../../../dialog/record/record.ts';
import { refreshDueAtMs, sessionEndsAtMs } from '../../../dialog/session-timer.ts';
import { isExpired } from '../../../dialog/record/subscription.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { formatReason } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { CallCloser, Ending } from '../ending/call-closer.ts';
import { type Call, BOTH_LEGS } from '../call.ts';
import type { Calls } from '../call-table.ts';
import type { CallWriter } from '../call-writer.ts';
import type { Liveness } from '../liveness/liveness.ts';
import type { LostCalls } from '../ending/lost-calls.ts';
import type { OwnRequests } from '../own-requests.ts';
import { peersOf, type Pacer } from '../pacer.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Reconnections } from '../../cluster/flows/reconnections.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { offersOf } from '../rehoming/call-offers.ts';
import type { RehomeObserver } from '../rehoming/rehome-observer.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
import type { SilentEndpoints } from '../../routing/paths/silent-endpoints.ts';
import { CallRounds } from './call-rounds.ts';
import { KeepAlive, type KeepAliveParts } from './keep-alive.ts';
import type { LostConnections } from './lost-connections.ts';
import type { MediaWatch } from './media-watch.ts';
import type { PhoneLegs } from './phone-legs.ts';
import type { CallChecks } from './call-checks.ts';

/** Delay before the pod refreshes a session again after a failed attempt, in ms. */
const REFRESH_RETRY_MS = 33_000;

const SESSION_EXPIRED: Ending = {
  cause: 'session_expired',
  reason: formatReason({ protocol: 'SIP', cause: 408, text: 'Session expired' }),
};
const MAX_DURATION: Ending = {
  cause: 'max_duration',
  reason: formatReason({ protocol: 'Q.850', cause: 16, text: 'Maximum call duration reached' }),
};
const NO_MEDIA: Ending = {
  cause: 'no_media',
  reason: formatReason({ protocol: 'Q.850', cause: 102, text: 'No media' }),
};

export interface CallTimerParts {
  readonly calls: Calls;
  readonly closer: CallCloser;
  readonly config: ProxyConfig;
  readonly liveness: Liveness;
  readonly gateways: GatewayPods;
  readonly lostCalls: LostCalls;
  readonly lostConnections: LostConnections;
  readonly mediaWatch: MediaWatch;
  readonly mesh: MeshView;
  readonly nextHops: NextHops;
  readonly pacer: Pacer;
  readonly phoneLegs: PhoneLegs;
  readonly siteReach: SiteReach;
  readonly reconnections: Reconnections;
  readonly callChecks: CallChecks;
  readonly rehoming: Rehoming;
  readonly requests: OwnRequests;
  readonly silentEndpoints: SilentEndpoints;
  readonly writer: CallWriter;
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
  readonly #deadlines: CallRounds;
  /** Counts the results of refreshes. */
  readonly #observer: RehomeObserver = {
    leg: (call, effect) => {
      if (effect.type === 'home' && effect.by === 'endpoint') return;
      if (effect.type === 'home') call.slot.pause('refresh', 0, 0);
      const result = effect.type === 'home' ? 'accepted' : effect.rehomeResult.state;
      this.#runtime.metrics.sessionRefreshes.inc({ result });
    },
  };

  constructor(runtime: Runtime, parts: CallTimerParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    const { calls, pacer, siteReach } = parts;
    calls.onAdded(this.#wake.bind(this));
    this.#deadlines = new CallRounds(runtime, {
      calls,
      pacer,
      begin: this.#newRound.bind(this),
      visit: (call, nowMs) => {
        this.#check(call, nowMs);
        parts.callChecks.perform(call, nowMs);
      },
    });
    const lost = (call: Call, ending: Ending): void => {
      if (siteReach.silenceCounts(call.record)) this.#end(call, ending);
    };
    const refresh: KeepAliveParts['refresh'] = (call, leg, done) =>
      this.#refresh(call, leg, {
        leg: (_call, effect) => {
          this.#observer.leg?.(call, effect);
          const hasResponded = effect.type === 'home' || effect.rehomeResult.state !== 'unreached';
          runtime.wheel.set(0, () => {
            if (call.phase.name === 'up') done(hasResponded);
          });
        },
      });
    this.#keepAlive = new KeepAlive(runtime, { ...parts, lost, refresh });
  }

  /** Starts to check all calls at intervals. */
  start(): void {
    this.#deadlines.start();
    this.#keepAlive.rounds.start();
  }

  /** Resumes the rounds, which pause while there is no call. */
  #wake(): void {
    this.#deadlines.wake();
    this.#keepAlive.rounds.wake();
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
    if (record.media && this.#parts.mediaWatch.isSilent(call) && mesh.mayAct(record.shard))
      this.#end(call, NO_MEDIA);
    if (this.#parts.siteReach.isGivenUp(record)) this.#endAfterOutage(call);
    if (record.formerPods.length > 0) this.#parts.lostConnections.checkAnswer(call, nowMs);
    if (this.#mayBeDue(record, nowMs)) this.#checkDeadlines(call, nowMs);
  }

  #checkDeadlines(call: Call, nowMs: number): void {
    const { mesh } = this.#parts;
    const { record } = call;
    const owned = this.#owned.get(record.shard);
    // A call that was taken over after the round began waits for the next round.
    if (owned === undefined || owned.epoch < record.epoch) return;
    if (call.phase.name !== 'up') return;
    if (mesh.mayAct(record.shard)) this.#act(call, owned.sinceMs, nowMs);
    else if (!record.subscription && this.#parts.siteReach.mayRefresh(record)) this.#refreshDue(call, nowMs);
  }

  #act(call: Call, ownedSinceMs: number, nowMs: number): void {
    const { record } = call;
    const { closer, siteReach } = this.#parts;
    this.#follow(call);
    // Sessions do not expire while the endpoints may be sending their refreshes to a partitioned pod, or cannot reach
    // this one.
    if (!siteReach.silenceCounts(record)) call.unconfirmedMs = nowMs;
    const { unconfirmedMs } = call;
    if (record.subscription) {
      if (unconfirmedMs < nowMs && isExpired(record.subscription, nowMs)) closer.close(call, 'lost');
      // A subscription gets a new gateway by a refresh of the notifier only, since the NOTIFY that follows reaches the
      // subscriber.
      else if (this.#needsGateway(record) && !call.slot.current) this.#refresh(call, 1);
      return;
    }
    const ending = this.#endingOf(record, Math.max(ownedSinceMs, unconfirmedMs), nowMs);
    if (ending === SESSION_EXPIRED) this.#expire(call, nowMs);
    else if (ending) this.#end(call, ending);
    else this.#refreshDue(call, nowMs);
  }

  /**
   * Ends a call whose session has expired. If the refreshes may have been lost on a path that is broken only at this
   * pod, the session gets another interval instead.
   */
  #expire(call: Call, nowMs: number): void {
    const { record } = call;
    const expired = BOTH_LEGS.filter((leg) => sessionEndsAtMs(record.legs[leg], 0) <= nowMs);
    const silences = expired.map((leg) => this.#parts.silentEndpoints.of(record, leg));
    if (silences.includes('onlyHere')) call.unconfirmedMs = nowMs;
    else if (!silences.includes('open')) this.#end(call, SESSION_EXPIRED);
  }

  /**
   * Writes the new connection of a phone, or a change of the system clock, into a call's record and replicates it. The
   * next owner may have started after that event, and can then only learn of it from the record.
   */
  #follow(call: Call): void {
    const { reconnections, writer } = this.#parts;
    const { clock } = this.#runtime;
    const moved = writer.edit(call, ({ legs }) => BOTH_LEGS.filter((leg) => reconnections.follow(legs[leg])));
    if (moved.length === 0 && call.record.clock === clock.stamp) return;
    writer.change(call, clock.adopt.bind(clock));
    for (const leg of moved) {
      this.#parts.lostConnections.repeatAck(call, leg);
      offersOf(call)?.moved(leg);
    }
  }

  /**
   * Ends a call whose endpoint is in a dead site. No BYE is sent, since the site may be alive after all (protocol §11).
   */
  #endAfterOutage(call: Call): void {
    const { closer, mesh } = this.#parts;
    if (call.phase.name === 'up' && mesh.mayAct(call.record.shard)) closer.close(call, 'site_lost');
  }

  /**
   * Why a call has to end now, or undefined if it goes on. A takeover restarts the session timers in full: the
   * endpoints may have sent their refreshes to the dead pod, and the clocks of two pods may differ.
   */
  #endingOf(record: DialogRecord, sinceMs: number, nowMs: number): Ending | undefined {
    const { answeredMs, legs } = record;
    const maxDurationMs = maxDurationOf(record, this.#parts.config.calls.maxDurationMs);
    if (maxDurationMs > 0 && nowMs - answeredMs >= maxDurationMs) return MAX_DURATION;
    return legs.some((leg) => sessionEndsAtMs(leg, sinceMs) <= nowMs) ? SESSION_EXPIRED : undefined;
  }

  /** Ends a call with BYEs when the pacer gives it a turn. */
  #end(call: Call, ending: Ending): void {
    const { closer } = this.#parts;
    this.#deadlines.pace({ priority: 'hangUp', peers: peersOf(call.record, ending.legs) }, () => {
      if (call.phase.name !== 'up' || !closer.mayHangUp(call, ending)) return false;
      closer.hangUp(call, ending);
      return true;
    });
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
    const due = BOTH_LEGS.find(
      (leg) => this.#needsRefresh(call.record, leg, nowMs) && !call.slot.offers?.isDue(leg),
    );
    if (due !== undefined) this.#refresh(call, due);
  }

  /**
   * Starts to refresh a leg. Returns false if the refresh has to wait, or becomes part of the call's re-home, which
   * itself ends the call if the endpoint does not respond.
   */
  #refresh(call: Call, leg: LegIndex, observer = this.#observer): boolean {
    const { gateways, rehoming, requests } = this.#parts;
    const { monotonicMs } = this.#runtime;
    const { record, slot } = call;
    const hasLostGateway = gateways.hasLost(record.legs[leg]);
    const pause = this.#pauseOf(record, leg);
    if (!call.isFreeFor(hasLostGateway ? 'newGateway' : 'refresh') || slot.isPaused(pause, monotonicMs()))
      return false;
    slot.pause(pause, monotonicMs(), REFRESH_RETRY_MS);
    // The last ACK may have been lost with the gateway, so it is sent again. If it belongs to no INVITE, it is ignored.
    if (hasLostGateway) requests.acknowledge(call, leg, { cseq: record.legs[leg].localCSeq });
    return rehoming.refresh(call, leg, observer);
  }

  /**
   * The name of the pause between a leg's refreshes. Towards a target at which the pods register, the name changes with
   * each move of the registration: it may move again within seconds, and each leg has to follow without waiting.
   */
  #pauseOf({ legs }: DialogRecord, leg: LegIndex): string {
    const { registered } = this.#parts.gateways;
    const { gateway, target } = legs[leg];
    return registered.accounts.has(target) ? `refresh ${leg} ${gateway} ${registered.changes}` : 'refresh';
  }
}
