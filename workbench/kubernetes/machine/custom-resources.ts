import {
  dialogShardDefinition,
  sipClusterDefinition,
  type CustomResourceDefinition,
} from '../../../src/schema/resources/crd.ts';
import { checkDialogShardChange, parseDialogShardSpec } from '../../../src/schema/resources/dialog-shard.ts';
import type { StructuralSchema } from '../../../src/schema/resources/structural-schema.ts';
import type { ResourceKind } from '../../../src/kube/api.ts';
import { DIALOG_SHARDS, SIP_CLUSTERS } from '../../../src/kube/kinds.ts';
import type { JsonObject } from '../api/json.ts';
import type { MemoryOptions } from '../api/memory-api.ts';
import type { Validate } from '../api/object-checks.ts';
import { schemaProblems, withDefaults } from '../api/schema-check.ts';

const DEFINITIONS: ReadonlyMap<string, CustomResourceDefinition> = new Map([
  [SIP_CLUSTERS.plural, sipClusterDefinition],
  [DIALOG_SHARDS.plural, dialogShardDefinition],
]);

/**
 * Defaults and checks of Rehome's custom resources by the schemas of their CRDs. The only CEL rules that are kept forbid a
 * DialogShard to change its identity; the operator reports all other problems.
 */
export const CUSTOM_RESOURCES: Pick<MemoryOptions, 'validate' | 'complete'> = {
  complete: (kind, object) => {
    const schema = specSchema(kind);
    return schema === undefined ? object : { ...object, spec: withDefaults(schema, object['spec']) };
  },
  validate: (kind, object, old) => {
    const schema = specSchema(kind);
    if (schema === undefined) return [];
    const problems = schemaProblems(schema, object['spec'], 'spec');
    return problems.length > 0 ? problems : changeProblems(kind, object, old);
  },
};

function specSchema({ plural }: ResourceKind): StructuralSchema | undefined {
  return DEFINITIONS.get(plural)?.spec.versions[0]?.schema.openAPIV3Schema.properties?.['spec'];
}

const changeProblems: Validate = (kind, object, old) => {
  if (kind.plural !== DIALOG_SHARDS.plural || old === undefined) return [];
  const [before, after] = [old, object].map(({ spec }: JsonObject) => parseDialogShardSpec(spec));
  if (before?.ok !== true || after?.ok !== true) return [];
  return checkDialogShardChange(before.value, after.value).map(({ path, message }) => `${path}: ${message}`);
};
