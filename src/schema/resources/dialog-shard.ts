import { DEPRECATED_SHARD_FIELDS } from '../../migrations/deprecated-fields.ts';
import { upgraded } from '../../migrations/field-upgrade.ts';
import { freeze } from '../base/freeze.ts';
import { DocumentPosition } from '../base/document-position.ts';
import { checkEmptyValues } from '../base/empty-values.ts';
import type { KubeObject } from './object-type.ts';
import type { Parsed, Problem } from '../base/problem.ts';
import { checkUnique } from '../routing/checks.ts';
import { list, MAX_ENTRIES, object } from '../base/schema.ts';
import type { ValueOf } from '../base/schema.ts';
import { labelValue, name } from '../base/schema-value.ts';
import type { DialogShardStatus } from '../status/shard-status-schema.ts';

export type { DialogShardStatus, MoveRecord, PendingMove, ShardVote } from '../status/shard-status-schema.ts';
export type { MoveCause } from '../status/move-causes.ts';

/** The schema of `spec` of a DialogShard. */
export const dialogShardSchema = object({
  clusterRef: {
    schema: name,
    doc: 'Name of the SipCluster in the same namespace that the shard belongs to. It cannot be changed.',
  },
  group: {
    schema: labelValue,
    doc: 'Group of the shard. Only routes with this shardGroup put calls on it. Shards without a group get all other calls.',
    default: '',
  },
  preferredPods: {
    schema: list(name, { maxItems: MAX_ENTRIES }),
    doc: 'Names of the pods that should own the shard whenever possible, best first; any pod if empty.',
    default: [],
  },
});

/** `spec` of a DialogShard. */
export type DialogShardSpec = ValueOf<typeof dialogShardSchema>;

/** A DialogShard, whose spec may be invalid. */
export interface DialogShard extends KubeObject {
  kind: 'DialogShard';
  spec: unknown;
  status?: DialogShardStatus;
}

/** The longest name of a shard. Calls carry that name, so it is limited to the length of a label. */
export const MAX_SHARD_NAME_LENGTH = 63;

/** Problems with the name of a DialogShard. */
export function checkDialogShardName(name: string): Problem[] {
  if (name.length <= MAX_SHARD_NAME_LENGTH) return [];
  const message = `must have at most ${MAX_SHARD_NAME_LENGTH} characters`;
  return [{ path: 'metadata.name', code: 'CONFIG_VALUE', message }];
}

/** Reads `spec` of a DialogShard: all its problems, each with a path such as `spec.group`, or the spec. */
export function parseDialogShardSpec(spec: unknown): Parsed<DialogShardSpec> {
  const at = new DocumentPosition('spec');
  const draft = dialogShardSchema.read(upgraded({ spec }, DEPRECATED_SHARD_FIELDS).spec, at);
  checkEmptyValues(spec, dialogShardSchema.members, at);
  checkUnique(draft?.preferredPods ?? [], at.key('preferredPods'));
  return at.result(freeze(draft));
}

/** Problems of a change between two valid specs: in another cluster, the calls of the shard would have no owner. */
export function checkDialogShardChange(old: DialogShardSpec, changed: DialogShardSpec): Problem[] {
  if (old.clusterRef === changed.clusterRef) return [];
  const message = `cannot be changed from ${old.clusterRef}: create another DialogShard`;
  return [{ path: 'spec.clusterRef', code: 'CONFIG_CONFLICT', message }];
}
