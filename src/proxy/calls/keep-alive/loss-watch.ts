import { mayBeSilent } from '../../../dialog/sdp/may-be-silent.ts';
import { otherLeg, type DialogRecord, type Leg, type LegIndex } from '../../../dialog/record/record.ts';
import { agreedCodec, audioStreamOf } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Diagnoses } from '../../cdr/diagnosis/diagnoses.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import { lossBetween, lossInSeries, type Loss, type Reading } from '../../media/stream-loss.ts';
import { BOTH_LEGS, type Call } from '../call.ts';

/** When a call is first sampled after its answer, how long a sample takes, and the pause between two, in ms. */
const FIRST_MS = 1_000;
const SAMPLE_MS = 2_500;
const PAUSE_MS = 20_000;
/** The time between the readings of a series, in ms. */
const STEP_MS = 100;
/** The most samples that are taken at once. Calls that have had one leave half of that to the new calls. */
const MAX_SAMPLES = 50;
/** The loss that makes the audio of a call poor. */
const POOR_SHARE = 0.05;
const STEADY_CODEC = /^(?:PCM[UA]|G722)\//i;

interface Watch {
  /** When the next sample is due; Infinity during one. */
  dueMs: number;
  /** The sums of the samples of each endpoint. */
  readonly sums: Map<Leg, Loss>;
}

type Readings = readonly [Reading[], Reading[]];

export interface LossWatchParts {
  readonly diagnoses: Pick<Diagnoses, 'losses'>;
  readonly media: MediaSessions;
  readonly runtime: Runtime;
}

/** Samples the packet loss between the endpoints of calls and their media relays. */
export class LossWatch {
  readonly #parts: LossWatchParts;
  readonly #watches = new WeakMap<Call, Watch>();
  #sampling = 0;

  constructor(parts: LossWatchParts) {
    this.#parts = parts;
  }

  /** When `perform` has to be called next for a call with a relay. */
  dueMs(call: Call): number {
    if (call.phase.name !== 'up') return Infinity;
    return this.#watches.get(call)?.dueMs ?? call.record.answeredMs + FIRST_MS;
  }

  perform(call: Call, nowMs: number): void {
    if (this.dueMs(call) > nowMs) return;
    const watch = this.#watches.get(call) ?? { dueMs: 0, sums: new Map<Leg, Loss>() };
    const room = this.#watches.has(call) ? MAX_SAMPLES / 2 : MAX_SAMPLES;
    this.#watches.set(call, watch);
    watch.dueMs = nowMs + PAUSE_MS;
    if (this.#sampling >= room || mayBeSilent(call.record)) return;
    watch.dueMs = Infinity;
    this.#sampling++;
    this.#sample(call, (losses) => {
      this.#sampling--;
      watch.dueMs = this.#parts.runtime.wallMs() + PAUSE_MS;
      for (const leg of BOTH_LEGS) this.#note(call, watch, leg, losses[leg]);
      call.noteChange();
    });
  }

  #sample(call: Call, use: (losses: readonly (Loss | undefined)[]) => void): void {
    this.#read(call, SAMPLE_MS, (pairs) => {
      const losses = BOTH_LEGS.map((leg) => {
        const [first, last] = pairs[leg];
        return first && last && lossBetween(first, last, isSteady(call.record.legs[leg]));
      });
      const finish = (series: Readings): void => {
        use(
          BOTH_LEGS.map((leg) =>
            losses[leg] === 'unclear' ? lossInSeries(series[leg], series[otherLeg(leg)]) : losses[leg],
          ),
        );
      };
      if (losses.includes('unclear')) this.#read(call, STEP_MS, finish);
      else finish([[], []]);
    });
  }

  /** Reads the relay's counters every `stepMs` for one sample. It stops early when the session changes. */
  #read(call: Call, stepMs: number, use: (readings: Readings) => void): void {
    const { media, runtime } = this.#parts;
    const readings: Readings = [[], []];
    const [session, endMs] = [sessionOf(call.record), runtime.monotonicMs() + SAMPLE_MS];
    const isSame = (): boolean => call.phase.name === 'up' && sessionOf(call.record) === session;
    const next = (): void => {
      if (!isSame()) {
        use(readings);
        return;
      }
      media.commands.measure(call.record, (quality) => {
        const [streams, atMs] = [isSame() ? quality?.streams : undefined, runtime.monotonicMs()];
        if (streams) for (const leg of BOTH_LEGS) readings[leg].push({ ...streams[leg], atMs });
        if (streams && atMs < endMs) runtime.wheel.set(stepMs, next);
        else use(readings);
      });
    };
    next();
  }

  #note(call: Call, { sums }: Watch, index: LegIndex, loss: Loss | undefined): void {
    if (!loss) return;
    const { legs } = call.record;
    const before = sums.get(legs[index]) ?? { sent: 0, lost: 0 };
    sums.set(legs[index], { sent: before.sent + loss.sent, lost: before.lost + loss.lost });
    this.#parts.diagnoses.losses.add(call.record, index, loss);
    const lossy = BOTH_LEGS.find((leg) => {
      const { lost = 0, sent = 1 } = sums.get(legs[leg]) ?? {};
      return lost / sent >= POOR_SHARE;
    });
    if (lossy !== call.signs?.lossy) call.signs = { ...call.signs, lossy };
  }
}

/** Differs after a hold, a change of codecs, and a move to another relay. */
function sessionOf({ legs: [caller, callee] }: DialogRecord): string {
  return caller.sdpOriginal + caller.sdpSent + callee.sdpOriginal;
}

function isSteady({ sdpOriginal, sdpSent }: Leg): boolean {
  return STEADY_CODEC.test(agreedCodec(audioStreamOf(sdpOriginal), audioStreamOf(sdpSent)));
}
