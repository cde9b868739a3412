/**
 * The test files that a plain `npm test` runs together, by group. Jest loads and optimises all modules anew for each file that it starts,
 * which takes longer than most tests. Files that mostly wait, or change the state of their process, are in no group.
 */
export const FOLDERS = {
  proxy: ['unit/proxy/**'],
  pods: ['sim/calls/**'],
  mesh: ['sim', 'sim/{lists,operator,sites}/**', 'unit/mesh/**'],
  operator: ['unit/{cli,kube,operator,reconcile,workbench}/**'],
  libraries: ['unit/{bench,common,compat,dialog,numbers,policy,schema,sip}/**'],
  repo: ['repo'],
};

/** The pattern for the test files of a folder, from the root of the repository. */
export function testsIn(folder) {
  return `test/${folder}/*.test.ts`;
}
