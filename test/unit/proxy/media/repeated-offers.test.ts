import { beforeEach, expect, test } from '@jest/globals';
import { sdpOf, versionOf, type SipMessage } from '../../../../src/sip/index.ts';
import { proxyConfig } from '../fakes.ts';
import { CALLEE, TwoPhones } from '../two-phones.ts';
import { FakeRelay } from './fake-relay.ts';

let phones: TwoPhones;
let relay: FakeRelay;
let invite: SipMessage;
let answer: SipMessage;

function describing(who: string): { sdp: string } {
  return {
    sdp: `v=0\r\no=- 1 1 IN IP4 ${who}\r\ns=${who}\r\nc=IN IP4 ${who}\r\nt=0 0\r\nm=audio 1000 RTP/AVP 0\r\n`,
  };
}

beforeEach(async () => {
  const targets = [
    { name: 'pbx', addresses: [CALLEE.address] },
    { name: 'relays', addresses: ['10.0.0.31:2223'], mediaRelays: {} },
  ];
  const routes = [{ from: 'public', to: 'pbx', via: 'trunk', media: 'relays' }];
  phones = new TwoPhones(proxyConfig({ routes, targets }));
  relay = new FakeRelay();
  await phones.pod.start();
  phones.relayed.length = 0;
  phones.clock.advance(100);
  invite = phones.invite();
  phones.calleeAnswers(invite, 200, describing('bob'));
  relay.serve(phones.relayed);
  answer = phones.atCaller('SIP/2.0 200');
});

test('a repeated 200 with an offer reaches the caller without a relay being asked again', () => {
  phones.sent.length = 0;
  phones.calleeAnswers(invite, 200, describing('bob'));
  expect([phones.relayed, phones.sent.map(({ text }) => text)]).toEqual([[], [answer.text]]);
});

test('an offer through a relay does not reuse the version of one that was refused (RFC 3264 §8)', () => {
  phones.callerSends('ACK', 1, answer, describing('alice'));
  const [refused, next] = ['carol', 'dave'].map((who, index) => {
    phones.callerSends('INVITE', 2 + index, answer, describing(who));
    relay.serve(phones.relayed);
    const offer = phones.atCallee('INVITE');
    phones.calleeAnswers(offer, 488);
    return Number(versionOf(sdpOf(offer)));
  });
  expect(next).toBeGreaterThan(refused);
});

test('an offer that is refused after the end of its call starts no new session at the relay', () => {
  phones.callerSends('ACK', 1, answer, describing('alice'));
  phones.callerSends('INVITE', 2, answer, describing('carol'));
  relay.serve(phones.relayed);
  const offer = phones.atCallee('INVITE');
  phones.callerSends('BYE', 3, answer);
  phones.calleeAnswers(phones.atCallee('BYE'), 200);
  relay.serve(phones.relayed);
  phones.calleeAnswers(offer, 481);
  expect(phones.relayed).toEqual([]);
});
