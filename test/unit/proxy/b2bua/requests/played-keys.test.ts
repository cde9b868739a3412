import { expect, test } from '@jest/globals';
import { H } from '../../../../../src/sip/index.ts';
import { ONE, ReplacingPod, sdpAt, takingCalls } from '../../failover/server-replacement/replacing-pod.ts';
import { CALLER } from '../../test-pod.ts';

const RELAY = 'application/dtmf-relay';

/** What the relay is asked to play, and the number of INFOs that the server gets. */
function press(
  type: string,
  body: string,
  { dtmf = 'RFC4733', hasRelay = true, codec = 'telephone-event', works = true } = {},
): unknown[] {
  const pod = new ReplacingPod({ dtmf }, hasRelay);
  pod.behaviours.set(ONE, takingCalls({ status: 200, sdp: sdpAt(ONE, `a=rtpmap:101 ${codec}/8000`) }));
  let callerPackets = 0;
  pod.relay.measure = () => ({ callerPackets: ++callerPackets, calleePackets: 0, mos: 0 });
  pod.relay.playsKeys = works;
  pod.callerSends('INFO', pod.talk(), { type, sdp: body });
  pod.run(200);
  const { played } = pod.relay;
  expect(pod.finalStatuses).toEqual(['200', '200']);
  return [...played, pod.sentTo(ONE, 'INFO').filter((info) => info.body === body).length];
}

test.each([
  [RELAY, 'Signal=5\r\nDuration=160\r\n', 'caller 5 160'],
  [RELAY, 'Duration= 200\nsignal= #', 'caller 11 200'],
  [RELAY, 'Signal=10\r\n', 'caller 10 250'],
  ['application/dtmf', 'a', 'caller 12 250'],
])('the relay plays the key in %s %j', (type, body, played) => {
  expect(press(type, body)).toEqual([played, 0]);
});

test('the server gets each INFO whose key is not played', () => {
  for (const setup of [{ dtmf: 'Pass' }, { hasRelay: false }, { codec: 'other' }])
    expect(press(RELAY, 'Signal=5', setup)).toEqual([1]);
  expect([press(RELAY, 'Signal=16'), press('text/plain', '5')]).toEqual([[1], [1]]);
  expect(press(RELAY, 'Signal=5', { works: false })).toEqual(['caller 5 250', 1]);
});

test.each([
  ['does not allow INFO', { allow: 'INVITE, ACK, BYE', status: 405 }, [1, 0, '200']],
  ['refuses INFO', { status: 405 }, [1, 1, '200']],
  ['allows INFO, but not with keys', { allow: 'INVITE, INFO', status: 415 }, [1, 1, '200']],
  ['takes INFO', { status: 200 }, [0, 1, '200']],
  ['refuses INFO, with a relay that fails', { status: 501, works: false }, [1, 1, '501']],
])(
  'a key during a pause in the audio is not lost in silence if the server %s',
  (_, { allow, status, works = true }, expected) => {
    const pod = new ReplacingPod({ dtmf: 'RFC4733' }, true);
    const sdp = sdpAt(ONE, 'a=rtpmap:101 telephone-event/8000');
    const usual = takingCalls({ status: 200, sdp, headers: allow ? [[H.Allow, allow]] : [] });
    const isKey = ({ body }) => body === 'Signal=5';
    pod.behaviours.set(ONE, (request) => (isKey(request) ? { status } : usual(request)));
    pod.relay.measure = () => ({ callerPackets: 100, calleePackets: 0, mos: 0 });
    pod.relay.playsKeys = works;
    pod.callerSends('INFO', pod.talk(), { type: RELAY, sdp: 'Signal=5' });
    pod.run(300);
    const infos = pod.sentTo(ONE, 'INFO').filter(isKey);
    expect([pod.relay.played.length, infos.length, ...pod.finalStatuses.slice(1)]).toEqual(expected);
  },
);

test.each([
  ['its codec', (sdp) => sdp.replace('AVP 0', 'AVP 8'), []],
  ['only its port', (sdp) => sdp.replace('4000', '4002'), ['caller 1 250', 'caller 2 250']],
])('keys wait for the relay only if their sender has changed its codec: %s', (_, change, atOnce) => {
  const pod = new ReplacingPod({ dtmf: 'RFC4733' }, true);
  pod.behaviours.set(ONE, takingCalls({ status: 200, sdp: sdpAt(ONE, 'a=rtpmap:101 telephone-event/8000') }));
  let callerPackets = 0;
  pod.relay.measure = () => ({ callerPackets: ++callerPackets, calleePackets: 0, mos: 0 });
  const dialog = pod.talk();
  pod.callerSends('UPDATE', dialog, { sdp: change(sdpAt(CALLER.address)) });
  pod.run(50);
  for (const key of [1, 2]) pod.callerSends('INFO', dialog, { type: RELAY, sdp: `Signal=${key}` });
  pod.run(400);
  expect(pod.relay.played).toEqual(atOnce);
  pod.run(1_400);
  expect(pod.relay.played).toEqual(['caller 1 250', 'caller 2 250']);
});
