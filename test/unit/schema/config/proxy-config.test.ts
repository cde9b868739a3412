import { describe, expect, test } from '@jest/globals';
import {
  formatTarget,
  parseProxyConfig,
  type ProxyConfig,
} from '../../../../src/schema/config/proxy-config.ts';
import type { Problem } from '../../../../src/schema/base/problem.ts';
import { sampleDocument } from '../sample-document.ts';

function configOf(document: unknown): ProxyConfig {
  const parsed = parseProxyConfig(document);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.value;
}

function problemsOf(document: unknown): Problem[] {
  const parsed = parseProxyConfig(document);
  return parsed.ok ? [] : parsed.problems;
}

function problemsIn(document: unknown): string[] {
  return problemsOf(document).map(({ path, code }) => `${path} ${code}`);
}

const members = (...pods: string[]): object => ({
  members: pods.map((pod, index) => ({ pod, mesh: `10.0.0.${index + 1}:7946` })),
});

describe('the defaults of a config file', () => {
  const config = configOf(sampleDocument());

  test('convert durations to milliseconds', () => {
    expect(config.failover).toEqual({ suspectAfterMs: 1_000, delayMs: 0, trustReset: true });
    expect(config.sip).toEqual({ t1Ms: 500, t2Ms: 4_000, t4Ms: 5_000, batchDelayMs: 8 });
    expect(config.replication).toEqual({ factor: 2, durability: 'acknowledged', protectTimeoutMs: 50 });
  });

  test('include those of nested objects', () => {
    expect(config.rehoming).toEqual({
      method: 'Reinvite',
      body: 'Outbound',
      legsPerSecond: 4_000,
      perPeer: { legsPerSecond: 1_000, maxInFlight: 200 },
    });
    expect(config.http.bind).toEqual({ address: '127.0.0.1', port: 9090 });
  });

  test('bind the mesh to the address in the roster', () => {
    expect(config.mesh.bind).toEqual({ address: '10.0.0.1', port: 7946 });
  });

  test('advertise the bound address of a listener', () => {
    expect(config.listeners).toEqual([
      {
        name: 'public',
        bind: '10.0.0.1',
        port: 5060,
        transports: ['UDP'],
        trusted: true,
        endpoints: { reach: 'Auto', media: 'RTP' },
        advertise: { address: '10.0.0.1', port: 5060 },
      },
    ]);
  });

  test('give the address of a target port 5060 and UDP', () => {
    expect(config.targets[0]?.addresses).toEqual([{ address: '10.0.3.10', port: 5060, transport: 'UDP' }]);
  });

  test('create 12 numbered shards', () => {
    expect(config.shards).toHaveLength(12);
    expect(config.shards[0]).toBe('edge-00');
    expect(config.shards[11]).toBe('edge-11');
  });

  test('are part of an immutable config', () => {
    expect(Object.isFrozen(config.rehoming.perPeer)).toBe(true);
    expect(Object.isFrozen(config.listeners[0]?.transports)).toBe(true);
  });
});

describe('a config file', () => {
  test('can advertise another address than the bound one', () => {
    const listeners = [{ name: 'public', bind: '::', port: 5080, advertise: { address: '2001:db8::1' } }];
    expect(configOf(sampleDocument({ listeners, routes: [] })).listeners[0]?.advertise).toEqual({
      address: '2001:db8::1',
      port: 5080,
    });
  });

  test('can have a target with TCP and IPv6', () => {
    const targets = [{ name: 'media', addresses: ['[2001:db8::5]:5070;transport=tcp'] }];
    expect(configOf(sampleDocument({ targets, routes: [] })).targets[0]?.addresses).toEqual([
      { address: '2001:db8::5', port: 5070, transport: 'TCP' },
    ]);
  });

  test.each([
    ['pbx.example', { port: 5060, transport: 'UDP', byDns: ['UDP', 'TCP', 'TLS'] }],
    ['pbx.example;transport=tls', { port: 5061, transport: 'TLS', byDns: ['TLS'] }],
    ['pbx.example:5070', { port: 5070, transport: 'UDP' }],
    ['pbx.example:443;transport=wss', { port: 443, transport: 'WSS' }],
  ])('can have a target at %s, and writes it the same way', (written, expected) => {
    const targets = [{ name: 'media', addresses: [written] }];
    const [address] = configOf(sampleDocument({ targets, routes: [] })).targets[0]?.addresses ?? [];
    expect(address).toEqual({ address: 'pbx.example', ...expected });
    expect(address && formatTarget(address)).toBe(written);
  });

  test('can name the shards and their first owners', () => {
    const config = configOf(sampleDocument({ shards: ['red', 'blue'], placement: { red: 'edge-1' } }));
    expect(config.shards).toEqual(['red', 'blue']);
    expect(config.placement).toEqual({ red: 'edge-1' });
  });

  test('keeps the names of the existing shards when there are more', () => {
    const { shards } = configOf(sampleDocument({ shards: 101 }));
    expect([shards[0], shards[100]]).toEqual(['edge-00', 'edge-100']);
  });

  test.each([
    ['500ms', 500],
    ['1.5s', 1_500],
    ['1m', 60_000],
  ])('accepts the duration %s', (suspectAfter, ms) => {
    expect(configOf(sampleDocument({ failover: { suspectAfter } })).failover.suspectAfterMs).toBe(ms);
  });

  test.each(['500', '1 sek', '-1s', '1e3ms', '', '99ms', '2m'])(
    'rejects %j for failover.suspectAfter',
    (suspectAfter) => {
      expect(problemsIn(sampleDocument({ failover: { suspectAfter } }))).toEqual([
        'failover.suspectAfter CONFIG_VALUE',
      ]);
    },
  );
});

