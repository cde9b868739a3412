// The lists and counts of this pod's calls, for /debug/dialogs, `rehome hangup`, the status and the metrics.

import { defined, unlessEmpty } from '../../common/defined.ts';
import { formatHostPort } from '../../common/host-port.ts';
import { firstCallerOf } from '../../dialog/record/either-leg.ts';
import { maskSecrets } from '../../dialog/privacy/mask-secrets.ts';
import type { DialogRecord, LegIndex } from '../../dialog/record/record.ts';
import { boundSites } from '../../dialog/record/site-binding.ts';
import { publicPartOf } from '../../dialog/addresses/token.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type {
  DialogReport,
  DialogsReport,
  HangUpCandidates,
  LegReport,
  PodStatus,
} from '../../schema/reports/pod-report.ts';
import { uriOf, userAtHost } from '../../sip/index.ts';
import type { TokenKeys } from '../base/keys.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Sites } from '../base/sites.ts';
import type { AbsentEndpoints } from '../calls/delivery/absent-endpoints.ts';
import type { Call } from '../calls/call.ts';
import type { Calls } from '../calls/call-table.ts';
import { unmaskedTextOf } from '../cdr/cdr-text.ts';
import { audioOf } from '../cdr/cdr.ts';
import { isAckLost } from '../cdr/diagnosis/answered-call.ts';
import { ageSeconds, factsOf, isHome, matches, relayOf, type DialogFilter } from '../calls/dialog-filter.ts';
import type { EndedConnections } from '../cluster/flows/ended-connections.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { LivePackets } from '../media/live-packets.ts';
import { offersOf } from '../calls/rehoming/call-offers.ts';
import { hangUpKey, type HangUps } from '../failover/orders/hang-ups.ts';
import type { Flow } from '../transport/flow.ts';

const ACK_OVERDUE_MS = 2_000;

/** With `untilMs`, in ms since 1970, a list has the last calls that have begun by then instead of the oldest ones. */
export type PagedFilter = DialogFilter & { untilMs?: number };

export interface CallReportsParts {
  readonly absent: AbsentEndpoints;
  readonly calls: Calls;
  readonly config: ProxyConfig;
  readonly hangUps: HangUps;
  readonly mesh: MeshView;
  readonly runtime: Runtime;
  readonly sites: Sites;
  readonly tokens: TokenKeys;
}

/**
 * Lists dialogs of this pod, and adds what relays and other pods know: the packet counts, and which connections have
 * ended.
 */
export async function reportWithPackets(
  pod: CallReportsParts & { readonly endedConnections: EndedConnections; readonly livePackets: LivePackets },
  filter: PagedFilter,
  nowMs: number,
): Promise<DialogsReport> {
  const calls = selected(pod, filter, nowMs);
  const report = reportDialogs(pod, filter, nowMs, calls);
  const records = calls.slice(0, filter.limit).map(({ record }) => record);
  const flows = records.map(({ legs, state }) =>
    state === 'confirmed' ? legs.map((leg) => pod.absent.onlyConnectionOf(leg)) : [],
  );
  const [found, ended] = await Promise.all([
    pod.livePackets.of(records),
    pod.endedConnections.among(flows.flat().filter((flow) => flow !== undefined)),
  ]);
  const marked = (leg: LegReport, flow: Flow | undefined): LegReport =>
    flow && ended.has(flow) ? { ...leg, unreachable: true } : leg;
  return {
    ...report,
    dialogs: report.dialogs.map(({ legs: [caller, callee], ...dialog }, index): DialogReport => {
      const legs: DialogReport['legs'] = [
        marked(caller, flows[index]?.[0]),
        marked(callee, flows[index]?.[1]),
      ];
      return defined({ ...dialog, legs, packets: found[index] });
    }),
  };
}

/** Lists dialogs of this pod, oldest first. */
export function reportDialogs(
  pod: CallReportsParts,
  filter: PagedFilter,
  nowMs: number,
  calls: readonly Call[] = selected(pod, filter, nowMs),
): DialogsReport {
  const dialogs = calls.slice(0, filter.limit).map((call) => reportDialog(pod, call, nowMs));
  return { pod: pod.mesh.pod, total: calls.length, dialogs, ...partialMatches(calls, filter) };
}

/**
 * Lists dialogs for `rehome hangup`, with their keys. It also names the shards whose calls this pod cannot list, so
 * that the command knows whether a call may be missing.
 */
export function reportCandidates(
  pod: CallReportsParts,
  filter: PagedFilter,
  nowMs: number,
): HangUpCandidates {
  const { config, hangUps, mesh, sites } = pod;
  const calls = selected(pod, filter, nowMs).filter(({ phase }) => phase.name !== 'relayed');
  const dialogs = calls
    .slice(0, filter.limit)
    .map((call) => ({ ...reportDialog(pod, call, nowMs), key: hangUpKey(call.record) }));
  const unlisted = mesh
    .report()
    .shards.map(({ shard }) => shard)
    // An operator reaches only the pods of its own site.
    .filter((shard) => !config.managed || !sites.exist || sites.homeOf(shard) === sites.own)
    .filter((shard) => hangUps.areCallsUnconfirmed || !mesh.isReady(shard) || !mesh.mayAct(shard));
  return { pod: mesh.pod, total: calls.length, dialogs, unlisted, ...partialMatches(calls, filter) };
}

function partialMatches(
  calls: readonly Call[],
  { exactly, limit }: PagedFilter,
): Pick<DialogsReport, 'partial'> {
  if (!exactly) return {};
  const partial = calls.slice(0, limit).filter(({ record }) => !exactly.selects(factsOf(record)));
  return { partial: partial.map(({ record }) => publicPartOf(record.id)) };
}

