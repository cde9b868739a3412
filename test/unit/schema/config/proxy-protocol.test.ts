import { expect, test } from '@jest/globals';
import { parseProxyConfig } from '../../../../src/schema/config/proxy-config.ts';
import { sampleDocument } from '../sample-document.ts';

test.each([
  ['a listener without connections', ['UDP'], ['10.0.8.0/24'], 'is only for listeners with TCP'],
  ['everyone', ['TCP'], ['any'], 'must be an address or a network'],
  ['nobody', ['TCP'], [], 'proxyProtocol'],
])('the PROXY protocol is refused for %s', (_, transports, from, problem) => {
  const listeners = [{ name: 'public', bind: '10.0.0.1', transports, proxyProtocol: { from } }];
  const parsed = parseProxyConfig(sampleDocument({ listeners, routes: [] }));
  expect(parsed.ok ? [] : parsed.problems.map((each) => JSON.stringify(each))).toEqual([
    expect.stringContaining(problem),
  ]);
});

test.each([
  [{ transports: ['TLS', 'WSS'] }, /^$/],
  [{ transports: ['TCP', 'TLS'] }, /^cannot be used with TCP/],
  [{ transports: ['WS'] }, /^cannot be used with WS/],
  [{ transports: ['TLS'], tls: { directories: ['/tls'], clients: { directory: '/ca' } } }, /tls.clients/],
])('a listener with %j whose load balancer terminates TLS has the problems %s', (settings, problems) => {
  const proxyProtocol = { from: ['10.0.8.1'], terminatesTls: true };
  const listeners = [{ name: 'public', bind: '10.0.0.1', proxyProtocol, ...settings }];
  const parsed = parseProxyConfig(sampleDocument({ listeners, routes: [] }));
  expect(parsed.ok ? '' : parsed.problems.map(({ message }) => message).join()).toMatch(problems);
});
