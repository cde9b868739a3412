import { descriptionFor } from '../../dialog/continued-session.ts';
import { hasReferrerLeft } from '../../dialog/either-leg.ts';
import type { DialogRecord, Leg, LegIndex } from '../../dialog/record.ts';
import { asOffer } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { type Call, BOTH_LEGS } from '../calls/call.ts';
import type { Calls } from '../calls/call-table.ts';
import type { CallWriter } from '../calls/call-writer.ts';
import type { Intent } from '../calls/operation-rules.ts';
import type { Operations } from '../calls/operations.ts';
import type { Reachability } from '../cluster/reachability.ts';
import { leaveRelay, leaveRelayLater, type FormerRelaysParts } from '../media/former-relays.ts';
import { relayOf, type RelayAddress } from '../../dialog/relay-address.ts';
import { nameOfRelay } from '../media/relay-client.ts';
import type { MediaRelays } from '../media/relays.ts';
import { offersOf } from '../rehoming/call-offers.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';
import { LostSessions } from './lost-sessions.ts';
import type { RehomeObserver } from '../rehoming/rehome-observer.ts';

/**
 * How a move ended. `failed`: the call stays at its relay, or goes back to it; `interrupted`: the call has ended or changed, or another pod
 * acts for it.
 */
export type MediaMoveResult = 'moved' | 'failed' | 'interrupted';

type Settled = (result: MediaMoveResult, reason: string) => void;

/** A move of one call. */
interface Move {
  readonly target: string;
  readonly relay: RelayAddress;
  /** Relays to try if this one does not take the call. */
  readonly others: readonly RelayAddress[];
  /** The endpoints that get a re-INVITE. */
  readonly legs: ReadonlySet<LegIndex>;
  /** Whether the call has no other relay to go back to if an endpoint refuses. */
  readonly isFinal: boolean;
  readonly settled: Settled;
}

/** Maximum number of calls that a pod describes to new relays concurrently. With many more, a busy relay would answer none in time. */
const MAX_OPEN = 20;
/** What moves have in common that nobody has requested. */
const AUTOMATIC = { others: [], legs: new Set(BOTH_LEGS), isFinal: true, settled: (): void => undefined };
/** How long a call stays as it is after all relays have refused it, or one has lost it, in ms: twice as long each time. */
const PAUSE_MS = { first: 1_000, longest: 60_000 };
/** How long after a pause a further failure counts as the first one again, in ms. */
const FORGOTTEN_MS = 10_000;
/** Interval of the searches through all calls while nothing changes, in ms. They find calls whose relay was removed just as it accepted them. */
const SEARCH_MS = 5_000;

export interface MediaMovesParts extends FormerRelaysParts {
  readonly calls: Calls;
  readonly monotonicMs: () => number;
  readonly operations: Operations;
  readonly reachability: Reachability;
  readonly rehoming: Rehoming;
  readonly relays: MediaRelays;
  readonly runtime: Runtime;
  readonly writer: CallWriter;
}

/**
 * Moves the media of calls to other relays (RFC 3264 §8.3.1), by itself if theirs is silent, no longer in the config, or has lost them, or if
 * the pods near it are gone or drained.
 */
export class MediaMoves {
  readonly #parts: MediaMovesParts;
  /** The number of calls that are being described to a relay. */
  #open = 0;
  /** Steps whose turn comes when other calls have been described. */
  #waiting: (() => void)[] = [];
  /** Steps that wait for the next check. */
  #postponed: (() => void)[] = [];
  readonly #lost: LostSessions;
  #isHandingOver = false;
  /** Changes of relays and lost sessions until the last search. */
  #changesSeen = 0;
  #nextSearchMs = -Infinity;

  constructor(parts: MediaMovesParts) {
    this.#parts = parts;
    this.#lost = new LostSessions(parts);
  }

