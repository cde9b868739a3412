import type { KubeObject } from '../../../../src/schema/resources/object-type.ts';
import type { ServedKind } from '../served-kinds.ts';
import type { Column } from './columns.ts';
import { customColumns } from './custom-columns.ts';
import { NODE_COLUMNS } from './node-columns.ts';
import {
  BUDGET_COLUMNS,
  CONFIG_MAP_COLUMNS,
  DEPLOYMENT_COLUMNS,
  ENDPOINT_SLICE_COLUMNS,
  EVENT_COLUMNS,
  LEASE_COLUMNS,
  NAMESPACE_COLUMNS,
  PLAIN_COLUMNS,
  SECRET_COLUMNS,
  SERVICE_COLUMNS,
} from './other-columns.ts';
import { POD_COLUMNS } from './pod-columns.ts';

/** Columns of built-in kinds, as kubectl's users know them. */
const COLUMNS: Readonly<Record<string, readonly Column[]>> = {
  ConfigMap: CONFIG_MAP_COLUMNS,
  Deployment: DEPLOYMENT_COLUMNS,
  EndpointSlice: ENDPOINT_SLICE_COLUMNS,
  Event: EVENT_COLUMNS,
  Lease: LEASE_COLUMNS,
  Namespace: NAMESPACE_COLUMNS,
  Node: NODE_COLUMNS,
  Pod: POD_COLUMNS,
  PodDisruptionBudget: BUDGET_COLUMNS,
  Secret: SECRET_COLUMNS,
  Service: SERVICE_COLUMNS,
};

/** Objects as a meta.k8s.io/v1 Table. `rowObject` gives the object of a row. */
export function tableOf(
  { kind, definition }: ServedKind,
  objects: readonly KubeObject[],
  rowObject: (object: KubeObject) => unknown,
  nowMs: number,
): object {
  const columns =
    definition === undefined ? (COLUMNS[kind.kind] ?? PLAIN_COLUMNS) : customColumns(definition);
  return {
    apiVersion: 'meta.k8s.io/v1',
    kind: 'Table',
    columnDefinitions: columns.map(definitionOf),
    rows: objects.map((object) => ({
      cells: columns.map((column) => column.cell(object, nowMs)),
      object: rowObject(object),
    })),
  };
}

function definitionOf({ name, wide = false }: Column): object {
  // kubectl puts the kind before a cell of the format `name` when it prints several kinds.
  return {
    name,
    type: 'string',
    format: name === 'Name' ? 'name' : '',
    description: name,
    priority: wide ? 1 : 0,
  };
}
