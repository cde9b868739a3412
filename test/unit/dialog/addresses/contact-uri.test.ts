import { expect, it } from '@jest/globals';
import { contactUser } from '../../../../src/dialog/addresses/contact-uri.ts';
import { parseMessage, SipMessage } from '../../../../src/sip/index.ts';

it.each([
  ['sip:bob@example.com', 'bob'],
  ['SIPS:bob:secret@example.com', 'bob'],
  ['sip::secret@example.com', ''],
  ['sip:example.com:5060', ''],
  ['tel:+4930', ''],
])('contactUser finds in %s the user %j', (uri, user) => {
  const invite = parseMessage(
    'INVITE sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP b;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n' +
      `To: <sip:a@b>\r\nContact: <${uri}>\r\nCall-ID: c\r\nCSeq: 1 INVITE\r\nContent-Length: 0\r\n\r\n`,
  );
  if (!(invite instanceof SipMessage)) throw new Error('no message');
  expect(contactUser(invite)).toBe(user);
});
