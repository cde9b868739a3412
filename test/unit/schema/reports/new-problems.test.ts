import { expect, test } from '@jest/globals';
import { newProblems } from '../../../../src/schema/reports/new-problems.ts';

const halts = (kind, severity) => newProblems([{ kind, severity, subject: '' }], []).length > 0;

test.each([
  ['DiskFailing', 'warning'],
  ['FileUnusable', 'warning'],
  ['NoVote', 'warning'],
  ['PathBroken', 'note'],
  ['PathBroken', 'warning'],
  ['RelayDown', 'warning'],
  ['TlsFailing', 'warning'],
])('%s halts a rollout also as a %s', (kind, severity) => {
  expect(halts(kind, severity)).toBe(true);
});

test.each([
  ['CallsRefused', 'note'],
  ['MemberDown', 'warning'],
  ['NoCopy', 'note'],
  ['NoFailover', 'note'],
  ['PeerNotFollowing', 'critical'],
  ['TargetFailing', 'note'],
])('%s as a %s halts no rollout', (kind, severity) => {
  expect(halts(kind, severity)).toBe(false);
});
