import { expect, test } from '@jest/globals';
import { compared, DOUBTED } from '../../../src/reach/comparison.ts';
import { nextStep } from '../../../src/reach/stepping-back.ts';

/** The pods that are out in each of six rounds. `missed` has one letter for each path that a pod misses. */
function outs(missed, leaving = []) {
  const pods = Object.keys(missed);
  let standings = new Map(pods.map((pod) => [pod, 'serving']));
  const stepOf = (pod) => {
    const others = new Map([...standings].filter(([each]) => each !== pod));
    const opinionsOn = (path) =>
      [...others.keys()].map((each) => ({
        pod: each,
        reaches: !missed[each].includes(path),
        takesCalls: !leaving.includes(each),
      }));
    return nextStep({
      pod,
      standing: standings.get(pod),
      others,
      broken: [...missed[pod]].map((path) => ({ streak: 0, opinions: opinionsOn(path) })),
    });
  };
  return Array.from({ length: 6 }, () => {
    standings = new Map(pods.map((pod) => [pod, stepOf(pod).standing]));
    return pods.filter((pod) => standings.get(pod) === 'out').join('');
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
  ['---000', 'settled'],
])('after the surveys %s, where - is missed here and 0 by all, a path is %s', (surveys, state) => {
  const surveyOf = (sign) => ({
    reaches: sign === '+',
    opinions: [{ pod: 'B', reaches: sign !== '0', takesCalls: true }],
  });
  expect([...surveys].reduce((sum, sign) => compared(sum, surveyOf(sign)), DOUBTED).state).toBe(state);
});

test('one lost probe of another pod does not bring a pod back', () => {
  const surveyOf = (reaches) => ({ reaches: false, opinions: [{ pod: 'B', reaches, takesCalls: true }] });
  const comparison = [true, true, true, false].reduce((sum, each) => compared(sum, surveyOf(each)), DOUBTED);
  expect(
    nextStep({ pod: 'A', standing: 'out', others: new Map([['B', 'serving']]), broken: [comparison] })
      .standing,
  ).toBe('out');
});
