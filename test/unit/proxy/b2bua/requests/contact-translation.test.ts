import { describe, expect, test } from '@jest/globals';
import { buildResponse, H, type HeaderLine, type SipMessage } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const PBX = '10.0.0.9';
const SENDERS_CONTACT = 'Contact: <sip:a@192.0.2.1>\r\n';
const METHODS = ['MESSAGE', 'OPTIONS', 'PUBLISH', 'NOTIFY', 'INFO'];

let pod: TestPod;

/** What the target gets of a request with these Contact lines. */
function relayed(method: string, contact: string, settings: object = {}): SipMessage {
  const routes = [{ from: 'public', match: { methods: [method] }, to: 'pbx', via: 'trunk' }];
  pod = new TestPod(proxyConfig({ routes, ...settings }));
  pod.receive(requestText(method, 'sip:c@example.com').replace(SENDERS_CONTACT, contact));
  const [request] = pod.sentTo(PBX, method);
  if (!request) throw new Error('the target has got nothing');
  return request;
}

/** What the sender gets of the response. */
function answered(request: SipMessage, status: number, headers: HeaderLine[] = []): SipMessage | undefined {
  pod.receive(buildResponse(request, status, { headers, toTag: 'far' }), { ...CALLER, listener: 'trunk' });
  return pod.sentTo(CALLER.address, `SIP/2.0 ${String(status)}`)[0];
}

describe('a request outside dialogs', () => {
  test.each(METHODS)('%s and its response have the pod in place of all their Contacts', (method) => {
    const request = relayed(method, 'Contact: <sip:a@192.0.2.1;ob>;+g.3gpp.smsip, <sip:b@192.0.2.2>\r\n');
    expect(request.list(H.Contact)).toEqual(['<sip:a@10.0.0.1:5060>;+g.3gpp.smsip']);
    const response = answered(request, 200, [[H.Contact, `<sip:${PBX}>;isfocus`]]);
    expect(response?.list(H.Contact)).toEqual(['<sip:203.0.113.1:5060>;isfocus']);
  });

  test('has the Contact that calls to its target have', () => {
    const targets = [{ name: 'pbx', addresses: [PBX], contact: 'sbc.example:5060' }];
    expect(relayed('OPTIONS', '', { targets }).list(H.Contact)).toEqual(['<sip:sbc.example:5060>']);
  });

  test('without a Contact gets one only if its receiver needs it', () => {
    expect(METHODS.filter((method) => relayed(method, '').has(H.Contact))).toEqual(['OPTIONS', 'NOTIFY']);
    expect(answered(relayed('MESSAGE', ''), 200)?.has(H.Contact)).toBe(false);
  });

  test('that is redirected shows its sender where to, as a call does', () => {
    const response = answered(relayed('MESSAGE', ''), 302, [[H.Contact, '<sip:c@other.example>']]);
    expect(response?.list(H.Contact)).toEqual(['<sip:c@other.example>']);
  });

  test('has a Call-ID and tags of its own on each side if those of calls are masked', () => {
    const request = relayed('MESSAGE', '', { topologyHiding: { callId: 'mask' } });
    expect([request.callId, request.fromTag].map(({ length }) => length)).toEqual([32, 16]);
    const response = answered(request, 200);
    expect([response?.callId, response?.fromTag]).toEqual(['x', '1']);
    expect(response?.toTag).not.toBe('far');
  });

  test('of an untrusted sender gets no withheld identity in its response', () => {
    const listeners = [
      { name: 'public', bind: '203.0.113.1', trusted: false },
      { name: 'trunk', bind: '10.0.0.1' },
    ].map((listener) => ({ ...listener, sources: ['0.0.0.0/0'] }));
    const response = answered(relayed('MESSAGE', '', { listeners }), 200, [
      [H.PAssertedIdentity, '<sip:boss@example.com>'],
      [H.Privacy, 'id'],
    ]);
    expect(response?.has(H.PAssertedIdentity)).toBe(false);
  });
});
