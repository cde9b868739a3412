import { describe, expect, test } from '@jest/globals';
import { H, parseMessage, SipMessage } from '../../../src/sip/index.ts';

const SOURCE = { address: '192.0.2.7', port: 40_000 };
const FAR_VIA = 'SIP/2.0/UDP far.example;branch=z9hG4bKfar';

function received(via: string, startLine = 'OPTIONS sip:a@b SIP/2.0'): SipMessage {
  const message = parseMessage(
    `${startLine}\r\nMax-Forwards: 70\r\n${via}\r\nVia: ${FAR_VIA}\r\nCall-ID: c\r\nContent-Length: 2\r\n\r\nab`,
    SOURCE,
  );
  if (!(message instanceof SipMessage)) throw new Error(message.code);
  return message;
}

describe('parseMessage with a source', () => {
  test.each([
    [
      'adds received when sent-by names another host',
      'h.example;branch=z',
      'h.example;branch=z;received=192.0.2.7',
    ],
    [
      'replaces a received that the sender wrote',
      'h;received=10.9.9.9;branch=z',
      'h;branch=z;received=192.0.2.7',
    ],
    [
      'fills in rport and adds received when the sender asks for its port',
      '192.0.2.7:5060;rport;branch=z',
      '192.0.2.7:5060;rport=40000;branch=z;received=192.0.2.7',
    ],
    ['fills in an rport after the branch', 'h;branch=z;rport', 'h;branch=z;rport=40000;received=192.0.2.7'],
    ['replaces a port that the sender wrote into rport', 'h;RPORT = 9', 'h;rport=40000;received=192.0.2.7'],
    ['leaves a Via alone that names its source', '192.0.2.7:5070;branch=z', '192.0.2.7:5070;branch=z'],
    ['leaves a malformed Via alone', 'h:port;rport', 'h:port;rport'],
  ])('%s', (_, sent, expected) => {
    const message = received(`Via: SIP/2.0/UDP ${sent}`);
    expect(message.list(H.Via)).toEqual([`SIP/2.0/UDP ${expected}`, FAR_VIA]);
    expect([message.callId, message.body]).toEqual(['c', 'ab']);
  });

  test('marks only the first of several Via values in one line', () => {
    const message = received('v: , SIP/2.0/UDP h;rport , SIP/2.0/UDP other;rport');
    expect(message.get(H.Via)).toBe(
      ', SIP/2.0/UDP h;rport=40000;received=192.0.2.7 , SIP/2.0/UDP other;rport',
    );
  });

  test('marks a folded Via', () => {
    const message = received('Via: SIP/2.0/UDP h\r\n ;rport');
    expect([message.via?.rport, message.via?.received]).toEqual([40_000, '192.0.2.7']);
  });

  test('leaves a response alone', () => {
    const message = received('Via: SIP/2.0/UDP h;rport', 'SIP/2.0 200 OK');
    expect(message.get(H.Via)).toBe('SIP/2.0/UDP h;rport');
  });

  test('leaves a request without Via alone', () => {
    const message = parseMessage('OPTIONS sip:a@b SIP/2.0\r\nCall-ID: c\r\n\r\n', SOURCE);
    expect(message).toEqual(parseMessage('OPTIONS sip:a@b SIP/2.0\r\nCall-ID: c\r\n\r\n'));
  });
});

describe.each([SOURCE, { address: '2001:db8::7', port: 5060 }])('a request from $address', (source) => {
  test.each([
    'h.example;branch=z',
    'h.example:5070;rport;branch=z',
    'h.example;branch=z;rport=9',
    'h.example;rport;branch=z;rport=9',
    'h.example;branch=z;rport;received=10.9.9.9',
    'H.example;maddr=192.0.2.8;RPORT;branch=z',
  ])('reads its Via %s as does a pod to which it is forwarded', (via) => {
    const here = parseMessage(
      `OPTIONS sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP ${via}\r\n\r\n`,
      source,
    ) as SipMessage;
    const there = parseMessage(here.text) as SipMessage;
    expect(here.via?.received).toBe(source.address);
    for (const field of ['transport', 'host', 'port', 'branch', 'received', 'rport', 'maddr'] as const)
      expect(here.via?.[field]).toBe(there.via?.[field]);
  });
});
