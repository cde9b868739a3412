import type { MeshNode } from '../../../mesh/node/mesh-node.ts';
import type { AdminServices } from '../services.ts';
import type { PodKeys } from '../../base/keys.ts';
import type { Core } from '../../calls/core.ts';
import type { NumbersServices } from '../../routing/numbers/services.ts';
import type { OrderServices } from '../../failover/orders/services.ts';
import type { FailoverServices } from '../../failover/services.ts';
import type { PodNetwork } from '../../transport/pod-network.ts';
import { Control } from './control.ts';
import type { ReportFeed } from './control-reports.ts';
import { DesiredState, StateApplier } from './desired-state.ts';
import { OperatorTables } from './operator-tables.ts';
import type { SavedState } from './saved-state.ts';
import { ServiceFallback } from './service-fallback.ts';

/** What the process has beside its pod. */
export interface ControlledProcess {
  readonly admin: AdminServices;
  readonly feed: ReportFeed;
  readonly keys: PodKeys;
  readonly network: PodNetwork;
  readonly node: MeshNode;
  readonly numbers: NumbersServices;
  readonly saved: SavedState;
}

type Given = Core & OrderServices & FailoverServices;

/** The API through which an operator configures and observes the pod; undefined if the config has none. */
export function buildControl(
  given: Given,
  { admin, feed, keys, network, node, numbers, saved }: ControlledProcess,
): Control | undefined {
  const { config, runtime } = given;
  if (!config.control) return undefined;
  const tables = new OperatorTables(numbers.tables);
  const parts = { ...given, ...network, ...admin, desired: new DesiredState(), keys, node, tables };
  const applier = new StateApplier(parts, runtime.log);
  const control = new Control({ ...parts, applier, feed, saved });
  new ServiceFallback(given, () => control.isWatched);
  return control;
}
