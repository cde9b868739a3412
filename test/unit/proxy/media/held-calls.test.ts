import { expect, test } from '@jest/globals';
import { sdpOf } from '../../../../src/sip/index.ts';
import { CALLER } from '../test-pod.ts';
import { commands, onlyCall, pass, pod, reply, sdp, setUp, start } from './media-pod.ts';

test('an offer during a hold gets a new version although the relay repeats its description', async () => {
  await start();
  setUp();
  const call = onlyCall();
  const mirrored = `${sdp(4000)}a=recvonly\r\n`;
  const holding = `${sdp(3000)}a=sendonly\r\n`;
  Object.assign(call.record, { callerHolds: true });
  Object.assign(call.record.legs[0], { sdpSent: mirrored, sdpReceived: holding });
  pod.pod.media.noteLost(call);
  for (let round = 0; round < 30; round++) {
    pass(100);
    for (const { command, settled } of commands())
      settled(reply('ok', command.command === 'answer' ? mirrored : holding));
  }
  expect(sdpOf(pod.sentTo(CALLER.address, 'INVITE')[0])).toBe(`${sdp(4000, 2)}a=sendrecv\r\n`);
});
