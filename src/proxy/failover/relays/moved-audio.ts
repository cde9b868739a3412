import { mayBeSilent } from '../../../dialog/sdp/may-be-silent.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import type { RelayAddress } from '../../../dialog/record/relay-address.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { AudioChecks, Receptions } from '../../media/audio-checks.ts';

/** A pause in the speech of an endpoint is waited out for this long, in ms. */
const PAUSE_MS = 750;
/** An endpoint that has accepted a relay sends there within this time, also after ICE and DTLS, in ms. */
const ARRIVAL_MS = 3_000;

/** What the new relay gets. `unknown`: it does not answer, or has lost the session. */
export type Arrival =
  | { readonly kind: 'complete' | 'unknown' }
  | { readonly kind: 'missing' | 'undecrypted'; readonly leg: LegIndex };

export interface MovedAudioParts {
  readonly audioChecks: AudioChecks;
  readonly monotonicMs: () => number;
}

/** Compares the audio of one call before a move, after it, and after a return. */
export class MovedAudio {
  /** The legs that were sending before the move, and that the new relay has not heard yet. */
  readonly sending: Set<LegIndex> = new Set();
  /** The numbers of packets that the former relay has got. */
  packets: readonly number[] = [];
  readonly #parts: MovedAudioParts;
  readonly #call: Call;

  constructor(parts: MovedAudioParts, call: Call) {
    this.#parts = parts;
    this.#call = call;
  }

  listenBefore(relay: RelayAddress, done: () => void): void {
    const isEnough = (receptions: Receptions): boolean => {
      this.packets = receptions?.map(({ packets }) => packets) ?? this.packets;
      for (const leg of heardIn(receptions)) this.sending.add(leg);
      return mayBeSilent(this.#call.record) || this.#talkers.every((leg) => this.sending.has(leg));
    };
    this.#listen(relay, PAUSE_MS, isEnough, done);
  }

  /**
   * Listens at the new relay, and reports what arrives there. An endpoint that was silent before the move may stay
   * silent, but the relay must be able to decrypt any packets that it sends.
   */
  listenAfter(relay: RelayAddress, use: (arrival: Arrival) => void): void {
    const unheard = new Set(mayBeSilent(this.#call.record) ? this.sending : this.#talkers);
    let fault: Arrival | undefined;
    const isEnough = (receptions: Receptions): boolean => {
      for (const leg of heardIn(receptions)) for (const legs of [unheard, this.sending]) legs.delete(leg);
      const leg = [...unheard].find((each) => receptions?.[each].gets === 'errors');
      fault = leg === undefined ? undefined : { kind: 'undecrypted', leg };
      if (!receptions) fault = { kind: 'unknown' };
      return leg !== undefined || unheard.size === 0;
    };
    this.#listen(relay, ARRIVAL_MS, isEnough, () => {
      const [leg] = mayBeSilent(this.#call.record) ? [] : this.sending;
      use(fault ?? (leg === undefined ? { kind: 'complete' } : { kind: 'missing', leg }));
    });
  }

  /**
   * Listens at the former relay after a return. `use` gets the legs whose missing audio is back at once, which proves
   * that these endpoints had not simply fallen silent.
   */
  listenAfterReturn(relay: RelayAddress, use: (resumed: readonly LegIndex[]) => void): void {
    let resumed: LegIndex[] = [];
    const isEnough = (receptions: Receptions): boolean => {
      resumed = heardIn(receptions).filter((leg) => this.sending.has(leg));
      return resumed.length > 0;
    };
    this.#listen(relay, PAUSE_MS, isEnough, () => {
      use(resumed);
    });
  }

  /** The legs that have ever sent audio to the former relay. */
  get #talkers(): LegIndex[] {
    return BOTH_LEGS.filter((leg) => (this.packets[leg] ?? 0) > 0);
  }

  #listen(
    relay: RelayAddress,
    forMs: number,
    isEnough: (receptions: Receptions) => boolean,
    done: () => void,
  ): void {
    const { audioChecks, monotonicMs } = this.#parts;
    const untilMs = monotonicMs() + forMs;
    const listen = (): void => {
      audioChecks.listen(this.#call.record, relay, (receptions) => {
        if (isEnough(receptions) || !receptions || monotonicMs() >= untilMs) done();
        else listen();
      });
    };
    listen();
  }
}

function heardIn(receptions: Receptions): LegIndex[] {
  return BOTH_LEGS.filter((leg) => receptions?.[leg].gets === 'audio');
}
