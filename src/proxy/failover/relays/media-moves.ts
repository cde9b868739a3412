// Decides which calls have to change their media relay, and starts those moves: at once for a call that has lost its
// relay, and through `PlannedMoves` for a call whose relay is being emptied.

import type { Leg } from '../../../dialog/record/record.ts';
import { relayOf, type RelayAddress } from '../../../dialog/record/relay-address.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { offersOf } from '../../calls/rehoming/call-offers.ts';
import type { RehomeObserver } from '../../calls/rehoming/rehome-observer.ts';
import { leaveWhenUnused, type FormerSessionsParts } from './former-sessions.ts';
import { LostSessions } from './lost-sessions.ts';
import { pauseLonger } from './move-pauses.ts';
import type { MuteCalls } from './mute-calls.ts';
import type { MoveEnd } from './planned-move.ts';
import type { PlannedMoves } from './planned-moves.ts';
import type { RelaySwitch, RelaySwitches } from './relay-switch.ts';

/** How long a call waits before its next move, after all relays have refused it or one has lost it, in ms. */
const PAUSE_MS = 1_000;
/** Interval of the searches through all calls while nothing changes, in ms. They find calls whose relay was removed just as it accepted them. */
const SEARCH_MS = 5_000;

export interface MediaMovesParts extends FormerSessionsParts {
  readonly calls: Calls;
  readonly muteCalls: MuteCalls;
  readonly plannedMoves: PlannedMoves;
  readonly siteReach: SiteReach;
  readonly runtime: Runtime;
  readonly switches: RelaySwitches;
}

/**
 * Finds the calls that need another relay. A call whose relay is silent or has lost its session moves at once, since it
 * has no audio to lose. All other moves are planned moves.
 */
export class MediaMoves {
  readonly #parts: MediaMovesParts;
  /** Steps that wait for the next check. */
  #postponed: (() => void)[] = [];
  readonly #lost: LostSessions;
  /** How many changes of relays and losses of sessions had been counted at the last search. */
  #changesSeen = 0;
  #nextSearchMs = -Infinity;

  constructor(parts: MediaMovesParts) {
    this.#parts = parts;
    this.#lost = new LostSessions(parts);
  }

  /**
   * Starts the moves that are needed; to be called repeatedly. While the pod is handing its calls over, calls whose
   * relay is being removed wait for their next owner, so that one re-INVITE tells an endpoint both the new pod and the
   * new relay.
   */
  check(isHandingOver: boolean): void {
    const { switches } = this.#parts;
    const postponed = this.#postponed;
    this.#postponed = [];
    this.#lost.check();
    for (const step of postponed) switches.inTurn(step);
    if (!switches.isBusy) this.#search(isHandingOver);
  }

