import type { JsonSchema } from '../../src/schema/base/json-schema.ts';
import { limits } from '../../src/schema/config/limit-settings.ts';
import { proxySchema } from '../../src/schema/config/proxy-config-schema.ts';
import { sipClusterSchema } from '../../src/schema/resources/sip-cluster-schema.ts';
import { FIXED_LIMITS, type FixedLimit } from './fixed-limits.ts';
import { markdownTable } from './markdown.ts';
import { readFile } from '../repository.ts';

const INTRO = `# Limits

This page is generated from the code. [Sizing](../start/install.md#sizing) says how many calls a pod can carry, and
[operations](../operate/operations.md#limits) how to notice that a limit was reached.

## Size of a cluster and its config

These are the highest values, and the most entries of lists and maps. A config or spec with more is rejected. The pods
of a config file are its \`roster.members\`, and those of a SipCluster its \`replicas\`. \`–\` marks a setting that does not
exist there. If a config file lists its \`shards\` by name, only the [limit of the mesh](#the-mesh) applies.
`;

const SETTINGS = `## Limits that you can set

[Settings](settings.md#all-settings) explains each of them, and says what applies where there is no fixed default.
Calls, registrations, connections, handshakes and buffers also have [shares of the memory](../operate/operations.md#memory).
`;

/** Numbers that say how large a cluster is. */
const SIZES: readonly string[] = ['replicas', 'shards', 'replication.factor'];

/** Returns the reference of all limits, generated from the schemas and from constants of the source. */
export function limitsPage(): string {
  const fixed = Object.entries(FIXED_LIMITS).map(
    ([heading, rows]) =>
      `### ${heading}\n\n${markdownTable(['what', 'at most', 'beyond that'], rows.map(fixedRow))}`,
  );
  return [INTRO, sizeTable(), SETTINGS, settingsTable(), '## Fixed limits\n', ...fixed].join('\n');
}

function sizeTable(): string {
  const inFile = new Map(boundsUnder(proxySchema.json, ''));
  const inSpec = new Map(boundsUnder(sipClusterSchema.json, ''));
  const paths = [...new Set([...SIZES, ...inFile.keys(), ...inSpec.keys()])];
  const rows = paths.map((path) => [`\`${path}\``, boundText(inFile.get(path)), boundText(inSpec.get(path))]);
  return markdownTable(['setting', 'config file', 'SipCluster'], rows);
}

/** The bound of each list, map and size in a schema, by path. */
function boundsUnder(json: JsonSchema, path: string): [string, number][] {
  if (json.oneOf) return boundsUnder(json.oneOf[0] ?? {}, path);
  if (json.type === 'integer') return SIZES.includes(path) ? [[path, json.maximum ?? Infinity]] : [];
  if (json.items) return [[path, json.maxItems ?? Infinity], ...boundsUnder(json.items, `${path}[]`)];
  if (typeof json.additionalProperties === 'object') return [[path, json.maxProperties ?? Infinity]];
  return Object.entries(json.properties ?? {}).flatMap(([key, each]) =>
    boundsUnder(each, path === '' ? key : `${path}.${key}`),
  );
}

function boundText(bound: number | undefined): string {
  if (bound === undefined) return '–';
  return bound === Infinity ? 'no limit' : bound.toLocaleString('en-US');
}

function settingsTable(): string {
  const rows = Object.entries(limits.schema.json.properties ?? {}).map(([key, json]) => [
    `\`limits.${key}\``,
    typeof json.default === 'number' ? boundText(json.default) : 'not fixed',
    boundText(json.maximum),
  ]);
  return markdownTable(['setting', 'default', 'highest value'], rows);
}

function fixedRow({ what, constant, unit, beyond }: FixedLimit): string[] {
  const value = valueOf(...constant);
  return [what, unit === 'bytes' ? bytesText(value) : boundText(value), beyond];
}

/** Reads a constant that is a number, or a product of numbers. Throws Error if the file has none with this name. */
function valueOf(file: string, name: string): number {
  const declaration = new RegExp(`^(?:export )?const ${name}(?:: number)? = ([\\d_ *]+);$`, 'm');
  const product = declaration.exec(readFile(`src/${file}`))?.[1];
  if (product === undefined) throw new Error(`src/${file} has no number ${name}: change fixed-limits.ts`);
  return product.split('*').reduce((value, factor) => value * Number(factor.replaceAll('_', '')), 1);
}

function bytesText(bytes: number): string {
  if (bytes % 2 ** 20 === 0) return `${boundText(bytes / 2 ** 20)} MiB`;
  return bytes % 1024 === 0 ? `${boundText(bytes / 1024)} KiB` : `${boundText(bytes)} bytes`;
}
