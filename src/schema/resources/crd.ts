// Builds the CustomResourceDefinitions of SipCluster and DialogShard from their schemas and CEL rules.

import { DEPRECATED_CLUSTER_FIELDS, DEPRECATED_SHARD_FIELDS } from '../../migrations/deprecated-fields.ts';
import { withDeprecated, type DeprecatedField } from '../../migrations/field-upgrade.ts';
import { API_GROUP } from './api-group.ts';
import { replacementNote } from '../status/replacement-note.ts';
import { dialogShardSchema } from './dialog-shard.ts';
import type { ValidationRule } from '../base/json-schema.ts';
import type { KubeObject } from './object-type.ts';
import {
  DIALOG_SHARD_OBJECT_RULES,
  DIALOG_SHARD_RULES,
  DIALOG_SHARD_STATUS_RULES,
  SIP_CLUSTER_OBJECT_RULES,
  SIP_CLUSTER_RULES,
  type FieldRule,
} from './resource-rules.ts';
import type { ObjectMember, Schema } from '../base/schema.ts';
import { sipClusterSchema } from './sip-cluster-schema.ts';
import { sipClusterStatusSchema } from '../status/cluster-status-schema.ts';
import { dialogShardStatusSchema } from '../status/shard-status-schema.ts';
import {
  caseless,
  explained,
  structural,
  withoutDefaults,
  type StructuralSchema,
} from './structural-schema.ts';

/** A column of `kubectl get`; with a priority above 0 it is shown only with `-o wide`. */
export interface PrinterColumn {
  name: string;
  type: 'string' | 'integer' | 'date';
  jsonPath: string;
  priority?: number;
}

/** The part of apiextensions.k8s.io/v1 that is used. */
export interface CustomResourceDefinition extends KubeObject {
  kind: 'CustomResourceDefinition';
  spec: {
    group: string;
    scope: 'Namespaced';
    names: {
      kind: string;
      listKind: string;
      plural: string;
      singular: string;
      shortNames: string[];
      categories: string[];
    };
    versions: {
      name: string;
      served: boolean;
      storage: boolean;
      schema: { openAPIV3Schema: StructuralSchema };
      subresources: { status: object; scale?: object };
      additionalPrinterColumns: PrinterColumn[];
    }[];
  };
}

