import { abilitiesOf } from '../../../dialog/record/leg-abilities.ts';
import type { Leg, LegIndex } from '../../../dialog/record/record.ts';
import { mayBeSilent } from '../../../dialog/sdp/may-be-silent.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { QuestionQueue } from '../../media/question-queue.ts';
import { BOTH_LEGS, type Call } from '../call.ts';
import type { Liveness } from '../liveness/liveness.ts';
import { LossWatch, type LossWatchParts } from './loss-watch.ts';
import type { SilentAgents } from './silent-agents.ts';

/** How many times the relay is asked within `calls.mediaTimeout`. */
const QUESTIONS = 4;

/** What the relay has said about one endpoint. */
interface Side {
  readonly leg: Leg;
  /** Its packets so far; undefined if the relay has not reported them. */
  packets: number | undefined;
  /** How long it has been silent. Only the time between two equal counts is added, so a relay's failure ends no call. */
  silentMs: number;
  /** When it is last known to have sent, by the wall clock. */
  heardMs: number;
}

/** What the relay has said about a call. */
interface Watch {
  /** When the relay last answered; Infinity while a question is open. */
  askedMs: number;
  readonly sides: readonly [Side, Side];
}

export interface MediaWatchParts extends LossWatchParts {
  readonly config: ProxyConfig;
  readonly liveness: Liveness;
  readonly silentAgents: SilentAgents;
}

/**
 * Finds the calls whose relay gets no RTP from either endpoint, or none from an agent (`calls.mediaTimeout`). The time
 * restarts after a takeover, and when a leg gets another endpoint.
 */
export class MediaWatch {
  readonly losses: LossWatch;
  readonly #parts: MediaWatchParts;
  readonly #watches = new WeakMap<Call, Watch>();
  readonly #questions = new QuestionQueue();

  constructor(parts: MediaWatchParts) {
    this.#parts = parts;
    this.losses = new LossWatch(parts);
  }

  /** When `isSilent` has to be called next for a call with a relay. */
  dueMs(call: Call): number {
    const { mediaTimeoutMs } = this.#parts.config.calls;
    if (mediaTimeoutMs === undefined) return Infinity;
    const watch = this.#watches.get(call);
    if (!isWatched(call)) return watch ? 0 : Infinity;
    return watch && !areBothSilent(watch, mediaTimeoutMs) ? watch.askedMs + mediaTimeoutMs / QUESTIONS : 0;
  }

  /** Whether a call has had no media for `calls.mediaTimeout`. Asks the relay if that is due. */
  isSilent(call: Call): boolean {
    const { config, runtime } = this.#parts;
    const { mediaTimeoutMs } = config.calls;
    if (mediaTimeoutMs === undefined) return false;
    if (!isWatched(call)) {
      this.#watches.delete(call);
      return false;
    }
    const known = this.#watches.get(call);
    const watch = known && isCurrent(call, known) ? known : newWatch(call);
    this.#watches.set(call, watch);
    if (runtime.wallMs() >= watch.askedMs + mediaTimeoutMs / QUESTIONS)
      this.#ask(call, watch, mediaTimeoutMs);
    return areBothSilent(watch, mediaTimeoutMs);
  }

  #ask(call: Call, watch: Watch, limitMs: number): void {
    const { media, runtime } = this.#parts;
    const lastMs = watch.askedMs;
    watch.askedMs = Infinity;
    this.#questions.add((done) => {
      media.commands.measure(call.record, (quality) => {
        const wereInTime = watch.sides.map(({ silentMs }) => silentMs < limitMs);
        watch.askedMs = runtime.wallMs();
        count(watch.sides[0], quality?.callerPackets, lastMs, watch.askedMs);
        count(watch.sides[1], quality?.calleePackets, lastMs, watch.askedMs);
        for (const leg of BOTH_LEGS)
          if (wereInTime[leg] === true && watch.sides[leg].silentMs >= limitMs)
            this.#timedOut(call, watch, leg, limitMs);
        call.noteChange();
        done();
      });
    });
  }

  #timedOut(call: Call, watch: Watch, index: LegIndex, limitMs: number): void {
    const { liveness, silentAgents } = this.#parts;
    const { leg, packets = 0 } = watch.sides[index];
    const isOver = areBothSilent(watch, limitMs);
    if (!isWatched(call) || !isCurrent(call, watch) || (abilitiesOf(leg).takesChecks && !isOver)) return;
    // If the call ends now, it is billed until its audio stopped.
    for (const each of isOver ? BOTH_LEGS : [index])
      liveness.noteProof(call, each, watch.sides[each].heardMs);
    if (!isOver) silentAgents.timedOut(call, index, packets);
  }
}

function isWatched({ phase, record }: Call): boolean {
  return phase.name === 'up' && !mayBeSilent(record);
}

function newWatch({ record: { legs } }: Call): Watch {
  const sideOf = (leg: Leg): Side => ({ leg, packets: undefined, silentMs: 0, heardMs: 0 });
  return { askedMs: -Infinity, sides: [sideOf(legs[0]), sideOf(legs[1])] };
}

function isCurrent({ record: { legs } }: Call, { sides }: Watch): boolean {
  return sides[0].leg === legs[0] && sides[1].leg === legs[1];
}

function areBothSilent({ sides }: Watch, limitMs: number): boolean {
  return sides[0].silentMs >= limitMs && sides[1].silentMs >= limitMs;
}

/** Takes the count of an endpoint's packets at `nowMs`. The count before is from `lastMs`. */
function count(side: Side, packets: number | undefined, lastMs: number, nowMs: number): void {
  if (packets !== undefined && packets === side.packets) side.silentMs += nowMs - lastMs;
  // A count that has dropped to 0 is no sign of media, since a new session at the relay counts from 0.
  else if (packets) side.silentMs = 0;
  if ((packets ?? 0) > (side.packets ?? Infinity)) side.heardMs = lastMs;
  side.packets = packets;
}
