import { expect, test } from '@jest/globals';
import { buildLegRequest } from '../../../../../src/dialog/messages/local-request.ts';
import { decodeRecord, encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import { H } from '../../../../../src/sip/index.ts';
import { RoutedPod } from '../../routed-pod.ts';
import { callersRequest, message, requestText } from '../../test-pod.ts';

const FEATURES = ';+sip.instance="<urn:uuid:1>";isfocus';

function withContact(request: string, parameters: string): string {
  return request.replace('<sip:a@192.0.2.1>', `<sip:a@192.0.2.1;transport=udp${parameters}>${FEATURES}`);
}

function withoutToken(contact: string | undefined): string | undefined {
  return contact?.replace(/;rh=\w+/, '');
}

test("the pod's Contact has the parameters of the other end: in the INVITE, the answer, a refresh and a re-home", () => {
  const pod = new RoutedPod([{ name: 'pbx', addresses: ['10.0.0.9'] }]);
  pod.receive(withContact(requestText('INVITE', 'sip:100@203.0.113.1'), ';user=phone'));
  expect(withoutToken(pod.last.get(H.Contact))).toBe(`<sip:a@10.0.0.1:5060;user=phone>${FEATURES}`);
  pod.reply(200, [H.Contact, '<sip:b@10.0.0.9;line=2>;video']);
  expect(withoutToken(pod.finals[0]?.get(H.Contact))).toBe('<sip:b@203.0.113.1:5060;line=2>;video');

  const [call] = pod.pod.calls.values();
  if (!call) throw new Error('there is no call');
  const refreshed = `<sip:a@10.0.0.1:5060;line=3>${FEATURES}`;
  pod.receive(callersRequest(call, 'ACK', 1));
  pod.receive(withContact(callersRequest(call, 'INVITE', 2), ';line=3'));
  expect(withoutToken(pod.last.get(H.Contact))).toBe(refreshed);
  pod.reply(200);

  const copy = decodeRecord(encodeRecord(call.record));
  const hop = {
    transport: 'UDP',
    sentBy: '10.0.0.1:5060',
    contact: '10.0.0.1:5060',
    branch: 'z9hG4bK1',
  } as const;
  const rehome = copy && message(buildLegRequest(copy, 1, { method: 'INVITE', cseq: 9, hop }));
  expect(withoutToken(rehome?.get(H.Contact))).toBe(refreshed);
});

test("the pod's Contact in a request outside dialogs has the parameters of the sender's", () => {
  const pod = new RoutedPod([{ name: 'pbx', addresses: ['10.0.0.9'] }]);
  pod.receive(withContact(requestText('MESSAGE', 'sip:100@203.0.113.1'), ';user=phone'));
  expect(pod.last.get(H.Contact)).toBe(`<sip:a@10.0.0.1:5060;user=phone>${FEATURES}`);
});
