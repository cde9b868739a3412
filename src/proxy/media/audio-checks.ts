import type { DialogRecord } from '../../dialog/record/record.ts';
import type { RelayAddress } from '../../dialog/record/relay-address.ts';
import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import type { MediaQuality } from './engines/media-quality.ts';
import { QuestionQueue } from './question-queue.ts';
import type { SessionCommands } from './session-commands.ts';

/** An endpoint that sends audio sends several packets within this time, in ms. */
const LISTEN_MS = 200;

/** What a relay gets from one endpoint. */
export interface Reception {
  /** `errors`: packets arrive, but the relay discards them all, as it does with SRTP that it cannot decrypt. */
  readonly gets: 'audio' | 'errors' | 'nothing';
  /** The number of packets since the start of the session. */
  readonly packets: number;
}

/** The reception from the caller and from the callee; undefined if the relay does not answer, or lacks the session. */
export type Receptions = readonly [Reception, Reception] | undefined;

/** Finds out from the counters of a relay which endpoints of a call send audio to it now. */
export class AudioChecks {
  readonly #commands: Pick<SessionCommands, 'measureAt'>;
  readonly #wheel: TimingWheel;
  readonly #questions = new QuestionQueue();

  constructor(commands: Pick<SessionCommands, 'measureAt'>, wheel: TimingWheel) {
    this.#commands = commands;
    this.#wheel = wheel;
  }

  listen(
    record: DialogRecord,
    relay: RelayAddress,
    use: (receptions: Receptions) => void,
    forMs = LISTEN_MS,
  ): void {
    const compare = (before: MediaQuality): void => {
      this.#measure(record, relay, (after) => {
        use(after && [receptionOf(before, after, 'caller'), receptionOf(before, after, 'callee')]);
      });
    };
    this.#measure(record, relay, (before) => {
      if (before) this.#wheel.set(forMs, compare, before);
      else use(undefined);
    });
  }

  #measure(record: DialogRecord, relay: RelayAddress, use: (quality?: MediaQuality) => void): void {
    this.#questions.add((done) => {
      this.#commands.measureAt(record, relay, (quality) => {
        done();
        use(quality);
      });
    });
  }
}

function receptionOf(before: MediaQuality, after: MediaQuality, side: 'caller' | 'callee'): Reception {
  const packets = after[`${side}Packets`];
  if (packets > before[`${side}Packets`]) return { gets: 'audio', packets };
  const hasErrors = (after.errors?.[side] ?? 0) > (before.errors?.[side] ?? 0);
  return { gets: hasErrors ? 'errors' : 'nothing', packets };
}
