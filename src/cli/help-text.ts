import type { CommandSpec, OptionSpec } from './command-spec.ts';
import { HELP_OPTION } from './command-line.ts';

const WIDTH = 100;

/** The help of one command. */
export function commandHelp(name: string, spec: CommandSpec): string {
  const { options, notes } = spec;
  const rows = Object.entries({ ...options, help: HELP_OPTION }).map(([option, spec]): [string, string] => [
    optionText(option, spec),
    spec.help,
  ]);
  const paragraphs = notes.map((note) => `\n${wrapped(note, 0)}\n`).join('');
  return `${sentenceOf(spec)}\n\nUsage: ${usageOf(name, spec)}\n\n${columns(rows)}${paragraphs}`;
}

/** The summary of a command as a sentence. */
export function sentenceOf({ summary }: CommandSpec): string {
  return `${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`;
}

/** How a command is written. */
export function usageOf(name: string, { operands, options }: CommandSpec): string {
  const required = Object.entries(options).flatMap(([option, { isRequired = false, value = '' }]) =>
    isRequired ? [`--${option} ${value}`] : [],
  );
  const others = Object.keys(options).length > required.length ? ['[options]'] : [];
  return ['rehome', name, ...operands, ...required, ...others].join(' ');
}

/** All commands in their groups. */
export function overview(commands: Readonly<Record<string, CommandSpec>>): string {
  const groups = new Set(Object.values(commands).map(({ group }) => group));
  const texts = [...groups].map((group) => {
    const members = Object.entries(commands).filter(([, command]) => command.group === group);
    const rows = members.map(([name, { operands, summary }]): [string, string] => [
      [name, ...operands].join(' '),
      summary,
    ]);
    return `${group}:\n${columns(rows, OVERVIEW_COLUMN)}`;
  });
  return `Rehome keeps live SIP calls alive when the server that carries them goes away.

${texts.join('\n')}
kubectl does everything else: kubectl get sipclusters, kubectl drain NODE. With bin/ on PATH, these commands are a plugin of it:
kubectl rehome status.

"rehome help COMMAND" shows the options of a command, "rehome --version" the version.
`;
}

const OVERVIEW_COLUMN = 22;

function optionText(name: string, { short, value }: OptionSpec): string {
  const long = value === undefined ? `--${name}` : `--${name} ${value}`;
  return short === undefined ? `    ${long}` : `-${short}, ${long}`;
}

/** Two columns; the first is as wide as its widest cell, or as `width`. */
function columns(
  rows: readonly [string, string][],
  width = Math.max(...rows.map(([first]) => first.length)),
): string {
  return rows.map(([first, second]) => `  ${first.padEnd(width)}  ${wrapped(second, width + 4)}\n`).join('');
}

/** Breaks a string into lines, and indents all but the first by `indent` spaces. */
function wrapped(text: string, indent: number): string {
  let column = indent;
  return text.split(' ').reduce((lines, word) => {
    column += word.length + 1;
    if (column <= WIDTH) return `${lines} ${word}`;
    column = indent + word.length;
    return `${lines}\n${' '.repeat(indent)}${word}`;
  });
}
