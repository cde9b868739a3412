import { SECOND_MS } from '../../../common/time-units.ts';
import type { RunFacts } from '../../cluster/facts-message.ts';
import { FEW, WINDOW_MS, type Example } from './step-count.ts';

const SLOT_MS = 5_000;
/** An answered call that ends sooner than this is short, in ms. */
export const SHORT_CALL_MS = 3_000;
/** A call that has rung for so long counts as missed, although its caller still waits, in ms. */
const OVERDUE_MS = 30_000;
/** What is usual at a peer is learnt from so many of its last passes. */
const USUAL_PASSES = 20;

const NOTHING = {
  /** The INVITEs that were sent, and those that were refused or got no response. */
  sent: 0,
  failed: 0,
  /** The INVITEs of known callers that were sent, and all INVITEs that have ended without an answer. */
  offered: 0,
  closed: 0,
  /** The INVITEs whose outcome is known. */
  attempts: 0,
  /** The calls that have ended here with a fault of their setup, instead of going on. */
  lost: 0,
  /** The calls of known callers that rang in vain, were cancelled or were busy, and those of them that were busy. */
  missed: 0,
  busy: 0,
  /** The answered calls, those of them that were short, and those short ones that the peer has ended. All count at their answer. */
  answered: 0,
  short: 0,
  cut: 0,
  /** The answered calls that have ended, and the sum of their durations. */
  ended: 0,
  talkMs: 0,
};

/** Numbers of calls. */
export type Figures = typeof NOTHING;

interface Slot extends Figures {
  readonly startMs: number;
}

/** The steps at which no single call has a fault, but a long run of calls can fail. */
const STEPS = {
  answer: { settlingMs: 0, passes: (slot: Slot) => slot.answered, failures: (slot: Slot) => slot.missed },
  // A call has lasted if it has not ended as a short one, which is known only some time after its slot.
  lasting: {
    settlingMs: 2 * SLOT_MS,
    passes: (slot: Slot) => slot.answered - slot.short,
    failures: (slot: Slot) => slot.cut,
  },
};
export type RunStep = keyof typeof STEPS;

/** Of the `calls` up to the last pass, `passes` have passed. `pending` are the failures since. */
interface Usual {
  readonly passes: number;
  readonly calls: number;
  readonly pending: number;
}

const UNKNOWN: Usual = { passes: 0, calls: 0, pending: 0 };

/** Whose calls a tally has. `part` is a server of the peer, `CALLER` for the calls that the peer places, or '' for all that it gets. */
export type TallyKey = Pick<RunFacts, 'part' | 'peer'>;
export const CALLER = 'caller';

/** The calls of one peer in the last five minutes, and what was usual before. Its memory does not depend on their number. */
export class CallTally {
  readonly key: TallyKey;
  /** The last call that has failed each step. */
  readonly examples: Partial<Record<RunStep, Example>> = {};
  /** When a call last went on to each further target of its route. */
  readonly wentOnMs: Map<string, number> = new Map();
  answeredMs = 0;
  /** The last attempts in a row that have had a fault. */
  faults = 0;
  /** The oldest first. */
  readonly #slots: Slot[] = [];
  /** What the slots that are gone have shown. */
  readonly #usual = { answer: UNKNOWN, lasting: UNKNOWN };

  constructor(key: TallyKey) {
    this.key = key;
  }

  /** The figures in which an event of this time is counted. */
  at(timeMs: number): Figures {
    const startMs = timeMs - (timeMs % SLOT_MS);
    const index = this.#slots.findLastIndex((slot) => slot.startMs <= startMs);
    const found = this.#slots[index];
    if (found?.startMs === startMs) return found;
    const slot = { ...NOTHING, startMs };
    this.#slots.splice(index + 1, 0, slot);
    this.expire(timeMs);
    return slot;
  }

  /** Drops the slots that are older than five minutes. Returns whether any is left. */
  expire(nowMs: number): boolean {
    for (let [oldest] = this.#slots; oldest && nowMs - oldest.startMs >= FEW.ms; [oldest] = this.#slots) {
      this.#usual.answer = learnt(this.#usual.answer, oldest, 'answer');
      this.#usual.lasting = learnt(this.#usual.lasting, oldest, 'lasting');
      this.#slots.shift();
    }
    if (this.#slots.length === 0) this.faults = 0;
    return this.#slots.length > 0;
  }

  /** The rate of a figure in the last minute, per second. */
  rateOf(figure: keyof Figures, nowMs: number): number {
    return this.#sumWhile(({ startMs }) => nowMs - startMs < WINDOW_MS)[figure] / (WINDOW_MS / SECOND_MS);
  }

  /** The figures of the last minute. If that has had few of `figure`, they reach back to the last ten. */
  recent(figure: keyof Figures, nowMs: number): Figures {
    return this.#sumWhile(({ startMs }, sum) => nowMs - startMs < WINDOW_MS || sum[figure] < FEW.calls);
  }

  /** The run of failures at a step. `othersQuietMs` is the time since the last pass at any other pod. */
  runAt(step: RunStep, nowMs: number, othersQuietMs: number): RunFacts {
    const { failures, passes, settlingMs } = STEPS[step];
    const settled = this.#slots.filter(({ startMs }) => nowMs - startMs >= settlingMs);
    const usual = settled.reduce((former, slot) => learnt(former, slot, step), this.#usual[step]);
    const passed = settled.findLast((slot) => passes(slot) > 0);
    const quietMs = passed ? Math.max(0, nowMs - passed.startMs - SLOT_MS) : FEW.ms;
    const isInRun = ({ startMs }: Slot): boolean => nowMs - startMs <= Math.min(quietMs, othersQuietMs);
    const run = this.#sumWhile(isInRun);
    const first = this.#slots.find((slot) => isInRun(slot) && failures(slot) > 0);
    const young = this.#sumWhile((slot) => isInRun(slot) && nowMs - slot.startMs < OVERDUE_MS + SLOT_MS);
    const overdue = step === 'answer' ? Math.max(0, run.offered - young.offered - run.closed) : 0;
    return {
      ...this.key,
      step,
      passes: Math.round(usual.passes),
      calls: Math.round(usual.calls),
      quietMs: Math.round(quietMs),
      run: failures(run) + overdue,
      busy: step === 'answer' ? run.busy : 0,
      runMs: Math.max(Math.round(nowMs - (first?.startMs ?? nowMs)), overdue > 0 ? OVERDUE_MS : 0),
    };
  }

  /** Adds up the slots from the newest one backwards, as long as they are wanted. */
  #sumWhile(isWanted: (slot: Slot, sum: Figures) => boolean): Slot {
    const sum = { ...NOTHING, startMs: 0 };
    for (const slot of this.#slots.toReversed()) {
      if (!isWanted(slot, sum)) break;
      for (const figure of FIGURES) sum[figure] += slot[figure];
    }
    return sum;
  }
}

const FIGURES = Object.keys(NOTHING) as (keyof Figures)[];

/** What is usual after a further slot. Failures count only once a pass follows, so that an outage never becomes usual while it lasts. */
function learnt(usual: Usual, slot: Slot, step: RunStep): Usual {
  const passed = STEPS[step].passes(slot);
  const failed = STEPS[step].failures(slot);
  if (passed <= 0) return { ...usual, pending: usual.pending + failed };
  const passes = usual.passes + passed;
  const scale = Math.min(1, USUAL_PASSES / passes);
  return { passes: passes * scale, calls: (usual.calls + usual.pending + passed) * scale, pending: failed };
}
