import type { MeshNode } from '../../mesh/node/mesh-node.ts';
import type { CheckedStore } from '../../mesh/node/voter-check.ts';
import type { NumbersLayer } from '../numbers/layer.ts';
import { hasOperator } from '../steering/has-operator.ts';
import type { SteeringLayer } from '../steering/layer.ts';
import type { PodNetwork } from '../transport/pod-network.ts';
import { AdminServer, type AdminSource } from './admin-server.ts';
import { reportBindings } from './binding-reports.ts';
import { reportCandidates } from './call-reports.ts';
import { answerDrain } from './drain-requests.ts';
import { reportEndedCalls } from './ended-call-reports.ts';
import { PodReports } from './pod-reports.ts';
import { Readiness } from './readiness.ts';

/** Health, metrics and reports over HTTP. */
export interface AdminLayer {
  readonly readiness: Readiness;
  readonly reports: PodReports;
  readonly server: AdminServer;
}

/** What the process has beside its pod. */
interface ReportedProcess {
  readonly network: PodNetwork;
  readonly node: MeshNode;
  readonly numbers: NumbersLayer;
  readonly voterFile: CheckedStore;
}

export function newAdminLayer(
  below: SteeringLayer,
  { network, node, numbers: { tables }, voterFile }: ReportedProcess,
): AdminLayer {
  const { config, desk, limitReports, live, recentCdrs, registrations, runtime, traces } = below;
  const parts = { ...below, ...network, node, tables, voterFile };
  const readiness = new Readiness(config.role, parts);
  const reports = new PodReports(runtime, { ...parts, readiness });
  const source: AdminSource = {
    unreadyReason: () => reports.unreadyReason(),
    details: () => reports.details(),
    dialogs: (filter) => reports.dialogs(filter),
    candidates: (filter) => reportCandidates(below, filter, runtime.wallMs()),
    hangUps: hasOperator(config) ? undefined : below.hangUps,
    endedCalls: (query) => reportEndedCalls(config.pod, recentCdrs, query),
    bindings: (query) => reportBindings(config.pod, registrations.all, query, runtime.wallMs()),
    traces,
    desk,
    drain: (query, client) => answerDrain(below, query, client),
    metrics: () => runtime.metrics.text(),
    limitReached: limitReports.add.bind(limitReports),
  };
  const server = new AdminServer(source, runtime.log);
  live.follow(['http'], ({ http }) => {
    server.token = http.token;
    server.adminToken = http.adminToken;
  });
  return { readiness, reports, server };
}
