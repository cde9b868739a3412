import { expect, test } from '@jest/globals';
import { configMap, SHARED_CONFIG } from '../../../src/reconcile/config/config-map.ts';
import { templateHash } from '../../../src/reconcile/pods/template-hash.ts';
import { parseSipClusterSpec, type SipClusterSpec } from '../../../src/schema/resources/sip-cluster.ts';

const URL = 'https://router.example/';

function specWith(route: object): SipClusterSpec {
  const parsed = parseSipClusterSpec({
    listeners: [{ name: 'public' }],
    routes: [{ from: 'public', to: 'pbx', via: 'public', ...route }],
    targets: [{ name: 'pbx', addresses: ['192.0.2.1'] }],
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.value;
}

test('pods get the Secrets of a hook as files', () => {
  const spec = specWith({ hook: { url: URL, timeout: '300ms', secretName: 'a', caSecretName: 'b' } });
  const { routes } = JSON.parse(configMap({ name: 'edge' }, spec, [], []).data[SHARED_CONFIG]);
  expect(routes[0].hook).toEqual({
    url: URL,
    timeout: '300ms',
    onFailure: 'Reject',
    tokenFile: '/etc/rehome/credentials/a/token',
    caFile: '/etc/rehome/tls/b/ca.crt',
  });
});

test.each([
  [{}, 'Reject'],
  [{ admitFirst: true }, 'Default'],
])('pods get the defaults of the hook of the route %j written out', (route, onFailure) => {
  const spec = specWith({ ...route, hook: { url: URL } });
  const { routes } = JSON.parse(configMap({ name: 'edge' }, spec, [], []).data[SHARED_CONFIG]);
  expect(routes[0].hook).toEqual({ url: URL, timeout: '2s', onFailure });
});

test('a hook replaces pods only if it has a new Secret', () => {
  const hashes = [{}, { hook: { url: URL } }, { hook: { url: URL, secretName: 'a' } }]
    .map(specWith)
    .map(templateHash);
  expect(hashes.map((hash) => hash === hashes[0])).toEqual([true, true, false]);
});

test.each([
  [{ hook: { url: 'router.example' } }, 'hook.url'],
  [{ hook: { url: 'http://user:secret@router.example/' } }, 'hook.url'],
  [{ hook: { url: 'http://router.example', caSecretName: 'b' } }, 'hook.caSecretName'],
  [{ hook: { url: URL, targets: ['nobody'] } }, 'hook.targets[0]'],
  [{ hook: { url: URL, tokenFile: '/etc/rehome/keys/mesh' } }, 'hook.tokenFile'],
  [{ ask: { target: 'nobody' } }, 'ask.target'],
  [{ ask: { target: 'pbx', copyHeaders: ['Contact'] } }, 'ask.copyHeaders[0]'],
])('a route with %j is refused', (route, path) => {
  expect(() => specWith(route)).toThrow(`routes[0].${path}"`);
});
