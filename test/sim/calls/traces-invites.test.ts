import { describe, expect, it } from '@jest/globals';
import { describeViolations } from './judge.ts';
import { addressOf, PHONES, SERVICE } from './sip-network.ts';
import { SiteWorld } from './sites/site-world.ts';

describe('Trace 70: a caller repeats its INVITE to another site while a pod stalls', () => {
  it('and there is one call', async () => {
    const run = await SiteWorld.start();
    run.calls.proxy('A').loop.stop(1_400);
    const call = run.calls.call('A', { to: SERVICE, ringMs: 2_000 });
    await run.run(200);
    run.calls.sip.servicePod = 'C';
    await run.run(5_000);
    call.caller.hangUp();
    expect(describeViolations({ violations: await run.finish() })).toEqual([]);
    expect(run.calls.cdrs).toMatchObject([{ pods: ['C'] }]);
  });
});

describe('Trace 71: a request of a call that began in a site that is cut off reaches another site', () => {
  it('and gets no 481, so the call goes on', async () => {
    const run = await SiteWorld.start();
    run.cut('fra');
    await run.run(10_000);
    const { caller } = await run.call('A');
    const statuses: number[] = [];
    caller.state.nextHop = addressOf('C', PHONES);
    caller.send('INFO', [], (status) => statuses.push(status));
    await run.run(9_000);
    expect([statuses, caller.isOver]).toEqual([[503], false]);
  });
});
