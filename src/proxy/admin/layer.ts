import type { MeshNode } from '../../mesh/node/mesh-node.ts';
import type { CheckedStore } from '../../mesh/node/voter-check.ts';
import type { NumbersLayer } from '../numbers/layer.ts';
import type { SteeringLayer } from '../steering/layer.ts';
import type { PodNetwork } from '../transport/pod-network.ts';
import { AdminServer } from './admin-server.ts';
import { DrainRequests } from './drain-requests.ts';
import { Readiness, PodReports } from './pod-reports.ts';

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
  const { config, drainWaits, live, runtime } = below;
  const parts = { ...below, ...network, node, tables, voterFile };
  const readiness = new Readiness(config.role, parts);
  const drains = new DrainRequests({ ...below, waits: drainWaits });
  const reports = new PodReports(runtime, { ...parts, drains, readiness });
  const server = new AdminServer(reports, runtime.log);
  live.follow(['http'], ({ http }) => {
    server.token = http.token;
  });
  return { readiness, reports, server };
}
