import { expect, it } from '@jest/globals';
import { describeViolations } from '../judge.ts';
import { PHONES, SERVICE } from '../sip-network.ts';
import { SiteWorld } from './site-world.ts';
import { TwinWorld } from './twin-world.ts';

it('Trace 87: a call does not move while only a dead site has its remote copy', async () => {
  const run = await TwinWorld.start({ servers: 'public' });
  const old = await run.call('C');
  run.killFra({ survives: true });
  await run.run(10_000);
  const recent = await run.call('C');
  const { callMoves, calls } = run.steered.calls.proxy('C').pod;
  expect([old, recent].map(({ name }) => callMoves.awaitsHealing(calls.withCallId(name)))).toEqual([
    true,
    false,
  ]);
  expect([old, recent].map((call) => run.steered.calls.move(call, 'D'))).toEqual([undefined, 'C']);
});

it('Trace 88: the report of a call that has just ended brings its PBX no CSeq twice', async () => {
  const run = await SiteWorld.start();
  const call = await run.call('A');
  run.kill('par');
  await run.run(2_000);
  run.calls.proxy('A').loop.stop(2_000);
  await run.run(1_700);
  call.caller.hangUp();
  expect(describeViolations({ violations: await run.finish() })).toEqual([]);
});

it('Trace 89: a CANCEL that reaches another site during a partition ends its call afterwards', async () => {
  const run = await SiteWorld.start();
  run.cut('fra');
  await run.run(15_000);
  await run.call('A', { to: SERVICE, ringMs: 60_000, cancelAfterMs: 2_000 });
  run.calls.sip.servicePod = 'C';
  await run.run(5_000);
  run.heal();
  await run.run(5_000);
  expect(run.calls.cdrs).toMatchObject([{ cause: 'cancelled' }]);
});

it('Trace 90: a caller that cancels gets the answer that a partition has held back', async () => {
  const run = await SiteWorld.start({ pbx: 'public' });
  const call = run.calls.call('A', { ringMs: 3_000 });
  run.cut('fra');
  await run.run(3_200);
  call.callee.hangUp();
  await run.run(25_000);
  run.heal();
  expect(describeViolations({ violations: await run.finish() })).toEqual([]);
});

it('Trace 61: a call that rang at the PBX of a dead site gets 503 and one CDR when the site is back', async () => {
  const run = await SiteWorld.start();
  await run.call('A', { ringMs: 8_000 });
  run.kill('fra');
  await run.run(20_000);
  await run.revive();
  await run.run(30_000);
  expect(
    run.calls.sip.wire.some(({ endpoint, message }) => endpoint === PHONES && message.status === 503),
  ).toBe(true);
  expect(run.calls.cdrs.map(({ cause, status }) => [cause, status])).toEqual([['site_lost', 503]]);
});
