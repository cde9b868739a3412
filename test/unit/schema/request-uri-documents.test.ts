import { expect, test } from '@jest/globals';
import { parseProxyConfig } from '../../../src/schema/config/proxy-config.ts';
import { parseSipClusterSpec } from '../../../src/schema/resources/sip-cluster.ts';
import { sampleDocument } from './sample-document.ts';
import { sampleSpec } from './sample-spec.ts';

const routing = (requestUri: string): Record<string, unknown> => ({
  routes: [{ from: 'public', match: { requestUri }, to: 'pbx', via: 'public' }],
  targets: [{ name: 'pbx', addresses: ['192.0.2.9'] }],
});

test('a config file with a pattern that can never match is refused', () => {
  expect(parseProxyConfig(sampleDocument(routing('_4930.')))).toMatchObject({
    problems: [{ path: 'routes[0].match.requestUri' }],
  });
});

test('a SipCluster with a pattern that can never match is refused, even if it had the pattern before', () => {
  const stored = sampleSpec(routing('_4930.'));
  expect(parseSipClusterSpec(stored, stored)).toMatchObject({
    problems: [{ path: 'spec.routes[0].match.requestUri' }],
  });
});
