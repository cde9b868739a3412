import type { LegIndex } from '../../../dialog/record/record.ts';
import { RecentIds } from '../../base/recent-ids.ts';
import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { Call } from '../call.ts';

/** How long to wait for the BYE of an endpoint that no longer knows the call, in ms. */
const LATE_BYE_MS = 500;
/** Number of calls of which the pod remembers that it has ended them without their BYE. */
const MAX_REMEMBERED = 10_000;

export interface LateByesParts {
  readonly mesh: MeshView;
  readonly stalled: StalledPods;
}

/**
 * Waits for a BYE that would explain a 481: the endpoint may have hung up, while its BYE is still at another pod, held,
 * or in the backlog.
 */
export class LateByes {
  readonly #runtime: Runtime;
  readonly #parts: LateByesParts;
  readonly #missed = new RecentIds(MAX_REMEMBERED);

  constructor(runtime: Runtime, parts: LateByesParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /**
   * Notes that the endpoint of a leg has answered 481. Unless its BYE still comes, this counts as the call's end time.
   */
  note(call: Call, leg: LegIndex): void {
    call.unknownSince ??= { by: leg, atMs: this.#runtime.wallMs() };
  }

  /** Notes a 481, and calls `done` when the BYE of that endpoint has had the time to arrive. */
  wait(call: Call, leg: LegIndex, done: () => void): void {
    const { mesh, stalled } = this.#parts;
    // Wait for all pods that may be stalled, since a Kubernetes Service may have led the BYE to any pod.
    const pods = new Set([...mesh.alivePods(), ...stalled.since(-Infinity)]);
    this.note(call, leg);
    if (pods.size === 0) this.#waitHere(call, leg, done);
    for (const pod of [...pods])
      stalled.wait(pod, () => {
        pods.delete(pod);
        if (pods.size === 0) this.#waitHere(call, leg, done);
      });
  }

  /** A call has ended without the BYE of an endpoint, which may still come. */
  missed(id: string): void {
    this.#missed.add(id);
  }

  /** Whether a BYE of this call, which has ended, gets 200: its sender did nothing wrong. */
  isExpected(id: string): boolean {
    return this.#missed.has(id);
  }

  #waitHere(call: Call, leg: LegIndex, done: () => void): void {
    const { mesh } = this.#parts;
    const wasBlocked = mesh.isBlocked(call.record.shard);
    new SilenceTimer(this.#runtime, LATE_BYE_MS, () => {
      // Only the requests of a callee wait for the first ACK.
      const isEarly = leg === 1 && call.repeats?.early !== undefined;
      const mayHoldBye = wasBlocked || mesh.isBlocked(call.record.shard) || isEarly;
      if (mayHoldBye || call.phase.name === 'ending') this.#waitHere(call, leg, done);
      else done();
    });
  }
}
