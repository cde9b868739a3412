import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { parseDialogShardSpec } from '../../../src/schema/resources/dialog-shard.ts';
import { parseProxyConfig } from '../../../src/schema/config/proxy-config.ts';
import { parseSipClusterSpec } from '../../../src/schema/resources/sip-cluster.ts';
import { closedListeners } from '../../../src/compat/stored/closed-listeners.ts';
import * as fields from '../../../src/compat/stored/deprecated-fields.ts';
import { specDeprecations } from '../../../src/compat/stored/warnings.ts';
import { readFile } from '../../../scripts/repository.ts';

const listeners = [{ name: 'public' }];

test('a config file may have advertise.told and mesh.probeInterval, and is told what to do', () => {
  const example = parse(readFile('examples/static/edge-0.yaml'));
  example.listeners[1].advertise = { told: true };
  example.mesh = { ...example.mesh, bind: '127.0.0.11:7946', probeInterval: '50ms' };
  const parsed = parseProxyConfig({ ...example, managed: true, control: { bind: '127.0.0.11:7947' } });
  expect(parsed).toMatchObject({
    value: {
      listeners: [{}, { fromOperator: true }],
      deprecations: [
        'listeners[1].advertise.told is deprecated: use fromOperator',
        expect.stringMatching(/^mesh.probeInterval is deprecated: .*mesh.isolationAfter/),
      ],
    },
  });
});

test.each([
  [{ maxTagsInFlight: 5 }, 5],
  [{ maxTagsInFlight: 5, maxShardsInFlight: 2 }, 5],
  [{ maxTagsInFlight: 2, maxShardsInFlight: 7 }, 7],
  [{ maxTagsInFlight: null }, 2],
])('rebalance %j moves %i shards at a time', (rebalance, maxShardsInFlight) => {
  const spec = Object.freeze({ listeners, rebalance: Object.freeze(rebalance) });
  expect(parseSipClusterSpec(spec)).toMatchObject({ value: { rebalance: { maxShardsInFlight } } });
});

test('a wrong value of a deprecated field is refused', () => {
  expect(parseSipClusterSpec({ listeners, rebalance: { maxTagsInFlight: 0 } })).toMatchObject({ ok: false });
});

test('resources may name Secrets with keys and a tag, and are told what to do', () => {
  const cluster = { kind: 'SipCluster', spec: { listeners, keys: { meshSecret: 'a', tokenSecret: 'b' } } };
  const shard = { kind: 'DialogShard', spec: { clusterRef: 'edge', tag: 'gold' } };
  expect([parseSipClusterSpec(cluster.spec).ok, parseDialogShardSpec(shard.spec).ok]).toEqual([true, true]);
  expect([cluster, shard].flatMap(specDeprecations)).toEqual([
    expect.stringMatching(/^spec.keys.meshSecret is deprecated: .*CLUSTER.mesh of the Secret rehome-keys/),
    expect.stringMatching(/^spec.keys.tokenSecret is deprecated: .*CLUSTER.tokens/),
    expect.stringMatching(/^spec.tag is deprecated: .*metadata.name/),
  ]);
});

test.each(Object.values(fields).flat())('docs/operate/upgrading.md lists $path', ({ path }) => {
  expect(readFile('docs/operate/upgrading.md')).toContain(`\`${path}\``);
});

describe('a listener without sources', () => {
  const inbound = { from: 'public', to: 'pbx', via: 'inner' };
  const outbound = { from: 'inner', to: 'carrier', via: 'public' };
  const both = [{ name: 'public' }, { name: 'inner' }];

  test.each([
    ['no target is behind it', [inbound]],
    ['only the target of its own route is behind it', [{ ...inbound, via: 'public' }]],
    [
      'its route names the networks of callers',
      [{ ...inbound, match: { source: ['192.0.2.0/24'] } }, outbound],
    ],
  ])('gets a warning if %s', (_case, routes) => {
    expect(closedListeners({ listeners: both, routes })).toEqual([
      expect.stringContaining('listener public has no sources'),
    ]);
  });

  test('gets no warning if targets call each other through it, or once it has sources', () => {
    expect(closedListeners({ listeners: both, routes: [inbound, outbound] })).toEqual([]);
    expect(closedListeners({ listeners: [{ name: 'public', sources: ['any'] }], routes: [inbound] })).toEqual(
      [],
    );
  });
});
