import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { AnnouncedTable, type TableRules } from '../../../../src/proxy/cluster/announced-table.ts';
import { mishap, RECEIVER, SENDER, TwoPods } from './two-pods.ts';

type Rules = Partial<TableRules<unknown, string>>;

/** A row gets a count. The count 0 removes it. */
const change = fc.record({ key: fc.constantFrom('x', 'y', 'z'), calls: fc.nat(2) });
const history = fc.array(fc.oneof(mishap, change), { maxLength: 30, size: 'max' });
const pace = fc.record({ delayMs: fc.constant(100), repeatMs: fc.constant(5_000) }, { requiredKeys: [] });
type Step = typeof history extends fc.Arbitrary<(infer Each)[]> ? Each : never;

function put(rows: Map<string, number>, { calls, key }: { key: string; calls: number }): void {
  if (calls === 0) rows.delete(key);
  else rows.set(key, calls);
}

function twoPods(rules: Rules) {
  return new TwoPods((parts) => {
    const rows = new Map<string, number>();
    const table = new AnnouncedTable(parts, 'limitedCalls', {
      keys: () => rows.keys(),
      messagesOf: (keys) => [
        { kind: 'limitedCalls', counts: keys.map((key) => ({ key, calls: rows.get(key) ?? 0 })) },
      ],
      learn: (_pod, { counts }) => {
        for (const row of counts) put(rows, row);
      },
      forget: () => rows.clear(),
      ...rules,
    });
    return { rows, table };
  });
}
type Pods = ReturnType<typeof twoPods>;

function play(pods: Pods, steps: readonly Step[]): Pods {
  for (const step of steps)
    if (typeof step === 'string') pods[step]();
    else {
      put(pods.sender.rows, step);
      pods.sender.table.change(step.key);
    }
  return pods;
}

function settled(rules: Rules, steps: readonly Step[]): Pods {
  const pods = play(twoPods(rules), steps);
  pods.heal();
  pods.run(200);
  return pods;
}

test('after any history, the receiver has each row of the sender without a repeat, and none of a former process', () => {
  fc.assert(
    fc.property(pace, history, (rules, steps) => {
      const { receiver, sender } = settled(rules, steps);
      const ofProcess = steps.slice(steps.lastIndexOf('restart') + 1).map((step) => step.key);
      expect(Object.fromEntries(receiver.rows)).toMatchObject(Object.fromEntries(sender.rows));
      expect(ofProcess).toEqual(expect.arrayContaining([...receiver.rows.keys()]));
    }),
  );
});

test('removals arrive too, unless the stream breaks or the receiver counts as dead', () => {
  fc.assert(
    fc.property(pace, history, (rules, steps) => {
      const harmless = steps.filter((step) => step !== 'cut' && step !== 'loseReceiver');
      const withoutLoss = harmless.flatMap((step): Step[] =>
        step === 'restart' ? [step, 'revive', 'connect'] : [step],
      );
      const { receiver, sender } = settled(rules, withoutLoss);
      expect(receiver.rows).toEqual(sender.rows);
    }),
  );
});

test('a table that does not change is sent again only if it has rows and is repeated', () => {
  fc.assert(
    fc.property(pace, history, (rules, steps) => {
      const pods = settled(rules, steps);
      pods.receiver.rows.clear();
      pods.sentMs.length = 0;
      pods.run(5_100);
      const isRepeated = 'repeatMs' in rules && pods.sender.rows.size > 0;
      expect(pods.sentMs.length > 0).toBe(isRepeated);
      expect(pods.receiver.rows).toEqual(isRepeated ? pods.sender.rows : new Map());
    }),
  );
});

test('many rows go in several messages, as changes and on a new stream', () => {
  const rows = Array.from({ length: 450 }, (_, index) => ({ key: String(index), calls: 1 }));
  const pods = settled({ delayMs: 100 }, rows);
  expect([pods.sentMs.length, pods.receiver.rows.size]).toEqual([3, 450]);
  pods.receiver.rows.clear();
  play(pods, ['cut', 'connect', 'deliver']);
  expect([pods.sentMs.length, pods.receiver.rows.size]).toEqual([6, 450]);
});

test('a change that is cancelled is not sent', () => {
  const pods = play(twoPods({ delayMs: 100 }), [{ key: 'x', calls: 1 }]);
  pods.sender.table.cancel('x');
  pods.run(200);
  expect(pods.sentMs).toEqual([]);
});

test('the rows of a pod that is only taken for dead are kept', () => {
  const pods = settled({}, [{ key: 'x', calls: 1 }, 'deliver', 'loseSender']);
  expect([pods.sentMs.length, pods.receiver.rows.size]).toEqual([1, 1]);
});

test.each([
  ['sent to', RECEIVER, false],
  ['taken from', SENDER, true],
])('no row is %s a pod outside the exchange', (_what, stranger, isSent) => {
  const pods = settled({ isWith: (pod) => pod !== stranger }, [{ key: 'x', calls: 1 }, 'cut']);
  expect([pods.receiver.rows.size, pods.sentMs.length > 0]).toEqual([0, isSent]);
});
