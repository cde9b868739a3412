import type { CheckedStore } from '../../mesh/node/voter-check.ts';
import type { ListsReport, MemberReport, MeshReport, ShardReport } from '../../mesh/protocol/index.ts';
import { VERSION } from '../../runtime/version.ts';
import {
  CANNOT_VOTE,
  SITE_DRAINED,
  type BindingsReport,
  type CdrsReport,
  type ConfigFileStatus,
  type DialogsReport,
  type MemberStatus,
  type PodDetails,
  type PodStatus,
  type ShardStatus,
  type ListsStatus,
} from '../../schema/reports/pod-report.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Sites } from '../base/sites.ts';
import type { DialogFilter } from '../calls/dialog-filter.ts';
import type { TraceReports } from '../capture/trace-reports.ts';
import type { UnwritablePods } from '../cluster/unwritable-pods.ts';
import type { NumberTables } from '../numbers/number-tables.ts';
import type { SteeringLayer } from '../steering/layer.ts';
import type { OrderDesk } from '../steering/order-desk.ts';
import type { AddressAssignment } from '../transport/listeners.ts';
import type { TargetTls } from '../transport/target-tls.ts';
import type { Transports } from '../transport/transports.ts';
import { reportBindings } from './binding-reports.ts';
import { CallCounter, reportDialogs, type CallCounts } from './call-reports.ts';
import type { DrainRequests } from './drain-requests.ts';
import { reportEndedCalls } from './ended-call-reports.ts';
import { servesWithoutMajority, shardsOfSite, unlistedReason, type SiteView } from './site-readiness.ts';

/** The delay of the event loop is kept for this long, since more than one server may scrape the pod. */
const LAG_INTERVAL_MS = 15_000;
const US_PER_S = 1e6;

/** What must be complete before a pod is ready. */
export interface ReadinessParts {
  readonly assignment: AddressAssignment;
  readonly sites: SiteView;
  readonly tables: Pick<NumberTables, 'missing'>;
  readonly transports: Transports;
  readonly unwritable: UnwritablePods;
  readonly voterFile: Pick<CheckedStore, 'hasWritten' | 'trouble'>;
}

/** What decides, besides the mesh, whether a pod is ready. */
export class Readiness {
  /** The pod is shutting down. */
  isDraining = false;
  /** Why the pod is cordoned; undefined if it is not. */
  cordon: string | undefined;
  /** Why its site is drained; undefined if it is not. */
  siteDrain: string | undefined;
  readonly #role: ProxyConfig['role'];
  readonly #parts: ReadinessParts;

  constructor(role: ProxyConfig['role'], parts: ReadinessParts) {
    this.#role = role;
    this.#parts = parts;
  }

  /** Why the pod is not ready (design §8); '' if it is. */
  unreadyReason(report: MeshReport): string {
    // The drain comes last, so that an operator can tell a drained pod from a broken one.
    return (
      this.#ownReason(report) || (this.siteDrain === undefined ? '' : `${SITE_DRAINED}: ${this.siteDrain}`)
    );
  }

  #ownReason(report: MeshReport): string {
    const { hasWritten, trouble } = this.#parts.voterFile;
    if (this.isDraining) return 'draining: handing over shards';
    if (this.cordon !== undefined) return `cordoned: ${this.cordon}`;
    const reason = this.#whatIsMissing(report);
    if (trouble === '') return reason || (hasWritten ? '' : 'starting: writing the voter file');
    // Calls need no vote. If every pod were unready for this reason, the Service would have none to give them to.
    const hasNoVote = this.#role === 'proxy' && report.lists !== undefined;
    if (reason === '' && (hasNoVote || this.#parts.unwritable.areAll(report.members))) return '';
    return `${CANNOT_VOTE}: the voter file in dataDir cannot be written: ${trouble}`;
  }

  #whatIsMissing(report: MeshReport): string {
    const { missing } = this.#parts.assignment;
    const { uncertified } = this.#parts.transports;
    if (missing.length > 0) return `no address: waiting for the operator to assign ${missing.join(', ')}`;
    if (uncertified.length > 0) return `no valid certificate for listener ${uncertified.join(', ')}`;
    const [table] = this.#parts.tables.missing;
    if (table) return `no number table: ${table.problem ?? `waiting for ${table.source}`}`;
    return this.#meshReason(report);
  }

