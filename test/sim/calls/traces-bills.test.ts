import { expect, test } from '@jest/globals';
import { CallWorld } from './call-world.ts';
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
