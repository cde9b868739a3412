// Sorts the CDRs that wait for delivery into lanes, by how they have failed so far, so that one bad CDR cannot block
// the others. Delivery runs in turns: in each turn, a lane sends batches until it is empty or has failed too often.

const MAX_BATCH = 500;
/** How many batches of a lane may fail in a turn in which the receiver has shown that it works. */
const TRIES_AFTER_SUCCESS = 64;

/**
 * The stages of a waiting CDR, each with the number of its batches that may fail in a turn. A `new` CDR has never
 * failed, a `suspect` has failed in a batch with others, and `alone` has failed in a batch of its own. It counts as
 * `refused` if the receiver has blamed it, or if it fails alone again although the receiver has confirmed a batch in
 * between.
 */
const TRIES = { new: 1, suspect: 10, alone: 1, refused: 1 } as const;
type Stage = keyof typeof TRIES;

/** CDRs that may share a batch. */
interface Lane<Cdr> {
  readonly stage: Stage;
  /** The CDRs of the lane, each with the number of the last batch in which it has failed alone, or 0. */
  readonly cdrs: Map<Cdr, number>;
  batchSize: number;
  /** How many more batches of this lane may fail in the current turn. */
  tries: number;
}

/** CDRs that are sent together. */
export interface Batch<Cdr> {
  readonly cdrs: readonly Cdr[];
  readonly lane: Lane<Cdr>;
}

/**
 * Chooses the batches for the receiver. No error tells for sure whether the receiver is down or a CDR is to blame. So CDRs that have failed
 * are kept apart from the others, and their batches are halved, with a limit on the failures in each turn.
 */
