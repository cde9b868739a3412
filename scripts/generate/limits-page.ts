import { FIXED_LIMITS, type FixedLimit } from './fixed-limits.ts';
import { markdownTable } from './markdown.ts';
import { readFile } from '../repository.ts';

const INTRO = `# Fixed limits

No setting changes the limits on this page, which is generated from the code. [Sizing](../start/concepts.md#sizing) says how many calls a pod can carry, and
[monitoring](../operate/monitoring.md#limits) how to notice that a limit was reached.

- [Settings](settings.md#limits) has the limits that you can set. Calls, registrations, connections, handshakes and buffers also have [shares of the memory](../operate/monitoring.md#memory).
- The row of each [setting](settings.md#all-settings) or [field of a SipCluster](crds.md#sipcluster-spec) gives its highest value, or the most entries of its list or map.
- The pods of a config file are its \`roster.members\`, whose number has no limit, and those of a SipCluster its \`replicas\`. If a config file lists its \`shards\` by name, only the [limit of the mesh](#the-mesh) applies.
`;

/** Returns the reference of the fixed limits, generated from constants of the source. */
export function limitsPage(): string {
  const sections = Object.entries(FIXED_LIMITS).map(
    ([heading, rows]) =>
      `## ${heading}\n\n${markdownTable(['what', 'at most', 'beyond that'], rows.map(fixedRow))}`,
  );
  return [INTRO, ...sections].join('\n');
}

function fixedRow({ what, constant, unit, beyond }: FixedLimit): string[] {
  const value = valueOf(...constant);
  return [what, unit === 'bytes' ? bytesText(value) : numberText(value), beyond];
}

/** Reads a constant that is a number, or a product of numbers. Throws Error if the file has none with this name. */
function valueOf(file: string, name: string): number {
  const declaration = new RegExp(`^(?:export )?const ${name}(?:: number)? = ([\\d_ *]+);$`, 'm');
  const product = declaration.exec(readFile(`src/${file}`))?.[1];
  if (product === undefined) throw new Error(`src/${file} has no number ${name}: change fixed-limits.ts`);
  return product.split('*').reduce((value, factor) => value * Number(factor.replaceAll('_', '')), 1);
}

function bytesText(bytes: number): string {
  if (bytes % 2 ** 20 === 0) return `${numberText(bytes / 2 ** 20)} MiB`;
  return bytes % 1024 === 0 ? `${numberText(bytes / 1024)} KiB` : `${numberText(bytes)} bytes`;
}

function numberText(number: number): string {
  return number.toLocaleString('en-US');
}
