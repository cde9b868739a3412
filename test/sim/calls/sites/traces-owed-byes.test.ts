import { beforeEach, describe, expect, it } from '@jest/globals';
import type { CallEnds } from '../endpoints/people.ts';
import { addressOf, PHONES } from '../sip-network.ts';
import { SiteWorld } from './site-world.ts';

describe('Trace 75: the BYE for a PBX in a dead site', () => {
  let run: SiteWorld;
  let call: CallEnds;
  let owner: string;

  beforeEach(async () => {
    run = await SiteWorld.start();
    call = await run.call('A');
    run.kill('fra');
    await run.run(8_000);
    [owner] = run.calls.actors(call);
    call.caller.state.nextHop = addressOf(owner, PHONES);
    call.caller.hangUp();
    await run.run(2_000);
  });

  it('is kept if the link fails again as it leaves', async () => {
    run.calls.sip.connect('10.0.9.1:5060', { receive: () => undefined }, 'fra');
    await run.revive();
    await run.run(4_000);
    run.cut('fra');
    await run.run(35_000);
    const sinceMs = run.nowMs;
    run.heal();
    await run.run(5_000);
    expect(run.requestsTo(call, sinceMs).map(({ message }) => message.method)).toContain('BYE');
  });

  it('passes to the next owner, though its call has ended', async () => {
    expect([run.calls.actors(call), call.callee.isOver]).toEqual([[], false]);
    run.calls.world.node(owner).crash();
    await run.revive();
    await run.run(15_000);
    expect(call.callee.isOver).toBe(true);
  });
});