  #meshReason(report: MeshReport): string {
    const { lists, members, roster } = report;
    const { sites } = this.#parts;
    const isProxy = this.#role === 'proxy';
    if (roster.conflict) return `roster conflict: another list has number ${String(roster.number)}`;
    if (!report.majorityAlive && isProxy && sites.exist && servesWithoutMajority(report, sites)) return '';
    if (!report.majorityAlive)
      return `isolated: hears ${aliveOf(members)}, a majority is ${String(roster.majority)}`;
    if (isProxy && lists) return unlistedReason(lists, sites) || unsettledReason(report, sites);
    if (!report.voter) return `not joined: no vote in roster ${String(roster.number)} yet`;
    // A witness has no part in any shard.
    return isProxy ? unsettledReason(report, sites) : '';
  }
}

/** One unsettled shard is enough: a rollout waits for readiness before it removes the next pod. */
function unsettledReason(report: MeshReport, sites: SiteView): string {
  if (report.shards.length === 0) return 'no shards: neither the config nor an operator names one';
  const shards = sites.exist ? shardsOfSite(report, sites) : report.shards;
  const orphans = shards.filter(({ owner }) => owner === undefined);
  if (orphans.length > 0) return `no known owner of ${namesOf(orphans)}`;
  const isolated = shards.filter(({ phase }) => phase === 'isolated');
  if (isolated.length > 0) return `isolated: no lease for ${namesOf(isolated)}`;
  const gathering = shards.filter(({ phase }) => phase === 'gathering');
  if (gathering.length > 0) return `not in sync: fetching copies of ${namesOf(gathering)}`;
  const behind = shards.filter(({ role, inSync }) => role === 'standby' && !inSync);
  return behind.length > 0 ? `not in sync: incomplete copy of ${namesOf(behind)}` : '';
}

function namesOf(shards: MeshReport['shards']): string {
  return shards.map(({ shard }) => shard).join(', ');
}

function aliveOf(members: MeshReport['members']): string {
  const alive = members.filter((member) => member.alive).map(({ pod }) => pod);
  return alive.length === 0 ? 'no other member' : `only ${alive.join(', ')}`;
}

/** The parts of a pod that its reports read. */
export interface ReportedPod extends SteeringLayer {
  readonly assignment: AddressAssignment;
  readonly drains: DrainRequests;
  readonly node: { report(): MeshReport };
  readonly readiness: Readiness;
  readonly tables: Pick<NumberTables, 'statuses'>;
  readonly targetTls: TargetTls;
}

/** Health, reports and gauges of a running pod. */
export class PodReports {
  /** The result of the last reload of the config file. */
  configFile: ConfigFileStatus | undefined;
  readonly #runtime: Runtime;
  readonly #pod: ReportedPod;
  readonly #counter: CallCounter;
  /** The event loop delay in the previous interval. */
  #formerLag: { seconds: readonly number[]; endedAtMs: number } = { seconds: [], endedAtMs: -Infinity };

