import { expect, test } from '@jest/globals';
import { parseProxyConfig } from '../../../src/schema/config/proxy-config.ts';
import { parseSipClusterSpec } from '../../../src/schema/resources/sip-cluster.ts';
import { sampleDocument } from './sample-document.ts';
import { sampleSpec } from './sample-spec.ts';

const routing = (requestUri: string): Record<string, unknown> => ({
  routes: [{ from: 'public', match: { requestUri }, to: 'pbx', via: 'public' }],
  targets: [{ name: 'pbx', addresses: ['192.0.2.9'] }],
});

test('a config file with a pattern that can never match has a mistake', () => {
  expect(parseProxyConfig(sampleDocument(routing('_4930.')))).toMatchObject({
    value: { mistakes: [{ path: 'routes[0].match.requestUri' }] },
  });
});

test('a SipCluster may keep a pattern that can never match, but cannot get a new one', () => {
  const stored = sampleSpec(routing('_4930.'));
  const refused = { problems: [{ path: 'spec.routes[0].match.requestUri' }] };
  expect(parseSipClusterSpec(stored)).toMatchObject(refused);
  expect(parseSipClusterSpec(stored, stored).ok).toBe(true);
  expect(parseSipClusterSpec(sampleSpec(routing('_4940.')), stored)).toMatchObject(refused);
});