function selected({ calls, mesh, runtime }: CallReportsParts, filter: PagedFilter, nowMs: number): Call[] {
  const found = [...calls.values()].filter(
    ({ record }) =>
      record.state !== 'ended' && !record.subscription && matches(record, filter, mesh.pod, nowMs),
  );
  if (filter.untilMs === undefined) return found;
  const untilMs = filter.untilMs - runtime.clock.offsetMs();
  return found
    .filter(({ record }) => record.createdMs < untilMs + 1)
    .sort((one, other) => other.record.createdMs - one.record.createdMs);
}

function reportDialog(
  { absent, mesh, runtime, sites }: CallReportsParts,
  call: Call,

  nowMs: number,
): DialogReport {
  const { record } = call;
  return defined({
    id: publicPartOf(record.id),
    shard: record.shard,
    owner: mesh.ownerOf(record.shard)?.pod ?? '',
    epoch: record.epoch,
    version: record.version,
    state: record.state === 'early' ? 'early' : 'confirmed',
    ageSeconds: ageSeconds(record, nowMs),
    startMs: Math.floor(record.createdMs + runtime.clock.offsetMs()),
    lacksAck: lacksAck(record, nowMs) || undefined,
    losesAck: isAckLost(call.signs, nowMs - record.answeredMs) || undefined,
    ...audioOf(record, {}),
    relay: relayOf(record),
    target: record.target,
    account: unmaskedTextOf(firstCallerOf(record).login) || undefined,
    server: call.servers[1]?.name,
    boundTo: unlessEmpty(boundSites(record, sites)),
    legs: [reportLeg(call, 0, absent, nowMs), reportLeg(call, 1, absent, nowMs)],
  });
}

function lacksAck({ answeredMs, open }: DialogRecord, nowMs: number): boolean {
  return nowMs - answeredMs > ACK_OVERDUE_MS && open.some(({ acked, answer }) => !acked && answer !== '');
}

function isUnreachable(call: Call, leg: LegIndex, absent: AbsentEndpoints): boolean {
  const { keepAlive, record } = call;
  if (record.state !== 'confirmed') return false;
  // Some endpoints ignore every OPTIONS.
  const { answers, isHeard, misses = 0 } = keepAlive?.[leg] ?? {};
  const isSilent = answers === true && misses > 0 && !isHeard;
  const isAwaited = absent.has(call, leg) || absent.isHolding(call, leg);
  return isSilent || isAwaited || record.legs[leg].rehomeResult.state === 'unreached';
}

function reportLeg(call: Call, leg: LegIndex, absent: AbsentEndpoints, nowMs: number): LegReport {
  const { callId, remote, remoteTarget, listener, transport, peer, home, rehomeResult } =
    call.record.legs[leg];
  return {
    side: leg === 0 ? 'caller' : 'callee',
    party: userAtHost(maskSecrets(uriOf(remote))),
    callId,
    remoteTarget: maskSecrets(remoteTarget),
    address: formatHostPort(peer.address, peer.port),
    listener,
    transport,
    home: { pod: home.pod, epoch: home.epoch },
    rehoming: call.slot.offers?.isDue(leg) === true,
    ...(offersOf(call)?.isLeftAlone(leg) && { leftAlone: true }),
    ...(absent.has(call, leg) && {
      awaitedSeconds: Math.round((nowMs - rehomeResult.sinceMs) / 1000),
    }),
    ...(isUnreachable(call, leg, absent) && { unreachable: true }),
    rehomeResult: rehomeResult.state,
    status: rehomeResult.status,
    attempts: rehomeResult.attempts,
  };
}

/** The numbers of calls on a pod. `dialogs` and `legs` are those of the shards that it owns. */
export interface CallCounts extends Pick<PodStatus, 'dialogs' | 'legs'> {
  /** Dialogs of each shard that this pod owns. Empty shards have a 0, unlike those that were added after the count. */
  byShard: Readonly<Record<string, number>>;
  /** Dialogs of shards that another pod owns. */
  readonly relayed: PodStatus['dialogs'];
  /** Subscriptions in the shards that this pod owns. */
  subscriptions: number;
  /** Calls that are not answered yet, whoever owns the shard. */
  ringing: number;
  /** Ids of the keys that made the tokens of all these calls. */
  tokensInUse: string[];
}

/** Counts the calls of a pod. */
export function countCalls({ calls, mesh, tokens }: CallReportsParts): CallCounts {
  const byShard = Object.fromEntries(mesh.ownedShards().map((shard) => [shard, 0]));
  const counts = {
    dialogs: { early: 0, confirmed: 0 },
    byShard,
    legs: { home: 0, away: 0 },
    relayed: { early: 0, confirmed: 0 },
    subscriptions: 0,
    ringing: 0,
    tokensInUse: tokens.inUse(calls.values()),
  };
  for (const { phase, record } of calls.values()) {
    if (phase.name === 'ringing') counts.ringing++;
    if (record.state === 'ended') continue;
    if (record.subscription) {
      if (mesh.owns(record.shard)) counts.subscriptions++;
      continue;
    }
    if (!mesh.owns(record.shard)) {
      counts.relayed[record.state]++;
      continue;
    }
    counts.dialogs[record.state]++;
    byShard[record.shard] = (byShard[record.shard] ?? 0) + 1;
    for (const leg of [0, 1] as const) counts.legs[isHome(record, leg, mesh.pod) ? 'home' : 'away']++;
  }
  return counts;
}
