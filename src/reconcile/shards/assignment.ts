import type { MoveReason } from '../pods/departures.ts';
import type { DrainPlan } from '../pods/pods-to-drain.ts';
import type { PodView } from '../views/pod-view.ts';
import type { ShardView } from '../views/shard-view.ts';
import type { World } from '../views/world.ts';

/** The desired owner of a shard. */
export interface Assignment {
  shard: ShardView;
  owner: PodView | undefined;
  /** Why the shard must move; undefined if it stays, or has no owner. */
  move?: MoveReason | undefined;
  /** A request of the user that cannot be fulfilled. */
  refused?: { to: string; why: string };
}

/** The world, with the pods that can get shards. */
export interface PlacementView extends World, DrainPlan {
  /** Voters that are not being drained, ready or not. */
  eligible: readonly PodView[];
  /** Eligible pods that are ready. */
  receivers: readonly PodView[];
}
