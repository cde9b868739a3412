import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { CommandLine } from '../../src/cli/command-line.ts';
import { COMMANDS, type CommandName } from '../../src/cli/command-table.ts';
import { ROOT, readFile } from '../../scripts/repository.ts';

const PAGES = [
  'README.md',
  ...readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).map((file) => join('docs', file)),
].filter((file) => file.endsWith('.md'));

/** A line that runs a command, up to its comment, redirection or pipe. */
const LINE = /^(?:\$ )?(?:sudo |bin\/|kubectl )?rehome ([a-z][^#>|&\n]*)/gm;
const WORD = /'[^']*'|"[^"]*"|\S+/g;

/** These commands act on calls, so they never choose a SipCluster by themselves. */
const NEED_A_NAME: readonly string[] = ['drill', 'hangup', 'move-calls'];

const lines = PAGES.flatMap((page) =>
  [...readFile(page).matchAll(LINE)].map(([, text = '']) => {
    const [name = '', ...words] = text.match(WORD) ?? [];
    return { page, text, name, read: () => new CommandLine(COMMANDS[name as CommandName], words) };
  }),
);

test.each(lines)('$page: "rehome $text" has valid options and operands', ({ read }) => {
  expect(read).not.toThrow();
});

test('a command that acts on the calls in a namespace names its SipCluster', () => {
  const inNamespace = lines.filter(({ name, read }) => NEED_A_NAME.includes(name) && read().has('namespace'));
  expect(inNamespace).not.toEqual([]);
  expect(inNamespace.filter(({ read }) => read().operands.length === 0)).toEqual([]);
});
