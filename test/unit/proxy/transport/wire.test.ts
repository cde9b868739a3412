import { beforeEach, expect, test } from '@jest/globals';
import { encodePodMessage } from '../../../../src/proxy/cluster/pod-message.ts';
import { CALLER, requestText, TestPod } from '../test-pod.ts';

const INVITE = requestText('INVITE', 'sip:c@203.0.113.1');

let pod: TestPod;
let seen: string[];
let untap: () => void;

function note(direction: string) {
  return (text, { address }) => seen.push(`${direction} ${address} ${text.slice(0, 11)}`);
}

beforeEach(async () => {
  pod = new TestPod();
  seen = [];
  await pod.pod.wire.start(pod.pod.dispatcher.receive);
  untap = pod.pod.wire.tap({ received: note('from'), sent: note('to') });
});

test('a tap sees both legs of a call in order, with retransmissions and malformed messages', () => {
  pod.arrive(INVITE);
  pod.clock.advance(600);
  pod.arrive('nonsense');
  expect(seen).toEqual([
    'from 192.0.2.1 INVITE sip:',
    'to 192.0.2.1 SIP/2.0 100',
    'to 10.0.0.9 INVITE sip:',
    'to 10.0.0.9 INVITE sip:',
    'from 192.0.2.1 nonsense',
  ]);
});

test('a tap sees what this pod sends for another one', () => {
  for (const text of [INVITE, INVITE.replace(/^.*/, 'SIP/2.0 200 OK')]) {
    const bytes = encodePodMessage({ kind: 'emit', flow: CALLER, text });
    pod.events.dispatch({ kind: 'payload', from: 'b', bytes });
  }
  expect(seen).toEqual(['to 192.0.2.1 INVITE sip:', 'to 192.0.2.1 SIP/2.0 200']);
});

test('a tap that was removed sees nothing', () => {
  untap();
  pod.arrive(INVITE);
  expect([seen, pod.sent.length]).toEqual([[], 2]);
});

test('an error of a tap is counted, and neither the call nor other taps notice it', async () => {
  const fail = () => {
    throw new Error('injected');
  };
  untap();
  pod.pod.wire.tap({ received: fail, sent: fail });
  pod.pod.wire.tap({ received: note('from'), sent: note('to') });
  pod.arrive(INVITE);
  expect([seen.length, pod.sent.length]).toEqual([3, 2]);
  expect(await pod.metric('rehome_drops_total{reason="internal_error"}')).toBe(3);
});
