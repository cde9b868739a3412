import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';

/**
 * The public names of a release: for each part, lines of words by what they belong to. They are read from the files that the release
 * generates from its code.
 */
export type Surface = Record<string, Record<string, string>>;

interface Schema {
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | boolean;
  items?: Schema;
  enum?: string[];
  required?: string[];
  minimum?: number;
  maximum?: number;
  maxItems?: number;
  maxLength?: number;
}

interface Definition {
  spec: { names: { shortNames: string[] }; versions: { schema: { openAPIV3Schema: Schema } }[] };
}

/** The surface of the checkout in a folder. */
export function surfaceOf(root: string): Surface {
  const read = (file: string): string => readFileSync(join(root, file), 'utf8');
  const schema = (file: string): Record<string, string> => fieldsOf(JSON.parse(read(file)) as Schema);
  const resource = (plural: string): Record<string, string> => {
    const { spec } = parse(read(`crds/${plural}.sip.rehome.dev.yaml`), { maxAliasCount: -1 }) as Definition;
    const root = spec.versions[0]?.schema.openAPIV3Schema ?? {};
    return { 'short names': spec.names.shortNames.join(' '), ...fieldsOf(root) };
  };
  const firstCells = (page: string): string => matches(page, /^\| `([^`]+)`/gm).join(' ');
  // The chart passes `spec` on to the SipCluster, and its schema is made from that of the resource.
  const values = Object.entries(schema('helm/rehome-cluster/values.schema.json'));
  return {
    settings: schema('docs/reference/proxy-config.schema.json'),
    SipCluster: resource('sipclusters'),
    DialogShard: resource('dialogshards'),
    'values of rehome-cluster': Object.fromEntries(values.filter(([path]) => !path.startsWith('.spec.'))),
    'values of rehome-operator': schema('helm/rehome-operator/values.schema.json'),
    'request to a hook': schema('docs/reference/hook-request.schema.json'),
    'answer of a hook': schema('docs/reference/hook-answer.schema.json'),
    metrics: metricsIn(read('docs/reference/metrics.md')),
    other: {
      'control API': firstCells(read('docs/internals/control.md')).replaceAll(' /', '/'),
      'fields and causes of CDRs': firstCells(read('docs/configure/cdrs.md')),
      'annotations and labels': matches(
        read('docs/reference/crds.md'),
        /^\| `(sip\.rehome\.dev\/[^`]+)`/gm,
      ).join(' '),
      'exports of rehome/sip': [...new Set(exportsOf(sipEntryOf(root)))].join(' '),
    },
  };
}

/** The source file of `rehome/sip`. */
export function sipEntryOf(root: string): string {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    exports: { './sip': { default: string } };
  };
  return join(root, exports['./sip'].default.replace(/build\/lib(.*)\.js$/, 'src$1.ts'));
}

/** For each object of a schema, its fields. `NAME=VALUE` is a value of an enum, `NAME<N` and `NAME>N` are bounds, included. */
function fieldsOf({ additionalProperties, items, properties }: Schema, path = ''): Record<string, string> {
  if (items !== undefined) return fieldsOf(items, `${path}[]`);
  if (typeof additionalProperties === 'object') return fieldsOf(additionalProperties, `${path}.*`);
  if (properties === undefined) return {};
  const entries = Object.entries(properties);
  // Values and bounds of a status are the operator's to choose.
  const words = entries.flatMap(([name, field]) =>
    path.startsWith('.status') ? name : wordsOf(name, field),
  );
  const inner = entries.map(([name, field]) => fieldsOf(field, `${path}.${name}`));
  return Object.assign({ [path || '.']: words.join(' ') }, ...inner) as Record<string, string>;
}

function wordsOf(name: string, field: Schema): string[] {
  const { maximum, maxItems, maxLength, minimum } = field;
  return [
    name,
    ...(field.enum ?? []).map((value) => `${name}=${value}`),
    ...(minimum === undefined ? [] : [`${name}>${minimum}`]),
    ...[maximum, maxItems, maxLength].flatMap((most) => (most === undefined ? [] : `${name}<${most}`)),
    ...(field.items === undefined ? [] : wordsOf(`${name}[]`, field.items).slice(1)),
  ];
}

/** The type and the labels of each metric. */
function metricsIn(page: string): Record<string, string> {
  const [proxy = '', operator = ''] = page.split('## The operator');
  const rows = (program: string, table: string): [string, string][] =>
    [...table.matchAll(/^\| `(\w+)` \| (\w+) \|([^|]*)\|/gm)].map(([, name = '', type = '', labels = '']) => [
      `${program} ${name}`,
      [type, ...matches(labels, /`(\w+)`/g)].join(' '),
    ]);
  return Object.fromEntries([...rows('proxy', proxy), ...rows('operator', operator)]);
}

/** The names of the values and types that an entry point exports. */
function exportsOf(file: string): string[] {
  const source = readFileSync(file, 'utf8');
  const lists = matches(source, /^export (?:type )?\{([^}]*)\}/gm);
  return [
    ...lists.flatMap((list) => matches(list, /(\w+)\s*(?:,|$)/g)),
    ...matches(source, /^export \* from '(.*)'/gm).flatMap((other) => exportsOf(join(dirname(file), other))),
  ];
}

function matches(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([, found = '']) => found);
}
