// Enforces the deadlines of this pod's calls: session timers (RFC 4028), the maximum duration, the media timeout, and
// the expiry of subscriptions. It also refreshes legs that need a new connection or gateway, and starts the keep-alive.

import { maxDurationOf } from '../../../dialog/record/billing.ts';
import type { DialogRecord, Leg, LegIndex } from '../../../dialog/record/record.ts';
import { refreshDueAtMs, sessionEndsAtMs } from '../../../dialog/session-timer.ts';
import { expiresAtMs } from '../../../dialog/record/subscription.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { formatReason } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { CallCloser, Ending } from '../ending/call-closer.ts';
import { type Call, BOTH_LEGS } from '../call.ts';
import type { CallWriter } from '../call-writer.ts';
import type { LegService } from '../leg-service.ts';
import { peersOf, type Pacer, type Turn } from '../pacer.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { LeavingPods } from '../../cluster/leaving-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Reconnections } from '../../cluster/flows/reconnections.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { offersOf } from '../rehoming/call-offers.ts';
import type { RehomeObserver } from '../rehoming/rehome-observer.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
import type { SilentEndpoints } from '../../routing/paths/silent-endpoints.ts';
import type { Deadlines } from './call-reviews.ts';
import type { CallWaits } from './call-waits.ts';
import type { KeepAlive, KeepAliveParts } from './keep-alive.ts';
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
  readonly callWaits: CallWaits;
  readonly closer: CallCloser;
  readonly config: ProxyConfig;
  readonly leaving: LeavingPods;
  readonly gateways: GatewayPods;
  readonly lostConnections: LostConnections;
  readonly mediaWatch: MediaWatch;
  readonly mesh: MeshView;
  readonly newKeepAlive: (callbacks: Pick<KeepAliveParts, 'lost' | 'refresh'>) => KeepAlive;
  readonly nextHops: NextHops;
  readonly pacer: Pacer;
  readonly phoneLegs: PhoneLegs;
  readonly siteReach: SiteReach;
  readonly reconnections: Reconnections;
  readonly callChecks: CallChecks;
  readonly rehoming: Rehoming;
  readonly legService: LegService;
  readonly silentEndpoints: SilentEndpoints;
  readonly writer: CallWriter;
}

/**
 * Refreshes sessions where the pod is the refresher, and ends calls that are over: by session timer, maximum duration or
 * keep-alive; subscriptions too. `CallReviews` calls it for each call at that call's next deadline.
 */
