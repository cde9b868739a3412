import { defined, unlessEmpty } from '../../common/defined.ts';
import { sumOf } from '../../common/sum.ts';
import type { ListsReport, MemberReport, MeshReport, ShardReport } from '../../mesh/protocol/index.ts';
import { VERSION } from '../../runtime/version.ts';
import { newProblems } from '../../schema/reports/new-problems.ts';
import type {
  ConfigFileStatus,
  MemberStatus,
  PodStatus,
  ShardStatus,
  ListsStatus,
} from '../../schema/reports/pod-report.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Sites } from '../base/sites.ts';
import type { HeldRequests } from '../b2bua/dispatch/held-requests.ts';
import type { MediaRelays } from '../media/relays.ts';
import type { NumberTables } from '../routing/numbers/number-tables.ts';
import type { ProblemList } from './problems/problem-list.ts';
import type { Rehoming } from '../calls/rehoming/rehoming.ts';
import type { SiteDrain } from '../failover/sites/site-drain.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { AddressAssignment } from '../transport/listeners.ts';
import { countCalls, type CallCounts, type CallReportsParts } from './call-reports.ts';
import type { Readiness } from './readiness.ts';
import type { TargetStatus } from './target-status.ts';

/** The delay of the event loop is kept for this long, since more than one server may scrape the pod. */
const LAG_INTERVAL_MS = 15_000;
const US_PER_S = 1e6;

/** The parts of a pod that its reports read. */
export interface ReportedPod extends CallReportsParts {
  readonly assignment: AddressAssignment;
  readonly held: HeldRequests;
  readonly node: { report(): MeshReport };
  readonly problems: Pick<ProblemList, 'last' | 'notes'>;
  readonly readiness: Readiness;
  readonly rehoming: Rehoming;
  readonly relays: MediaRelays;
  readonly siteDrain: SiteDrain;
  readonly tables: Pick<NumberTables, 'statuses'>;
  readonly targetStatus: () => TargetStatus;
  readonly transactions: Transactions;
}

/** Health, reports and gauges of a running pod. */
export class PodReports {
  /** The result of the last reload of the config file. */
  configFile: ConfigFileStatus | undefined;
  readonly #runtime: Runtime;
  readonly #pod: ReportedPod;
  #counted: { counts: CallCounts; atMs: number } | undefined;
  /** The event loop delay in the previous interval. */
  #formerLag: { seconds: readonly number[]; endedAtMs: number } = { seconds: [], endedAtMs: -Infinity };

  constructor(runtime: Runtime, pod: ReportedPod) {
    this.#runtime = runtime;
    this.#pod = pod;
    runtime.metrics.onScrape(this.#sample.bind(this));
  }

  unreadyReason(): string {
    return this.#pod.readiness.unreadyReason(this.#pod.node.report());
  }

  unsettledReason(): string {
    return this.#pod.readiness.unsettledReason(this.#pod.node.report());
  }

  /** The numbers of calls, at most `maxAgeMs` old. */
  counts(maxAgeMs: number): CallCounts {
    const atMs = this.#runtime.monotonicMs();
    if (!this.#counted || atMs - this.#counted.atMs >= maxAgeMs)
      this.#counted = { counts: countCalls(this.#pod), atMs };
    return this.#counted.counts;
  }

  /** The status of this pod. Its numbers of calls are at most `maxAgeMs` old. */
  status(maxAgeMs = 0): PodStatus {
    const { config, held, node, readiness, relays, sites, targetStatus, transactions } = this.#pod;
    const report = node.report();
    const { roster, members } = report;
    const { dialogs, legs } = this.counts(maxAgeMs);
    const { reason, state } = readiness.verdict(report);
    const unsettledReason = readiness.unsettledReason(report);
    return defined({
      pod: config.pod,
      cluster: config.cluster,
      role: config.role,
      ...(sites.exist && { site: sites.own }),
      version: VERSION,
      boot: report.boot,
      ready: reason === '',
      reason,
      readiness: state,
      settled: unsettledReason === '',
      unsettledReason,
      ...(readiness.hasSteppedBack && { steppedBack: true }),
      problems: this.#pod.problems.last,
      notes: unlessEmpty(newProblems(this.#pod.problems.notes, [])),
      advertised: this.#pod.assignment.advertised,
      draining: readiness.isDraining,
      roster: { number: roster.number, majority: roster.majority, conflict: roster.conflict },
      members: members.map((member) => memberStatus(member, sites)),
      shards: report.shards.map((shard) => shardStatus(shard, sites)),
      lists: report.lists && listsStatus(report.lists),
      ...targetStatus(),
      numberTables: unlessEmpty(this.#pod.tables.statuses),
      unavailableMediaRelays: unlessEmpty(relays.unavailable),
      configFile: this.configFile,
      siteDrain: this.#pod.siteDrain.status,
      dialogs,
      legs,
      transactions: transactions.count,
      timers: this.#runtime.wheel.size,
      heldMessages: held.size,
    });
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
    metrics.dialogCopies.set(sumOf(node.report().shards, copiesOf));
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

function memberStatus({ pod, role, alive, linked, stuck, voter }: MemberReport, sites: Sites): MemberStatus {
  return {
    pod,
    role,
    ...(sites.exist && { site: sites.siteOf(pod) }),
    alive,
    linked,
    ...(stuck && { stuck }),
    voter,
  };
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
    copies: copiesOf(report),
  };
}

function copiesOf({ records, role }: ShardReport): number {
  return role === 'owner' ? 0 : records;
}
