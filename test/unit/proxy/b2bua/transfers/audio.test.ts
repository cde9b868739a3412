import { describe, expect, test } from '@jest/globals';
import { answeringDirection, directionOf, H } from '../../../../../src/sip/index.ts';
import {
  isNewCall,
  ONE,
  sdpAt,
  takingCalls,
  TWO,
  type Behaviour,
  type Content,
} from '../../failover/server-replacement/replacing-pod.ts';
import { CALLER } from '../../test-pod.ts';
import { DESK, TransferringPod } from './transferring-pod.ts';

const OPUS = ['a=rtpmap:96 opus/48000/2', 'a=fmtp:96 stereo=1'];
const ALL_CODECS = sdpAt(CALLER.address, ...OPUS).replace('AVP 0', 'AVP 0 8 96');

/** Answers as RFC 3264 says, without holding, and notes its last direction. */
function mirroring(host: string, ways: Record<string, string>): Behaviour {
  return (request) => {
    if (request.method !== 'INVITE') return { status: 200 };
    if (isNewCall(request)) return { status: 180 };
    const sdp = answeringDirection(sdpAt(host), request.body);
    ways[host] = directionOf(sdp);
    return { status: 200, sdp };
  };
}

function agentHolds(pod: TransferringPod): void {
  pod.behaviours.set(CALLER.address, mirroring(CALLER.address, {}));
  pod.serverSends(ONE, 'INVITE', { sdp: sdpAt(ONE, 'a=sendonly') }, 5);
  pod.serverSends(ONE, 'ACK', {}, 5);
}

/** Lets the relay count a packet of the agent for each 20 ms in which it speaks. */
function talking(isSpeaking: (ms: number) => boolean) {
  return (pod: TransferringPod): void => {
    pod.relay.measure = () => {
      const ticks = Array.from({ length: pod.pod.monotonicMs() / 20 }, (_, tick) => 20 * tick);
      return { callerPackets: 0, calleePackets: 1 + ticks.filter(isSpeaking).length, mos: 0 };
    };
  };
}

function callerOffers(pod: TransferringPod, answer, cseq: number, content: Content) {
  pod.callerSends('INVITE', answer, content, cseq);
  pod.run(50);
  pod.callerSends('ACK', answer, {}, cseq);
  return pod.sentTo(CALLER.address, 'SIP/2.0').findLast((each) => each.cseq === cseq);
}

describe.each([false, true])('with a relay: %s', (hasRelay) => {
  test.each([
    ['a new party', DESK, (pod: TransferringPod) => pod.refer('200')],
    ['a new server', TWO, (pod: TransferringPod) => pod.kill(ONE)],
  ])('%s is offered all codecs of the caller after a hold and a failover', (_, address, change) => {
    const pod = new TransferringPod({ hasRelay });
    pod.talk({ sdp: ALL_CODECS });
    agentHolds(pod);
    pod.restoreFromCopy();
    change(pod);
    const { body } = pod.callsAt(address)[0];
    expect(body.match(/^(?:m=|a=rtpmap|a=fmtp).*/gm)).toEqual(['m=audio 4000 RTP/AVP 0 8 96', ...OPUS]);
  });

  test.each(['sendonly', 'inactive'])(
    'a hold with %s that ends while the desk rings leaves both directions',
    (way) => {
      const [pod, ways] = [new TransferringPod({ hasRelay }), {}];
      const answer = pod.talk();
      for (const host of [ONE, DESK, CALLER.address]) pod.behaviours.set(host, mirroring(host, ways));
      callerOffers(pod, answer, 2, { sdp: sdpAt(CALLER.address, `a=${way}`) });
      pod.refer('200');
      callerOffers(pod, answer, 3, { sdp: sdpAt(CALLER.address) });
      pod.pickUp(answeringDirection(sdpAt(DESK), pod.callsAt(DESK)[0].body));
      expect(ways).toMatchObject({ [CALLER.address]: 'sendrecv', [DESK]: 'sendrecv' });
    },
  );

  test("the caller's requests are answered after the agent has left", () => {
    const pod = new TransferringPod({ hasRelay });
    pod.behaviours.set(DESK, takingCalls({ status: 180 }));
    const answer = pod.talk();
    pod.refer('200');
    pod.serverSends(ONE, 'BYE');
    const { length } = pod.sentTo(ONE);
    const timer: Content['headers'] = [
      [H.SessionExpires, '90;refresher=uac'],
      [H.Supported, 'timer'],
    ];
    const held = callerOffers(pod, answer, 2, { sdp: sdpAt(CALLER.address, 'a=sendonly'), headers: timer });
    const other = callerOffers(pod, answer, 3, { sdp: sdpAt(CALLER.address).replace('AVP 0', 'AVP 9') });
    expect([directionOf(held.body), held.get(H.SessionExpires), other.status]).toEqual([
      'recvonly',
      '90;refresher=uac',
      488,
    ]);
    for (const [index, method] of ['UPDATE', 'INFO', 'OPTIONS'].entries())
      pod.callerSends(method, answer, {}, 4 + index);
    pod.run(50_000);
    const statuses = pod
      .sentTo(CALLER.address, 'SIP/2.0')
      .filter(({ cseq }) => cseq > 3)
      .map(({ status }) => status);
    expect([
      statuses,
      pod
        .sentTo(ONE)
        .slice(length)
        .filter(({ toTag }) => toTag !== ''),
    ]).toEqual([[200, 200, 200], []]);
    pod.pickUp();
    expect(pod.told.at(-1)).toBe('200');
  });
});

