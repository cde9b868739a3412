import type { CheckedStore } from '../../mesh/node/voter-check.ts';
import type { ListsReport, MeshReport, ShardReport } from '../../mesh/protocol/index.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { PodState } from '../../schema/reports/pod-state.ts';
import type { Sites } from '../base/sites.ts';
import type { ServiceStates } from '../cluster/service-states.ts';
import { StuckStreams } from '../cluster/stuck-streams.ts';
import type { UnwritablePods } from '../cluster/unwritable-pods.ts';
import type { NumberTables } from '../routing/numbers/number-tables.ts';
import type { Dependencies } from '../routing/paths/dependencies.ts';
import type { AddressAssignment } from '../transport/listeners.ts';
import type { Transports } from '../transport/transports.ts';
import { hearsHalfOfSite } from './isolation.ts';

/** What must be complete before a pod is ready. */
export interface ReadinessParts {
  /** `missing` says why listeners have never had their accounts. */
  readonly accountFiles: { readonly missing: readonly string[] };
  readonly assignment: AddressAssignment;
  readonly dependencies: Dependencies;
  readonly sites: Sites;
  readonly serviceStates: ServiceStates;
  readonly tables: NumberTables;
  readonly transports: Transports;
  readonly unwritable: UnwritablePods;
  readonly voterFile: CheckedStore;
}

/** The state of a pod, and its reason in words. */
export interface Verdict {
  readonly state: PodState;
  readonly reason: string;
}

const READY: Verdict = { state: 'Ready', reason: '' };

/**
 * Decides whether a pod is ready, which means that it can carry a call now, and whether it is settled, which means that
 * a rollout may go on. A condition that another pod can cause, such as an incomplete copy, makes a pod in service
 * unsettled but never unready, since it would strike all healthy pods at once.
 */
export class Readiness {
  /** The pod is shutting down. */
  isDraining = false;
  /** Why the pod is cordoned; undefined if it is not. */
  cordon: string | undefined;
  /** Why its site is drained; undefined if it is not. */
  siteDrain: string | undefined;
  readonly #role: ProxyConfig['role'];
  readonly #parts: ReadinessParts;
  /** Whether this process has had its copies once. */
  #hasCaughtUp = false;
  /**
   * Whether readiness still waits for DNS. It does so only at the start: a name that is added later would be unresolved
   * at all pods at once.
   */
  #awaitsNames = true;

  constructor(role: ProxyConfig['role'], parts: ReadinessParts) {
    this.#role = role;
    this.#parts = parts;
  }

  /** Whether the pod has given its calls to the others because of a broken path. */
  get hasSteppedBack(): boolean {
    return this.#parts.serviceStates.reason !== undefined;
  }

  /** Whether the pod is ready (design §8). */
  verdict(report: MeshReport): Verdict {
    const own = this.#ownVerdict(report);
    // The drain comes last, so that an operator can tell a drained pod from a broken one.
    if (own.state !== 'Ready' || this.siteDrain === undefined) return own;
    return { state: 'SiteDrained', reason: `site drained: ${this.siteDrain}` };
  }

  /** Why the pod is not ready; '' if it is. */
  unreadyReason(report: MeshReport): string {
    return this.verdict(report).reason;
  }

  /** Why the pod is not settled; '' if it is. A settled pod is ready, too. */
  unsettledReason(report: MeshReport): string {
    const reason =
      this.#ownVerdict(report).reason || this.#whatIsPending(report) || this.unreadyReason(report);
    // Until then, the pod can neither vote nor take a shard, so no other pod should stop.
    return reason || (report.settled ? '' : 'starting: no vote until failover.suspectAfter has passed');
  }

  /** Whether the roster, the streams and the shards of the pod are settled, whatever else it lacks. */
  isMeshSettled(report: MeshReport): boolean {
    return this.#whatIsPending(report) === '';
  }

  #whatIsPending(report: MeshReport): string {
    const { sites } = this.#parts;
    // A site that serves without a majority cannot settle its shards.
    if (report.roster.conflict || this.#role !== 'proxy' || !report.majorityAlive)
      return conflictReason(report);
    return new StuckStreams(report, sites).reason || pendingReason(shardsOfSite(report, sites));
  }

  #ownVerdict(report: MeshReport): Verdict {
    const { hasWritten, trouble } = this.#parts.voterFile;
    if (this.isDraining)
      return { state: 'Draining', reason: 'draining: a planned stop, its calls move to other pods' };
    if (this.cordon !== undefined) return { state: 'Cordoned', reason: `cordoned: ${this.cordon}` };
    const reason = this.#whatIsMissing(report);
    if (trouble === '' && reason !== '') return { state: 'Unready', reason };
    if (trouble === '')
      return hasWritten ? READY : { state: 'Unready', reason: 'starting: writing the voter file' };
    // Calls need no vote. If every pod were unready for this reason, the Service would have none to give them to.
    const hasNoVote = this.#role === 'proxy' && report.lists !== undefined;
    if (reason === '' && (hasNoVote || this.#parts.unwritable.areAll(report.members))) return READY;
    return {
      state: 'CannotVote',
      reason: `cannot vote: the voter file in dataDir cannot be written: ${trouble}`,
    };
  }

  #whatIsMissing(report: MeshReport): string {
    const { missing } = this.#parts.assignment;
    const { uncertified } = this.#parts.transports;
    if (missing.length > 0) return `no address: waiting for the operator to assign ${missing.join(', ')}`;
    if (uncertified.length > 0) return `no valid certificate for listener ${uncertified.join(', ')}`;
    const [table] = this.#parts.tables.missing;
    if (table) return `no number table: ${table.problem ?? `waiting for ${table.source}`}`;
    const [accounts] = this.#parts.accountFiles.missing;
    if (accounts !== undefined && this.#role === 'proxy') return `no accounts: ${accounts}`;
    const conflict = this.#hasCaughtUp ? '' : conflictReason(report);
    return conflict || this.#meshReason(report) || this.#pathReason();
  }

  #pathReason(): string {
    const { dependencies, serviceStates } = this.#parts;
    if (serviceStates.reason !== undefined) return `stepped back: ${serviceStates.reason}`;
    const name = this.#role === 'proxy' && this.#awaitsNames ? dependencies.awaitedName : undefined;
    this.#awaitsNames = name !== undefined;
    return name === undefined ? '' : `starting: resolving ${name}`;
  }

