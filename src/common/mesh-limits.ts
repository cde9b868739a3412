// What the protocol of the mesh and the schemas of its settings must agree on.

/** The most shards that a pod keeps, since peers and the operator can make it create them. */
export const MAX_KNOWN_SHARDS = 4096;

/** The longest `suspectAfter`, in ms. */
export const MAX_SUSPECT_AFTER_MS = 60_000;

/** Largest share of `suspectAfter` that a lease may last, so that it ends before voters call the owner dead (protocol §4). */
export const MAX_LEASE_SHARE = 0.8;

/** Standbys of each shard, unless a setting says otherwise. */
export const DEFAULT_REPLICATION_FACTOR = 2;

/** The most sites under operators, each with a fixed voter and a list (protocol §11). */
export const MAX_SITES = 7;
