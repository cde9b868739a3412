import { describe, expect, test } from '@jest/globals';
import { parseProxyConfig, type ProxyConfig } from '../../../../src/schema/config/proxy-config.ts';
import { sampleDocument } from '../sample-document.ts';

const KEYS = [{ id: 'first', secret: 'sixteen letters!' }];

/** A config as the operator writes it for a new pod. */
function managedDocument(changes: Record<string, unknown> = {}): Record<string, unknown> {
  return sampleDocument({
    managed: true,
    podUid: '0b1c2d3e-4f50-6172-8394-a5b6c7d8e9f0',
    roster: { number: 0, members: [] },
    shards: [],
    mesh: { bind: '10.0.0.1:7946', keys: KEYS },
    control: { bind: '10.0.0.1:7947', keyFile: 'control' },
    ...changes,
  });
}

function configOf(document: unknown): ProxyConfig {
  const parsed = parseProxyConfig(document);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.value;
}

function problemsIn(document: unknown): string[] {
  const parsed = parseProxyConfig(document);
  return parsed.ok ? [] : parsed.problems.map(({ path, code }) => `${path} ${code}`);
}

describe('the config of a managed pod', () => {
  test('can have no roster and no shards', () => {
    const { roster, shards, managed } = configOf(managedDocument());
    expect({ roster, shards, managed }).toEqual({
      roster: { number: 0, resets: 0, members: [] },
      shards: [],
      managed: true,
    });
  });

  test('gives the pod a member id with its uid', () => {
    expect(configOf(managedDocument()).pod).toBe('edge-0.0b1c2d3e');
  });

  test('can have a node and no zone', () => {
    const { node, zone } = configOf(managedDocument({ node: 'worker-1' }));
    expect({ node, zone }).toEqual({ node: 'worker-1', zone: '' });
  });

  test('can have a roster with an even number of member ids', () => {
    const members = [
      { pod: 'edge-0.0b1c2d3e', mesh: '10.0.0.1:7946' },
      { pod: 'edge-1.11111111', mesh: '10.0.0.2:7946' },
    ];
    expect(problemsIn(managedDocument({ roster: { number: 4, members } }))).toEqual([]);
  });

  test('requires mesh.bind and control', () => {
    expect(problemsIn(managedDocument({ mesh: { keys: KEYS }, control: undefined }))).toEqual([
      'mesh.bind CONFIG_REQUIRED',
      'control CONFIG_REQUIRED',
    ]);
  });

  test('can have a target in an IP family that its listener cannot reach', () => {
    const targets = [{ name: 'media', addresses: ['[2001:db8::1]:5060'] }];
    expect(problemsIn(managedDocument({ targets }))).toEqual([]);
    expect(problemsIn(sampleDocument({ targets }))).toEqual(['routes[0].via CONFIG_CONFLICT']);
  });

  test.each([
    ['sip.example', undefined, { address: 'sip.example', port: 5060 }],
    ['198.51.100.9:5070', undefined, { address: '198.51.100.9', port: 5070 }],
    ['198.51.100.9:5070', 5080, { address: '198.51.100.9', port: 5070 }],
    ['198.51.100.9', 5080, { address: '198.51.100.9', port: 5080 }],
    ['[2001:db8::1]:5070', undefined, { address: '2001:db8::1', port: 5070 }],
    ['[2001:db8::1]', 5080, { address: '2001:db8::1', port: 5080 }],
    ['2001:db8::1', undefined, { address: '2001:db8::1', port: 5060 }],
  ])('accepts the advertised address %s with advertise.port %s', (address, port, advertise) => {
    const listener = { name: 'public', bind: '10.0.0.1', advertise: { address, ...(port && { port }) } };
    expect(configOf(managedDocument({ listeners: [listener] })).listeners[0]).toMatchObject({ advertise });
  });

  test.each(['', 'a b', '198.51.100.9:', '198.51.100.9:99999', '::1:5060:x'])(
    'rejects the advertised address %j',
    (address) => {
      const listener = { name: 'public', bind: '10.0.0.1', advertise: { address } };
      expect(problemsIn(managedDocument({ listeners: [listener] }))).toEqual([
        'listeners[0].advertise.address CONFIG_VALUE',
      ]);
    },
  );

  test('has one problem for each malformed address', () => {
    expect(
      problemsIn(
        managedDocument({ mesh: { bind: 'x', keys: KEYS }, control: { bind: 1, keyFile: 'control' } }),
      ),
    ).toEqual(['mesh.bind CONFIG_VALUE', 'control.bind CONFIG_TYPE']);
  });
});

describe('the config of a static pod', () => {
  test('requires a roster and shards', () => {
    expect(problemsIn(sampleDocument({ roster: { number: 0, members: [] }, shards: [] }))).toEqual([
      'roster.number CONFIG_VALUE',
      'roster.members CONFIG_VALUE',
      'pod CONFIG_REFERENCE',
      'shards CONFIG_VALUE',
    ]);
  });
});

describe('shard groups', () => {
  const route = { from: 'public', to: 'media', via: 'public', shardGroup: 'premium' };

  test('are assigned to shards and used by routes', () => {
    const config = configOf(sampleDocument({ shardGroups: { 'edge-03': 'premium' }, routes: [route] }));
    expect(config.shardGroups).toEqual({ 'edge-03': 'premium' });
    expect(config.routes[0]?.shardGroup).toBe('premium');
  });

  test('need an existing shard', () => {
    expect(problemsIn(sampleDocument({ shardGroups: { 'edge-99': 'silver' }, routes: [route] }))).toEqual([
      'shardGroups.edge-99 CONFIG_REFERENCE',
      'routes[0].shardGroup CONFIG_REFERENCE',
    ]);
  });

  test('can be without a shard in a managed pod', () => {
    expect(problemsIn(managedDocument({ routes: [route] }))).toEqual([]);
  });
});
