import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { nextSteps } from '../../src/cli/init/next-steps.ts';
import { fieldsOf } from '../../src/schema/base/field-names.ts';
import { parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import { sipClusterSchema } from '../../src/schema/resources/sip-cluster-schema.ts';
import { firstCells } from '../../scripts/generate/markdown.ts';
import { readFile } from '../../scripts/repository.ts';
import { setupOf } from '../init-files.ts';

const comparison = readFile('docs/start/from-opensips.md');

function problemsOf(spec: unknown): readonly unknown[] {
  const parsed = parseSipClusterSpec(spec);
  return parsed.ok ? [] : parsed.problems;
}

function unknownFields(names: readonly string[]): string[] {
  // A field with fixed values is listed once for each, as `path=value`.
  const plain = (name: string): string => name.replaceAll(/\[]|=.*/g, '');
  const known = fieldsOf(sipClusterSchema.json).map(plain);
  return names.filter((name) => !known.includes(plain(name)));
}

test.each(['concepts', 'from-opensips'])('docs/start/%s.md begins with a valid spec', (page) => {
  const [, yaml = ''] = /^```yaml\n([\s\S]*?)^```$/m.exec(readFile(`docs/start/${page}.md`)) ?? [];
  expect(problemsOf(parse(yaml))).toEqual([]);
});

test('the tutorial writes a valid spec', () => {
  const [, yaml = ''] = /values\.yaml <<END\n([\s\S]*?)^END$/m.exec(readFile('docs/start/try-it.md')) ?? [];
  const { spec } = parse(yaml.replace('$callee', '10.244.1.7')) as { spec: unknown };
  expect(problemsOf(spec)).toEqual([]);
});

test('the installation on Linux shows the commands that "rehome init" prints', () => {
  const printed = nextSteps(setupOf({})).match(/(?<=^ {2})\S.*\n/gm) ?? [];
  expect(readFile('docs/start/install-linux.md')).toContain(`\`\`\`sh\n${printed.join('')}\`\`\`\n`);
});

test('the settings that the concepts recommend exist', () => {
  const page = readFile('docs/start/concepts.md');
  const names = firstCells(page, /^#+ (.* settings)$/m.exec(page)?.[1] ?? '');
  expect(names).not.toEqual([]);
  expect(unknownFields(names)).toEqual([]);
});

test('the metrics that the page on monitoring names exist', () => {
  const names = readFile('docs/operate/monitoring.md').match(/(?<=^\| `)rehome_\w+/gm) ?? [];
  const reference = readFile('docs/reference/metrics.md');
  expect(names).not.toEqual([]);
  expect(names.filter((name) => !reference.includes(`| \`${name}\` |`))).toEqual([]);
});

test('the modules of OpenSIPS and Kamailio stand beside settings that exist', () => {
  const table = comparison.split(/^## /m).find((section) => section.startsWith('Modules')) ?? '';
  const ours = table.split('\n').map((row) => row.split('|')[3] ?? '');
  const names = [...ours.join(' ').matchAll(/`([^`]+)`/g)].map(([, name = '']) => name);
  expect(names).not.toEqual([]);
  expect(unknownFields(names)).toEqual([]);
});