  /**
   * Starts the moves that are needed; to be called repeatedly. While the pod is handing its calls over, those whose relay is being removed wait for the next
   * owner, so that one re-INVITE tells an endpoint both.
   */
  check(isHandingOver: boolean): void {
    this.#isHandingOver = isHandingOver;
    this.#lost.check();
    if (this.#waiting.length === 0) this.#search();
    this.#waiting = this.#waiting.concat(this.#postponed);
    this.#postponed = [];
    this.#moveNext();
  }

  /**
   * Whether a call that has just come to this pod needs another relay, or may need one because its relay may have died with its former pod. It is
   * re-homed when it has one, or its own relay answers. With a `target`, one of its relays gets the descriptions again in any case.
   */
  mayNeedRelay(call: Call, target: string, isPodDead: boolean): boolean {
    const { relays } = this.#parts;
    const { legs, media } = call.record;
    this.#nextSearchMs = -Infinity;
    if (this.#isStranded(call)) return false;
    const isDescribed = legs.every(({ sdpReceived }) => sdpReceived !== '');
    if (isDescribed && relays.forCall(target, call.record).length > 0) {
      this.#postponed.push(this.#renew.bind(this, call, target));
      return true;
    }
    if (!media) return false;
    if (!relays.isUsable(media.target, relayOf(media)) || this.#isLeftBehind(call))
      return this.mayMove(call) && this.#relaysFor(call).length > 0;
    if (isPodDead)
      relays.confirm(media, () => {
        offersOf(call)?.notify({ type: 'relay' });
      });
    return isPodDead;
  }

  /** Queues the calls that must move. While none lacks a relay, a search waits for a change, since it visits all calls. */
  #search(): void {
    const { calls, media, relays } = this.#parts;
    const changes = relays.changes + media.losses;
    const nowMs = this.#parts.monotonicMs();
    if (changes === this.#changesSeen && nowMs < this.#nextSearchMs) return;
    this.#changesSeen = changes;
    this.#nextSearchMs = nowMs + SEARCH_MS;
    for (const call of calls.values()) {
      if (!this.#lacksRelay(call) && !this.#isLeftBehind(call)) continue;
      this.#nextSearchMs = -Infinity;
      if (this.#mustMove(call)) this.#waiting.push(this.#moveAway.bind(this, call));
    }
  }

  #lacksRelay({ hasLostMedia, record: { media } }: Call): boolean {
    return (
      hasLostMedia || (media !== undefined && !this.#parts.relays.isUsable(media.target, relayOf(media)))
    );
  }

  #isLeftBehind(call: Call): boolean {
    return this.#parts.relays.isLeftBehind(call.record) && !call.slot.lastPause('relayDrain');
  }

  /** An endpoint that is partitioned may still have audio, and keeps its relay until it responds. */
  #isStranded(call: Call): boolean {
    const { calls, reachability } = this.#parts;
    const isAway = (leg: Leg, index: number): boolean =>
      reachability.isAway(leg) ||
      ((call.servers[index]?.silences ?? 0) > 0 && reachability.isPartitioned(leg));
    return calls.isLeftAlone(call) || call.record.legs.some(isAway);
  }

  #relaysFor(call: Call): RelayAddress[] {
    const { relays, reachability } = this.#parts;
    const all = relays.forCall(call.record.media?.target ?? '', call.record);
    return this.#lacksRelay(call) ? all : all.filter((relay) => !reachability.isDrained(relay));
  }

  #mustMove(call: Call): boolean {
    const { media } = call.record;
    const isRemoved = media !== undefined && !this.#parts.relays.isListed(media.target, relayOf(media));
    if (this.#isHandingOver && isRemoved && !call.hasLostMedia) return false;
    const isNeeded = this.#lacksRelay(call) || this.#isLeftBehind(call);
    const isPaused = call.slot.isPaused('relayMove', this.#parts.monotonicMs());
    return isNeeded && !isPaused && this.mayMove(call) && !this.#isStranded(call);
  }

  #pause(call: Call): void {
    const nowMs = this.#parts.monotonicMs();
    const last = call.slot.lastPause('relayMove');
    const isFurther = last !== undefined && nowMs < last.untilMs + FORGOTTEN_MS;
    const lengthMs = isFurther ? Math.min(PAUSE_MS.longest, 2 * last.lengthMs) : PAUSE_MS.first;
    call.slot.pause('relayMove', nowMs, lengthMs);
  }

  #moveNext(): void {
    while (this.#open < MAX_OPEN && this.#waiting.length > 0) this.#waiting.pop()?.();
  }

  #moveAway(call: Call): void {
    const [relay, ...others] = this.#mustMove(call) ? this.#relaysFor(call) : [];
    const target = call.record.media?.target ?? '';
    if (relay) this.#begin(call, { ...AUTOMATIC, relay, others, target, isFinal: this.#lacksRelay(call) });
  }

  /** Describes a call that is being re-homed to its relay again, or to another one if it has none that works. */
  #renew(call: Call, target: string): void {
    const { relays } = this.#parts;
    if (!call.slot.offers) return;
    const { media } = call.record;
    const isCarried = media && relays.isUsable(target, relayOf(media));
    // Its death would be noticed before a command to it fails.
    const isSilent = isCarried && !relays.isAnswering(relayOf(media));
    if (isSilent || !this.mayMove(call)) {
      this.#postponed.push(this.#renew.bind(this, call, target));
      return;
    }
    const relay = isCarried ? relayOf(media) : relays.forCall(target, call.record)[0];
    if (!relay) return;
    const settled: Settled = (result) => {
      if (result === 'interrupted') offersOf(call)?.notify({ type: 'relay' });
    };
    this.#begin(call, { ...AUTOMATIC, relay, target, settled });
  }

  /** Whether a call is up, and nothing is under way that a re-INVITE would disturb. */
  mayMove(call: Call): boolean {
    return this.#parts.operations.mayBegin(call, this.#intentOf(call));
  }

