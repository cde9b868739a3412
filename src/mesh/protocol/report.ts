import { inSyncAt } from './candidates.ts';
import type { MeshCore } from './core.ts';
import type { MeshParts } from './mesh-parts.ts';
import type { ShardState } from './shard-state.ts';
import type { ListsReport } from './site-lists.ts';
import type { Owner } from './owner.ts';
import type { Role } from './options.ts';

/** A peer in this pod's view. */
export interface MemberReport {
  pod: string;
  role: Role;
  alive: boolean;
  /** Whether there is a stream with it. */
  linked: boolean;
  /** Whether it is alive, but the stream with it carries nothing or cannot be opened (protocol §2). */
  stuck: boolean;
  /** How many of its streams with the proxies of its site are stuck, by its own word; undefined until it has said so. */
  stuckStreams: number | undefined;
  rttMs: number;
  /** Whether its current process has a vote in the roster in force. */
  voter: boolean;
  /** The number of its roster; 0 if that is not known. */
  roster: number;
}

/** A shard in this pod's view. */
export interface ShardReport {
  shard: string;
  owner: Owner | undefined;
  /** `holder`: the pod has copies but is not a standby. */
  role: 'owner' | 'standby' | 'holder' | 'none';
  /** As the owner: `gathering` while it fetches copies, `isolated` without a lease, `paused` during a handover. */
  phase: 'active' | 'gathering' | 'paused' | 'isolated' | 'none';
  /** Whether the pod is a standby in sync (protocol §1). */
  inSync: boolean;
  /** In the order in which they would succeed the owner. */
  standbys: string[];
  /** The standbys in sync, which only the owner knows. A standby whose stream is stuck is not among them. */
  standbysInSync: string[];
  /** How many standbys in sync are in other sites than the owner. */
  remoteCopiesInSync: number;
  sequence: number;
  /** As the owner: highest sequence that a standby in sync has acknowledged. */
  acknowledged: number;
  records: number;
  /** Hash over the versions of all records; the same for equal copies. */
  digest: number;
  /** Number of ended records that are still remembered. */
  ended: number;
  /** Whether the owner is dead or unknown, and all waits before an election are over. */
  isSuccessorDue: boolean;
  /** Why this pod's last claim failed; '' if none did. */
  claimFailure: string;
}

/** State of the mesh, for readiness, metrics and the debug page. */
export interface MeshReport {
  pod: string;
  boot: string;
  /** '' without sites. */
  site: string;
  /** Whether the settings ask for copies in other sites. */
  wantsRemoteCopies: boolean;
  /** `adoptedAtMs`: when this process started to use it, on the monotonic clock. */
  roster: { number: number; conflict: boolean; members: number; majority: number; adoptedAtMs: number };
  /** Id of this process as a voter. */
  voterId: string;
  /** Whether this process has a vote in the roster in force. */
  voter: boolean;
  /** Whether this process has run long enough to claim and grant (protocol §1). */
  settled: boolean;
  /** Whether a majority of the roster is alive in this pod's view. */
  majorityAlive: boolean;
  /** Whether so many living voters answer no probes that the others are no majority. */
  unheard: boolean;
  /** Undefined unless operators list the peers and shards of their sites (protocol §11). */
  lists: ListsReport | undefined;
  members: MemberReport[];
  shards: ShardReport[];
  /** Highest epoch that this voter has granted for each shard; becomes the floor of the next roster. */
  granted: ReadonlyMap<string, number>;
}

/** Describes the current state of the mesh, with all shards or only with this one. */
export function reportMesh(core: MeshCore, parts: MeshParts, shard?: string): MeshReport {
  const { evidence, memory, roster } = parts;
  const { adoptedAtMs, conflict, majority, members, number } = roster;
  const states = shard === undefined ? [...core.shards.values()] : [core.shards.get(shard)];
  return {
    pod: core.pod,
    boot: core.boot,
    site: core.site,
    wantsRemoteCopies: core.site !== '' && core.settings.remoteCopies > 0,
    roster: { number, conflict, majority, members: members.length, adoptedAtMs },
    voterId: memory.voterId,
    voter: roster.selfVotes,
    settled: core.settled,
    majorityAlive: evidence.hearsMajority(roster),
    unheard: evidence.isUnheard(roster),
    lists: parts.lists?.report(),
    members: [...core.peers.values()].map((peer) => ({
      pod: peer.pod,
      role: peer.role,
      alive: evidence.alive(peer.pod),
      linked: peer.link?.greeted === true,
      stuck: peer.streamWatch.isStuck && evidence.alive(peer.pod),
      stuckStreams: peer.streamWatch.stuckAtPeer,
      rttMs: peer.rttMs,
      voter: roster.isVoter(peer.pod, peer.voterId),
      roster: peer.roster,
    })),
    shards: states.filter((state) => state !== undefined).map((state) => reportShard(core, state, parts)),
    granted: memory.highest(shard),
  };
}

function reportShard(core: MeshCore, state: ShardState, parts: MeshParts): ShardReport {
  const { tenure, store } = state;
  const streams = [...(tenure?.streams ?? [])];
  const standbysInSync = streams
    .filter(([pod, stream]) => stream.state === 'synced' && !core.peers.get(pod)?.streamWatch.isStuck)
    .map(([pod]) => pod);
  return {
    shard: state.shard,
    owner: state.owner,
    role: roleOf(core, state),
    phase: phaseOf(state, parts),
    inSync: inSyncAt(core, state, core.nowMs),
    standbys: tenure?.standbys ?? state.standbys,
    standbysInSync,
    remoteCopiesInSync: standbysInSync.filter((pod) => core.isRemote(pod)).length,
    sequence: tenure?.log.sequence ?? state.copy.sequence,
    acknowledged: tenure?.acknowledged ?? 0,
    records: store.size,
    digest: store.summary(),
    ended: store.ended.size,
    isSuccessorDue: parts.claims.isSuccessorDue(state),
    claimFailure: state.claimFailure,
  };
}

function roleOf(core: MeshCore, state: ShardState): ShardReport['role'] {
  if (state.tenure !== undefined) return 'owner';
  if (state.standbys.includes(core.pod)) return 'standby';
  return state.store.size > 0 ? 'holder' : 'none';
}

function phaseOf(state: ShardState, parts: MeshParts): ShardReport['phase'] {
  if (state.tenure === undefined) return 'none';
  if (state.tenure.phase !== 'active') return state.tenure.phase;
  return parts.ownership.mayAct(state) ? 'active' : 'isolated';
}