describe('a config file is rejected', () => {
  test('with all problems at once, including those between settings', () => {
    const document = sampleDocument({
      pod: 'edge-9',
      roster: members('edge-0', 'edge-1'),
      dataDir: 7,
      mesh: { isolationAfter: 'often' },
      listeners: [{ name: 'public', bind: 'nowhere', port: 0 }],
      routes: [{ from: 'publik', to: 'medea', via: 'public', wen: 1 }],
      surprise: true,
    });
    expect(problemsIn(document).sort()).toEqual([
      'dataDir CONFIG_TYPE',
      'listeners[0].bind CONFIG_VALUE',
      'listeners[0].port CONFIG_VALUE',
      'mesh.isolationAfter CONFIG_VALUE',
      'mesh.keys CONFIG_REQUIRED',
      'pod CONFIG_REFERENCE',
      'roster.members CONFIG_ROSTER_EVEN',
      'routes[0].from CONFIG_REFERENCE',
      'routes[0].to CONFIG_REFERENCE',
      'routes[0].wen CONFIG_UNKNOWN_KEY',
      'surprise CONFIG_UNKNOWN_KEY',
    ]);
  });

  test.each([null, undefined, 'text', 7, [], true])('if it contains %j', (document) => {
    expect(problemsIn(document)).toEqual([' CONFIG_TYPE']);
  });

  test('if a required setting is missing', () => {
    expect(problemsIn({})).toEqual([
      'cluster CONFIG_REQUIRED',
      'pod CONFIG_REQUIRED',
      'dataDir CONFIG_REQUIRED',
      'roster CONFIG_REQUIRED',
      'mesh CONFIG_REQUIRED',
    ]);
  });

  test('with a suggestion for an unknown setting', () => {
    expect(problemsOf(sampleDocument({ falover: {} }))).toEqual([
      { path: 'falover', code: 'CONFIG_UNKNOWN_KEY', message: 'unknown setting: did you mean failover?' },
    ]);
  });

  test('with a list of the known settings if none is similar', () => {
    const [problem] = problemsOf(sampleDocument({ http: { colour: 'red' } }));
    expect(problem?.message).toBe('unknown setting: known settings are bind, token, adminToken');
  });

  test('for a setting with the name of a JavaScript property', () => {
    const document = JSON.parse('{"__proto__": 1, "constructor": 2}') as object;
    expect(problemsIn({ ...sampleDocument(), ...document })).toContain('constructor CONFIG_UNKNOWN_KEY');
  });

  test('with a remedy for an even roster', () => {
    const [problem] = problemsOf(sampleDocument({ roster: members('edge-0', 'edge-1') }));
    expect(problem?.code).toBe('CONFIG_ROSTER_EVEN');
    expect(problem?.message).toContain('role: witness');
  });

  test.each([[['edge-0']], [['edge-0', 'b', 'c']]])('but not for the odd roster %j', (pods) => {
    expect(problemsIn(sampleDocument({ roster: members(...pods) }))).toEqual([]);
  });

  test.each([
    ['the same pod', members('edge-0', 'edge-1', 'edge-1'), 'roster.members[2].pod CONFIG_DUPLICATE'],
    [
      'the same mesh address',
      {
        members: ['edge-0', 'b', 'c'].map((pod) => ({
          pod,
          mesh: `10.0.0.${pod === 'edge-0' ? 1 : 2}:7946`,
        })),
      },
      'roster.members[2].mesh CONFIG_DUPLICATE',
    ],
  ])('if two members of the roster have %s', (_what, roster, place) => {
    expect(problemsIn(sampleDocument({ roster }))).toEqual([place]);
  });

  test('if role contradicts the roster', () => {
    expect(problemsIn(sampleDocument({ role: 'witness', listeners: [], routes: [] }))).toEqual([
      'role CONFIG_CONFLICT',
    ]);
  });

  test('if a witness has listeners', () => {
    expect(problemsIn(sampleDocument({ pod: 'watcher', role: 'witness' }))).toEqual([
      'listeners CONFIG_CONFLICT',
    ]);
  });

  test.each([
    [{ 'edge-77': 'edge-0' }, 'placement.edge-77 CONFIG_REFERENCE'],
    [{ 'edge-00': 'edge-7' }, 'placement.edge-00 CONFIG_REFERENCE'],
    [{ 'edge-00': 'watcher' }, 'placement.edge-00 CONFIG_REFERENCE'],
  ])('for the placement %j', (placement, place) => {
    expect(problemsIn(sampleDocument({ placement }))).toEqual([place]);
  });

  test.each([
    [{ keys: 'secret' }, 'mesh.keys CONFIG_TYPE'],
    [{ keys: [] }, 'mesh.keys CONFIG_VALUE'],
    [{ keys: [{ id: 'first', secret: 'short' }] }, 'mesh.keys[0].secret CONFIG_VALUE'],
    [{ keys: [{ id: 'a', secret: 'x'.repeat(16) }], keyFile: 'keys' }, 'mesh.keyFile CONFIG_CONFLICT'],
    [{ keyFile: 'keys', isolationAfter: '900ms' }, 'mesh.isolationAfter CONFIG_CONFLICT'],
  ])('for the mesh settings %j', (mesh, place) => {
    expect(problemsIn(sampleDocument({ mesh }))).toEqual([place]);
  });

  test('without quoting a secret', () => {
    const mesh = { keys: [{ id: 'first', secret: 'short' }] };
    expect(JSON.stringify(problemsOf(sampleDocument({ mesh })))).not.toContain('short"');
  });

  test.each([
    [{ bind: '0.0.0.0' }, 'listeners[0].advertise.address CONFIG_REQUIRED'],
    [{ bind: '::', advertise: { address: '::' } }, 'listeners[0].advertise.address CONFIG_VALUE'],
    [{ bind: 'host.example' }, 'listeners[0].bind CONFIG_VALUE'],
    [{ bind: '10.0.0.1', transports: ['SCTP'] }, 'listeners[0].transports[0] CONFIG_VALUE'],
    [{ bind: '10.0.0.1', transports: [] }, 'listeners[0].transports CONFIG_VALUE'],
    [{ bind: '10.0.0.1', transports: ['UDP', 'UDP'] }, 'listeners[0].transports[1] CONFIG_DUPLICATE'],
    [{ bind: '10.0.0.1', transports: ['TLS'] }, 'listeners[0].tls CONFIG_REQUIRED'],
    [{ bind: '10.0.0.1', tls: { directories: ['/tls'] } }, 'listeners[0].tls CONFIG_CONFLICT'],
  ])('for the listener %j', (listener, place) => {
    const listeners = [{ name: 'public', ...listener }];
    expect(problemsIn(sampleDocument({ listeners, routes: [] }))).toEqual([place]);
  });

  test.each(['Update', 'Challenge'])('for a body with rehoming.method %s', (method) => {
    expect(problemsIn(sampleDocument({ rehoming: { method, body: 'None' } }))).toEqual([
      'rehoming.body CONFIG_CONFLICT',
    ]);
  });

  test('if two listeners use the same socket', () => {
    const listeners = ['public', 'internal'].map((name) => ({ name, bind: '10.0.0.1' }));
    expect(problemsIn(sampleDocument({ listeners }))).toEqual(['listeners[1].port CONFIG_DUPLICATE']);
  });

  test('but not if two listeners share a port with different transports', () => {
    const listeners = [
      { name: 'public', bind: '10.0.0.1', transports: ['UDP'] },
      { name: 'streams', bind: '10.0.0.1', transports: ['TCP'] },
    ];
    expect(problemsIn(sampleDocument({ listeners }))).toEqual([]);
  });

  test.each([
    ['10.0.0.1', ['[2001:db8::1]:5060'], ['routes[0].via CONFIG_CONFLICT']],
    ['2001:db8::2', ['10.0.3.10', '10.0.3.11'], ['routes[0].via CONFIG_CONFLICT']],
    ['10.0.0.1', ['[2001:db8::1]:5060', '10.0.3.10'], []],
    ['10.0.0.1', ['media.example'], []],
  ])('only if a listener on %s can reach none of %j', (bind, addresses, places) => {
    const listeners = [{ name: 'public', bind }];
    expect(problemsIn(sampleDocument({ listeners, targets: [{ name: 'media', addresses }] }))).toEqual(
      places,
    );
  });

  test.each(['10.0.0.0/33', '10.0.0/8', 'example.com', '::/129'])('for the network %s', (network) => {
    const routes = [{ from: 'public', to: 'media', via: 'public', match: { source: [network] } }];
    expect(problemsIn(sampleDocument({ routes }))).toEqual(['routes[0].match.source[0] CONFIG_VALUE']);
  });

  test('with a suggestion for a misspelt value', () => {
    const [problem] = problemsOf(sampleDocument({ rehoming: { method: 're-invite' } }));
    expect(problem?.message).toContain('did you mean Reinvite?');
  });
});