  constructor(runtime: Runtime, pod: ReportedPod) {
    this.#runtime = runtime;
    this.#pod = pod;
    this.#counter = new CallCounter(pod, runtime.monotonicMs);
    runtime.metrics.onScrape(this.#sample.bind(this));
  }

  get drains(): DrainRequests {
    return this.#pod.drains;
  }

  get traces(): TraceReports {
    return this.#pod.traces;
  }

  get desk(): OrderDesk {
    return this.#pod.desk;
  }

  unreadyReason(): string {
    return this.#pod.readiness.unreadyReason(this.#pod.node.report());
  }

  /** The numbers of calls, at most `maxAgeMs` old. */
  counts(maxAgeMs: number): CallCounts {
    return this.#counter.count(maxAgeMs);
  }

  /** The numbers of calls in it are at most `maxAgeMs` old. */
  status(maxAgeMs = 0): PodStatus {
    const { config, held, node, readiness, relays, sites, targetRegistrations, transactions } = this.#pod;
    const report = node.report();
    const { roster, members } = report;
    const { dialogs, legs } = this.counts(maxAgeMs);
    const reason = readiness.unreadyReason(report);
    const registrations = targetRegistrations.reports;
    const tlsFailures = this.#pod.targetTls.failures.reports;
    const numberTables = this.#pod.tables.statuses;
    const { unavailable } = relays;
    const siteDrain = this.#pod.siteDrain.status;
    return {
      pod: config.pod,
      cluster: config.cluster,
      role: config.role,
      ...(sites.exist && { site: sites.own }),
      version: VERSION,
      boot: report.boot,
      ready: reason === '',
      reason,
      advertised: this.#pod.assignment.advertised,
      draining: readiness.isDraining,
      roster: { number: roster.number, majority: roster.majority, conflict: roster.conflict },
      members: members.map((member) => memberStatus(member, sites)),
      shards: report.shards.map((shard) => shardStatus(shard, sites)),
      ...(report.lists && { lists: listsStatus(report.lists) }),
      ...(registrations.length > 0 && { targetRegistrations: registrations }),
      ...(tlsFailures.length > 0 && { tlsFailures }),
      ...(numberTables.length > 0 && { numberTables }),
      ...(unavailable.length > 0 && { unavailableMediaRelays: unavailable }),
      ...(this.configFile && { configFile: this.configFile }),
      ...(siteDrain && { siteDrain }),
      dialogs,
      legs,
      transactions: transactions.count,
      timers: this.#runtime.wheel.size,
      heldMessages: held.size,
    };
  }

  /** The status with what only users ask for. */
  details(): PodDetails {
    const { relays, targets } = this.#pod;
    const orders = this.#pod.orders.inForce;
    const callMove = this.#pod.callMove.report;
    const replacementsOff = this.#pod.replacements.reports;
    return {
      ...this.status(),
      targets: targets.reports,
      mediaRelays: relays.reports,
      ...(replacementsOff.length > 0 && { replacementsOff }),
      ...(orders.length > 0 && { orders }),
      ...(callMove && { callMove }),
    };
  }

  dialogs(filter: DialogFilter): DialogsReport {
    return reportDialogs(this.#pod, filter, this.#runtime.wallMs());
  }

  endedCalls(query: URLSearchParams): Promise<CdrsReport | string> {
    return reportEndedCalls(this.#pod.config.pod, this.#pod.recentCdrs, query);
  }

  bindings(query: URLSearchParams): Promise<BindingsReport | string> {
    return reportBindings(this.#pod.config.pod, this.#pod.registrations.all, query, this.#runtime.wallMs());
  }

  metrics(): Promise<string> {
    return this.#runtime.metrics.text();
  }

  limitReached(reason: string, address: string): void {
    this.#pod.limitReports.add(reason, address);
  }

  get logLevel(): string {
    return this.#runtime.log.level;
  }

  set logLevel(level: string) {
    this.#runtime.log.level = level;
  }

  #sample(): void {
    const { held, node, rehoming, transactions } = this.#pod;
    const { metrics, wheel } = this.#runtime;
    const { dialogs, relayed, subscriptions } = this.counts(0);
    for (const state of ['early', 'confirmed'] as const) {
      metrics.dialogs.set({ state, role: 'owner' }, dialogs[state]);
      metrics.dialogs.set({ state, role: 'relay' }, relayed[state]);
    }
    metrics.subscriptions.set(subscriptions);
    metrics.dialogCopies.set(copiesIn(node.report()));
    metrics.transactions.set(transactions.count);
    metrics.timers.set(wheel.size);
    metrics.heldMessages.set(held.size);
    metrics.legsWaiting.set(rehoming.waiting);
    this.#sampleLag();
  }

  /** Sets how late timers have fired. */
  #sampleLag(): void {
    const { metrics, monotonicMs, wheel } = this.#runtime;
    const { delays } = wheel;
    const seconds = [50, 99, 100].map((percent) => delays.percentile(percent) / US_PER_S);
    for (const [index, quantile] of ['0.5', '0.99', '1'].entries())
      metrics.eventLoopLag.set(
        { quantile },
        Math.max(seconds[index] ?? 0, this.#formerLag.seconds[index] ?? 0),
      );
    if (monotonicMs() - this.#formerLag.endedAtMs < LAG_INTERVAL_MS) return;
    this.#formerLag = { seconds, endedAtMs: monotonicMs() };
    delays.reset();
  }
}

function listsStatus({ held, newestOwn, problems }: ListsReport): ListsStatus {
  return {
    held: held.map(({ site, term, revision, pods, shards }) => ({
      site,
      term,
      revision,
      pods: pods.length,
      shards: shards.length,
    })),
    ...(newestOwn && { newestOwn }),
    problems,
  };
}

function memberStatus({ pod, role, alive, linked, voter }: MemberReport, sites: Sites): MemberStatus {
  return { pod, role, ...(sites.exist && { site: sites.siteOf(pod) }), alive, linked, voter };
}

function shardStatus(report: ShardReport, sites: Sites): ShardStatus {
  const { shard, owner, role, phase, inSync, standbys, standbysInSync } = report;
  return {
    shard,
    owner: owner?.pod ?? '',
    epoch: owner?.epoch ?? 0,
    role,
    acting: phase === 'active',
    inSync,
    standbys,
    standbysInSync,
    ...(sites.exist && role === 'owner' && { remoteCopiesInSync: report.remoteCopiesInSync }),
    ...(sites.exist && { home: sites.homeOf(shard) }),
    copies: role === 'owner' ? 0 : report.records,
  };
}

function copiesIn({ shards }: MeshReport): number {
  return shards.reduce((sum, shard) => sum + (shard.role === 'owner' ? 0 : shard.records), 0);
}
