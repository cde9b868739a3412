import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { LAST_RELEASE } from '../../releases/recordings.ts';
import { UsageError } from '../options.ts';
import { differingPackages, type LockFile } from './packages.ts';
import type { Version } from './rounds.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const PROGRAM = 'bin/rehome';
const LOCK_FILE = 'package-lock.json';

/** The code as it is now, with changes that are not committed. */
export const WORKING_TREE: Version = { name: 'working tree', program: join(ROOT, PROGRAM) };

/** Unpacks a commit of the clone's history into a folder, ready to run. Throws a UsageError if there is no such version. */
export function unpackCommit(revision: string, folder: string): Version {
  const name = findCommit(revision === 'last-release' ? LAST_RELEASE : revision);
  const archive = join(folder, `${name}.tar`);
  const tree = join(folder, name);
  execFileSync('git', ['archive', '--output', archive, name], { cwd: ROOT });
  mkdirSync(tree);
  execFileSync('tar', ['-xf', archive, '-C', tree]);
  for (const file of [PROGRAM, LOCK_FILE])
    if (!existsSync(join(tree, file))) throw new UsageError(`${revision}: this commit has no ${file}`);
  providePackages(name, tree);
  return { name, program: join(tree, PROGRAM) };
}

/** Bundles a version in a temporary folder, as its image has it, and returns the path of that program. */
export function bundleOf({ program }: Version): string {
  const [tree, folder] = [join(program, '../..'), mkdtempSync(join(tmpdir(), 'bundle-'))];
  for (const path of ['bin', 'src', 'workbench', 'package.json', 'tsconfig.json'])
    cpSync(join(tree, path), join(folder, path), { recursive: true, verbatimSymlinks: true });
  symlinkSync(join(tree, 'node_modules'), join(folder, 'node_modules'));
  execFileSync(process.execPath, [join(ROOT, 'test/bundle-in-place.mjs'), folder]);
  return join(folder, PROGRAM);
}

/** The abbreviated hash of a commit, branch or tag. */
function findCommit(revision: string): string {
  const command = ['rev-parse', '--verify', '--quiet', '--short', '--end-of-options', `${revision}^{commit}`];
  const { error, status, stdout } = spawnSync('git', command, { cwd: ROOT, encoding: 'utf8' });
  if (error) throw new UsageError(`--against needs git: ${error.message}`);
  if (status === 0) return stdout.trim();
  throw new UsageError(
    `${revision}: no such commit in this clone; a shallow clone needs "git fetch --unshallow"`,
  );
}

/** A commit shares the packages of the clone if it wants the same versions. Otherwise it gets its own, Node included. */
function providePackages(name: string, tree: string): void {
  const differing = differingPackages(lockFileOf(tree), lockFileOf(ROOT));
  if (differing.length === 0) {
    symlinkSync(join(ROOT, 'node_modules'), join(tree, 'node_modules'));
    return;
  }
  process.stdout.write(`Installing the dependencies of ${name}, which differ in ${differing.join(', ')}.\n`);
  execFileSync('npm', ['ci', '--include=dev', '--no-audit', '--no-fund', '--loglevel=error'], {
    cwd: tree,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
}

function lockFileOf(tree: string): LockFile {
  return JSON.parse(readFileSync(join(tree, LOCK_FILE), 'utf8')) as LockFile;
}
