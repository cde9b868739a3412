// Jest also loads this file on Node 20, which runs no groups and has no `globSync` to import by name.
import fs from 'node:fs';
import { env } from 'node:process';
import { fileURLToPath, URL } from 'node:url';

export const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/**
 * The test files that `npm test` and `npm test -- FOLDER` run together, by group. Jest loads and optimises all modules anew for each file
 * that it starts, which takes longer than most tests. Files that mostly wait, or change the state of their process, are in no group.
 * A file belongs to the first group that names it. Each group is one process, so none should take much longer than the others.
 */
export const GROUPS = {
  traces: ['sim/calls/traces-*'],
  sites: ['sim/calls/{diagnosis,sites}/**/*'],
  pods: ['sim/calls/**/*'],
  mesh: ['sim/*', 'sim/{lists,operator,sites}/**/*', 'unit/mesh/**/*'],
  rollouts: ['unit/reconcile/{nodes,pods}/**/*'],
  operator: ['unit/{cli,kube,operator,reconcile,workbench}/**/*'],
  calls: ['unit/proxy/{b2bua,calls,cdr,failover,media}/**/*'],
  proxy: ['unit/proxy/**/*'],
  libraries: ['unit/{bench,common,dialog,migrations,numbers,policy,schema,sip}/**/*'],
  repo: ['repo/*'],
};

/** The patterns for the test files of a group, from the root of the repository. */
export function patternsOf(group) {
  return GROUPS[group].map((files) => `test/${files}.test.ts`);
}

/** The files that a group runs, from the root of the repository. If the command names folders, these are the files that Jest would select. */
export function filesOf(group) {
  const folders = (env.REHOME_FOLDERS ?? '').split(' ');
  const groups = Object.keys(GROUPS);
  const taken = new Set(
    fs.globSync(groups.slice(0, groups.indexOf(group)).flatMap(patternsOf), { cwd: ROOT }),
  );
  return fs
    .globSync(patternsOf(group), { cwd: ROOT })
    .filter((file) => !taken.has(file) && folders.some((folder) => file.includes(folder)))
    .sort();
}
