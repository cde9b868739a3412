import { describe, expect, it } from '@jest/globals';
import { PeerWorld } from './peers/peer-world.ts';

describe('Trace 178: FreeSWITCH passes re-INVITEs on between two calls, and their pod dies', () => {
  it('both calls go on, and FreeSWITCH gets no re-INVITE', async () => {
    const run = await PeerWorld.with([{ id: 1, habits: ['likeFreeSwitch'] }]);
    const [peer] = run.peers;
    const calls = [run.callTo(peer, 'A'), run.callFrom(peer, 'A')];
    await run.run(1_000);
    run.calls.world.node('A').crash();
    await run.run(5_000);
    expect(peer.liveDialogs.map((dialog) => run.calls.podOf(dialog) === 'A')).toEqual([false, false]);
    const requests = run.calls.sip.wire.filter(
      ({ endpoint, isSent, message }) =>
        endpoint === peer.agents[0].address && !isSent && message.isRequest && message.toTag !== '',
    );
    const methods = requests.map(({ message }) => message.method).filter((method) => method !== 'ACK');
    expect(methods).toEqual(['UPDATE', 'UPDATE']);
    for (const { caller } of calls) caller.hangUp();
    expect(await run.calls.finish()).toEqual([]);
  });
});

describe('Trace 179: a call is on hold when A dies, and is resumed', () => {
  it.each([[['callee']], [['caller']], [['callee', 'caller']], [['caller', 'callee']]])(
    'after holds by %j, both ends hear each other, although they remember directions',
    async (holders) => {
      const run = await PeerWorld.with([1, 2].map((id) => ({ id, habits: ['remembersDirection'] })));
      const call = run.callFrom(run.peers[0], 'A', run.peers[1]);
      const offer = async (direction: 'sendonly' | 'sendrecv'): Promise<void> => {
        for (const side of holders) {
          await run.run(1_000);
          call[side].reinvite(direction);
        }
        await run.run(1_000);
      };
      await offer('sendonly');
      run.calls.world.node('A').crash();
      await run.run(5_000);
      await offer('sendrecv');
      const answer = run.calls.sip.wire.findLast(({ message }) => message.body !== '');
      expect(answer.message.body).toContain('a=sendrecv');
      call.caller.hangUp();
      expect(await run.calls.finish()).toEqual([]);
    },
  );
});