export class CallTimers implements Deadlines {
  readonly #runtime: Runtime;
  readonly #parts: CallTimerParts;
  readonly #keepAlive: KeepAlive;
  /** Since when this pod has owned each shard, by its wall clock. */
  readonly #owned = new Map<string, { epoch: number; sinceMs: number }>();
  /** The calls whose BYEs wait for the pacer. */
  readonly #ending = new WeakSet<Call>();
  /** The reading of the clocks in the last round. */
  #stamp: unknown;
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
    const { siteReach } = parts;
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
    this.#keepAlive = parts.newKeepAlive({ lost, refresh });
  }

  begin(): boolean {
    const { leaving, mesh } = this.#parts;
    const { clock } = this.#runtime;
    clock.follow();
    // While a pod shuts down, the legs that have it as their gateway need another one.
    const areAllAffected = this.#stamp !== clock.stamp || leaving.isAny;
    this.#stamp = clock.stamp;
    for (const shard of mesh.ownedShards()) {
      const epoch = mesh.ownerOf(shard)?.epoch ?? 0;
      if (this.#owned.get(shard)?.epoch !== epoch)
        this.#owned.set(shard, { epoch, sinceMs: this.#runtime.wallMs() });
    }
    return areAllAffected;
  }

  dueMs(call: Call, nowMs: number): number {
    const { callChecks, callWaits, gateways, lostConnections, mediaWatch, phoneLegs, siteReach } =
      this.#parts;
    const { record } = call;
    const dueMs = Math.min(
      nowMs + phoneLegs.waitMs(record),
      record.media ? Math.min(mediaWatch.dueMs(call), mediaWatch.losses.dueMs(call)) : Infinity,
    );
    if (call.phase.name !== 'up') return dueMs;
    if (siteReach.isGivenUp(record)) return nowMs;
    // A partition or a broken path changes what is due as time passes, so the calls that it affects stay in every round.
    const isUnsettled = !siteReach.silenceCounts(record) || record.legs.some((leg) => gateways.isJudged(leg));
    return Math.min(
      isUnsettled ? nowMs + 1 : Infinity,
      dueMs,
      this.#deadlineMs(record, nowMs),
      lostConnections.answerDueMs(call),
      callWaits.dueMs(call, nowMs),
      record.subscription ? Infinity : Math.min(callChecks.dueMs(call), this.#keepAlive.dueMs(call)),
    );
  }

  /** The first time at which `#checkDeadlines` may have something to do. */
  #deadlineMs(record: DialogRecord, nowMs: number): number {
    const { legs, subscription } = record;
    const { reconnections } = this.#parts;
    if (record.clock !== this.#runtime.clock.stamp) return nowMs;
    if (reconnections.hasMoved(legs[0]) || reconnections.hasMoved(legs[1])) return nowMs;
    if (subscription) return this.#needsGateway(record) ? nowMs : expiresAtMs(subscription);
    if (this.#needsNewWay(legs[0]) || this.#needsNewWay(legs[1])) return nowMs;
    const endsMs = Math.min(
      this.#maxDurationEndMs(record),
      sessionEndsAtMs(legs[0]),
      sessionEndsAtMs(legs[1]),
    );
    return Math.min(endsMs, refreshDueAtMs(record, 0), refreshDueAtMs(record, 1));
  }

  perform(call: Call, nowMs: number): void {
    const { callChecks, callWaits, lostConnections, mediaWatch, phoneLegs, siteReach } = this.#parts;
    const { record } = call;
    phoneLegs.check(record);
    if (record.media) mediaWatch.losses.perform(call, nowMs);
    if (record.media && mediaWatch.isSilent(call) && call.may('act')) this.#end(call, NO_MEDIA);
    // No BYE is sent to the endpoints, since a site that seems dead may be alive after all (protocol §11).
    if (siteReach.isGivenUp(record) && call.may('act')) this.#parts.closer.close(call, 'site_lost');
    if (call.phase.name !== 'up') return;
    callWaits.perform(call, nowMs);
    lostConnections.checkAnswer(call, nowMs);
    if (this.#deadlineMs(record, nowMs) <= nowMs) this.#checkDeadlines(call, nowMs);
    if (record.subscription) return;
    callChecks.perform(call, nowMs);
    this.#keepAlive.perform(call, nowMs);
  }

  #checkDeadlines(call: Call, nowMs: number): void {
    const { record } = call;
    const owned = this.#owned.get(record.shard);
    // A call that was taken over after the round began waits for the next round.
    if (owned === undefined || owned.epoch < record.epoch) return;
    if (call.may('act')) this.#act(call, owned.sinceMs, nowMs);
    else if (!record.subscription && call.may('refresh')) this.#refreshDue(call, nowMs);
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
      if (unconfirmedMs < nowMs && expiresAtMs(record.subscription) <= nowMs) closer.close(call, 'lost');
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
   * Why a call has to end now, or undefined if it goes on. A takeover restarts the session timers in full: the
   * endpoints may have sent their refreshes to the dead pod, and the clocks of two pods may differ.
   */
  #endingOf(record: DialogRecord, sinceMs: number, nowMs: number): Ending | undefined {
    if (this.#maxDurationEndMs(record) <= nowMs) return MAX_DURATION;
    return record.legs.some((leg) => sessionEndsAtMs(leg, sinceMs) <= nowMs) ? SESSION_EXPIRED : undefined;
  }

  #maxDurationEndMs(record: DialogRecord): number {
    const maxDurationMs = maxDurationOf(record, this.#parts.config.calls.maxDurationMs);
    return maxDurationMs > 0 ? record.answeredMs + maxDurationMs : Infinity;
  }

  /** Ends a call with BYEs when the pacer gives it a turn. If they cannot leave then, a later review tries again. */
  #end(call: Call, ending: Ending): void {
    const { closer, pacer } = this.#parts;
    if (this.#ending.has(call)) return;
    this.#ending.add(call);
    const run = (): Turn => {
      this.#ending.delete(call);
      if (call.phase.name !== 'up' || !closer.mayHangUp(call, ending)) return 'needless';
      closer.hangUp(call, ending);
      return 'sent';
    };
    pacer.add({ priority: 'hangUp', peers: peersOf(call.record, ending.legs), run });
  }

  /** Whether the endpoint of a leg has to connect again, or needs another gateway. */
  #needsNewWay(leg: Leg): boolean {
    return this.#parts.nextHops.hasLostPod(leg) || this.#parts.gateways.needsAnother(leg);
  }

  #needsGateway({ legs }: DialogRecord): boolean {
    return legs.some((leg) => this.#parts.gateways.needsAnother(leg));
  }

  /** Starts to refresh one leg that needs it; the other one follows in a later round. */
  #refreshDue(call: Call, nowMs: number): void {
    const { record, slot } = call;
    const due = BOTH_LEGS.find(
      (leg) =>
        (refreshDueAtMs(record, leg) <= nowMs || this.#needsNewWay(record.legs[leg])) &&
        !slot.offers?.isDue(leg),
    );
    if (due !== undefined) this.#refresh(call, due);
  }

  /**
   * Starts to refresh a leg. Returns false if the refresh has to wait, or becomes part of the call's re-home, which
   * itself ends the call if the endpoint does not respond.
   */
  #refresh(call: Call, leg: LegIndex, observer = this.#observer): boolean {
    const { gateways, rehoming, legService } = this.#parts;
    const { monotonicMs } = this.#runtime;
    const { record, slot } = call;
    const hasLostGateway = gateways.hasLost(record.legs[leg]);
    const pause = this.#pauseOf(record, leg);
    if (!call.isFreeFor(hasLostGateway ? 'newGateway' : 'refresh') || slot.isPaused(pause, monotonicMs()))
      return false;
    slot.pause(pause, monotonicMs(), REFRESH_RETRY_MS);
    // The last ACK may have been lost with the gateway, so it is sent again. If it belongs to no INVITE, it is ignored.
    if (hasLostGateway) legService.acknowledge(call, leg, { cseq: record.legs[leg].localCSeq });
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
