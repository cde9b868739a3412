import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/repository.ts';
import type { Machine } from './machine.ts';

/** Rehome as npm has installed it. */
export interface Installation {
  machine: Machine;
  /** The user's project, or the prefix of a global install. */
  home: string;
  /** The folder with the commands. */
  bin: string;
  /** The folder of the package. */
  folder: string;
}

/** Makes `folder` a git repository with the files of this one, including changes that are not committed. */
export async function copyRepository(machine: Machine, folder: string): Promise<void> {
  const listed = await machine.run(
    ROOT,
    'git',
    'ls-files',
    '-z',
    '--cached',
    '--others',
    '--exclude-standard',
  );
  for (const file of listed.split('\0'))
    if (file !== '' && existsSync(join(ROOT, file))) cpSync(join(ROOT, file), join(folder, file));
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgSign=false'];
  await machine.run(folder, 'git', 'init');
  await machine.run(folder, 'git', 'add', '--all');
  await machine.run(folder, 'git', ...author, 'commit', '--quiet', '--message', 'Copy');
}

/** Runs `npm pack` in a clone, and resolves to the path of the tarball. */
export async function pack(machine: Machine, clone: string): Promise<string> {
  return join(clone, (await machine.run(clone, 'npm', 'pack', '--silent')).trim());
}

/** Runs `npm install` in a new project. */
export async function installLocally(
  machine: Machine,
  home: string,
  ...argv: string[]
): Promise<Installation> {
  mkdirSync(home);
  writeFileSync(join(home, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  await machine.run(home, 'npm', 'install', ...argv);
  return { machine, home, bin: join(home, 'node_modules/.bin'), folder: join(home, 'node_modules/rehome') };
}

/** Runs `npm install --global` with a new prefix. */
export async function installGlobally(
  machine: Machine,
  home: string,
  ...argv: string[]
): Promise<Installation> {
  mkdirSync(home);
  await machine.run(home, 'npm', 'install', '--global', '--prefix', home, ...argv);
  return { machine, home, bin: join(home, 'bin'), folder: join(home, 'lib/node_modules/rehome') };
}
