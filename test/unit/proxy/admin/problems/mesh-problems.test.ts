import { expect, test } from '@jest/globals';
import { meshProblems } from '../../../../../src/proxy/admin/problems/mesh-problems.ts';
import { configProblems } from '../../../../../src/proxy/admin/problems/setting-problems.ts';
import { meshReport, proxyConfig } from '../../fakes.ts';

const UNPLANNED = { isPlanned: () => false, callsTakenFrom: () => ({}) };

test('a pod with another key is named for its key, and not as down', () => {
  const members = ['b', 'c'].map((pod) => ({ pod, role: 'proxy', alive: false, voter: true }));
  const problems = meshProblems({ ...meshReport(), pod: 'a', members }, proxyConfig(), UNPLANNED, ['c']);
  expect(problems.filter(({ kind }) => /^Me/.test(kind))).toMatchObject([
    { kind: 'MeshKeyWrong', subject: 'a and c', what: expect.stringContaining('wrong key') },
    { kind: 'MemberDown', subject: 'b' },
  ]);
});

/** The problems of a pod with roster 2, in which nobody has a vote. The other pods use this roster. */
function withoutVotes(roster) {
  const members = ['b', 'c'].map((pod) => ({ pod, role: 'proxy', alive: true, voter: false, roster }));
  return meshProblems(meshReport({ members, voter: false }), proxyConfig(), UNPLANNED);
}

test('an added pod says once that the others do not use its roster yet, and advises no admit', () => {
  expect(withoutVotes(1)).toMatchObject([
    { kind: 'NoVote', advice: { action: expect.stringContaining('systemctl restart') } },
  ]);
});

test('pods that have lost their votes in the roster in force have no failover', () => {
  expect(withoutVotes(2).map(({ kind }) => kind)).toContain('NoFailover');
});

test('only for a changed roster is "rehome restart" not the remedy', () => {
  const found = configProblems({ needsRestart: [{ path: 'roster' }, { path: 'dataDir' }] });
  expect(found.map(({ advice }) => advice?.action)).toEqual([
    expect.stringContaining('systemctl'),
    undefined,
  ]);
});

test.each([
  [true, 'b has stopped as planned'],
  [false, 'b has not been heard from yet'],
])('a pod is said to have stopped only if it has left (%s)', (hasLeft, what) => {
  const members = ['b', 'c'].map((pod) => ({ pod, role: 'proxy', alive: pod === 'c', voter: true }));
  const absences = { ...UNPLANNED, isPlanned: () => true, hasLeft: () => hasLeft };
  const problems = meshProblems(meshReport({ members, majorityAlive: true }), proxyConfig(), absences);
  expect(problems.filter(({ kind }) => kind === 'MemberDown')).toMatchObject([{ what }]);
});
