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
