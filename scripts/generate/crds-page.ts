import {
  dialogShardDefinition,
  sipClusterDefinition,
  type CustomResourceDefinition,
} from '../../src/schema/resources/crd.ts';
import { boundsText, type StructuralSchema } from '../../src/schema/resources/structural-schema.ts';
import { markdownTable } from './markdown.ts';
import { isFirstOfKind, withRewriteOnce } from './rewrite-rows.ts';
import { typeText } from './type-text.ts';

const INTRO = `# Resources

The fields of all kinds in the API group \`sip.rehome.dev/v1alpha1\`. The [examples](../../examples) have complete objects.

If a spec is invalid, the condition \`Accepted\` of the SipCluster, or the Event \`ShardRejected\` of the DialogShard, lists all problems. [Errors](errors.md) explains their codes.
[Reasons](reasons.md) explains conditions, Events and annotations.

- Durations, SIP addresses and words such as \`UDP\` have the same [spellings](settings.md#spellings) as in a config file. The operator, not the API server, checks the
  range of a duration with a unit, and reports an empty section such as \`probe:\`.
- For kubectl and Helm, write lists as lists, numbers and \`true\` without quotes, and text that looks like a number, such as \`'+49'\`, in quotes. \`rehome plan\` and
  \`rehome local\` accept the other forms, too.
- In the column "default", \`–\` marks an optional field without a default.
- Running pods take a change within seconds, unless the field, or one that contains it, says that it **replaces the pods**. See [changing a cluster](../operate/operations.md#changing-a-cluster).
- Only the operator writes \`status\`.
`;

/** Returns the reference of both kinds, generated from their CustomResourceDefinitions. */
export function crdsPage(): string {
  return [INTRO, ...[sipClusterDefinition, dialogShardDefinition].map(kindSection)].join('\n');
}

function kindSection({ spec }: CustomResourceDefinition): string {
  const { names, versions } = spec;
  const schema = versions[0]?.schema.openAPIV3Schema;
  const { spec: fields, status } = schema?.properties ?? {};
  if (schema === undefined || fields === undefined || status === undefined)
    throw new Error(`${names.kind} has no spec or no status`);
  const short = names.shortNames.map((name) => `\`${name}\``).join(', ');
  return [
    `## ${names.kind}\n\nShort name: ${short}.\n\n### ${names.kind}: spec\n`,
    ...specSections(withRewriteOnce(rowsUnder(fields, 'spec'))),
    `### ${names.kind}: status\n`,
    markdownTable(['field', 'type', 'meaning'], rowsUnder(status, 'status').map(withoutDefault)),
    `### ${names.kind}: rules\n`,
    markdownTable(
      ['field', 'message of the API server if it is violated'],
      rulesUnder(schema).filter(isFirstOfKind),
    ),
  ].join('\n');
}

/** Returns one table of the simple fields, and a section for each field that has fields of its own. */
function specSections(rows: readonly (readonly string[])[]): string[] {
  const head = ['field', 'type', 'default', 'meaning'];
  const groups = [...Map.groupBy(rows, ([path = '']) => /spec\.\w+/.exec(path)?.[0] ?? '')];
  const simple = groups.flatMap(([, group]) => (group.length === 1 ? group : []));
  const sections = groups.flatMap(([key, group]) =>
    group.length > 1 ? `#### ${key}\n\n${markdownTable(head, group)}` : [],
  );
  return [markdownTable(head, simple), ...sections];
}

function withoutDefault([field = '', type = '', , doc = '']: readonly string[]): string[] {
  return [field, type, doc];
}

function rowsUnder(schema: StructuralSchema, path: string): string[][] {
  const { properties = {}, required = [] } = schema;
  return Object.entries(properties).flatMap(([key, field]) => {
    const inner = field.items?.properties === undefined ? field : field.items;
    const at = `${path}.${key}${inner === field ? '' : '[]'}`;
    const row = [
      `\`${at}\``,
      typeText(field),
      defaultText(field, required.includes(key)),
      // The table has separate columns for bounds and defaults.
      (field.description ?? '').replace(boundsText(field), '').replace('replaces the pods', '**$&**'),
    ];
    return [row, ...rowsUnder(inner, at)];
  });
}

/** Returns all CEL rules in a schema. */
function rulesUnder(schema: StructuralSchema, path = ''): string[][] {
  const here = (schema['x-kubernetes-validations'] ?? []).map(({ message, fieldPath = '' }) => [
    `\`${path === '' ? fieldPath.slice(1) : `${path}${fieldPath}`}\``,
    message,
  ]);
  const entries = schema.items === undefined ? [] : rulesUnder(schema.items, `${path}[]`);
  const fields = Object.entries(schema.properties ?? {}).flatMap(([key, field]) =>
    rulesUnder(field, path === '' ? key : `${path}.${key}`),
  );
  return [...here, ...entries, ...fields];
}

function defaultText(field: StructuralSchema, required: boolean): string {
  if (field.default !== undefined) return `\`${JSON.stringify(field.default)}\``;
  return required ? 'required' : '–';
}
