import { beforeEach, expect, test } from '@jest/globals';
import { CallWorld } from '../call-world.ts';
import { buildReminders } from './reminder.ts';

const EVERY_MS = 5_000;

let run: CallWorld;
let call;

beforeEach(async () => {
  const reminders = new Map();
  run = new CallWorld(1, 3, {}, { onStart: (name, pod) => reminders.set(name, buildReminders(pod)) });
  await run.run(6_000);
  call = run.call('A');
  await run.run(1_000);
  const [held] = run.proxy('A').pod.calls.values();
  if (!reminders.get('A').begin(held, { everyMs: EVERY_MS, count: 3, sent: 0 }))
    throw new Error('the reminder has not begun');
  await run.run(EVERY_MS + 1_000);
});

/** The pods that have sent each INFO. */
function senders(): string[] {
  const infos = run.sip.wire.filter(
    ({ isSent, message }) => !isSent && message.isRequest && message.method === 'INFO',
  );
  return [...new Map(infos.map(({ message, pod }) => [message.cseq, pod])).values()];
}

function stateAt(pod: string) {
  return [...run.proxy(pod).pod.calls.values()][0].record.operation;
}

test.each([
  ['is killed', () => run.world.node('A').crash()],
  [
    'hands its shard over',
    () => {
      const { calls, handovers } = run.proxy('A').pod;
      handovers.plan([{ shard: [...calls.values()][0].record.shard, cause: 'Rebalance', reason: '' }]);
    },
  ],
])('an operation goes on at the next owner when its pod %s', async (_, leave) => {
  leave();
  await run.run(4 * EVERY_MS);
  const pods = senders();
  expect([pods.length, new Set(pods).size]).toEqual([3, 2]);
  expect(stateAt(run.actors(call)[0])).toBeUndefined();
});

test('a pod without its lease takes no step', async () => {
  for (const pod of ['B', 'C']) run.world.network.cut('A', pod);
  await run.run(4 * EVERY_MS);
  const [first, ...later] = senders();
  expect(later).toHaveLength(2);
  expect(later).not.toContain(first);
});

test('an operation ends with its call', async () => {
  call.caller.hangUp();
  expect(await run.finish()).toEqual([]);
  await run.run(4 * EVERY_MS);
  expect(senders()).toHaveLength(1);
});
