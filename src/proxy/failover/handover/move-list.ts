import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PlannedMove } from './handovers.ts';

/** How long a move may take, in ms. The receiver may need a copy first. */
export const MOVE_LIMIT_MS = 30_000;

/** Why shards move. */
export type MoveReason = Pick<PlannedMove, 'cause' | 'reason'>;

/** Who has planned a move. */
type Planner = symbol;

/** A move that has been planned, and has not ended. */
export interface Move extends PlannedMove {
  readonly to: string;
  readonly planner: Planner;
  readonly epoch: number;
  readonly sinceMs: number;
}

/** The handovers that this pod has planned by itself, one for a shard at most. A move keeps its receiver until it has ended. */
export class MoveList {
  readonly #mesh: MeshView;
  readonly #monotonicMs: () => number;
  readonly #moves = new Map<string, Move>();

  constructor(mesh: MeshView, monotonicMs: () => number) {
    this.#mesh = mesh;
    this.#monotonicMs = monotonicMs;
  }

  get(shard: string): Move | undefined {
    return this.#moves.get(shard);
  }

  of(planner: Planner): Move[] {
    return [...this.#moves.values()].filter((move) => move.planner === planner);
  }

  /** The pod that will own a shard once the planned moves have ended; '' if there is none. */
  nextOwnerOf(shard: string): string {
    return this.#moves.get(shard)?.to ?? this.#mesh.ownerOf(shard)?.pod ?? '';
  }

  /** Plans a move, and makes its receiver a standby of the shard. */
  add(planner: Planner, move: PlannedMove & { to: string }): void {
    const epoch = this.#mesh.ownerOf(move.shard)?.epoch ?? 0;
    this.#moves.set(move.shard, { ...move, planner, epoch, sinceMs: this.#monotonicMs() });
    this.#mesh.setNextOwner(move.shard, move.to);
  }

  drop({ shard }: Move): void {
    this.#moves.delete(shard);
    this.#mesh.setNextOwner(shard, undefined);
  }

  /**
   * Forgets the moves that are done, no longer wanted or failed. Returns the failed ones: the shard came back, or the
   * receiver did not take it in time.
   */
  dropEnded(planner: Planner, isWanted: (move: Move) => boolean): Move[] {
    const failed: Move[] = [];
    for (const move of this.of(planner)) {
      const isPossible = this.#mesh.owns(move.shard) && isWanted(move);
      const hasComeBack = this.#mesh.ownerOf(move.shard)?.epoch !== move.epoch;
      const hasFailed = hasComeBack || this.#monotonicMs() - move.sinceMs > MOVE_LIMIT_MS;
      if (isPossible && hasFailed) failed.push(move);
      if (!isPossible || hasFailed) this.drop(move);
    }
    return failed;
  }
}
