import type { MeshNode } from '../../mesh/node/mesh-node.ts';
import type { CheckedStore } from '../../mesh/node/voter-check.ts';
import type { Core } from '../calls/core.ts';
import type { TraceServices } from './trace/services.ts';
import type { DispatchServices } from '../b2bua/dispatch/services.ts';
import type { NumbersServices } from '../routing/numbers/services.ts';
import type { ProblemList } from './problems/problem-list.ts';
import type { RehomingServices } from '../calls/rehoming/services.ts';
import type { ReplacementServices } from '../failover/server-replacement/services.ts';
import type { ServerDrainServices } from '../failover/server-drain/services.ts';
import { hasOperator } from '../failover/handover/has-operator.ts';
import type { OrderServices } from '../failover/orders/services.ts';
import type { FailoverServices } from '../failover/services.ts';
import type { PodNetwork } from '../transport/pod-network.ts';
import { AdminServer, type AdminSource } from './admin-server.ts';
import { reportBindings } from './binding-reports.ts';
import { reportWithPackets, reportCandidates } from './call-reports.ts';
import type { PodKeys } from '../base/keys.ts';
import { answerDrain } from './drain-requests.ts';
import { reportEndedCalls } from './ended-call-reports.ts';
import { shouldLoseConnections } from './isolation.ts';
import { podDetails } from './pod-details.ts';
import { PodReports } from './pod-reports.ts';
import { ReachReports } from './reach-reports.ts';
import { Readiness, type ReadinessParts } from './readiness.ts';
import type { Restart } from './restart.ts';
import { targetStatus } from './target-status.ts';

/** Health, metrics and reports over HTTP. */
export interface AdminServices {
  readonly readiness: Readiness;
  readonly reports: PodReports;
  readonly server: AdminServer;
}

/** What the process has beside its pod. */
interface ReportedProcess {
  readonly accountFiles: ReadinessParts['accountFiles'];
  readonly keys: PodKeys;
  readonly network: PodNetwork;
  readonly node: MeshNode;
  readonly numbers: NumbersServices;
  readonly problems: ProblemList;
  readonly restart: Restart;
  readonly voterFile: CheckedStore;
}

type Given = Core &
  TraceServices &
  DispatchServices &
  RehomingServices &
  ReplacementServices &
  ServerDrainServices &
  OrderServices &
  FailoverServices;

export function buildAdmin(
  given: Given,
  { accountFiles, keys, network, node, numbers: { tables }, problems, restart, voterFile }: ReportedProcess,
): AdminServices {
  const { config, desk, limitReports, live, recentCdrs, registrations, runtime, traces } = given;
  const parts = { ...given, ...network, accountFiles, node, problems, tables, voterFile };
  const readiness = new Readiness(config.role, parts);
  const reports = new PodReports(runtime, { ...parts, readiness, targetStatus: () => targetStatus(parts) });
  const reach = new ReachReports(given);
  const source: AdminSource = {
    unreadyReason: () => reports.unreadyReason(),
    unsettledReason: () => reports.unsettledReason(),
    shouldLoseConnections: (readyPods) => shouldLoseConnections(given, readyPods),
    details: () => {
      problems.look();
      return { ...podDetails({ ...given, keys }, reports.status()), notes: problems.notes };
    },
    dialogs: (filter) => reportWithPackets(given, filter, runtime.wallMs()),
    outcomes: (id) => ({ pod: config.pod, outcomes: given.outcomes.ofCall(id) }),
    reach: (id) => reach.of(id),
    restart: (client, isForced) => restart.request(client, isForced),
    checkRestart: () => restart.check(),
    candidates: (filter) => reportCandidates(given, filter, runtime.wallMs()),
    hangUps: hasOperator(config) ? undefined : given.hangUps,
    endedCalls: (query, signal) => reportEndedCalls(config.pod, recentCdrs, query, signal),
    bindings: (query) => reportBindings(config.pod, registrations.all, query, runtime.wallMs()),
    traces,
    desk,
    drain: (query, client) => answerDrain(given, query, client),
    metrics: () => runtime.metrics.text(),
    limitReached: limitReports.add.bind(limitReports),
  };
  const server = new AdminServer(source, runtime.log);
  server.onLocalCheck = given.floatingAddresses.noteCheck.bind(given.floatingAddresses);
  live.follow(['http'], ({ http: { adminToken, token } }) => {
    server.access = { adminToken, isManaged: config.managed, token };
  });
  return { readiness, reports, server };
}
