import { describe, expect, test } from '@jest/globals';
import { ListedWorld, SiteOperator, twoSites } from './listed-world.ts';

const VOTERS = ['voter-a', 'voter-b', 'voter-c'];

describe('Trace 46: sites join, and everything restarts without an operator', () => {
  test('a first site works with two voters, and a second one joins it', () => {
    const world = new ListedWorld();
    for (const voter of ['voter-a', 'voter-c']) world.node(voter).start();
    world.a.add('A1', 'A2');
    world.a.send();
    world.run(8000);
    expect(world.actingSites()).toBe('aa--');
    world.node('voter-b').start();
    world.b.add('B1', 'B2');
    world.b.send();
    world.run(8000);
    expect(world.actingSites()).toBe('aabb');
    expect(world.podsOf('b', 'A1')).toEqual(['B1', 'B2']);
    expect(world.epoch('a-0')).toBe(1);
  });

  test('all processes find each other from their files', () => {
    const world = twoSites();
    for (const node of world.nodes.values()) node.crash(true);
    world.startAll();
    world.run(8000);
    expect(world.actingSites()).toBe('aabb');
  });

  test('a voter whose lists are damaged says so, and gets them from its peers', () => {
    const world = twoSites();
    const file = world.node('voter-c').options.siteLists?.file?.map((byte, at) => (at === 20 ? ~byte : byte));
    world.restart('voter-c', { siteLists: { file } });
    world.run(2000);
    expect(world.notes('lists-file-damaged')).toHaveLength(1);
    expect(world.podsOf('a', 'voter-c')).toEqual(['A1', 'A2']);
  });

  test('a site whose pods are all new gets in, although strangers take all room for guests', () => {
    const world = twoSites();
    const strangers = new SiteOperator(world, 'x');
    strangers.add(...Array.from({ length: 16 }, (_, index) => `X${String(index)}`));
    strangers.send();
    world.run(1000);
    for (const pod of ['A1', 'A2']) world.node(pod).crash(true);
    world.a.drop('A1', 'A2');
    world.a.add('A3');
    world.a.send();
    world.run(6000);
    for (const voter of VOTERS) expect(world.podsOf('a', voter)).toEqual(['A3']);
    expect(world.listProblems('X0')).toEqual(['x: invalid']);
  });

  test('a large cluster at rest keeps its leases, and notices a death', () => {
    const world = twoSites();
    world.a.add('A3', 'A4', 'A5', 'A6');
    world.b.add('B3', 'B4', 'B5', 'B6');
    world.a.send();
    world.b.send();
    world.run(5000);
    const from = world.log.length;
    world.run(10_000);
    expect(world.log.slice(from).map(({ effect }) => effect.kind)).toEqual([]);
    world.node('A1').crash(true);
    expect(world.actsWithin(2500, undefined, 'a-0')).toBeLessThan(2500);
  });
});

