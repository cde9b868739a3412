import { describe, expect, test } from '@jest/globals';
import { parseControlState } from '../../../../src/schema/reports/control.ts';
import type { ControlState } from '../../../../src/schema/reports/control.ts';

const STATE: ControlState = {
  term: 3,
  revision: 17,
  roster: {
    number: 4,
    resets: 1,
    members: [
      { pod: 'edge-0.0b1c2d3e', role: 'proxy', mesh: '10.0.0.1:7946' },
      { pod: 'operator.0b1c2d3e-4f50-6172-8394-a5b6c7d8e9f0', role: 'witness', mesh: '[fd00::9]:7946' },
    ],
    floor: { 'edge-00': 12 },
  },
  peers: [{ pod: 'edge-0.0b1c2d3e', role: 'proxy', mesh: '10.0.0.1:7946', node: 'worker-0', zone: '' }],
  shards: [{ shard: 'edge-00', group: '', placement: ['edge-0.0b1c2d3e'] }],
  handOver: [{ shard: 'edge-00', to: 'edge-1.11111111', cause: 'ByHand', reason: 'a user requested it' }],
  cordoned: false,
  cordonReason: '',
  routes: [{ from: 'public', to: 'media', via: 'internal', shardGroup: 'premium' }],
  targets: [
    { name: 'media', addresses: [{ address: '10.0.3.10', port: 5060, transport: 'UDP' }] },
    {
      name: 'carrier',
      addresses: [{ address: 'sip.example', port: 5060, transport: 'UDP', byDns: ['UDP', 'TCP'] }],
    },
    {
      name: 'relays',
      addresses: [{ address: '10.0.3.11', port: 2223, transport: 'UDP', external: '203.0.113.7' }],
    },
  ],
  rehoming: {
    method: 'Auto',
    body: 'None',
    legsPerSecond: 10,
    perPeer: { legsPerSecond: 5, maxInFlight: 2 },
  },
};

function problemsIn(body: unknown): string[] {
  const parsed = parseControlState(body);
  return parsed.ok ? [] : parsed.problems.map(({ path, code }) => `${path} ${code}`);
}

describe('the state in PUT /v1/state', () => {
  test('survives JSON unchanged', () => {
    expect(parseControlState(JSON.parse(JSON.stringify(STATE)))).toEqual({ ok: true, value: STATE });
  });

  test('can have fields of a newer version, which are ignored', () => {
    const newer = {
      ...STATE,
      mood: 'good',
      rehoming: { ...STATE.rehoming, mood: 'good' },
      shards: [{ shard: 'a', group: '', placement: [], weight: 2 }],
    };
    const parsed = parseControlState(newer);
    expect(parsed.ok && parsed.value.shards).toEqual([{ shard: 'a', group: '', placement: [] }]);
    expect(parsed.ok && 'mood' in parsed.value).toBe(false);
  });

  test('can have a reason with several lines', () => {
    expect(problemsIn({ ...STATE, cordoned: true, cordonReason: 'firmware\nuntil noon' })).toEqual([]);
  });

  test('requires all fields but rehoming and addresses', () => {
    expect(problemsIn({})).toEqual(
      [
        'term',
        'revision',
        'roster',
        'peers',
        'shards',
        'handOver',
        'cordoned',
        'cordonReason',
        'routes',
        'targets',
      ].map((field) => `${field} CONFIG_REQUIRED`),
    );
  });

  test.each<[string, object]>([
    ['term CONFIG_VALUE', { term: -1 }],
    ['revision CONFIG_VALUE', { revision: 1.5 }],
    ['cordoned CONFIG_TYPE', { cordoned: 'no' }],
    ['cordonReason CONFIG_TYPE', { cordonReason: 1 }],
    ['roster.floor.a CONFIG_TYPE', { roster: { ...STATE.roster, floor: { a: '12' } } }],
    [
      'roster.members[0].mesh CONFIG_VALUE',
      { roster: { ...STATE.roster, members: [{ ...STATE.roster.members[0], mesh: 'x' }] } },
    ],
    [
      'roster.members[1].pod CONFIG_DUPLICATE',
      { roster: { ...STATE.roster, members: [STATE.roster.members[0], STATE.roster.members[0]] } },
    ],
    ['peers CONFIG_VALUE', { peers: Array.from({ length: 201 }, () => ({})) }],
    ['shards[1].shard CONFIG_DUPLICATE', { shards: [STATE.shards[0], STATE.shards[0]] }],
    ['handOver[0].to CONFIG_VALUE', { handOver: [{ ...STATE.handOver[0], to: '' }] }],
    ['routes[0].via CONFIG_REQUIRED', { routes: [{ from: 'public', to: 'media' }] }],
    [
      'targets[0].addresses[0].transport CONFIG_VALUE',
      { targets: [{ name: 'a', addresses: [{ address: 'a', port: 1, transport: 'SCTP' }] }] },
    ],
    ['rehoming.legsPerSecond CONFIG_TYPE', { rehoming: { legsPerSecond: 'many' } }],
  ])('is rejected with %s', (problem, changes) => {
    expect(problemsIn({ ...STATE, ...changes })).toEqual([problem]);
  });

  test.each([undefined, null, 1, 'text', []])('cannot be %j', (body) => {
    expect(problemsIn(body)).toEqual([' CONFIG_TYPE']);
  });
});
