import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { parseYaml } from '../../../src/runtime/yaml-documents.ts';

const lines = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('');
const chain = (count: number, first: string, next: (alias: string) => string): string =>
  lines(count, (index) => `a${index}: &a${index} ${index === 0 ? first : next(`*a${index - 1}`)}`);

test.each([
  ['doubling aliases of an empty list', 19, 'aliases expand', chain(34, '[]', (a) => `[${a}, ${a}]`)],
  ['doubling merge keys', 18, 'aliases expand', chain(30, '{}', (a) => `{ <<: [${a}, ${a}] }`)],
  ['a long chain of merge keys', 65, 'more than 64 deep', chain(200, '{}', (a) => `{ <<: ${a} }`)],
  ['open brackets', 2, 'more than 64 deep', `\n${'['.repeat(4_000)}`],
  ['nested block lists', 1, 'more than 64 deep', '- '.repeat(4_000)],
  ['nested block maps', 65, 'more than 64 deep', lines(100, (index) => `${' '.repeat(index)}a:`)],
  ['a map as a key', 2, 'a key must be text', 'a: 1\nb: {{ c }}'],
  ['a long key', 1, 'a key must be text', `{ ${'a'.repeat(1_025)}: 1 }`],
  ['a repeated key', 3, 'must be unique', 'a: 1\r\nb: 1\ra: 2'],
  ['lists that end at once, deeper than the stack', 2, 'more than 64 deep', `${'- '.repeat(20_000)}a\nb`],
])('a text with %s is refused at line %d', (_what, line, message, text) => {
  expect(parseYaml(text, '1.2', 2 ** 32).errors).toEqual([
    { line, message: expect.stringContaining(message) },
  ]);
});

test.each([
  ['many keys', lines(1_000, (index) => `a${index}: 1`)],
  ['a long value', `a: "${'x'.repeat(20_000)}"`],
  ['a value of many lines', `a: |\n${' x\n'.repeat(5_000)}`],
  ['large aliases', `a: &a [${'1,'.repeat(100)}]\nb: [${'*a ,'.repeat(50)}]`],
])('a text with %s is read only if the memory suffices', (_what, text) => {
  expect(parseYaml(text, '1.2', 2 ** 20).errors).toMatchObject([
    { message: expect.stringContaining('1 MiB of memory') },
  ]);
  expect(parseYaml(text, '1.2', 2 ** 24).errors).toEqual([]);
});

test('a thousand entries may merge the same defaults', () => {
  const { documents } = parseYaml(`- &a { via: b }\n${'- <<: *a\n'.repeat(999)}`, '1.2');
  expect(documents[0]?.value).toEqual(Array(1_000).fill({ via: 'b' }));
});

test('only the first thousand errors are collected', () => {
  expect(parseYaml(`[${',\n'.repeat(3_000)}]`, '1.2').errors).toHaveLength(1_000);
});

test('an alias means the last anchor of its name, also after an alias has repeated an earlier one', () => {
  const { documents } = parseYaml('- &outer [&x 1]\n- &x 2\n- *outer\n- *x\n', '1.2');
  expect(documents[0]?.value).toEqual([[1], 2, [1], 2]);
});

test('the costliest texts fit into a heap of half the memory, just below the limit of their size', () => {
  const program = `
    import { parseYaml } from ${JSON.stringify(new URL('../../../src/runtime/yaml-documents.ts', import.meta.url))};
    for (const unit of ['1,', '[', '"a"a,'])
      for (let count = 20_000; ; count -= 250) {
        const [error] = parseYaml('[' + unit.repeat(count) + ']', '1.2', 2 ** 25).errors;
        if (!error?.message.includes('too large')) break;
      }`;
  // Node itself takes 8 MiB.
  const options = ['--max-old-space-size=24', '--no-warnings', '--input-type=module', '--eval', program];
  expect(spawnSync(process.execPath, options, { encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' });
}, 60_000);
