// The runner starts what a pod does to a call on its own initiative, and gives each operation a `Run`.
//
// Invariants:
// 1. The slot of a call holds at most one change (a move, replacement or transfer) and one set of offers
//    (a re-home or refresh). operation-rules.ts says what a new operation waits for, and what it interrupts.
// 2. `step` runs only while the operation has the slot, the call is up, and the pod has the lease. Steps of
//    one operation never nest.
// 3. Any of these conditions can end during a wait. The result of a wait therefore returns through
//    `Run.resumeWith`, and requests leave through `Run.pace`. Both check the conditions again.
// 4. The runner stores nothing. An operation that must survive a failover keeps its state in the call's
//    record, and registers a `Resumable`.
//
// Example: a call is moving to another media relay (`runBrief`) when its server dies. The replacement calls
// `begin` with the intent `rescue`, which interrupts the move: when the relay answers, the move's step gets
// `mayGoOn` false. If the pod then dies too, the next owner calls `resume`, finds `record.replacement`, and
// continues the replacement.

import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { Servers } from '../../routing/targets/servers.ts';
import type { CallWriter } from '../call-writer.ts';
import type { Call } from '../call.ts';
import { mayBePartitioned, type LeaseProofParts } from '../lease-proof.ts';
import type { Intent } from './operation-rules.ts';
import { Run, type RunParts } from './operation-run.ts';
import type { Operation, OwnOffers } from './operation-slot.ts';
import { RETRY_MS, type Pacer } from '../pacer.ts';

export interface OperationsParts extends LeaseProofParts {
  readonly pacer: Pacer;
  readonly siteReach: SiteReach;
  readonly servers: Servers;
  readonly wheel: TimingWheel;
  readonly writer: CallWriter;
}

/** A kind of operation whose state is in the record. */
export interface Resumable {
  /** Goes on with what the former owner of a call has left, if anything. `isStale`: its record may be outdated. */
  resume(call: Call, isStale: boolean): void;
}

/** Runs all that the pod itself does to calls: re-homes, refreshes, moves, replacements and transfers. */
export class Operations {
  readonly #parts: OperationsParts;
  readonly #ofChanges: Required<RunParts>;
  readonly #ofOffers: RunParts;
  readonly #resumables: Resumable[] = [];

  constructor(parts: OperationsParts) {
    const { mesh, pacer, servers, siteReach, wheel } = parts;
    const hasLease = ({ shard }: DialogRecord): boolean => mesh.mayAct(shard);
    this.#parts = parts;
    this.#ofChanges = { hasLease, pacer, running: new Set(), wheel };
    // Sessions are refreshed during a network partition, too (protocol §11).
    this.#ofOffers = { hasLease: siteReach.mayRefresh.bind(siteReach), pacer, wheel };
    const wakeAll = (): void => {
      for (const run of this.#ofChanges.running) run.wake();
    };
    mesh.onAlive(wakeAll);
    servers.onChange(wakeAll);
  }

  /** Whether the pod has the lease, and nothing is under way in a call that `intent` has to wait for. */
  mayBegin(call: Call, intent: Intent): boolean {
    return call.isFreeFor(intent) && this.#ofChanges.hasLease(call.record);
  }

  /** Gives an operation the slot of a call that is free for it. Each event of the call or its servers is followed by a step. */
  begin(call: Call, intent: Intent, operation: Operation): Run {
    const run = new Run(this.#ofChanges, call, operation);
    call.slot.begin(intent, run);
    run.wake();
    return run;
  }

  /** Gives the slot of a call to a set of offers. Unlike a change, they get a step only when they ask for one. */
  beginOffers(call: Call, offers: OwnOffers): Run {
    const run = new Run(this.#ofOffers, call, offers);
    call.slot.beginOffers(run);
    return run;
  }

  /**
   * Runs an operation that consists of one wait and then one step. `mayGoOn` is false if the operation was interrupted,
   * or could no longer begin; the caller of this method then has to try again.
   */
  runBrief<Result>(
    call: Call,
    wait: (done: (result: Result) => void) => void,
    step: (result: Result, mayGoOn: boolean) => void,
    intent: Intent = 'change',
  ): void {
    // A lasting operation keeps the slot. The wait then goes into the outbox, which that operation waits for like any
    // other.
    if (call.slot.change) {
      call.outbox.after(wait, (result) => {
        step(result, this.mayBegin(call, intent));
      });
      call.slot.change.notify();
      return;
    }
    const run = this.begin(call, intent, { kind: 'brief' });
    wait((result) => {
      step(result, run.end() && this.mayBegin(call, intent));
    });
  }

  /**
   * Registers a kind of operation that is resumed after a takeover. The kind that is registered last is resumed first,
   * and so gets the slot.
   */
  register(kind: Resumable): void {
    this.#resumables.unshift(kind);
  }

  /** This pod has taken a call over. */
  resume(call: Call, isStale: boolean): void {
    for (const kind of this.#resumables) kind.resume(call, isStale);
  }

  /**
   * Saves a call again and again until any next owner would know its state. `done` then gets true, while the pod has
   * the lease. It gets false once the call has left this pod, or `isWanted` returns false.
   */
  untilCopied(call: Call, isWanted: () => boolean, done: (isCopied: boolean) => void): void {
    const { monotonicMs, wheel, writer } = this.#parts;
    const sinceMs = monotonicMs();
    const mayAct = (): boolean => isWanted() && call.may('conclude');
    const saved = (isSafe: boolean): void => {
      if (isSafe && mayAct() && !mayBePartitioned(this.#parts, call, sinceMs)) done(true);
      else if (isWanted() && (call.whyNot('conclude') ?? 'noLease') === 'noLease') wheel.set(RETRY_MS, save);
      else done(false);
    };
    const save = (): void => {
      if (mayAct()) writer.save(call, 'remote', saved);
      else saved(false);
    };
    save();
  }
}