test.each([
  ['talks', talking(() => true), 0],
  ['pauses for a second between its words', talking((ms) => ms % 1_400 < 400), 0],
  ['sends nothing, without a hold', talking(() => false), 3],
  ['holds', agentHolds, 3],
  ['has left', (pod: TransferringPod) => pod.serverSends(ONE, 'BYE'), 3],
])('while the desk rings and the agent %s, the relay plays its tones', (what, act, tones) => {
  const pod = new TransferringPod({ hasRelay: true });
  pod.behaviours.set(DESK, takingCalls({ status: 180 }));
  pod.talk();
  if (what !== 'has left') act(pod);
  pod.refer('200');
  if (what === 'has left') act(pod);
  pod.run(12_000);
  pod.pickUp();
  pod.run(12_000);
  expect(pod.relay.played).toEqual(Array(tones).fill('caller tone'));
});

test.each([
  ['answers', (pod: TransferringPod) => pod.pickUp(), 'sendrecv'],
  ['still rings', () => undefined, 'recvonly'],
])(
  'after a hold with inactive, only the caller gets a re-INVITE for the tones, and the desk %s',
  (_, act, way) => {
    const pod = new TransferringPod({ hasRelay: true });
    const ways = {};
    pod.behaviours.set(DESK, takingCalls({ status: 180 }));
    pod.talk();
    pod.behaviours.set(CALLER.address, mirroring(CALLER.address, ways));
    pod.serverSends(ONE, 'INVITE', { sdp: sdpAt(ONE, 'a=inactive') }, 5);
    pod.serverSends(ONE, 'ACK', {}, 5);
    pod.refer('200');
    pod.run(12_000);
    const offers = pod.sentTo(CALLER.address, 'INVITE').map(({ body }) => directionOf(body));
    expect([offers, pod.sentTo(ONE, 'INVITE').length]).toEqual([['inactive', 'sendonly'], 1]);
    act(pod);
    pod.run(1_000);
    expect(ways).toEqual({ [CALLER.address]: way });
  },
);

test('no tone competes with the music of an agent that holds, and the tones begin when the music ends', () => {
  const pod = new TransferringPod({ hasRelay: true });
  let calleePackets = 0;
  pod.relay.measure = () => ({ callerPackets: 0, calleePackets: ++calleePackets, mos: 0 });
  pod.behaviours.set(DESK, takingCalls({ status: 180 }));
  pod.talk();
  agentHolds(pod);
  pod.refer('200');
  pod.run(7_000);
  expect(pod.relay.played).toEqual([]);
  pod.relay.measure = () => ({ callerPackets: 0, calleePackets, mos: 0 });
  pod.run(5_000);
  expect(pod.relay.played).toEqual(['caller tone']);
});

test('each dialled leg has the packets of its time in the call', () => {
  const pod = new TransferringPod({ hasRelay: true });
  const answer = pod.talk();
  pod.refer('200');
  pod.relay.measure = () => ({ callerPackets: 10, calleePackets: 11, mos: 0 });
  pod.refer('0301234', {}, DESK);
  pod.relay.measure = () => ({ callerPackets: 20, calleePackets: 21, mos: 0 });
  pod.callerSends('BYE', answer);
  pod.run(100);
  expect(pod.cdrs.slice(0, 2)).toMatchObject([
    { target: 'desk', callerPackets: 10, calleePackets: 11, mediaRelay: '10.0.0.31:2223' },
    { target: 'carrier', callerPackets: 20, calleePackets: 21 },
  ]);
});

test.each([
  ['talks', 5, ['caller 5 250'], 0],
  ['has fallen silent', 0, [], 1],
])('the key of a caller who %s arrives once', (_, step, played, infos) => {
  const pod = new TransferringPod({ hasRelay: true, agents: { dtmf: 'RFC4733' } });
  let callerPackets = 100;
  pod.relay.measure = () => ({ callerPackets: (callerPackets += step), calleePackets: 0, mos: 0 });
  pod.behaviours.set(ONE, takingCalls({ status: 200, sdp: sdpAt(ONE, 'a=rtpmap:101 telephone-event/8000') }));
  pod.callerSends('INFO', pod.talk(), { type: 'application/dtmf-relay', sdp: 'Signal=5\r\n' });
  pod.run(300);
  expect([pod.relay.played, pod.sentTo(ONE, 'INFO').filter(({ body }) => body !== '').length]).toEqual([
    played,
    infos,
  ]);
  expect(pod.sentTo(CALLER.address, 'SIP/2.0').at(-1)).toMatchObject({ method: 'INFO', status: 200 });
});
