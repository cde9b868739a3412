import type { MeshNode } from '../../mesh/node/mesh-node.ts';
import type { AdminLayer } from '../admin/layer.ts';
import type { PodKeys } from '../base/keys.ts';
import type { NumbersLayer } from '../numbers/layer.ts';
import type { SteeringLayer } from '../steering/layer.ts';
import type { PodNetwork } from '../transport/pod-network.ts';
import { Control } from './control.ts';
import type { ReportFeed } from './control-reports.ts';
import { DesiredState, StateApplier } from './desired-state.ts';
import { OperatorTables } from './operator-tables.ts';
import type { SavedState } from './saved-state.ts';

/** What the process has beside its pod. */
export interface ControlledProcess {
  readonly admin: AdminLayer;
  readonly feed: ReportFeed;
  readonly keys: PodKeys;
  readonly network: PodNetwork;
  readonly node: MeshNode;
  readonly numbers: NumbersLayer;
  readonly saved: SavedState;
}

/** The API through which an operator configures and observes the pod; undefined if the config has none. */
export function newControlLayer(
  below: SteeringLayer,
  { admin, feed, keys, network, node, numbers, saved }: ControlledProcess,
): Control | undefined {
  const { config, runtime } = below;
  if (!config.control) return undefined;
  const tables = new OperatorTables(numbers.tables);
  const parts = { ...below, ...network, ...admin, desired: new DesiredState(), keys, node, tables };
  const applier = new StateApplier(parts, runtime.log);
  return new Control({ ...parts, applier, feed, saved });
}
