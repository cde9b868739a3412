import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { AnnouncedValue, type ValueRules } from '../../../../src/proxy/cluster/announced-value.ts';
import { mishap, RECEIVER, SENDER, TwoPods } from './two-pods.ts';

/** A count, and the process that has it. The count 0 is blank. */
interface Count {
  key: string;
  calls: number;
}

/** A number changes the count and announces it. `tell` changes it, and tells only the receiver. */
const history = fc.array(fc.oneof(mishap, mishap, fc.nat(2), fc.record({ tell: fc.nat(2) })), {
  maxLength: 30,
  size: 'max',
});
type Step = typeof history extends fc.Arbitrary<(infer Each)[]> ? Each : never;

function twoPods(rules: Partial<ValueRules<unknown, Count>> = {}) {
  return new TwoPods((parts) => {
    const own: Count = { key: '', calls: 0 };
    const value = new AnnouncedValue(parts, 'limitedCalls', {
      own: () => ({ kind: 'limitedCalls', counts: [{ ...own }] }),
      read: ({ counts }) => counts[0],
      isBlank: ({ counts }) => counts[0].calls === 0,
      ...rules,
    });
    return { own, value };
  });
}
type Pods = ReturnType<typeof twoPods>;

function play(pods: Pods, ...steps: Step[]): Pods {
  for (const step of steps) {
    const { own, value } = pods.sender;
    own.key = String(pods.boot);
    if (typeof step === 'string') pods[step]();
    else if (typeof step === 'number') {
      own.calls = step;
      value.update();
    } else {
      own.calls = step.tell;
      value.tell(RECEIVER);
    }
  }
  return pods;
}

function heard({ receiver }: Pods): number {
  return receiver.value.of(SENDER)?.calls ?? 0;
}

test('no value of a dead pod or of a former process ever counts', () => {
  fc.assert(
    fc.property(history, (steps) => {
      const pods = twoPods();
      for (const step of steps) {
        const values = play(pods, step).receiver.value.all();
        const living = pods.atReceiver.view.isAlive(SENDER) ? [String(pods.knownBoot)] : [];
        expect(values.filter(({ calls, key }) => calls > 0 && !living.includes(key))).toEqual([]);
      }
    }),
  );
});

test('whatever was lost, the receiver has the value as soon as the stream works, without a repeat', () => {
  fc.assert(
    fc.property(history, (steps) => {
      const pods = play(twoPods({ validMs: Infinity }), ...steps);
      pods.sender.value.update();
      pods.heal();
      expect(heard(pods)).toBe(pods.sender.own.calls);
    }),
  );
});

test('after any history, the receiver gets the value within a repeat and keeps it, and a blank one is not repeated', () => {
  fc.assert(
    fc.property(history, (steps) => {
      const pods = play(twoPods({ outlives: () => false }), ...steps);
      const { calls } = pods.sender.own;
      pods.sender.value.update();
      pods.heal();
      pods.run(1_100);
      pods.sentMs.length = 0;
      for (let round = 0; round < 20; round++) {
        expect(heard(pods)).toBe(calls);
        pods.sender.value.update();
        pods.run(500);
      }
      expect(calls === 0 ? [0] : [9, 10]).toContain(pods.sentMs.length);
    }),
  );
});

test.each([
  ['2 s after `suspectAfter`', {}, 3_000],
  ['after the time that its kind names', { validMs: 5_000 }, 5_000],
])('a value that is not repeated lapses %s', (_when, rules, ms) => {
  const pods = play(twoPods(rules), 2, 'deliver', 'cut');
  pods.wait(ms - 1);
  expect(heard(pods)).toBe(2);
  pods.wait(1);
  expect(heard(pods)).toBe(0);
});

test('a value outlives its pod only for as long as its kind says', () => {
  let isKept = true;
  const pods = play(twoPods({ outlives: () => isKept }), 2, 'deliver', 'cut', 'loseSender');
  pods.wait(60_000);
  expect(heard(pods)).toBe(2);
  isKept = false;
  expect(heard(pods)).toBe(0);
});

test.each([
  ['comes back with it', {}, 2],
  ['stays away if its kind has decided against it', { outlives: () => false }, 0],
])('the value of a pod that was taken for dead %s', (_what, rules, calls) => {
  expect(heard(play(twoPods(rules), 2, 'deliver', 'cut', 'loseSender', 'revive'))).toBe(calls);
});

test.each([
  ['sent to', RECEIVER, false],
  ['taken from', SENDER, true],
])('no value is %s a pod outside the exchange', (_what, stranger, isSent) => {
  const pods = play(twoPods({ isWith: (pod) => pod !== stranger }), 2, 'cut', 'connect');
  pods.run(2_000);
  expect([heard(pods), pods.sentMs.length > 0]).toEqual([0, isSent]);
});
