import { expect, test } from '@jest/globals';
import type { Entry } from '../../../../src/cli/status/explained-problems.ts';
import { verdictOf } from '../../../../src/cli/status/verdict.ts';
import { effectOf, KINDS, LEVELS, type Level } from '../../../../src/schema/reports/problem-kinds.ts';
import { streamOf } from '../../../sim/random.ts';
import { IDLE_POD } from '../idle-pod.ts';

const PODS = ['edge-0', 'edge-1', 'edge-2'];
const PROTECTED = 'Calls work, and are protected against the failure of a pod.';

/** Three sound pods, at which a target has just answered a call. */
const podsWith = (more: object = {}) =>
  PODS.map((pod) => ({
    ...IDLE_POD,
    pod,
    roster: { number: 1, majority: 2 },
    members: PODS.filter((each) => each !== pod).map((each) => ({
      pod: each,
      role: 'proxy',
      alive: true,
      voter: true,
    })),
    traffic: [{ target: 'pbx', answeredAt: '2027-01-06T10:00:00.000Z' }],
    ...more,
  }));

const entry = (kind: string, severity: Level, more: object = {}): Entry =>
  ({ kind, severity, subject: 'x', what: '', cost: '', action: '', since: '', pods: PODS, ...more }) as Entry;

/** Each kind at each level, also at those that only a later release could give it. */
const ENTRIES = [...KINDS.keys(), 'OfALaterRelease'].flatMap((kind) =>
  LEVELS.map((level) => entry(kind, level)),
);

/** What each claim of a first line needs. */
function falseClaimsIn(text: string, entries: readonly Entry[], isReady: boolean): string[] {
  const effects = entries.map(effectOf);
  const harms = effects
    .flatMap(({ liveCalls, newCalls }) => [liveCalls, newCalls])
    .filter((each) => each !== 'work');
  const isExposed = effects.some(({ protection }) => protection !== 'kept');
  const claims: [RegExp, boolean][] = [
    [/Calls work/, isReady && harms.length === 0],
    [/Other calls work/, isReady && harms.every((each) => each.endsWith('AtTarget'))],
    [/are protected/, isReady && !isExposed && harms.length === 0],
    [/not (all )?protected/, !isReady || isExposed],
    [/keep their audio/, effects.every(({ liveCalls }) => ['work', 'ownerless'].includes(liveCalls))],
    [/Some (other )?calls fail/, harms.includes('someFail')],
    [/may fail/, harms.length > 0],
    [/not work/, harms.includes('failAtTarget')],
    [/cannot call in/, harms.includes('noneFromTarget')],
    [/No pod takes/, !isReady],
    [/CDRs are being lost/, effects.some(({ losesCdrs }) => losesCdrs)],
  ];
  return claims.filter(([claim, isTrue]) => claim.test(text) && !isTrue).map(([claim]) => claim.source);
}

test('no set of problems gives a first line with a false claim', () => {
  const random = streamOf(1, 'first lines');
  const any = (): Entry => ENTRIES[Math.floor(random() * ENTRIES.length)];
  const sets = [
    ...ENTRIES.flatMap((one, at) => ENTRIES.slice(at).map((other) => [one, other])),
    ...Array.from({ length: 5_000 }, (_, at) => Array.from({ length: at % 8 }, any)),
  ];
  const wrong = [true, false].flatMap((ready) => {
    const pods = podsWith({ ready });
    return sets.flatMap((set) => {
      const { text } = verdictOf(pods, set);
      const claims = falseClaimsIn(text, set, ready);
      return claims.length === 0
        ? []
        : { text, claims, set: set.map(({ kind, severity }) => `${kind} ${severity}`) };
    });
  });
  expect(wrong.slice(0, 3)).toEqual([]);
});

test('every critical problem changes the first line, and no note does', () => {
  const isSound = (each: Entry): boolean => verdictOf(podsWith(), [each]).text === PROTECTED;
  expect(ENTRIES.filter((each) => each.severity === 'critical' && isSound(each))).toEqual([]);
  expect(ENTRIES.filter((each) => each.severity === 'note' && !isSound(each))).toEqual([]);
});

test.each([
  ['ContactUnreachable', 'warning', 'Some calls may fail.'],
  ['AddressVacant', 'warning', 'Some calls may fail.'],
  ['LoginFailing', 'warning', 'Some calls fail.'],
  ['TargetUnregistered', 'critical', 'Target x cannot call in.'],
  ['ContactOnOnePod', 'warning', 'Calls work, but are not all protected against the failure of a machine.'],
  ['CdrsWaiting', 'warning', PROTECTED],
  ['CdrsWaiting', 'critical', 'Some calls may fail.'],
  ['OfALaterRelease', 'warning', 'Some calls may fail.'],
])('%s as %s gives the first line "%s"', (kind, severity, text) => {
  expect(verdictOf(podsWith(), [entry(kind, severity)]).text).toBe(text);
});
