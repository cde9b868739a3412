import { expect, test } from '@jest/globals';
import { DocumentPosition } from '../../../../src/schema/base/document-position.ts';
import { targetAddress } from '../../../../src/schema/routing/target-address.ts';

test.each([
  ['sip:pbx.example', 'pbx.example'],
  ['sip://pbx.example:5070', 'pbx.example:5070'],
  ['<sip:192.0.2.1;lr>', '192.0.2.1:5060'],
  ['sip:[2001:db8::1];transport=TCP', '[2001:db8::1]:5060;transport=tcp'],
  ['sips:pbx.example', 'pbx.example;transport=tls'],
  ['sips:192.0.2.1;transport=tcp', '192.0.2.1:5061;transport=tls'],
  ['sips:pbx.example;transport=ws', 'pbx.example:443;transport=wss'],
  ['sip:sip:5070', 'sip:5070'],
])('the address %s of a target is %s, and the API server accepts it', (written, clean) => {
  const address = targetAddress.sanitise(written);
  expect(address && targetAddress.write(address)).toBe(clean);
  expect(address).toEqual(targetAddress.sanitise(clean));
  expect(written).toMatch(new RegExp(targetAddress.json.pattern ?? '^$'));
});

test('sip:5070 is a port of the host sip', () => {
  expect(targetAddress.sanitise('sip:5070')).toEqual({ address: 'sip', port: 5070, transport: 'UDP' });
});

test.each([
  ['sips:pbx.example;transport=udp', 'has sips:, which means TLS'],
  ['sip:49@pbx.example', 'has a user before @'],
  ['pbx.example;transport=sctp', 'must be one of udp, tcp, tls, ws, wss'],
  ['pbx.example;transport=tcp;transport=tls', 'has two transports'],
  ['pbx.example;maddr=192.0.2.1', 'has the parameter "maddr=192.0.2.1"'],
  ['<sip:pbx.example', 'must be host:port'],
])('the address %s of a target is refused with its cause', (written, cause) => {
  const at = new DocumentPosition();
  targetAddress.read(written, at);
  expect(at.problems.map(({ message }) => message)).toEqual([expect.stringContaining(cause)]);
});