export class CdrBatches<Cdr extends { readonly isAnswered: boolean }> {
  readonly #stages: Readonly<Record<Stage, readonly [answered: Lane<Cdr>, unanswered: Lane<Cdr>]>> = {
    new: newLanes('new'),
    suspect: newLanes('suspect'),
    alone: newLanes('alone'),
    refused: newLanes('refused'),
  };
  readonly #lanes = Object.values(this.#stages).flat();
  /** The index of the lane at which the search for the next batch begins. */
  #firstLane = 0;
  /** The numbers of the last batch, of the last one before this turn, and of the last one that was confirmed. */
  readonly #numbers = { last: 0, beforeTurn: 0, confirmed: 0 };

  get size(): number {
    return this.#lanes.reduce((sum, { cdrs }) => sum + cdrs.size, 0);
  }

  get hasRefused(): boolean {
    return this.#stages.refused.some(({ cdrs }) => cdrs.size > 0);
  }

  get all(): Cdr[] {
    return this.#lanes.flatMap(({ cdrs }) => [...cdrs.keys()]);
  }

  add(cdr: Cdr): void {
    this.#laneFor(cdr, 'new').cdrs.set(cdr, 0);
  }

  delete(cdr: Cdr): void {
    for (const { cdrs } of this.#lanes) cdrs.delete(cdr);
  }

  /**
   * The CDR to drop in favour of a new one, if any. For a new CDR of an answered call, that is a CDR of an unanswered
   * call, or else a refused CDR. For a new CDR of an unanswered call, it can only be a refused CDR of an unanswered
   * call.
   */
  leastFor(isAnswered: boolean): Cdr | undefined {
    const { alone, new: fresh, refused, suspect } = this.#stages;
    const lanes = isAnswered ? [refused[1], alone[1], suspect[1], fresh[1], refused[0]] : [refused[1]];
    const [cdr] = lanes.find(({ cdrs }) => cdrs.size > 0)?.cdrs.keys() ?? [];
    return cdr;
  }

  /** Gives each lane its tries. A turn lasts until `next` has no batch. */
  beginTurn({ isLast = false, withRefused = true }: { isLast?: boolean; withRefused?: boolean }): void {
    for (const lane of this.#lanes) {
      const tries = isLast ? TRIES_AFTER_SUCCESS : TRIES[lane.stage];
      lane.tries = lane.stage === 'refused' && !withRefused ? 0 : tries;
    }
    this.#numbers.beforeTurn = this.#numbers.last;
    this.#firstLane = 0;
  }

  /** Lets new CDRs be sent within the current turn, so that they need not wait for the end of a long turn. */
  admitNew(): void {
    for (const lane of this.#stages.new) lane.tries ||= TRIES.new;
  }

  next(): Batch<Cdr> | undefined {
    const lanes = [...this.#lanes.slice(this.#firstLane), ...this.#lanes.slice(0, this.#firstLane)];
    for (const lane of lanes) {
      const cdrs = lane.tries > 0 ? this.#firstOf(lane) : [];
      if (cdrs.length === 0) continue;
      this.#numbers.last++;
      return { cdrs, lane };
    }
    return undefined;
  }

  /** Notes that the receiver has stored a batch, which gives the lanes more tries. The caller deletes the CDRs. */
  confirmed({ cdrs, lane }: Batch<Cdr>): void {
    this.#numbers.confirmed = this.#numbers.last;
    this.#firstLane = 0;
    for (const each of [...this.#stages.suspect, ...this.#stages.alone, lane])
      each.tries = TRIES_AFTER_SUCCESS;
    if (lane.stage !== 'new') lane.batchSize = Math.min(2 * cdrs.length, MAX_BATCH);
    else for (const each of this.#stages.new) each.tries = cdrs.length === MAX_BATCH ? TRIES.new : 0;
  }

  /**
   * Moves the CDRs of a failed batch to their next stage, and halves the batch size. `isRefusal` means that the
   * receiver has blamed the content of the batch. Returns whether the CDRs now count as refused.
   */
  failed({ cdrs, lane }: Batch<Cdr>, isRefusal: boolean): boolean {
    const isAlone = cdrs.length === 1;
    const stage = isAlone ? this.#stageAfterFailingAlone(lane, cdrs, isRefusal) : lane.stage;
    for (const cdr of cdrs) {
      const from = this.#laneFor(cdr, lane.stage);
      const to = this.#laneFor(cdr, stage === 'new' ? 'suspect' : stage);
      const failedIn = from.cdrs.get(cdr);
      if (failedIn === undefined) continue;
      from.cdrs.delete(cdr);
      if (to.cdrs.size === 0 || to === from) to.batchSize = Math.ceil(cdrs.length / 2);
      to.cdrs.set(cdr, isAlone ? this.#numbers.last : failedIn);
    }
    this.#countFailure(lane, isRefusal);
    return stage === 'refused';
  }

  #stageAfterFailingAlone({ cdrs, stage }: Lane<Cdr>, [cdr]: readonly Cdr[], isRefusal: boolean): Stage {
    const failedIn = (cdr && cdrs.get(cdr)) ?? 0;
    const hasWorkedSince = failedIn > 0 && this.#numbers.confirmed > failedIn;
    return isRefusal || hasWorkedSince || stage === 'refused' ? 'refused' : 'alone';
  }

  #countFailure(lane: Lane<Cdr>, isRefusal: boolean): void {
    if (lane.stage === 'new') for (const each of this.#stages.new) each.tries--;
    else if (!isRefusal || lane.stage === 'refused') lane.tries--;
    this.#firstLane = this.#lanes.indexOf(lane) + 1;
  }

  /**
   * The CDRs for the next batch of a lane. New CDRs of answered and unanswered calls share a batch, since a request
   * costs as much CPU time as a few calls.
   */
  #firstOf(lane: Lane<Cdr>): Cdr[] {
    const first: Cdr[] = [];
    for (const { cdrs } of lane.stage === 'new' ? this.#stages.new : [lane])
      for (const [cdr, failedIn] of cdrs)
        if (failedIn > this.#numbers.beforeTurn || first.push(cdr) === lane.batchSize) return first;
    return first;
  }

  #laneFor({ isAnswered }: Cdr, stage: Stage): Lane<Cdr> {
    return this.#stages[stage][isAnswered ? 0 : 1];
  }
}

function newLanes<Cdr>(stage: Stage): [Lane<Cdr>, Lane<Cdr>] {
  const lane = (): Lane<Cdr> => ({ stage, cdrs: new Map(), batchSize: MAX_BATCH, tries: 0 });
  return [lane(), lane()];
}
