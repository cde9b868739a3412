import { DEFAULT_REPLICATION_FACTOR, MAX_LEASE_SHARE } from '../../common/mesh-limits.ts';

/** A `proxy` carries calls and votes; a `witness` only votes. */
export type Role = 'proxy' | 'witness';

/** A member of the roster. */
export interface Member {
  pod: string;
  role: Role;
  /** host:port of its mesh listener; only the caller uses it. */
  mesh?: string;
}

/** A member as the config names it. Its location is neither stored nor sent, so it can change under the same roster number. */
export type ConfiguredMember = Member & Partial<Record<'node' | 'site' | 'zone', string | undefined>>;

/** A process that the mesh talks to, with or without a vote. */
export interface PeerConfig extends Member {
  /** Where it runs, so that owner and standbys can be spread; '' if unknown. */
  node: string;
  zone: string;
  /** Absent or '' in a cluster without sites (protocol §11). */
  site?: string | undefined;
}

/** A configured shard. */
export interface ShardConfig {
  shard: string;
  /** The pod that should own the shard at first, followed by preferred standbys. */
  placement: readonly string[];
  /** Its home site; by default that of the pod that should own it at first. */
  site?: string | undefined;
}

/** The numbered list of voters (protocol §7). */
export interface RosterConfig {
  number: number;
  /** How often a majority was given up; grants and leases of older rosters are void after that. Default 0. */
  resets?: number;
  members: readonly ConfiguredMember[];
  /** For each shard, the epoch up to which nothing may be granted any more. */
  floor?: ReadonlyMap<string, number>;
}

/** Gives the mesh access to the records that this pod's program holds. */
export interface RecordSource {
  /** The current bytes of a live record, undefined if there is none. The mesh copies what it keeps. */
  read(shard: string, key: string): Uint8Array | undefined;
}

/** Options of the mesh. */
export interface MeshOptions extends MeshTuning {
  /** `bootId` is random, new at each start of the process, and has at most 64 characters. */
  self: { pod: string; bootId: string; role?: Role; node?: string; zone?: string; site?: string };
  /** The configured roster; number 0 without members if there is none yet. */
  roster: RosterConfig;
  /** The shards of the cluster, the same on all pods. */
  shards: readonly string[];
  /** The pod that should own a shard at first; other shards are spread by a hash. */
  preferred?: ReadonlyMap<string, string>;
  source: RecordSource;
  /** Present if operators list the peers and shards of their sites (protocol §11). `file`: bytes of the last `saveLists` effect. */
  siteLists?: { file: Uint8Array | undefined } | undefined;
  suspectAfterMs?: number;
  isolationAfterMs?: number;
}

/** The options that may change while the mesh runs. No lease depends on them. */
export interface MeshTuning {
  /** Number of copies besides the owner's. */
  replicationFactor?: number;
  /** Whether a stream closed by the peer, followed by a refused connection, proves that its process has ended. */
  trustReset?: boolean;
  /** Delay between the proof of a death and the claim. */
  failoverDelayMs?: number;
  /** How long the program waits for the acknowledgement of a prompt change. */
  protectTimeoutMs: number;
  /** Number of copies in other sites than the owner's (protocol §11). */
  remoteCopies?: number | undefined;
  /** How long an owner in another site must have been missed before its shards are claimed. */
  takeoverAfterMs?: number | undefined;
}

/** Options with all defaults. */
export interface MeshSettings extends Required<
  Omit<MeshOptions, 'self' | 'shards' | 'preferred' | 'protectTimeoutMs' | 'siteLists'>
> {
  self: Required<MeshOptions['self']>;
  shards: readonly ShardConfig[];
  /** Whether peers and shards come from the lists of the sites, and the voters are fixed. */
  followsLists: boolean;
  /** Interval between two probes of a peer that answers. */
  probeIntervalMs: number;
  remoteCopies: number;
  takeoverAfterMs: number;
  /** Longest pause between two batches of changes. */
  maxBatchPauseMs: number;
}

/** How long a peer may be silent before it counts as dead (protocol §2). */
export const SUSPECT_AFTER_MS = 1000;
const DEFAULT_REMOTE_COPIES = 1;
/** How long another site may be silent before its shards are claimed (protocol §11). */
export const TAKEOVER_AFTER_MS = 5000;
/** Share of a lease between two probes, so that it outlives the loss of several (protocol §2). */
const PROBE_SHARE = 0.3;
/**
 * Probes also show stuck streams, isolation and unowned shards, and their timer shows a pause before a caller retransmits
 * its INVITE. None of these times grows with the lease.
 */
const MAX_PROBE_INTERVAL_MS = 240;
/**
 * Share of `protectTimeout` that a change may wait for its batch. The rest is left for the round trip (protocol §6). A larger share saves
 * little CPU time, and more answers time out.
 */
const BATCH_PAUSE_SHARE = 0.7;
/** Limits the delay of answers, and the changes that a crash loses, however long `protectTimeout` is. */
const MAX_BATCH_PAUSE_MS = 70;

/** Fills in defaults. Throws RangeError for settings with which the protocol would not be safe. */
export function compileOptions(given: MeshOptions): MeshSettings {
  const suspectAfterMs = given.suspectAfterMs ?? SUSPECT_AFTER_MS;
  const isolationAfterMs = given.isolationAfterMs ?? suspectAfterMs * MAX_LEASE_SHARE;
  const settings: MeshSettings = {
    self: { role: 'proxy', node: '', zone: '', site: '', ...given.self },
    roster: given.roster,
    shards: given.shards.map((shard) => ({ shard, placement: firstChoice(given.preferred?.get(shard)) })),
    source: given.source,
    followsLists: given.siteLists !== undefined,
    suspectAfterMs,
    isolationAfterMs,
    probeIntervalMs: Math.min(isolationAfterMs * PROBE_SHARE, MAX_PROBE_INTERVAL_MS),
    ...compileTuning(given),
  };
  checkSafety(settings);
  return settings;
}

/** Fills in the defaults of the options that may change. */
export function compileTuning(
  given: MeshTuning,
): Pick<MeshSettings, Exclude<keyof MeshTuning, 'protectTimeoutMs'> | 'maxBatchPauseMs'> {
  return {
    maxBatchPauseMs: Math.min(MAX_BATCH_PAUSE_MS, given.protectTimeoutMs * BATCH_PAUSE_SHARE),
    replicationFactor: given.replicationFactor ?? DEFAULT_REPLICATION_FACTOR,
    trustReset: given.trustReset ?? true,
    failoverDelayMs: given.failoverDelayMs ?? 0,
    remoteCopies: given.remoteCopies ?? DEFAULT_REMOTE_COPIES,
    takeoverAfterMs: given.takeoverAfterMs ?? TAKEOVER_AFTER_MS,
  };
}

function firstChoice(pod: string | undefined): string[] {
  return pod === undefined ? [] : [pod];
}

function checkSafety(settings: MeshSettings): void {
  const { members } = settings.roster;
  if (settings.isolationAfterMs > settings.suspectAfterMs * MAX_LEASE_SHARE)
    throw new RangeError(`isolationAfterMs must be at most ${String(MAX_LEASE_SHARE)} x suspectAfterMs`);
  if (new Set(members.map((member) => member.pod)).size !== members.length)
    throw new RangeError('the roster names a pod twice');
}
