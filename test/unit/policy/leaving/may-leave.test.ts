import { describe, expect, test } from '@jest/globals';
import { mayDrain, mayLeave } from '../../../../src/policy/leaving/may-leave.ts';

const ALL = ['eviction', 'nodeDrain', 'inPlace', 'surplus', 'cordon', 'restart'];

/** The answer for pod a, beside pods b, c and so on in these states. A surplus pod has one replica fewer to keep. */
function reasonOf(departure, states, facts = {}) {
  const others = states.map((state, index) => ({ name: 'bcde'[index], state }));
  const replicas = departure === 'surplus' ? 2 : 3;
  const verdict = mayLeave({ departure, state: 'serving', others, replicas, ...facts });
  return verdict.reason ?? verdict;
}

const answers = (states, facts) => ALL.map((departure) => reasonOf(departure, states, facts));
const SOUND = ['serving', 'serving'];

test('a pod of a sound cluster may leave in every way, also with calls', () => {
  expect(answers(SOUND, { calls: { exist: true } })).toEqual(ALL.map(() => 'yes'));
});

test('the last pod that accepts calls may not leave in any way', () => {
  for (const states of [[], ['unready', 'unready'], ['aside', 'aside']])
    expect(answers(states)).toEqual(ALL.map(() => 'LastPod'));
});

test.each(['unready', 'unproven'])('a pod that is %s is no successor, except for a cordon', (state) => {
  expect(answers(['serving', state])).toEqual(
    ALL.map((each) => (each === 'cordon' ? 'yes' : 'PodsNotReady')),
  );
});

test('the additional pod of a halted rollout closes the budget, but delays no drain', () => {
  const states = [...SOUND, 'unready'];
  expect([reasonOf('eviction', states), reasonOf('nodeDrain', states)]).toEqual(['PodsNotReady', 'yes']);
});

test('a cordoned pod delays neither the drain of a node nor a restart', () => {
  expect(['nodeDrain', 'restart'].map((each) => reasonOf(each, ['serving', 'aside']))).toEqual([
    'yes',
    'yes',
  ]);
});

test('pods leave one at a time, and only with their replicas and a quorum', () => {
  expect(reasonOf('surplus', [...SOUND, 'leaving'])).toBe('AnotherPodFirst');
  expect(reasonOf('nodeDrain', SOUND, { whyUnprotected: 'b is not settled' })).toBe('ReplicasMissing');
  expect(reasonOf('nodeDrain', SOUND, { quorum: 'needsPod' })).toBe('QuorumAtRisk');
});

test('a broken pod waits for no other pod, so that its repair gets through', () => {
  const scarceTargets = [{ target: 'carrier', missedBy: ['b'] }];
  const facts = { state: 'unready', whyUnprotected: 'b is not settled', scarceTargets };
  expect(answers(['serving', 'unready'], facts)).toEqual(ALL.map(() => 'yes'));
  expect(answers(['unready', 'unready'], facts)).toEqual(ALL.map(() => 'yes'));
});

test('a drain that has begun is stopped only by an outage', () => {
  const facts = { hasBegun: true, whyUnprotected: 'b is not settled', quorum: 'needsPod' };
  expect(reasonOf('nodeDrain', ['unproven', 'leaving'], facts)).toBe('yes');
  expect(reasonOf('nodeDrain', ['unready', 'leaving'], facts)).toBe('LastPod');
});

test('the only pod of a site may leave if another site takes its calls', () => {
  expect(reasonOf('nodeDrain', [], { replicas: 1, hasOtherSite: true })).toBe('yes');
});

describe('a pod with a target in use', () => {
  const missedBy = (...pods) => ({ scarceTargets: [{ target: 'carrier', missedBy: pods }] });

  test('that no other pod reaches may only restart, however long it has waited', () => {
    const facts = { ...missedBy('b', 'c'), calls: { exist: true, areOverdue: true } };
    expect(answers(SOUND, facts)).toEqual(ALL.map((each) => (each === 'restart' ? 'yes' : 'OnlyPath')));
  });

  test('may leave if one ready pod reaches that target', () => {
    expect(answers(SOUND, missedBy('b'))).toEqual(ALL.map(() => 'yes'));
    expect(reasonOf('nodeDrain', [...SOUND, 'unready'], missedBy('b', 'c'))).toBe('OnlyPath');
  });

  test('may leave by force', () => {
    expect(answers(SOUND, { ...missedBy('b', 'c'), isForced: true })).toEqual(ALL.map(() => 'yes'));
  });
});

test('a registration that no other pod could take keeps a drained pod, unless that is forced, broken or restarted', () => {
  const registrations = [{ target: 'carrier', handover: 'Failed' }];
  expect(answers(SOUND, { registrations })).toEqual(
    ALL.map((each) => (each === 'restart' ? 'yes' : 'OnlyPath')),
  );
  for (const facts of [{ isForced: true }, { state: 'unready' }, { registrations: [{ target: 'carrier' }] }])
    expect(answers(SOUND, { registrations, ...facts })).toEqual(ALL.map(() => 'yes'));
});

describe('calls that the brake holds', () => {
  const calls = { exist: true, whyHeld: 'target pbx drops calls' };

  test('keep their pod, which is drained meanwhile', () => {
    expect(answers(SOUND, { calls })).toEqual(ALL.map(() => 'CallsHeld'));
    expect([mayDrain({ reason: 'CallsHeld' }), mayDrain({ reason: 'OnlyPath' })]).toEqual([true, false]);
  });

  test('keep it beyond their deadline only if Kubernetes is not waiting', () => {
    expect(answers(SOUND, { calls: { ...calls, areOverdue: true } })).toEqual(
      ALL.map((each) => (['eviction', 'nodeDrain'].includes(each) ? 'yes' : 'CallsHeld')),
    );
  });
});

test('a forced cordon or restart always goes on, but a forced rollout still needs its successors', () => {
  expect(answers([], { isForced: true, quorum: 'needsPod' }).slice(3)).toEqual(['LastPod', 'yes', 'yes']);
});
