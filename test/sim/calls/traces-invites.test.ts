import { describe, expect, it } from '@jest/globals';
import { CallWorld } from './call-world.ts';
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

describe('Trace 72: another pod has rung the callee again', () => {
  it('and the first answer does not reach the caller when the partition heals much later', async () => {
    const run = await SiteWorld.start({ pbx: 'public' });
    const call = await run.call('A', { ringMs: 3_000 });
    run.cut('fra');
    await run.run(15_000);
    call.caller.hangUp();
    await run.run(35_000);
    run.heal();
    await run.run(5_000);
    const answers = run.calls.sip.wire.filter(
      ({ isSent, message }) => !isSent && message.isSuccess && message.method === 'INVITE',
    );
    expect(new Set(answers.map(({ message }) => message.toTag)).size).toBe(1);
  });

  it('and the first pod lets go of the call, though it has missed the 487', async () => {
    const run = new CallWorld(1);
    await run.run(4_000);
    run.call('A', { ringMs: 10_000 });
    await run.run(700);
    const { loop, pod } = run.proxy('A');
    pod.transactions.receiveResponse = () => true;
    loop.stop(8_000);
    await run.run(12_000);
    expect([pod.calls.size, run.cdrs]).toEqual([0, []]);
  });
});

it('Trace 80: a call that a hook routes as a partition begins does not wait for the other sites', async () => {
  const answers = [];
  const hookClientOf = () => ({ post: (_hook, _json, use) => void answers.push(use) });
  const hook = { url: 'http://hook.test/', targets: ['pbx'] };
  const settings = { routes: [{ from: 'public', to: 'pbx', via: 'trunk', hook }] };
  const run = await SiteWorld.start({ hookClientOf, settings });
  run.cut('fra');
  await run.run(500);
  const call = run.calls.call('A');
  await run.run(400);
  run.calls.proxy('A').loop.timer(() => answers[0]('{"targets":["pbx"]}'));
  await run.run(2_000);
  expect(run.calls.podOf(call.caller)).toBe('A');
});
