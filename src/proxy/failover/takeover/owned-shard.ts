import type { ReplicatedRecord as MeshCopy, Owner } from '../../../mesh/protocol/index.ts';
import type { TakeoverProgress } from './takeover-progress.ts';

/** A shard that this pod acts for. */
export interface OwnedShard {
  /** First epoch of this pod's uninterrupted ownership. */
  readonly homeSince: number;
  readonly inSync: boolean;
  /** Since when requests may have reached no owner, by the clock of records; undefined after a handover. */
  readonly unattendedSinceMs: number | undefined;
  readonly progress: TakeoverProgress;
  /** The former owner, '' for none. */
  readonly previous: string;
  /** The process whose death gives this pod the shard. */
  readonly deadOwner: Owner | undefined;
  /** The pod that handed the shard over and finishes the exchanges that were open. */
  readonly formerOwner: string | undefined;
  /** What is not taken over yet, by key: a copy, or undefined for a call that only this pod knows. */
  readonly waiting: Map<string, MeshCopy | undefined>;
}

/** The shards that this pod acts for, by name. `OwnerChanges` adds and removes them. */
export type OwnedShards = Map<string, OwnedShard>;
