import { expect, test } from '@jest/globals';
import { compared, DOUBTED } from '../../../../src/policy/reach/comparison.ts';
import { REACHED, SILENT } from '../../../../src/policy/reach/entry.ts';
import { isWorthLeaving, nextStep } from '../../../../src/policy/reach/stepping-back.ts';

const findingOf = (reaches) => (reaches ? REACHED : SILENT);

/** The pods that are out in each of six rounds. `missed` has one letter for each path that a pod misses. */
function outs(missed, leaving = []) {
  const pods = Object.keys(missed);
  let serviceStates = new Map(pods.map((pod) => [pod, 'serving']));
  const stepOf = (pod) => {
    const others = new Map([...serviceStates].filter(([each]) => each !== pod));
    const opinionsOn = (path) =>
      [...others.keys()].map((each) => ({
        pod: each,
        ...findingOf(!missed[each].includes(path)),
        takesCalls: !leaving.includes(each),
      }));
    return nextStep({
      pod,
      serviceState: serviceStates.get(pod),
      others,
      broken: [...missed[pod]].map((path) => ({ streak: 0, opinions: opinionsOn(path) })),
    });
  };
  return Array.from({ length: 6 }, () => {
    serviceStates = new Map(pods.map((pod) => [pod, stepOf(pod).serviceState]));
    return pods.filter((pod) => serviceStates.get(pod) === 'out').join('');
  });
}

test.each([
  ['one of three misses a path', { A: '', B: 'x', C: '' }, 'B'],
  ['one of two misses a path', { A: 'x', B: '' }, 'A'],
  ['two of five miss a path', { A: 'x', B: 'x', C: '', D: '', E: '' }, 'AB'],
  ['two of three miss different paths', { A: 'x', B: 'y', C: '' }, 'A'],
  ['two of three miss the same path', { A: 'x', B: 'x', C: '' }, ''],
  ['all miss the same path', { A: 'x', B: 'x', C: 'x' }, ''],
  ['each misses another path', { A: 'x', B: 'y', C: 'z' }, ''],
])('when %s, the same minority is out in every round', (_name, missed, out) => {
  expect(outs(missed)).toEqual(['', out, out, out, out, out]);
});

test('no pod steps back in favour of pods that leave', () => {
  expect(outs({ A: 'x', B: '', C: '' }, ['B', 'C']).join('')).toBe('');
});

test.each([
  ['--', 'doubted'],
  ['--+', 'settled'],
  ['-0', 'settled'],
  ['---', 'broken'],
  ['---++-++', 'broken'],
  ['---+++', 'settled'],
  ['---000', 'broken'],
])('after the surveys %s, where - is missed here and 0 by all, a path is %s', (surveys, state) => {
  const surveyOf = (sign) => ({
    own: findingOf(sign === '+'),
    opinions: [{ pod: 'B', ...findingOf(sign !== '0'), takesCalls: true }],
  });
  expect([...surveys].reduce((sum, sign) => compared(sum, surveyOf(sign)), DOUBTED).state).toBe(state);
});

test('one lost probe of another pod does not bring a pod back', () => {
  const surveyOf = (reaches) => ({
    own: SILENT,
    opinions: [{ pod: 'B', ...findingOf(reaches), takesCalls: true }],
  });
  const comparison = [true, true, true, false].reduce((sum, each) => compared(sum, surveyOf(each)), DOUBTED);
  expect(
    nextStep({ pod: 'A', serviceState: 'out', others: new Map([['B', 'serving']]), broken: [comparison] })
      .serviceState,
  ).toBe('out');
});

test.each([
  [401, 200, 'broken'],
  [403, 404, 'broken'],
  [407, 200, 'broken'],
  [401, 401, 'settled'],
  [403, 401, 'settled'],
  [403, 503, 'settled'],
  [403, 100, 'settled'],
  [403, 0, 'settled'],
  [503, 200, 'settled'],
])('after one survey in which this pod gets %d and another %d, a path is %s', (own, other, state) => {
  const survey = { own: { ...REACHED, status: own }, opinions: [{ ...REACHED, pod: 'B', status: other }] };
  expect(compared(DOUBTED, survey).state).toBe(state);
});

test.each([
  ['network', { calls: 10, affectedCalls: 6 }, true],
  ['network', { calls: 10, affectedCalls: 5, hasWorked: true }, false],
  ['network', { hasWorked: true }, true],
  ['network', { affectedServers: 3 }, true],
  ['network', { affectedServers: 2 }, false],
  ['dns', { affectedServers: 2 }, true],
  ['dns', {}, false],
  ['dns', { calls: 1, affectedServers: 4 }, false],
  ['balancer', { calls: 10, affectedCalls: 10 }, true],
  ['balancer', { calls: 10, affectedCalls: 1 }, false],
  ['balancer', { calls: 10, affectedCalls: 10, hasHeldCalls: true }, false],
])('whether the fault %s with %j and four servers is worth stepping back: %s', (fault, stakes, isWorth) => {
  const idle = {
    calls: 0,
    affectedCalls: 0,
    hasHeldCalls: false,
    hasWorked: false,
    servers: 4,
    affectedServers: 1,
  };
  expect(isWorthLeaving(fault, { ...idle, ...stakes })).toBe(isWorth);
});