describe('Trace 47: lists arrive late, twice, or under numbers that start again', () => {
  test('an old list changes nothing, whatever the term of another site is', () => {
    const world = twoSites();
    const old = world.a.next();
    world.b.term = 900;
    world.b.add('B3');
    world.b.send();
    world.a.add('A3');
    world.a.send();
    world.run(2000);
    world.a.send(old, ['A1']);
    world.run(2000);
    for (const pod of ['A1', 'B3', 'voter-c']) expect(world.podsOf('a', pod)).toEqual(['A1', 'A2', 'A3']);
  });

  test('a list that differs only in its number is not written again', () => {
    const world = twoSites();
    const written = world.effects('voter-c', 'saveLists').length;
    world.a.send();
    world.run(1000);
    expect(world.effects('voter-c', 'saveLists')).toHaveLength(written);
  });

  test('a new pod tells an operator with a low term which number it must pass, and stays up', () => {
    const world = twoSites();
    world.a.term = 7;
    world.a.drop('A2');
    world.node('A2').crash();
    world.a.send();
    world.run(1000);
    world.node('A1').crash();
    Object.assign(world.a, { term: 1, revision: 0, pods: [] });
    world.a.add('A3');
    world.a.send();
    world.run(2000);
    expect(world.lists('A3')).toMatchObject({ hasJoined: false, newestOwn: { term: 7, revision: 2 } });
    world.a.term = 8;
    world.a.send();
    world.run(2000);
    expect(world.lists('A3').hasJoined).toBe(true);
    expect(world.effects('A3', 'removed')).toEqual([]);
  });

  test('a number that is used again for other content counts as too low', () => {
    const world = twoSites();
    world.a.revision = 0;
    world.a.shards.push('a-2');
    world.a.send();
    expect(world.lists('A1').newestOwn).toEqual({ term: 1, revision: 2 });
  });

  test('a pod that a newer list leaves out is given up, and its calls go on', () => {
    const world = twoSites();
    world.putOnOwner('a-0', 'call');
    world.a.drop('A1');
    world.a.send();
    world.run(5000);
    expect(world.effects('A1', 'removed')).toHaveLength(1);
    expect(world.node('A1').mayAct('a-0')).toBe(false);
    expect(world.keysOf('a-0')).toEqual(['call']);
  });
});

describe('Trace 48: two lists do not fit together', () => {
  test('the first SipCluster keeps a site while its pods run, and the second is told', () => {
    const world = twoSites();
    const rival = new SiteOperator(world, 'a', 'rival');
    rival.term = 50;
    rival.add('R1', 'R2');
    rival.send();
    const written = world.effects('voter-c', 'saveLists').length;
    world.run(8000);
    for (const pod of ['R1', 'B1', 'voter-c']) expect(world.listProblems(pod)).toEqual(['a: claimed']);
    expect(world.effects('voter-c', 'saveLists')).toHaveLength(written);
    expect(world.lists('R1').hasJoined).toBe(false);
    expect(world.actor('a-0')).toBe('A1');
    for (const pod of rival.pods) world.node(pod).crash();
    world.run(3000);
    for (const pod of ['B1', 'voter-c']) expect(world.listProblems(pod)).toEqual([]);
  });

  test.each([
    ['whose pods are gone', true],
    ['whose pods it adopts', false],
  ])('a SipCluster with a lower term replaces one %s', (_, areGone) => {
    const world = twoSites();
    world.a.term = 9;
    world.a.shards.push('a-2');
    world.a.send();
    world.run(1000);
    Object.assign(world.a, { origin: 'anew', term: 1, revision: 0 });
    if (areGone) for (const pod of world.a.pods.splice(0)) world.node(pod).crash();
    world.a.add('A3');
    world.a.send();
    world.run(5000);
    for (const pod of ['A3', 'B1', 'voter-c']) {
      expect(world.lists(pod).held[0]?.origin).toBe('anew');
      expect(world.listProblems(pod)).toEqual([]);
    }
  });

  test.each([
    ['a shard of another site', { shards: ['a-0'] }, 'b: invalid'],
    ['a pod of another site', { pods: ['B1', 'B2', 'A1'] }, 'b: collision'],
    ['a voter as a pod', { pods: ['B1', 'B2', 'voter-c'] }, 'b: collision'],
    ['two shards with one hash', { shards: ['b-4pf8', 'b-lrj6'] }, 'b: collision'],
    ['too many shards', { shards: Array.from({ length: 1025 }, (_, at) => `b-${String(at)}`) }, 'b: invalid'],
  ])('a list with %s is refused, and the former one stays', (_, changes, problem) => {
    const world = twoSites();
    Object.assign(world.b, changes);
    world.b.send(world.b.next(), ['B1', 'B2']);
    world.run(3000);
    expect(world.listProblems('B1')).toEqual([problem]);
    expect(world.lists('voter-c').held[1]?.revision).toBe(1);
    expect(world.actingSites()).toBe('aabb');
  });
});
