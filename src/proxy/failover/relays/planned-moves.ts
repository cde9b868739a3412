import { groupBy } from '../../../common/group-by.ts';
import { hasAgent } from '../../../dialog/first-only/agent-legs.ts';
import type { MediaSession } from '../../../dialog/record/record.ts';
import { relayOf, type RelayAddress } from '../../../dialog/record/relay-address.ts';
import type { Call } from '../../calls/call.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { nameOfRelay } from '../../media/relay-client.ts';
import { RECENT_MS } from '../../calls/rehoming/peer-verdicts.ts';
import { pauseLonger } from './move-pauses.ts';
import { PlannedMove, type MoveEnd, type PlannedMoveParts } from './planned-move.ts';
import { RelayCanaries, type RelayCanariesParts, type RelayVerdict } from './relay-canaries.ts';

/** The most moves that begin in one round. They are limited because each move first queries its relay. */
const PER_ROUND = 100;
/**
 * The first pause after a failure, by its kind of `retry`, in ms. A failure that has reached an endpoint pauses longer,
 * since each attempt costs that endpoint a re-INVITE.
 */
const PAUSE_MS = { soon: 5_000, later: RECENT_MS, never: Infinity };
const PAUSE = 'plannedRelayMove';

/** The calls that stay at a relay which is being emptied. */
export interface UnemptiedRelay {
  readonly relay: string;
  readonly calls: number;
  /** The most frequent reason. */
  readonly why: string;
}

export interface PlannedMovesParts extends PlannedMoveParts, RelayCanariesParts {
  readonly siteReach: SiteReach;
}

/** Decides when the calls of a working relay leave it: because the relay is removed or cordoned, its site is drained, or a user asks for it. */
export class PlannedMoves {
  readonly #parts: PlannedMovesParts;
  readonly #canaries: RelayCanaries;
  /** The calls that are moving, with the sessions to which they may return. */
  readonly #moving = new Map<Call, MediaSession>();
  /** Why the last move of a call has failed. */
  readonly #failures = new WeakMap<Call, string>();
  #unemptied: UnemptiedRelay[] = [];

  constructor(parts: PlannedMovesParts) {
    this.#parts = parts;
    this.#canaries = new RelayCanaries(parts);
  }

  /** The relays that could not be emptied, as of the last round. */
  get unemptied(): readonly UnemptiedRelay[] {
    return this.#unemptied;
  }

  /** The sessions to which calls may still return. */
  get formerSessions(): MediaSession[] {
    return [...this.#moving.values()];
  }

  /** Whether the relay of a call is to be emptied. */
  isDue({ record }: Call): boolean {
    const { relays } = this.#parts;
    return record.media !== undefined && (relays.isToBeEmptied(record.media) || relays.isLeftBehind(record));
  }

  /** Whether a call that is due will move soon, as far as is known. */
  isLikely(call: Call): boolean {
    return this.#review(call).kind !== 'hold';
  }

  mayBegin(call: Call): boolean {
    return !hasAgent(call.record) && !this.#moving.has(call) && this.#parts.switches.mayBegin(call);
  }

  /** Begins the moves that the brake allows among these calls, which are due. Returns whether another round should follow soon. */
  round(calls: readonly Call[]): boolean {
    const staying: { relay: string; why: string }[] = [];
    let begun = 0;
    this.#canaries.nextRound();
    for (const call of this.#moving.keys()) if (call.phase.name === 'ended') this.#moving.delete(call);
    for (const call of calls.filter((each) => !this.#moving.has(each))) {
      const verdict = this.#review(call);
      const { media } = call.record;
      if (verdict.kind === 'hold' && media)
        staying.push({ relay: nameOfRelay(media.relay), why: verdict.why });
      if (!('relay' in verdict) || !this.mayBegin(call)) continue;
      this.begin(call, verdict.relay, { isCanary: verdict.kind === 'canary' });
      if (++begun === PER_ROUND) return true;
    }
    this.#unemptied = [...groupBy(staying, ({ relay }) => relay)].map(([relay, own]) => {
      const [[why] = ['']] = [...groupBy(own, (each) => each.why)].sort(
        ([, one], [, other]) => other.length - one.length,
      );
      return { relay, calls: own.length, why };
    });
    return staying.length < calls.length || this.#moving.size > 0;
  }

  begin(
    call: Call,
    to: RelayAddress,
    { done, isCanary = false }: { done?: (end: MoveEnd) => void; isCanary?: boolean },
  ): void {
    const { relays, runtime } = this.#parts;
    const from = call.record.media;
    if (!from) return;
    const ended = (end: MoveEnd): void => {
      this.#moving.delete(call);
      if (end.result === 'failed') {
        this.#failures.set(call, end.reason);
        pauseLonger(call, PAUSE, runtime.monotonicMs(), PAUSE_MS[end.retry]);
        // The next attempt tries another relay first.
        if (end.retry === 'soon') relays.avoid(to);
      }
      done?.(end);
    };
    this.#moving.set(call, from);
    new PlannedMove(this.#parts, { call, from, to, isCanary, done: ended }).start();
  }

  #review(call: Call): RelayVerdict {
    const { siteReach, relays, runtime } = this.#parts;
    const { record, slot } = call;
    const { media } = record;
    if (hasAgent(record))
      return { kind: 'hold', why: 'their server has offers: FirstOnly, and takes no re-INVITE' };
    if (!media || slot.isPaused(PAUSE, runtime.monotonicMs()))
      return { kind: 'hold', why: this.#failures.get(call) ?? '' };
    const others = relays
      .forCall(media.target, record)
      .filter(
        (relay) =>
          !siteReach.isDrained(relay) &&
          !relays.standing.isCordoned(relay) &&
          !relays.isSame(relay, relayOf(media)),
      );
    const [relay] = others;
    // The drain of a site has no brake, and its calls get a re-INVITE in any case.
    return relay && !relays.isToBeEmptied(media)
      ? { kind: 'go', relay }
      : this.#canaries.review(call, others);
  }
}
