import { expect, test } from '@jest/globals';
import { warningsAbout } from '../../../../../src/proxy/base/config-warnings/config-warnings.ts';
import { proxyConfig } from '../../fakes.ts';

const contact = '198.51.100.1:5060';
const terminated = { transports: ['TLS'], proxyProtocol: { from: ['10.0.8.1'], terminatesTls: true } };

function warningsOf(settings: object): string[] {
  const listeners = [{ name: 'public', bind: '10.0.0.1', ...settings }];
  return warningsAbout(proxyConfig({ listeners, routes: [] }));
}

test.each([
  [{ transports: ['TCP'], contact }, 'set contactTransports: [TCP]'],
  [{ contactTransports: ['UDP'] }, 'no effect without a contact'],
  [{ contact, contactTransports: ['UDP', 'TLS'] }, 'TLS in contactTransports has no effect'],
  [terminated, 'which has no certificate'],
])('a listener with %j gets the warning "%s"', (settings, warning) => {
  expect(warningsOf(settings)).toEqual([expect.stringContaining(warning)]);
});

test.each([
  { transports: ['UDP', 'TCP'], contact },
  { ...terminated, contact, contactTransports: ['TLS'] },
])('a listener with %j gets no warning', (settings) => {
  expect(warningsOf(settings)).toEqual([]);
});

test('a target that is to register the contact of a listener without one gets a warning', () => {
  const register = { address: 'a@carrier.example', via: 'trunk', contact: 'Listener' };
  const config = proxyConfig({ targets: [{ name: 'pbx', addresses: ['10.0.0.9'], register }] });
  expect(warningsAbout(config)).toEqual([expect.stringContaining('register.contact has no effect')]);
});
