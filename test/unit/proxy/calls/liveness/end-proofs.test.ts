import { describe, expect, test } from '@jest/globals';
import { DEAD, ONE, ReplacingPod, sdpAt } from '../../failover/server-replacement/replacing-pod.ts';
import { CALLER } from '../../test-pod.ts';

const PRIVATE = '192.168.1.2';
const DENYING = () => ({ status: 481 });

/** A call whose caller has its private address in Contact, unless it `isPublic`. */
function start({ calls = {}, hasAudio = false, isPublic = false } = {}): ReplacingPod {
  const pod = new ReplacingPod({ whenServerLost: 'Keep' }, hasAudio, undefined, { calls });
  let packets = 0;
  pod.relay.measure = () => ({ callerPackets: ++packets, calleePackets: packets, mos: 0 });
  pod.talk();
  if (!isPublic) pod.call.record.legs[0].remoteTarget = `sip:a@${PRIVATE}`;
  return pod;
}

/** A device pings the pod from the public address of the caller. */
function pingFor(pod: ReplacingPod, host: string, forMs: number): void {
  for (let leftMs = forMs; leftMs > 0; leftMs -= 15_000) {
    const id = `${host}.${leftMs}`;
    const lines = [
      'OPTIONS sip:203.0.113.1 SIP/2.0',
      `Via: SIP/2.0/UDP ${host};rport;branch=z9hG4bK${id}`,
      'From: <sip:a@b>;tag=1',
      'To: <sip:203.0.113.1>',
      `Call-ID: ${id}`,
      'CSeq: 1 OPTIONS',
    ];
    pod.receive([...lines, '', ''].join('\r\n'));
    pod.run(15_000);
  }
}

/** What makes the pod send the caller a request. */
const QUESTIONS: [string, (pod: ReplacingPod) => unknown][] = [
  ['a check', ({ call, pod }) => pod.liveness.ask(call, 0, 'longCall')],
  ['a refresh', ({ call, pod }) => pod.rehoming.refresh(call, 0, {})],
  ['a re-home', ({ call, pod }) => pod.rehoming.reconnect(call, 0)],
  ["the server's re-INVITE", (pod) => pod.serverSends(ONE, 'INVITE', { sdp: sdpAt(ONE) }, 5)],
];

describe.each(QUESTIONS)('a 481 to %s', (_name, ask) => {
  function causesAfter(pod: ReplacingPod): string[] {
    pod.behaviours.set(CALLER.address, DENYING);
    ask(pod);
    pod.run(100_000);
    return pod.cdrs.map(({ cause }) => cause);
  }

  test.each<[string, (pod: ReplacingPod) => void]>([
    ['has been idle', (pod) => pod.run(45_000)],
    ['a neighbour has got', (pod) => [pod.run(45_000), pingFor(pod, '192.168.1.3', 30_000)]],
    [
      'a neighbour has got at once',
      (pod) => [pingFor(pod, PRIVATE, 15_000), pingFor(pod, '192.168.1.3', 15_000)],
    ],
  ])('ends no call over a flow through a NAT that %s', (_how, wait) => {
    const pod = start();
    wait(pod);
    expect(causesAfter(pod)).toEqual([]);
    expect(pod.sentTo(ONE, 'SIP/2.0 481')).toEqual([]);
  });

  test('ends no call with RTP in both directions', () => {
    expect(causesAfter(start({ hasAudio: true, isPublic: true }))).toEqual([]);
  });

  test.each<[string, object, (pod: ReplacingPod) => void]>([
    ['at the address in its Contact', { isPublic: true }, (pod) => pod.run(45_000)],
    ['over a fresh flow', {}, (pod) => pod.run(10_000)],
    ['that keeps its flow open', {}, (pod) => pingFor(pod, PRIVATE, 60_000)],
  ])('ends the call of an endpoint %s', (_how, options, wait) => {
    const pod = start(options);
    wait(pod);
    expect(causesAfter(pod)).toHaveLength(1);
  });
});

test('calls.keepAlive ends the call of a silent endpoint only when its RTP has stopped, too', () => {
  const pod = start({ calls: { keepAlive: { every: '10s', misses: 1 } }, hasAudio: true, isPublic: true });
  pod.behaviours.set(CALLER.address, DEAD);
  pod.run(180_000);
  expect(pod.cdrs).toEqual([]);
  pod.relay.measure = () => ({ callerPackets: 1, calleePackets: 1, mos: 0 });
  pod.run(90_000);
  expect(pod.cdrs).toMatchObject([{ cause: 'keep_alive' }]);
});
