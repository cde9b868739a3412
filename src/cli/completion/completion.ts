import { DIALOG_SHARDS, PODS, SIP_CLUSTERS } from '../../kube/kinds.ts';
import type { ResourceKind } from '../../kube/api.ts';
import type { OptionSpec } from '../command-spec.ts';
import { HELP_OPTION } from '../command-line.ts';
import { COMMANDS, isCommand } from '../command-table.ts';

/** Words that may stand at the end of a command line, with a description each. */
export interface Completion {
  words: (readonly [word: string, description: string])[];
  /** Names of files are candidates, too. */
  withFiles: boolean;
}

/** Names of the objects of a kind in the cluster. */
export type ListNames = (kind: ResourceKind) => Promise<string[]>;

/** Placeholders that stand for objects of a cluster. */
const OBJECTS: Readonly<Record<string, ResourceKind>> = {
  POD: PODS,
  SHARD: DIALOG_SHARDS,
  SIPCLUSTER: SIP_CLUSTERS,
};

const SHELLS = ['bash', 'zsh', 'fish'];

/** Completes the last of the words after `rehome`. */
export async function complete(given: readonly string[], listNames: ListNames): Promise<Completion> {
  const [name = '', ...words] = given[0] === 'help' && given.length === 2 ? given.slice(1) : given;
  const current = given.at(-1) ?? '';
  const found = await candidates(name, words, listNames);
  return { ...found, words: found.words.filter(([word]) => word.startsWith(current)) };
}

function candidates(
  name: string,
  words: readonly string[],
  listNames: ListNames,
): Promise<Completion> | Completion {
  if (words.length === 0)
    return listed(Object.entries(COMMANDS).map(([each, { summary }]) => [each, summary]));
  if (!isCommand(name)) return listed([]);
  const command = COMMANDS[name];
  const options = Object.entries({ ...command.options, help: HELP_OPTION });
  const before = optionNamed(options, words.at(-2) ?? '');
  if (before?.value !== undefined) return valuesOf(before);
  if (words.at(-1)?.startsWith('-') === true)
    return listed(options.map(([option, { help }]) => [`--${option}`, help]));
  const isOperand = (word: string, index: number): boolean =>
    !word.startsWith('-') && optionNamed(options, words[index - 1] ?? '')?.value === undefined;
  const place = words.slice(0, -1).filter(isOperand).length;
  return operandsOf(command.operands[place] ?? command.operands.at(-1) ?? '', listNames);
}

function valuesOf({ value, choices = [] }: OptionSpec): Completion {
  return { words: choices.map((choice) => [choice, '']), withFiles: value === 'FILE' };
}

async function operandsOf(operand: string, listNames: ListNames): Promise<Completion> {
  const placeholder = operand.replaceAll(/[[\].]/g, '');
  const kind = OBJECTS[placeholder];
  const names = kind === undefined ? (placeholder === 'SHELL' ? SHELLS : []) : await listNames(kind);
  return listed(names.map((name) => [name, '']));
}

function optionNamed(options: readonly [string, OptionSpec][], word: string): OptionSpec | undefined {
  return options.find(([name, { short }]) => word === `--${name}` || word === `-${short ?? '-'}`)?.[1];
}

function listed(words: Completion['words']): Completion {
  return { words, withFiles: false };
}

/** The protocol of cobra's `__complete`, which kubectl uses for its plugins: a word and its description a line, then a directive. */
export function completionText({ words, withFiles }: Completion): string {
  const lines = words.map(([word, description]) => `${word}\t${description}\n`);
  return `${lines.join('')}:${withFiles ? 0 : 4}\n`;
}
