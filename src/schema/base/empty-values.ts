import { isPlainObject } from '../../common/plain-object.ts';
import type { DocumentPosition } from './document-position.ts';
import { isRequired, type ObjectMember } from './schema.ts';

/**
 * Reports the settings of a user's document that have no value. YAML gives null for a list whose entries are all
 * commented out, and to take that for a missing setting would remove a guard. An empty setting that is required has its
 * problem already.
 */
export function checkEmptyValues(
  given: unknown,
  members: readonly ObjectMember[] | undefined,
  at: DocumentPosition,
): void {
  if (members === undefined) return;
  if (Array.isArray(given))
    for (const [entry, position] of at.each<unknown>(given)) checkEmptyValues(entry, members, position);
  if (!isPlainObject(given)) return;
  for (const { field, key } of members) {
    const value = given[key];
    if (value === null && !isRequired(field))
      at.key(key).problem('CONFIG_REQUIRED', `is empty: ${adviceFor(field)}`);
    else if (typeof value === 'object') checkEmptyValues(value, field.schema.members, at.key(key));
  }
}

function adviceFor({ schema: { json } }: ObjectMember['field']): string {
  if (json.properties === undefined) return 'give it a value or remove it';
  return `add its settings${json.required === undefined ? ', write {} for its defaults,' : ''} or remove it`;
}
