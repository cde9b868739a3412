import { expect, test } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import { LASTING_FAILURES } from './lasting-failures.ts';
import { PBX } from './sip-network.ts';

const SILENT = '10.0.9.77:5060';

test('the attempts, headers and maxDuration of a call outlive two pods', async () => {
  const rewrite = {
    setHeaders: [{ name: 'X-Caller', value: '{caller}' }],
    assertedIdentity: { copyFrom: 'From' },
  };
  const run = new CallWorld(1, 5, {
    routes: [{ from: 'public', to: 'cheap', overflow: ['pbx'], via: 'trunk', maxDuration: '30s', rewrite }],
    targets: [
      { name: 'cheap', addresses: [SILENT], timeouts: { ringing: '1s' } },
      { name: 'pbx', addresses: [PBX] },
    ],
    cdr: { headers: ['X-Account'] },
  });
  await run.run(4_000);
  const call = run.call('A', { ringMs: 6_000, fields: [['X-Account', '4711']] });
  await run.run(2_000);
  run.world.node('A').crash();
  await run.run(15_000);
  run.world.node(run.actors(call)[0]).crash();
  await run.run(40_000);
  const [cdr] = run.cdrs;
  expect(cdr).toMatchObject({ cause: 'max_duration', endGuessed: false, headers: { 'X-Account': '4711' } });
  expect(Math.floor(cdr.durationMs / 1_000)).toBe(30);
  expect(cdr.attempts.map(({ outcome, target }) => `${target} ${outcome}`)).toEqual([
    'cheap timeout',
    'pbx failover',
    'pbx answered',
  ]);
  const rehome = run.sip.wire.findLast(
    ({ message }) => message.isRequest && message.method === 'INVITE' && message.get('X-Caller') !== '',
  );
  expect([
    rehome?.message.toTag !== '',
    rehome?.message.get('X-Caller'),
    rehome?.message.get('P-Asserted-Identity'),
  ]).toEqual([true, 'call0', '<sip:call0@caller.test>']);
});

test.each([
  ['has been lost for ten seconds', 'longCut', 10_000, true],
  ['has been lost for a minute', 'longCut', 60_000, false],
  ['is heard only by the third one', 'link', 60_000, true],
])(
  'while another pod %s (%s, %i ms), a short call is billed as a guess: %s',
  async (_, failure, sinceMs, endGuessed) => {
    const run = new CallWorld(1, 3, { rehoming: { stepBack: false } });
    await run.run(4_000);
    LASTING_FAILURES[failure](run, { pod: 'C', peer: 'A', forMs: 600_000 });
    await run.run(sinceMs);
    const call = run.call('A', { ringMs: 0 });
    await run.run(3_000);
    call.caller.hangUp();
    await run.run(3_000);
    expect(run.cdrs).toMatchObject([{ endGuessed }]);
  },
);

test.each([
  [1, false],
  [3, true],
])(
  'with %i pods, a UDP call that rings and then ends with its ACK is a guess: %s',
  async (pods, endGuessed) => {
    const run = new CallWorld(1, pods);
    await run.run(4_000);
    const call = run.call('A', { ringMs: 1_000 });
    await run.run(1_400);
    call.caller.hangUp();
    await run.run(3_000);
    expect(run.cdrs).toMatchObject([{ endGuessed }]);
  },
);