const AGE: PrinterColumn = { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' };

/** The CustomResourceDefinition of SipCluster. */
export const sipClusterDefinition: CustomResourceDefinition = definition({
  kind: 'SipCluster',
  shortName: 'sipc',
  deprecated: DEPRECATED_CLUSTER_FIELDS,
  schema: resource(
    {
      whole:
        'A cluster of SIP proxy pods that keeps calls alive when a pod or its node is lost: each call is replicated to other pods, one of which takes it over and sends its own address to both endpoints. The operator creates the pods, a Service for new calls, and the DialogShards.',
      spec: 'Desired state of the cluster; only listeners are required. An invalid spec changes nothing: the condition Accepted lists its problems, and the pods keep the last valid spec.',
    },
    specOf(sipClusterSchema, SIP_CLUSTER_RULES),
    // Deployment tools take a resource without an observed generation as finished.
    { ...statusOf(sipClusterStatusSchema), default: { observedGeneration: 0 } },
    SIP_CLUSTER_OBJECT_RULES,
  ),
  scale: {
    specReplicasPath: '.spec.replicas',
    statusReplicasPath: '.status.replicas',
    labelSelectorPath: '.status.selector',
  },
  columns: [
    { name: 'Ready', type: 'integer', jsonPath: '.status.readyReplicas' },
    { name: 'Pods', type: 'integer', jsonPath: '.spec.replicas' },
    { name: 'Dialogs', type: 'integer', jsonPath: '.status.dialogs' },
    { name: 'Phase', type: 'string', jsonPath: '.status.phase' },
    ...['Protected', 'Healthy'].map(conditionColumn),
    { name: 'Version', type: 'string', jsonPath: '.status.version' },
    ...['Accepted', 'Applied', 'UpToDate'].map((type) => ({ ...conditionColumn(type), priority: 1 })),
    { name: 'Shards', type: 'integer', jsonPath: '.status.shards', priority: 1 },
    { name: 'Reason', type: 'string', jsonPath: '.status.message' },
    AGE,
  ],
});

/** The CustomResourceDefinition of DialogShard. */
export const dialogShardDefinition: CustomResourceDefinition = definition({
  kind: 'DialogShard',
  shortName: 'dsh',
  deprecated: DEPRECATED_SHARD_FIELDS,
  schema: resource(
    {
      whole:
        'A shard of a SipCluster: a group of calls that one pod owns, that other pods have replicas of, and that moves between pods as a whole. The operator creates as many shards as spec.shards of the SipCluster says. Create additional ones, with a group, for calls that should stay on certain pods or move separately.',
      spec: 'Cluster, calls and preferred pods of the shard.',
    },
    specOf(dialogShardSchema, DIALOG_SHARD_RULES),
    statusOf(dialogShardStatusSchema, DIALOG_SHARD_STATUS_RULES),
    DIALOG_SHARD_OBJECT_RULES,
  ),
  columns: [
    { name: 'Owner', type: 'string', jsonPath: '.status.owner' },
    { name: 'Epoch', type: 'integer', jsonPath: '.status.epoch' },
    { name: 'Standbys', type: 'string', jsonPath: '.status.standbys' },
    { name: 'Dialogs', type: 'integer', jsonPath: '.status.dialogs' },
    { name: 'Last Move', type: 'string', jsonPath: '.status.lastMove.cause' },
    AGE,
    { name: 'Phase', type: 'string', jsonPath: '.status.phase', priority: 1 },
    { name: 'Cluster', type: 'string', jsonPath: '.spec.clusterRef', priority: 1 },
    { name: 'Group', type: 'string', jsonPath: '.spec.group', priority: 1 },
    { name: 'In Sync', type: 'string', jsonPath: '.status.standbysInSync', priority: 1 },
  ],
});

function conditionColumn(type: string): PrinterColumn {
  return { name: type, type: 'string', jsonPath: `.status.conditions[?(@.type=="${type}")].status` };
}

interface Described {
  kind: string;
  shortName: string;
  deprecated: readonly DeprecatedField[];
  schema: StructuralSchema;
  scale?: object;
  columns: PrinterColumn[];
}

function definition({
  kind,
  shortName,
  deprecated,
  schema,
  scale,
  columns,
}: Described): CustomResourceDefinition {
  const singular = kind.toLowerCase();
  const plural = `${singular}s`;
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${API_GROUP}` },
    spec: {
      group: API_GROUP,
      scope: 'Namespaced',
      names: {
        kind,
        listKind: `${kind}List`,
        plural,
        singular,
        shortNames: [shortName],
        categories: ['rehome'],
      },
      versions: [
        {
          name: 'v1alpha1',
          served: true,
          storage: true,
          schema: { openAPIV3Schema: withDeprecated(schema, deprecated) },
          subresources: { status: {}, ...(scale !== undefined && { scale }) },
          additionalPrinterColumns: columns,
        },
      ],
    },
  };
}

function resource(
  docs: { whole: string; spec: string },
  spec: StructuralSchema,
  status: StructuralSchema,
  rules: readonly ValidationRule[] = [],
): StructuralSchema {
  return {
    type: 'object',
    description: docs.whole,
    required: ['spec'],
    properties: {
      apiVersion: { type: 'string', description: 'Version of the schema of this object.' },
      kind: { type: 'string', description: 'Kind of this object.' },
      // `metadata.name` is declared so that the CEL rules can read it.
      metadata: { type: 'object', properties: { name: { type: 'string' } } },
      spec: { ...spec, description: docs.spec },
      status: { ...status, description: 'Observed state, written by the operator.' },
    },
    ...(rules.length > 0 && { 'x-kubernetes-validations': [...rules] }),
  };
}

function specOf({ json, members }: Schema<unknown>, rules: readonly FieldRule[]): StructuralSchema {
  return explained(withRules(caseless(withReplacementNotes(structural(json), members)), rules));
}

function withReplacementNotes(
  schema: StructuralSchema,
  members: readonly ObjectMember[] = [],
): StructuralSchema {
  for (const { key, field } of members) {
    const property = (schema.items ?? schema).properties?.[key];
    if (property === undefined) continue;
    property.description = `${property.description ?? ''}${replacementNote(field)}`;
    withReplacementNotes(property, field.schema.members);
  }
  return schema;
}

function statusOf({ json }: Schema<unknown>, rules: readonly FieldRule[] = []): StructuralSchema {
  return withRules(withoutDefaults(structural(json)), rules);
}

function withRules(schema: StructuralSchema, rules: readonly FieldRule[]): StructuralSchema {
  for (const { path, ...rule } of rules) {
    const field = fieldAt(schema, path);
    const ruled = field.items ?? field;
    ruled['x-kubernetes-validations'] = [...(ruled['x-kubernetes-validations'] ?? []), rule];
  }
  return schema;
}

function fieldAt(schema: StructuralSchema, path: readonly string[]): StructuralSchema {
  let field = schema;
  for (const key of path) {
    const inner = (field.items ?? field).properties?.[key];
    if (inner === undefined) throw new Error(`there is no field ${path.join('.')}`);
    field = inner;
  }
  return field;
}