  /**
   * Whether a call that has just come to this pod needs another relay, or may need one because its relay may have died
   * with its former pod. If so, the call is re-homed once it has a new relay, or its own relay answers. With a
   * `target`, a relay of that target is sent the call's SDP again in any case.
   */
  mayNeedRelay(call: Call, target: string, isPodDead: boolean): boolean {
    const { plannedMoves, relays, switches } = this.#parts;
    const { legs, media } = call.record;
    this.#nextSearchMs = -Infinity;
    relays.retain(call.record);
    if (this.#isStranded(call)) return false;
    const isDescribed = legs.every(({ sdpReceived }) => sdpReceived !== '');
    if (isDescribed && relays.forCall(target, call.record).length > 0) {
      this.#postponed.push(this.#renew.bind(this, call, target));
      return true;
    }
    if (!media) return false;
    if (!relays.isUsable(media.target, relayOf(media)))
      return switches.mayBegin(call) && relays.forCall(media.target, call.record).length > 0;
    // After a failover, the endpoints do not wait for the canary of a relay move.
    if (!isPodDead) return plannedMoves.isDue(call) && switches.mayBegin(call) && plannedMoves.isLikely(call);
    relays.confirm(media, () => {
      offersOf(call)?.notify({ type: 'relay' });
    });
    return true;
  }

  /** Whether a call can begin a requested move now. */
  mayMove(call: Call): boolean {
    const { plannedMoves, switches } = this.#parts;
    return plannedMoves.mayBegin(call) && !switches.lacksRelay(call);
  }

  /** Moves a call to `relay`, without the brake. Check `mayMove` first. */
  move(call: Call, relay: RelayAddress, settled: (result: MoveEnd['result'], reason: string) => void): void {
    const done = (end: MoveEnd): void => {
      settled(end.result, end.result === 'failed' ? end.reason : '');
    };
    this.#parts.plannedMoves.begin(call, relay, { done });
  }

  /**
   * Goes through all calls, and begins the moves that are due. That is costly, so while no call waits for its move, it
   * happens only after a change or after `SEARCH_MS`.
   */
  #search(isHandingOver: boolean): void {
    const { media, plannedMoves, relays, runtime, switches } = this.#parts;
    const changes = relays.changes + media.losses;
    const nowMs = runtime.monotonicMs();
    if (changes === this.#changesSeen && nowMs < this.#nextSearchMs) return;
    this.#changesSeen = changes;
    const { due, lacking } = this.#sortCalls();
    for (const call of lacking.filter((each) => this.#mustMove(each)))
      switches.inTurn(this.#moveAway.bind(this, call));
    const isOwn = ({ record }: Call): boolean => !isHandingOver || relays.isLeftBehind(record);
    const planned = due.filter((call) => isOwn(call) && !this.#isStranded(call));
    const goesOn = plannedMoves.round(planned) || lacking.length > 0 || planned.length < due.length;
    this.#nextSearchMs = goesOn ? -Infinity : nowMs + SEARCH_MS;
  }

  /**
   * Finds the calls that have no working relay (`lacking`), and those whose relay is being emptied (`due`). It also
   * keeps removed relays known for as long as calls need them.
   */
  #sortCalls(): { due: Call[]; lacking: Call[] } {
    const { calls, plannedMoves, relays, switches } = this.#parts;
    const lacking: Call[] = [];
    const due: Call[] = [];
    const retired = plannedMoves.formerSessions;
    for (const call of calls.values()) {
      if (!call.record.media || call.phase.name === 'relayed') continue;
      relays.retain(call.record);
      if (relays.isRetired(call.record.media)) retired.push(call.record.media);
      if (switches.lacksRelay(call)) lacking.push(call);
      else if (plannedMoves.isDue(call)) due.push(call);
    }
    relays.keepRetired(retired);
    return { due, lacking };
  }

  /**
   * Whether an endpoint of the call is behind a network partition. It may still have audio, so the call keeps its relay
   * until the endpoint responds.
   */
  #isStranded(call: Call): boolean {
    const { calls, siteReach } = this.#parts;
    const isAway = (leg: Leg, index: number): boolean =>
      siteReach.isAway(leg) || ((call.servers[index]?.silences ?? 0) > 0 && siteReach.isPartitioned(leg));
    return calls.isLeftAlone(call) || call.record.legs.some(isAway);
  }

  #mustMove(call: Call): boolean {
    const { runtime, switches } = this.#parts;
    const isPaused = call.slot.isPaused('relayMove', runtime.monotonicMs());
    return switches.lacksRelay(call) && !isPaused && switches.mayBegin(call) && !this.#isStranded(call);
  }

  #pause(call: Call): void {
    pauseLonger(call, 'relayMove', this.#parts.runtime.monotonicMs(), PAUSE_MS);
  }

  #moveAway(call: Call): void {
    const target = call.record.media?.target ?? '';
    if (this.#mustMove(call)) this.#moveTo(call, target, this.#parts.relays.forCall(target, call.record));
  }

  /**
   * Sends the SDP of a call that is being re-homed to its relay again, or to another relay if it has none that works.
   */
  #renew(call: Call, target: string): void {
    const { relays, switches } = this.#parts;
    if (!call.slot.offers) return;
    const { media } = call.record;
    const isCarried = media && relays.isUsable(target, relayOf(media));
    // The renewal waits while the relay is silent: if it has died, that is noticed sooner than a command times out.
    const isSilent = isCarried && !relays.isAnswering(relayOf(media));
    if (isSilent || !switches.mayBegin(call)) {
      this.#postponed.push(this.#renew.bind(this, call, target));
      return;
    }
    const chosen = isCarried ? [relayOf(media)] : relays.forCall(target, call.record).slice(0, 1);
    this.#moveTo(call, target, chosen, () => offersOf(call)?.notify({ type: 'relay' }));
  }

  /** Gives a call the first of these relays that takes it, with no way back. */
  #moveTo(
    call: Call,
    target: string,
    [relay, ...others]: readonly RelayAddress[],
    interrupted?: () => void,
  ): void {
    if (!relay) return;
    const failed: RelaySwitch['failed'] = (cause) => {
      if (cause === 'interrupted') interrupted?.();
      else if (cause === 'refused' && others.length > 0) this.#moveTo(call, target, others);
      else if (cause === 'refused') this.#pause(call);
    };
    this.#parts.switches.begin(call, { target, relay, taken: this.#taken.bind(this, call, relay), failed });
  }

  #taken(call: Call, relay: RelayAddress): RehomeObserver {
    const { media, muteCalls, runtime, switches } = this.#parts;
    const former = call.record.media;
    if (switches.lacksRelay(call)) muteCalls.watch(call);
    // The call pauses, since the next relay may lose it too, and the endpoints would get one re-INVITE after another.
    if (call.hasLostMedia) this.#pause(call);
    if (!former || media.isAt(call.record, relay)) return {};
    leaveWhenUnused(this.#parts, call, relayOf(former));
    return {
      leg: (_call, { type }) => {
        runtime.metrics.mediaMoves.inc({ result: type === 'home' ? 'accepted' : 'refused' });
      },
    };
  }
}
