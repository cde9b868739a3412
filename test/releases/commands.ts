import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** For each command of the checkout in a folder, the options in its help. `=` follows those that take a value. */
export function commandsOf(root: string): Record<string, string> {
  const [table = ''] =
    /, Command>> = \{[^]*?\n\};/.exec(readFileSync(join(root, 'src/main.ts'), 'utf8')) ?? [];
  return Object.fromEntries(
    [...table.matchAll(/^ {2}'?([a-z-]+)'?: /gm)].map(([, name = '']) => {
      const help = execFileSync(join(root, 'bin/rehome'), [name, '--help'], { encoding: 'utf8' });
      return [name, [...new Set(optionsIn(help))].join(' ')];
    }),
  );
}

function optionsIn(help: string): string[] {
  const rows = [...help.matchAll(/^ {2,6}(?:(-\w), )?(--?[a-zA-Z][\w-]*)( \S)?/gm)];
  const listed = rows.flatMap(([, short, long, value]) =>
    [short, long].flatMap((name) => (name === undefined ? [] : value === undefined ? name : `${name}=`)),
  );
  return help.includes('Which cluster:') ? [...listed, '--kubeconfig=', '--context='] : listed;
}
