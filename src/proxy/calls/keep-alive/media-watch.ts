import { mayBeSilent } from '../../../dialog/sdp/may-be-silent.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Call } from '../call.ts';
import { QuestionQueue } from '../../media/question-queue.ts';
import type { SessionCommands } from '../../media/session-commands.ts';

/** How many times the relay is asked within `calls.mediaTimeout`. */
const QUESTIONS = 4;

/** What the relay has said about a call. */
interface Watch {
  /** When the relay last answered; Infinity while a question is open. */
  askedMs: number;
  /** The sum of the packets from both endpoints; undefined if the relay has not reported it. */
  packets: number | undefined;
  /**
   * How long the call has been silent. Only the time between two equal counts is added, so a relay's failure ends no
   * call.
   */
  silentMs: number;
}

/**
 * Finds the calls whose relay gets no RTP from either endpoint (`calls.mediaTimeout`). The time restarts after a
 * takeover.
 */
export class MediaWatch {
  readonly #config: Pick<ProxyConfig, 'calls'>;
  readonly #commands: Pick<SessionCommands, 'measure'>;
  readonly #nowMs: () => number;
  readonly #watches = new WeakMap<Call, Watch>();
  readonly #questions = new QuestionQueue();

  constructor(
    config: Pick<ProxyConfig, 'calls'>,
    commands: Pick<SessionCommands, 'measure'>,
    nowMs: () => number,
  ) {
    this.#config = config;
    this.#commands = commands;
    this.#nowMs = nowMs;
  }

  /** When `isSilent` has to be called next for a call with a relay. */
  dueMs(call: Call): number {
    const { mediaTimeoutMs } = this.#config.calls;
    if (mediaTimeoutMs === undefined) return Infinity;
    const watch = this.#watches.get(call);
    if (!isWatched(call)) return watch ? 0 : Infinity;
    return watch && watch.silentMs < mediaTimeoutMs ? watch.askedMs + mediaTimeoutMs / QUESTIONS : 0;
  }

  /** Whether a call has had no media for `calls.mediaTimeout`. Asks the relay if that is due. */
  isSilent(call: Call): boolean {
    const { mediaTimeoutMs } = this.#config.calls;
    if (mediaTimeoutMs === undefined) return false;
    if (!isWatched(call)) {
      this.#watches.delete(call);
      return false;
    }
    const watch = this.#watches.get(call) ?? { askedMs: -Infinity, packets: undefined, silentMs: 0 };
    this.#watches.set(call, watch);
    if (this.#nowMs() >= watch.askedMs + mediaTimeoutMs / QUESTIONS) this.#ask(call, watch);
    return watch.silentMs >= mediaTimeoutMs;
  }

  #ask(call: Call, watch: Watch): void {
    const lastMs = watch.askedMs;
    watch.askedMs = Infinity;
    this.#questions.add((done) => {
      this.#commands.measure(call.record, (quality) => {
        const packets = quality && quality.callerPackets + quality.calleePackets;
        watch.askedMs = this.#nowMs();
        // A count that has dropped to 0 is no sign of media, since a new session at the relay counts from 0.
        if (packets !== undefined && packets === watch.packets) watch.silentMs += watch.askedMs - lastMs;
        else if (packets) watch.silentMs = 0;
        watch.packets = packets;
        call.noteChange();
        done();
      });
    });
  }
}

function isWatched({ phase, record }: Call): boolean {
  return phase.name === 'up' && !mayBeSilent(record);
}
