import { expect, test } from '@jest/globals';
import { objectionTo } from '../../../../src/proxy/failover/takeover/successors.ts';
import { mayInherit } from '../../../../src/policy/reach/inheritance.ts';

const NOW_MS = 60_000;
const WORKS = { state: 'reached', status: 200, isBroken: false, sinceMs: 0 };
const SILENT = { ...WORKS, state: 'silent', status: 0 };
const BROKEN = { ...SILENT, isBroken: true };
const JUST_SILENT = { ...SILENT, sinceMs: NOW_MS - 1_000 };
const YES = { kind: 'yes', detours: 0 };

test.each([
  ['reaches the server', { atSuccessor: WORKS }, YES],
  ['has said nothing about it', { atSuccessor: undefined }, YES],
  ['needs a gateway for it', { atSuccessor: BROKEN }, { kind: 'yes', detours: 7 }],
  ['has just got no response', { atSuccessor: JUST_SILENT }, { kind: 'comparing', name: 'x' }],
  ['has long had no response, and no verdict', { atSuccessor: SILENT }, YES],
  ['misses a server that is dead', { atSuccessor: JUST_SILENT, atOwner: SILENT }, YES],
  [
    'misses a server that ignores OPTIONS',
    { atSuccessor: JUST_SILENT, atOwner: { ...WORKS, status: 0 } },
    YES,
  ],
  [
    'would need the owner as its gateway',
    { atSuccessor: BROKEN, isOnlyAtOwner: true },
    { kind: 'needsOwner', name: 'x' },
  ],
  ['misses the relay', { atSuccessor: BROKEN, hasDetour: false }, { kind: 'cannotReach', name: 'x' }],
])('the verdict on an heir that %s', (_name, need, inheritance) => {
  const needs = [{ name: 'x', calls: 7, hasDetour: true, atOwner: WORKS, ...need }];
  expect(mayInherit({ serviceState: 'serving', needs }, NOW_MS)).toEqual(inheritance);
  expect(mayInherit({ serviceState: 'out', needs }, NOW_MS)).toEqual({ kind: 'steppedBack' });
});

test.each([
  ['Rebalance', ['comparing', 'cannotReach', 'steppedBack']],
  ['NodeCordoned', ['comparing']],
  ['PodDeleted', []],
])('a move with the cause %s waits for the verdicts %j', (cause, awaited) => {
  const kinds = ['yes', 'comparing', 'cannotReach', 'steppedBack'];
  expect(kinds.filter((kind) => objectionTo('B', { kind, name: 'x' }, cause))).toEqual(awaited);
});
