import { mayBeSilent } from '../../../dialog/sdp/may-be-silent.ts';
import { peerOf } from '../../../dialog/record/peer-of.ts';
import { BoundedMap } from '../../../common/bounded-map.ts';
import { groupBy } from '../../../common/group-by.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import { relayOf } from '../../../dialog/record/relay-address.ts';
import type { Runtime } from '../../base/runtime.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { AudioChecks, Reception } from '../../media/audio-checks.ts';
import { nameOfRelay } from '../../media/relay-client.ts';

/** Interval of the checks of a call, in ms. */
const CHECK_MS = 5_000;
/**
 * Silence counts as missing audio only from this check on, since an endpoint may send nothing during a pause in its
 * speech.
 */
const SILENT_CHECKS = 3;
/** People soon hang up on a mute call, so it is reported for this long after its last check, in ms. */
const REMEMBERED_MS = 300_000;
const MAX_REMEMBERED = 10_000;

/** Why the relay of a call has no audio of an endpoint. */
const CAUSES = {
  refused: 'has not accepted the new relay',
  errors: 'sends SRTP that the new relay cannot decrypt',
  nothing: 'sends no audio that reaches the new relay',
} as const;

/** The calls that have lost the audio of one peer for the same reason. */
export interface MuteReport {
  readonly peer: string;
  /** The rest of a sentence that begins with the peer. */
  readonly cause: string;
  readonly calls: number;
}

export interface MuteCallsParts {
  readonly audioChecks: AudioChecks;
  readonly runtime: Runtime;
}

/** Watches the calls that have lost their relay, until the next relay has got the audio of both endpoints. It changes no call. */
export class MuteCalls {
  readonly #parts: MuteCallsParts;
  /** The number of checks of each call since its last move. */
  readonly #checks = new WeakMap<Call, number>();
  /** The legs without audio, by call id and leg index. */
  readonly #mute: BoundedMap<string, Omit<MuteReport, 'calls'>>;
  #loggedMs = -Infinity;

  constructor(parts: MuteCallsParts) {
    this.#parts = parts;
    this.#mute = new BoundedMap({
      count: MAX_REMEMBERED,
      age: { ms: REMEMBERED_MS, nowMs: parts.runtime.monotonicMs },
    });
  }

  get reports(): MuteReport[] {
    const all = Array.from(this.#mute, ([, mute]) => mute);
    return [...groupBy(all, ({ cause, peer }) => `${peer} ${cause}`).values()].flatMap(
      ([first, ...others]) =>
        first ? [{ peer: first.peer, cause: first.cause, calls: others.length + 1 }] : [],
    );
  }

  /** Starts to watch a call whose endpoints have been offered a new relay, and that has no other relay to return to. */
  watch(call: Call): void {
    if (!this.#checks.has(call)) this.#checkLater(call);
    this.#checks.set(call, 0);
  }

  #checkLater(call: Call): void {
    const { audioChecks, runtime } = this.#parts;
    runtime.wheel.set(CHECK_MS, () => {
      const { phase, record } = call;
      if (phase.name !== 'up' || !record.media) {
        this.#checks.delete(call);
        return;
      }
      audioChecks.listen(record, relayOf(record.media), (receptions) => {
        this.#checks.set(call, (this.#checks.get(call) ?? 0) + 1);
        const heard = BOTH_LEGS.filter((leg) => receptions && this.#judge(call, leg, receptions[leg]));
        if (heard.length === BOTH_LEGS.length) this.#checks.delete(call);
        else this.#checkLater(call);
      });
    });
  }

  /** Returns whether the audio of the leg gets through. */
  #judge(call: Call, leg: LegIndex, { gets, packets }: Reception): boolean {
    const { record } = call;
    const key = `${record.id} ${leg}`;
    if (packets > 0 && gets !== 'errors') {
      this.#mute.delete(key);
      return true;
    }
    const cause = this.#causeOf(call, leg, gets);
    if (cause === undefined) return false;
    const peer = peerOf(record.legs[leg]);
    if (!this.#mute.has(key)) this.#announce(call, `${peer} ${cause}`);
    this.#mute.set(key, { peer, cause });
    return false;
  }

  #causeOf(call: Call, leg: LegIndex, gets: Reception['gets']): string | undefined {
    const { record, slot } = call;
    if (gets === 'errors') return CAUSES.errors;
    // The re-INVITE may still wait for its turn.
    if (slot.offers?.isDue(leg))
      return record.legs[leg].rehomeResult.state === 'settled' ? undefined : CAUSES.refused;
    return (this.#checks.get(call) ?? 0) >= SILENT_CHECKS && !mayBeSilent(record)
      ? CAUSES.nothing
      : undefined;
  }

  #announce({ record }: Call, why: string): void {
    const { decisions, log, monotonicMs } = this.#parts.runtime;
    decisions.aboutCall(record, 'relay', `has no audio: ${why}`);
    if (monotonicMs() - this.#loggedMs < 2 * CHECK_MS) return;
    this.#loggedMs = monotonicMs();
    const relay = record.media && nameOfRelay(record.media.relay);
    log.warn('call without audio after the loss of its media relay', {
      code: 'MEDIA_MUTE',
      callId: record.legs[0].callId,
      relay,
      why,
    });
  }
}