  #intentOf(call: Call): Intent {
    return this.#lacksRelay(call) ? 'newRelay' : 'change';
  }

  /**
   * Moves a call that may move to another relay. If an endpoint refuses, the call goes back to the relay that it has, as long as that
   * works. `settled` may be called again; only the first time counts.
   */
  move(call: Call, relay: RelayAddress, settled: Settled): void {
    const target = call.record.media?.target ?? '';
    this.#begin(call, { ...AUTOMATIC, relay, target, isFinal: false, settled });
  }

  #begin(call: Call, move: Move): void {
    const { record } = call;

    const relayed = asRelayed(record, move);
    const described = relayed.legs.map(({ sdpOriginal }) => sdpOriginal);
    if (described.includes('')) {
      move.settled('failed', 'an endpoint has sent no session description');
      return;
    }
    const { media, operations } = this.#parts;
    this.#open++;
    const describe = media.describe.bind(media, relayed, move.relay);
    const step = (descriptions: readonly [string, string] | undefined, mayGoOn: boolean): void => {
      this.#open--;
      const isSame =
        mayGoOn &&
        asRelayed(record, move).legs.every(({ sdpOriginal }, index) => sdpOriginal === described[index]);
      if (!isSame) move.settled('interrupted', '');
      else if (descriptions) this.#offer(call, move, descriptions);
      else this.#refused(call, move);
      leaveRelay(this.#parts, call, move.relay);
      this.#moveNext();
    };
    operations.runBrief(call, describe, step, this.#intentOf(call));
  }

  #refused(call: Call, move: Move): void {
    const [relay, ...others] = move.others;
    if (relay) {
      this.#begin(call, { ...move, relay, others });
      return;
    }
    this.#pause(call);
    move.settled('failed', `${nameOfRelay(move.relay)} did not take the call`);
  }

  /** Offers the endpoints what the new relay has for them. */
  #offer(call: Call, move: Move, [forCaller, forCallee]: readonly [string, string]): void {
    const { rehoming, writer } = this.#parts;
    const { record } = call;
    const { relay, target } = move;
    const former = record.media ? { target: record.media.target, relay: relayOf(record.media) } : move;
    writer.change(call, (changed) => {
      const [caller, callee] = changed.legs;
      for (const leg of changed.legs) leg.sdpOriginal ||= leg.sdpReceived;
      caller.sdpSent = callee.sdpReceived = descriptionFor(record, 0, asOffer(forCaller));
      callee.sdpSent = caller.sdpReceived = descriptionFor(record, 1, asOffer(forCallee));
      changed.media = this.#parts.relays.sessionAt(target, relay);
    });
    this.#parts.runtime.decisions.aboutCall(
      record,
      'relay',
      `offers the endpoints media relay ${nameOfRelay(relay)}`,
    );
    // The next relay may lose the call, too, and the endpoints would get one re-INVITE after the other.
    if (call.hasLostMedia) this.#pause(call);
    call.hasLostMedia = false;

    const legs = [...move.legs].filter((leg) => !hasReferrerLeft(record, leg));
    rehoming.reoffer(call, legs, this.#observerOf(move, former));
  }

  /** Moves a call back to its former relay, because an endpoint has refused the new one. */
  #sendBack(call: Call, move: Move): void {
    this.#postponed.push(() => {
      if (this.mayMove(call)) this.#begin(call, move);
      else if (call.phase.name === 'up') this.#sendBack(call, move);
    });
  }

  /** The observer of a move. The former relay keeps its session until the endpoints have answered. */
  #observerOf({ isFinal, relay, settled }: Move, former: Pick<Move, 'relay' | 'target'>): RehomeObserver {
    const accepted = new Set<LegIndex>();
    let isReturning = false;
    return {
      leg: (call, effect) => {
        if (this.#parts.relays.isSame(relay, former.relay)) return;
        this.#parts.runtime.metrics.mediaMoves.inc({
          result: effect.type === 'home' ? 'accepted' : 'refused',
        });
        if (effect.type === 'home') {
          if (effect.by !== 'endpoint') accepted.add(effect.leg);
          return;
        }
        if (isFinal || isReturning || !this.#parts.relays.isUsable(former.target, former.relay)) return;
        isReturning = true;
        // The call stays at its relay even if that is drained.
        call.slot.pause('relayDrain', 0, Infinity);
        this.#sendBack(call, {
          ...AUTOMATIC,
          target: former.target,
          relay: former.relay,
          legs: accepted,
          settled,
        });
        settled('failed', `${effect.leg === 0 ? 'caller' : 'callee'}: ${effect.reason}`);
      },
      ended: (call, { reason }) => {
        settled('failed', reason);
        leaveRelayLater(this.#parts, call, former.relay);
      },
      settled: (call, result) => {
        settled(result === 'rehomed' ? 'moved' : 'interrupted', '');
        leaveRelayLater(this.#parts, call, former.relay);
      },
    };
  }
}

/** The record as if a relay had carried the call from its start. */
function asRelayed(record: DialogRecord, { relay, target }: Move): DialogRecord {
  if (record.media) return record;
  const [caller, callee] = record.legs;
  return {
    ...record,
    media: { relay, target },
    legs: [
      { ...caller, sdpOriginal: caller.sdpReceived },
      { ...callee, sdpOriginal: callee.sdpReceived },
    ],
  };
}
