import { describe, expect, test } from '@jest/globals';
import { CallWorld } from '../../../sim/calls/call-world.ts';
import { PHONES } from '../../../sim/calls/sip-network.ts';
import { trace } from './traced-pods.ts';

async function started(): Promise<CallWorld> {
  const run = new CallWorld(1);
  await run.run(6_000);
  return run;
}

async function traceAt(run: CallWorld, ...pods: string[]): Promise<string> {
  return (
    await trace(
      pods.map((name) => run.proxy(name).pod),
      [],
    )
  ).stdout;
}

describe('the ladder of a call on several pods', () => {
  test('shows the takeover after a crash, and that the dead pod took its messages along', async () => {
    const run = await started();
    const call = run.call('A');
    await run.run(5_000);
    run.world.node('A').crash();
    await run.run(3_000);
    const live = await traceAt(run, 'B', 'C');
    expect(live).toMatch(/~~~ A had the call, and is gone or does not answer/);
    expect(live).toMatch(/\* takes the call over from A in epoch 2/);
    expect(live).toMatch(
      /Contact now sip:[^]*the calle[re] sends to this pod[^]*the calle[re] sends to this pod/,
    );
    expect(live).toMatch(/\nThe call is up on [BC]\. Pod [BC] took it over from A: .+\n$/);
    call.caller?.hangUp();
    run.world.node('A').start();
    await run.run(1_000);
    const ended = await traceAt(run, 'A', 'B', 'C');
    expect(ended).toMatch(/~~~ A had the call, and has restarted/);
    expect(ended).toMatch(/\nThe caller hung up after 8 s\. Pod [BC] took it over from A: .+\n$/);
  });

  test('shows a ringing call that goes on after a crash as one call', async () => {
    const run = await started();
    run.call('A', { ringMs: 20_000 });
    await run.run(3_000);
    run.world.node('A').crash();
    await run.run(30_000);
    const text = await traceAt(run, 'B', 'C');
    expect(text.match(/Call-ID/g)).toHaveLength(1);
    expect(text).toMatch(
      /~~~ A had the call[^]*takes the ringing call over[^]*CANCEL[^]*INVITE[^]*The call is up/,
    );
  });

  test('is the same if only some pods show a reader stand-ins, as during an upgrade', async () => {
    const run = await started();
    const call = run.call('A');
    await run.run(1_000);
    run.move(call, 'B');
    await run.run(1_000);
    const pods = ['A', 'B'].map((name) => run.proxy(name).pod);
    const texts: string[] = [];
    for (const tokens of [[], ['read', 'read'], ['read', 'admin'], ['admin', 'read']])
      texts.push((await trace(pods, [], undefined, tokens)).stdout);
    expect(texts).toEqual(texts.map(() => texts[0]));
    expect((await trace(pods, ['--full'], undefined, ['read'])).stdout).toContain(';tag=x');
  });

  test('has the messages of both pods after a move, and no gap', async () => {
    const run = await started();
    const call = run.call('A');
    await run.run(1_000);
    run.move(call, 'B');
    await run.run(1_000);
    const text = await traceAt(run, 'A', 'B', 'C');
    expect(text).toMatch(/routes\[0\][^]*takes the call over: it was moved[^]*The call is up on B/);
    expect(text).not.toContain('~~~');
  });
});

describe('the last line after a crash', () => {
  /** Kills pod A as the next ACK leaves an endpoint for it. */
  function crashAtAck(run: CallWorld): void {
    const { length } = run.sip.tap;
    run.world.runUntil(
      () => run.sip.tap.slice(length).some(({ isSent, message }) => isSent && message.method === 'ACK'),
      1_000,
    );
    run.world.node('A').crash();
  }

  /** The phones no longer get a 200, and so send no ACK. */
  function loseAnswers(run: CallWorld): void {
    const { phones } = run.people;
    run.sip.connect(PHONES, {
      receive: (message, from) => {
        if (!message.isSuccess) phones.receive(message, from);
      },
    });
  }

  test.each([
    ['the first INVITE', undefined],
    ['a re-INVITE of the caller', 'caller'],
    ['a re-INVITE of the callee', 'callee'],
  ])('does not miss the ACK of %s that went to the dead pod', async (_, sender) => {
    const run = await started();
    const call = run.call('A');
    if (sender) {
      await run.run(2_000);
      call[sender].reinvite('sendonly');
    }
    crashAtAck(run);
    await run.run(10_000);
    expect(await traceAt(run, 'B', 'C')).toMatch(/ 200 \S+ \(\d+\) x\d[^]*\nThe call is up on [BC]\. /);
    call.callee.hangUp();
    await run.run(1_000);
    expect(await traceAt(run, 'B', 'C')).toMatch(/\nThe callee hung up after 1\d s\. /);
  });

  test('misses the ACK of a re-INVITE that the next pod has answered', async () => {
    const run = await started();
    const call = run.call('A');
    await run.run(2_000);
    run.world.node('A').crash();
    await run.run(3_000);
    loseAnswers(run);
    call.caller.reinvite('sendonly');
    await run.run(3_000);
    expect(await traceAt(run, 'B', 'C')).toContain('\nThe ACK of the caller is missing');
  });

  test('misses the ACK of a call that was still ringing at the crash', async () => {
    const run = await started();
    run.call('A', { ringMs: 5_000 });
    await run.run(3_000);
    run.world.node('A').crash();
    loseAnswers(run);
    await run.run(10_000);
    expect(await traceAt(run, 'B', 'C')).toContain('\nThe ACK of the caller is missing');
  });
});
