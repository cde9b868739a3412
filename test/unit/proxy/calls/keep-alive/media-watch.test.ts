import { beforeEach, expect, test } from '@jest/globals';
import { onlyCall, PBX, pod, reply, setUp, start } from '../../media/media-pod.ts';

/** `packetsAt` is what the relay says of the caller; undefined for no answer. */
function run(forMs: number, packetsAt: () => number | undefined): void {
  for (let leftMs = forMs; leftMs > 0; leftMs -= 50) {
    pod.clock.advance(50);
    for (const { command, settled } of pod.relayed.splice(0)) {
      const callerPackets = packetsAt();
      if (command.command === 'ping') settled(reply('pong'));
      else
        settled(
          callerPackets === undefined
            ? undefined
            : { ...reply('ok'), quality: { callerPackets, calleePackets: 0, mos: 0 } },
        );
    }
  }
}

beforeEach(async () => {
  await start();
  const { live } = pod.pod;
  live.replace({ ...live.current, calls: { ...live.current.calls, mediaTimeoutMs: 8_000 } });
  setUp();
});

test('a call ends when its relay has got no RTP for the time', () => {
  let packets = 0;
  run(20_000, () => ++packets);
  run(7_000, () => packets);
  expect(pod.sentTo(PBX, 'BYE')).toEqual([]);
  run(8_000, () => packets);
  expect(pod.sentTo(PBX, 'BYE')).toHaveLength(1);
  expect(pod.cdrs.map(({ cause }) => cause)).toEqual(['no_media']);
});

test.each(['a=sendonly', 'a=inactive'])('a call on hold with %s goes on', (direction) => {
  onlyCall().record.legs[1].sdpOriginal += `${direction}\r\n`;
  run(30_000, () => 5);
  expect(pod.sentTo(PBX, 'BYE')).toEqual([]);
});

test('a relay that does not answer ends no call', () => {
  run(30_000, () => undefined);
  expect(pod.sentTo(PBX, 'BYE')).toEqual([]);
});
