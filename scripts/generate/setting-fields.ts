import type { Field, ObjectMember } from '../../src/schema/base/schema.ts';
import { proxySchema } from '../../src/schema/config/proxy-config-schema.ts';
import { sipClusterSchema } from '../../src/schema/resources/sip-cluster-schema.ts';
import { markdownTable } from './markdown.ts';

/** Fields by their path, such as `listeners[].port`, in the order of their schema. */
export type FieldsByPath = ReadonlyMap<string, Field>;

/** The settings of a config file. */
export const FILE_FIELDS: FieldsByPath = fieldsByPath(proxySchema.members);

/** The fields of the spec of a SipCluster. */
export const SPEC_FIELDS: FieldsByPath = fieldsByPath(sipClusterSchema.members);

/** The name in the spec of each setting that has another name in a config file. */
export const NAMES_IN_SPEC: Readonly<Record<string, string>> = {
  'drain.deletionWait': 'deletionWait',
  'drain.relayWait': 'relayWait',
};

/** Returns these members of an object, and all fields inside them. */
export function fieldsByPath(members: readonly ObjectMember[] = [], prefix = ''): FieldsByPath {
  return new Map(
    members.flatMap(({ key, field }): [string, Field][] => {
      const { json, members: inner } = field.schema;
      const path = `${prefix}${key}${json.type === 'array' && inner ? '[]' : ''}`;
      return [[path, field], ...fieldsByPath(inner, `${path}.`)];
    }),
  );
}

/** Returns the name of the top-level field that a path begins with. */
export function sectionOf(path: string): string {
  return path.replace(/\W.*/, '');
}

/** Returns the cell of a field in the column "default". */
export function defaultText(field: Field): string {
  if (field.default !== undefined) return `\`${JSON.stringify(field.default)}\``;
  return field.optional === true ? '–' : 'required';
}

/** Returns how many entries a list or map may have, as in "at most 64 entries". Undefined if the field has no such limit. */
export function entriesText({ schema: { json } }: Field): string | undefined {
  const [most] = [json, ...(json.oneOf ?? [])].flatMap((form) => form.maxItems ?? form.maxProperties ?? []);
  return most === undefined ? undefined : `at most ${most.toLocaleString('en-US')} entries`;
}

/** Returns one table of the top-level fields that have no fields inside, and a section for each of the others. */
export function fieldTables(
  header: readonly string[],
  rows: ReadonlyMap<string, readonly string[]>,
  headingOf: (section: string) => string,
): string[] {
  const groups = [...Map.groupBy(rows, ([path]) => sectionOf(path))];
  const isSimple = ([section, group]: (typeof groups)[number]): boolean =>
    group.every(([path]) => path === section);
  const tableOf = (group: [string, readonly string[]][]): string =>
    markdownTable(
      header,
      group.map(([, cells]) => cells),
    );
  return [
    tableOf(groups.filter(isSimple).flatMap(([, group]) => group)),
    ...groups
      .filter((each) => !isSimple(each))
      .map(([section, group]) => `${headingOf(section)}\n\n${tableOf(group)}`),
  ];
}
