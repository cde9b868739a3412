import { beforeEach, expect, test } from '@jest/globals';
import { buildResponse, MessageEdit } from '../../../../src/sip/index.ts';
import { proxyConfig } from '../fakes.ts';
import { CALLER, callersRequest, message, requestText, TestPod } from '../test-pod.ts';
import { FakeRelay } from './fake-relay.ts';

const PBX = '10.0.0.9';
const SDP = 'v=0\r\no=- 1 1 IN IP4 a\r\ns=-\r\nc=IN IP4 a\r\nt=0 0\r\nm=audio 1000 RTP/AVP 0\r\n';

let pod: TestPod;
let relay: FakeRelay;

function withSdp(text: string, sdp = SDP): string {
  return new MessageEdit(message(text)).body('application/sdp', sdp).toString();
}

/** The caller cancels, and only then the relay answers. */
function cancel(): void {
  pod.receive(requestText('CANCEL', 'sip:c@203.0.113.1', { branch: 'INVITE' }));
  relay.serve(pod.relayed);
}

beforeEach(async () => {
  const targets = [
    { name: 'pbx', addresses: [PBX] },
    { name: 'relays', addresses: ['10.0.0.31:2223'], mediaRelays: {} },
  ];
  pod = new TestPod(
    proxyConfig({ routes: [{ from: 'public', to: 'pbx', via: 'trunk', media: 'relays' }], targets }),
  );
  relay = new FakeRelay();
  await pod.pod.start();
  pod.relayed.length = 0;
  pod.receive(withSdp(requestText('INVITE', 'sip:c@203.0.113.1')));
});

test('a CANCEL while the relay has the offer keeps the INVITE from the callee', () => {
  cancel();
  expect(pod.finalStatuses).toEqual(['200', '487']);
  expect(pod.sentTo(PBX)).toEqual([]);
});

test('a CANCEL while the relay has the answer ends the dialog of the callee', () => {
  relay.serve(pod.relayed);
  const [invite] = pod.sentTo(PBX, 'INVITE');
  if (!invite) throw new Error('no INVITE');
  pod.receive(withSdp(buildResponse(invite, 200, { toTag: 'far' })), { ...CALLER, listener: 'trunk' });
  cancel();
  expect(pod.finalStatuses).toEqual(['200', '487']);
  expect(pod.sentTo(PBX).map(({ method }) => method)).toEqual(['INVITE', 'ACK', 'BYE']);
});

test('a CANCEL while the relay has the offer of a re-INVITE keeps that from the callee and the relay', () => {
  relay.serve(pod.relayed);
  const [invite] = pod.sentTo(PBX, 'INVITE');
  pod.receive(withSdp(buildResponse(invite, 200, { toTag: 'far' })), { ...CALLER, listener: 'trunk' });
  relay.serve(pod.relayed);
  const [call] = pod.pod.calls.values();
  pod.receive(callersRequest(call, 'ACK', 1));
  const reinvite = callersRequest(call, 'INVITE', 2);
  pod.receive(withSdp(reinvite, SDP.replace('1000', '1002')));
  pod.receive(reinvite.replaceAll(/INVITE(?!2)/g, 'CANCEL'));
  relay.serve(pod.relayed);
  expect(pod.finalStatuses).toEqual(['200', '200', '487']);
  expect(pod.sentTo(PBX, 'INVITE')).toHaveLength(1);
  expect(relay).toMatchObject({ known: { caller: SDP }, offerer: undefined });
});
