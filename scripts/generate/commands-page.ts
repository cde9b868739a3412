import type { CommandSpec } from '../../src/cli/command-spec.ts';
import { COMMANDS } from '../../src/cli/command-table.ts';
import { sentenceOf, usageOf } from '../../src/cli/help-text.ts';
import { markdownTable } from './markdown.ts';

const INTRO = `# Commands

\`bin/rehome\` is the program; \`rehome COMMAND --help\` shows what this page does. With \`bin\` on \`PATH\` the commands are a plugin of kubectl, too:
\`kubectl rehome status\`. Commands that speak to a cluster find it as kubectl does. The exit code is 2 if the command line is wrong, and 1 if the command
failed.
`;

/** The reference of all commands, made from their table. */
export function commandsPage(): string {
  const groups = Map.groupBy(Object.entries(COMMANDS), ([, { group }]) => group);
  const overview = [...groups].map(([group, members]) => {
    const rows = members.map(([name, { summary }]) => [`[\`${name}\`](#rehome-${name})`, summary]);
    return `\n## ${group}\n\n${markdownTable(['command', 'what it does'], rows)}`;
  });
  return [INTRO, ...overview, ...Object.entries(COMMANDS).map(section)].join('');
}

function section([name, spec]: [string, CommandSpec]): string {
  const { options, notes } = spec;
  const rows = Object.entries(options).map(([option, { short, value, help }]) => {
    const long = value === undefined ? `--${option}` : `--${option} ${value}`;
    return [`\`${short === undefined ? '' : `-${short}, `}${long}\``, help];
  });
  const table = rows.length === 0 ? '' : `\n${markdownTable(['option', 'meaning'], rows)}`;
  return [
    `\n### rehome ${name}\n\n\`${usageOf(name, spec)}\`\n\n${sentenceOf(spec)}\n`,
    table,
    ...notes.map((note) => `\n${note}\n`),
  ].join('');
}
