import { describe, expect, it } from '@jest/globals';
import { withGatewayAddress, withWriterAddress } from '../../../../src/dialog/addresses/gateway-address.ts';
import { parseMessage, type SipMessage } from '../../../../src/sip/index.ts';

const OWNER = '10.0.0.1:5060';
const GATEWAY = '10.1.0.7:5070';

function message(startLine: string, sentBy: string, contact: string): string {
  const headers = [
    `Via: SIP/2.0/UDP ${sentBy};branch=z9hG4bK1;rport`,
    'From: <sip:a@example.com>;tag=1',
    'To: <sip:b@example.com>;tag=2',
    'Call-ID: call',
    'CSeq: 2 INVITE',
    `Contact: <sip:a@${contact};rh=token>;video`,
    'Content-Length: 0',
  ];
  return `${startLine}\r\n${headers.join('\r\n')}\r\n\r\n`;
}

describe('withGatewayAddress', () => {
  const request = 'INVITE sip:b@10.1.0.9 SIP/2.0';

  it.each([
    ['Via and Contact of a request', request, [OWNER, OWNER], [GATEWAY, GATEWAY]],
    [
      'only the Contact of a response, whose Via may be the same address in another site',
      'SIP/2.0 200 OK',
      [OWNER, OWNER],
      [OWNER, GATEWAY],
    ],
    [
      'no stable Contact, and no Via of a third pod',
      request,
      ['10.0.0.2:5060', 'sip.example:5060'],
      ['10.0.0.2:5060', 'sip.example:5060'],
    ],
  ] as const)('changes %s', (_, startLine, [via, contact], [newVia, newContact]) => {
    const written = parseMessage(message(startLine, via, contact)) as SipMessage;
    expect(withGatewayAddress(written, OWNER, { transport: 'UDP', sentBy: GATEWAY, contact: GATEWAY })).toBe(
      message(startLine, newVia, newContact),
    );
  });
});

it.each([
  ['the contact of its own listener', '10.97.0.20:5070'],
  ['its own address if its listener has no contact', GATEWAY],
])("in place of the contact of the writer's listener, a gateway shows %s", (_, contact) => {
  const request = 'INVITE sip:b@10.1.0.9 SIP/2.0';
  const writer = { transport: 'UDP', sentBy: OWNER, contact: '10.96.0.20:5060' } as const;
  const written = parseMessage(message(request, OWNER, writer.contact)) as SipMessage;
  const emitted = parseMessage(withWriterAddress(written, writer)) as SipMessage;
  expect(withGatewayAddress(emitted, OWNER, { transport: 'UDP', sentBy: GATEWAY, contact })).toBe(
    message(request, GATEWAY, contact),
  );
});