  #meshReason(report: MeshReport): string {
    const { lists, members, roster } = report;
    const { sites } = this.#parts;
    const isProxy = this.#role === 'proxy';
    if (!report.majorityAlive && isProxy && sites.exist && servesWithoutMajority(report, sites)) return '';
    if (!report.majorityAlive)
      return `isolated: hears ${aliveOf(members)}, a quorum is ${String(roster.majority)}`;
    if (isProxy && lists) return unlistedReason(lists, sites) || this.#shardReason(report);
    if (!report.voter) return `not joined: no vote in roster ${String(roster.number)} yet`;
    // A witness has no part in any shard.
    return isProxy ? this.#shardReason(report) : '';
  }

  #shardReason(report: MeshReport): string {
    if (report.shards.length === 0) return 'no shards: neither the config nor an operator names one';
    const { sites } = this.#parts;
    if (report.unheard && !sites.exist) return 'isolated: no quorum answers its probes';
    const streams = new StuckStreams(report, sites);
    if (streams.isOwnFault) return streams.reason;
    const shards = shardsOfSite(report, sites);
    if (this.#hasCaughtUp) return shards.some(({ phase }) => phase === 'active') ? '' : leaseReason(shards);
    // A new process waits for its copies, so whoever stops the next pod when this one is ready loses no call.
    const reason = pendingReason(shards.filter(({ owner }) => !streams.isFaultOf(owner?.pod)));
    this.#hasCaughtUp = reason === '';
    return reason;
  }
}

function conflictReason({ roster }: MeshReport): string {
  return roster.conflict ? `roster conflict: another list has number ${String(roster.number)}` : '';
}

/** What these shards still wait for; '' if nothing. */
function pendingReason(shards: MeshReport['shards']): string {
  const orphans = shards.filter(({ owner }) => owner === undefined);
  if (orphans.length > 0) return `no known owner of ${namesOf(orphans)}`;
  return leaseReason(shards) || copyReason(shards);
}

function leaseReason(shards: MeshReport['shards']): string {
  const isolated = shards.filter(({ phase }) => phase === 'isolated');
  return isolated.length > 0 ? `isolated: no lease for ${namesOf(isolated)}` : '';
}

function copyReason(shards: MeshReport['shards']): string {
  const gathering = shards.filter(({ phase }) => phase === 'gathering');
  if (gathering.length > 0) return `not in sync: fetching replicas of ${namesOf(gathering)}`;
  const behind = shards.filter(({ role, inSync }) => role === 'standby' && !inSync);
  return behind.length > 0 ? `not in sync: incomplete replica of ${namesOf(behind)}` : '';
}

function namesOf(shards: MeshReport['shards']): string {
  return shards.map(({ shard }) => shard).join(', ');
}

function aliveOf(members: MeshReport['members']): string {
  const alive = members.filter((member) => member.alive).map(({ pod }) => pod);
  return alive.length === 0 ? 'no other pod' : `only ${alive.join(', ')}`;
}

/** Why the voters do not know this pod from its site's list; '' if they do. */
function unlistedReason({ hasJoined, problems }: ListsReport, sites: Sites): string {
  if (hasJoined) return '';
  const problem = problems.find(({ kind, site }) => site === sites.own && kind !== 'timing');
  return `not joined: ${problem?.why ?? `no voter has a list of ${sites.own} with this pod yet`}`;
}

/** Whether a pod that hears no majority should take new calls: it hears half of its site, and a pod there owns a shard. */
function servesWithoutMajority(report: MeshReport, sites: Sites): boolean {
  if (!hearsHalfOfSite(report, sites)) return false;
  const { members, pod, shards } = report;
  const others = members.filter((member) => sites.isLocal(member.pod));
  const heard = new Set(others.filter(({ alive }) => alive).map((member) => member.pod));
  return shards.some(({ owner, phase }) =>
    owner?.pod === pod ? phase === 'active' || phase === 'isolated' : heard.has(owner?.pod ?? ''),
  );
}

/**
 * The shards that count for a pod's readiness. With sites, these are the shards whose home and owner are in its site.
 * Shards without a lease are left out, since at the start of a partition a site loses its leases before it misses the
 * voters.
 */
function shardsOfSite({ shards }: MeshReport, sites: Sites): ShardReport[] {
  if (!sites.exist) return shards;
  return shards.filter(
    ({ owner, phase, shard }) =>
      sites.homeOf(shard) === sites.own && sites.isLocal(owner?.pod ?? '') && phase !== 'isolated',
  );
}
