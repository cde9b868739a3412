// Jest also loads this file on Node 20, which runs no groups and has no `globSync` to import by name.
import fs from 'node:fs';
import { env } from 'node:process';
import { fileURLToPath, URL } from 'node:url';

export const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/**
 * The test files that `npm test` and `npm test -- FOLDER` run together, by group. Jest loads and optimises all modules anew for each file
 * that it starts, which takes longer than most tests. Files that mostly wait, or change the state of their process, are in no group.
 */
export const FOLDERS = {
  proxy: ['unit/proxy/**'],
  pods: ['sim/calls/**'],
  mesh: ['sim', 'sim/{lists,operator,sites}/**', 'unit/mesh/**'],
  operator: ['unit/{cli,kube,operator,reconcile,workbench}/**'],
  libraries: ['unit/{bench,common,dialog,migrations,numbers,policy,schema,sip}/**'],
  repo: ['repo'],
};

/** The pattern for the test files of a folder, from the root of the repository. */
export function testsIn(folder) {
  return `test/${folder}/*.test.ts`;
}

/** The files that a group runs, from the root of the repository. If the command names folders, these are the files that Jest would select. */
export function filesOf(group) {
  const folders = (env.REHOME_FOLDERS ?? '').split(' ');
  return fs
    .globSync(FOLDERS[group].map(testsIn), { cwd: ROOT })
    .filter((file) => folders.some((folder) => file.includes(folder)))
    .sort();
}
