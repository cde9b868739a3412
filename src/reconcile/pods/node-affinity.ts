import type { ObjectMeta } from '../../schema/resources/object-type.ts';
import { isPlainObject } from '../../common/plain-object.ts';

const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';

type Fields = Readonly<Record<string, unknown>>;

/** The nodes that the operator chooses for one pod. */
export interface NodeChoice {
  /** Nodes that the pod must not run on. */
  avoided?: readonly string[];
  /** The node that it must run on. */
  required?: string | undefined;
}

/**
 * Adds a choice of nodes to a core/v1 Affinity. A SipCluster may contain any object here: the API server rejects the
 * pod if it is invalid, but the plan must not fail.
 */
export function withNodeChoice(affinity: Fields, { avoided = [], required }: NodeChoice): Fields {
  // Kubernetes accepts a single value for each requirement on a field.
  const byName = (operator: string, name: string): Fields => ({
    key: 'metadata.name',
    operator,
    values: [name],
  });
  const chosen =
    required === undefined ? avoided.map((name) => byName('NotIn', name)) : [byName('In', required)];
  if (chosen.length === 0) return affinity;
  const nodeAffinity = fieldsOf(affinity['nodeAffinity']);
  const { nodeSelectorTerms: given } = fieldsOf(nodeAffinity[REQUIRED]);
  // One of the terms must match, so each of them needs the requirements.
  const nodeSelectorTerms = (Array.isArray(given) ? given : [{}]).map(fieldsOf).map((term) => {
    const { matchFields } = term;
    return { ...term, matchFields: [...listOf(matchFields), ...chosen] };
  });
  return { ...affinity, nodeAffinity: { ...nodeAffinity, [REQUIRED]: { nodeSelectorTerms } } };
}

/** Whether a node meets what a core/v1 Affinity requires of its labels and its name. */
export function allowsNode(affinity: Fields, { name, labels = {} }: ObjectMeta): boolean {
  const { nodeSelectorTerms: terms } = fieldsOf(fieldsOf(affinity['nodeAffinity'])[REQUIRED]);
  if (!Array.isArray(terms)) return true;
  return terms
    .map(fieldsOf)
    .some(
      ({ matchExpressions, matchFields }) =>
        listOf(matchExpressions).every((each) => isMet(fieldsOf(each), labels)) &&
        listOf(matchFields).every((each) => isMet(fieldsOf(each), { 'metadata.name': name })),
    );
}

/** Whether these labels or fields of a node meet a core/v1 NodeSelectorRequirement. */
function isMet({ key, operator, values }: Fields, actual: Readonly<Record<string, string>>): boolean {
  const value = actual[String(key)];
  const listed = listOf(values);
  switch (operator) {
    case 'In':
      return listed.includes(value);
    case 'NotIn':
      return !listed.includes(value);
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'Gt':
      return Number(value) > Number(listed[0]);
    case 'Lt':
      return Number(value) < Number(listed[0]);
    default:
      return false;
  }
}

function listOf(given: unknown): readonly unknown[] {
  return Array.isArray(given) ? given : [];
}

function fieldsOf(given: unknown): Fields {
  return isPlainObject(given) ? given : {};
}
