import type { Field } from '../../src/schema/base/schema.ts';
import { ANNOTATIONS, LABELS } from '../../src/schema/resources/annotations.ts';
import {
  dialogShardDefinition,
  sipClusterDefinition,
  type CustomResourceDefinition,
} from '../../src/schema/resources/crd.ts';
import { dialogShardSchema } from '../../src/schema/resources/dialog-shard.ts';
import type { StructuralSchema } from '../../src/schema/resources/structural-schema.ts';
import { replacementNote } from '../../src/schema/status/replacement-note.ts';
import { withAdvice } from './leave-alone.ts';
import { markdownTable } from './markdown.ts';
import { isFirstOfKind } from './rewrite-rows.ts';
import {
  defaultText,
  entriesText,
  fieldsByPath,
  fieldTables,
  FILE_FIELDS,
  NAMES_IN_SPEC,
  SPEC_FIELDS,
  type FieldsByPath,
} from './setting-fields.ts';
import { typeText } from './type-text.ts';

const INTRO = `# Fields that only Kubernetes has

The kinds in the API group \`sip.rehome.dev/v1alpha1\` are [SipCluster](#sipcluster) and [DialogShard](#dialogshard). This page also lists the [annotations](#annotations) and [labels](#labels) of the operator.
The [examples](../../examples) have complete objects.

Most fields of a SipCluster, such as those of listeners, routes and targets, are the same as in a config file. [Settings](settings.md) has those fields, and explains the
[columns and marks of the tables](settings.md#how-to-read-the-tables) and the [spellings of values](settings.md#spellings). To apply a change, see [changing a cluster](../operate/kubernetes.md#changing-a-cluster).

If a spec is invalid, the condition \`Accepted\` of the SipCluster, or the Event \`ShardRejected\` of the DialogShard, lists all problems. [Errors](errors.md) explains their codes.
Only the operator writes \`status\`. [Problems and alerts](problems.md) explains conditions and Events.
`;

type Keys = Readonly<Record<string, Record<'key' | 'on' | 'by' | 'value' | 'meaning', string>>>;

/** A message of the API server, and the field that it is about. */
interface Rule {
  path: string;
  message: string;
}

/** Returns the reference of both kinds, without the fields that docs/reference/settings.md has. */
export function crdsPage(): string {
  const renamed = Object.values(NAMES_IN_SPEC);
  const own = [...SPEC_FIELDS].filter(
    ([path]) => !FILE_FIELDS.has(path) && !renamed.includes(path) && !isAsInService(path),
  );
  return [
    INTRO,
    kindSection(sipClusterDefinition, new Map(own)),
    kindSection(dialogShardDefinition, fieldsByPath(dialogShardSchema.members)),
    keySection('Annotations', 'annotation', ANNOTATIONS),
    keySection('Labels', 'label', LABELS),
  ].join('\n');
}

function isAsInService(path: string): boolean {
  return path.startsWith('services[].') && SPEC_FIELDS.has(path.replace('services[]', 'service'));
}

function kindSection({ spec }: CustomResourceDefinition, fields: FieldsByPath): string {
  const { names, versions } = spec;
  const schema = versions[0]?.schema.openAPIV3Schema;
  const status = schema?.properties?.['status'];
  if (schema === undefined || status === undefined) throw new Error(`${names.kind} has no status`);
  const short = names.shortNames.map((name) => `\`${name}\``).join(', ');
  const rows = new Map([...fields].map(([path, field]) => [path, specRow(path, field)]));
  return [
    `## ${names.kind}\n\nShort name: ${short}.\n\n### ${names.kind}: spec\n`,
    ...fieldTables(['field', 'type', 'default', 'meaning'], rows, specHeading),
    `### ${names.kind}: status\n`,
    markdownTable(['field', 'type', 'meaning'], statusRows(status, 'status')),
    `### ${names.kind}: rules\n\nThe API server checks the type of each field, and these rules.\n`,
    rulesTable(schema),
  ].join('\n');
}

function specHeading(section: string): string {
  const isShared = FILE_FIELDS.has(section) || FILE_FIELDS.has(`${section}[]`);
  const others = `\n\nThe other fields are [those of a config file](settings.md#${section.toLowerCase()}).`;
  // The spec has the settings of `drain` elsewhere.
  return `#### spec.${section}${isShared && section !== 'drain' ? others : ''}`;
}

function specRow(path: string, field: Field): string[] {
  const type = [typeText(field.schema.json), entriesText(field) ?? []].flat().join(', ');
  const reference = path === 'services[]' ? ' Each also has the fields of `service`, except `enabled`.' : '';
  const change = replacementNote(field).replace('replaces the pods', '**$&**');
  return [`\`spec.${path}\``, type, defaultText(field), withAdvice(path, field.doc + reference + change)];
}

/** Leaves out the fields that are only read from stored objects. */
function statusRows({ properties = {} }: StructuralSchema, path: string): string[][] {
  return Object.entries(properties).flatMap(([key, field]) => {
    const { description = '' } = field;
    if (description.startsWith('Deprecated:')) return [];
    const inner = field.items?.properties === undefined ? field : field.items;
    const at = `${path}.${key}${inner === field ? '' : '[]'}`;
    return [[`\`${at}\``, typeText(field), description], ...statusRows(inner, at)];
  });
}

/** Has one row for each message. The words that a field may have are left out, since its type lists them. */
function rulesTable(schema: StructuralSchema): string {
  const rules = rulesUnder(schema).filter(
    ({ message, path }) => isFirstOfKind(path) && !message.startsWith('must be one of '),
  );
  const rows = [...Map.groupBy(rules, ({ message }) => message)].map(([message, same]) => [
    same.map(({ path }) => `\`${path}\``).join(', '),
    message,
  ]);
  return markdownTable(['fields', 'message of the API server if the rule is violated'], rows);
}

/** Returns all CEL rules in a schema. */
function rulesUnder(schema: StructuralSchema, path = ''): Rule[] {
  const here = (schema['x-kubernetes-validations'] ?? []).map(({ message, fieldPath = '' }) => ({
    path: path === '' ? fieldPath.slice(1) : `${path}${fieldPath}`,
    message,
  }));
  const entries = schema.items === undefined ? [] : rulesUnder(schema.items, `${path}[]`);
  const fields = Object.entries(schema.properties ?? {}).flatMap(([key, field]) =>
    rulesUnder(field, path === '' ? key : `${path}.${key}`),
  );
  return [...here, ...entries, ...fields];
}

function keySection(heading: string, what: string, keys: Keys): string {
  const rows = Object.values(keys).map(({ key, on, by, value, meaning }) => {
    return [`\`${key}\``, on, by === 'you' ? 'you' : 'the operator', value, meaning];
  });
  return `## ${heading}\n\n${markdownTable([what, 'on', 'set by', 'value', 'meaning'], rows)}`;
}
