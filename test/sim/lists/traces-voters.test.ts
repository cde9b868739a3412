import { describe, expect, test } from '@jest/globals';
import { resetsOf } from '../../../src/common/epoch.ts';
import { ListedWorld, rosterOf, SITES, twoSites } from './listed-world.ts';

describe('Trace 49: a fixed voter loses its file, or is set up differently from the pods', () => {
  test('it has no vote until a higher roster number is in its config', () => {
    const world = twoSites();
    const votes = (): boolean | undefined =>
      world.node('voter-c').mesh?.report(world.node('voter-c').clockMs).voter;
    world.node('voter-c').disk = undefined;
    world.restart('voter-c', { siteLists: { file: undefined } });
    world.run(3000);
    expect(votes()).toBe(false);
    world.restart('voter-c', { roster: rosterOf(SITES, 2) });
    world.run(5000);
    expect(votes()).toBe(true);
    world.killSite('b');
    world.run(10_000);
    expect(world.actingSites()).toBe('aaaa');
  });

  test('a pod with a longer lease than the voters allow has stopped when they elect another', () => {
    const world = new ListedWorld();
    world.startAll();
    world.a.add('A1', 'A2');
    world.restart('A1', { suspectAfterMs: 3000 });
    world.a.send();
    world.runUntil(() => world.actor('a-0') !== undefined, 10_000);
    world.putOnOwner('a-0', 'call');
    expect(world.node('A1').mesh?.ownerOf('a-0')?.pod).toBe('A1');
    expect(world.listProblems('A1')).toEqual(['a: timing', 'b: timing', 'c: timing']);
    world.run(3000);
    for (const other of world.nodes.keys()) world.network.cut('A1', other);
    for (const other of world.nodes.keys()) world.network.cut(other, 'A1');
    expect(world.actsWithin(5000, 'A2', 'a-0')).toBeLessThan(5000);
  });
});

describe('Trace 50: a site is removed for good, or a majority of the voters is given up', () => {
  test('the shards of a removed site survive further failovers until their last call ends', () => {
    const world = twoSites();
    world.putOnOwner('b-0', 'call');
    world.killSite('b');
    world.run(10_000);
    world.a.roster = rosterOf(['a', 'c', 'd'], 2);
    world.addProcess('voter-d', 'd', world.a.roster).start();
    world.a.send();
    world.run(30_000);
    expect(world.podsOf('b', 'voter-c')).toBeUndefined();
    expect(world.actingSites()).toBe('aaa-');
    world.node(world.actor('b-0') ?? '').crash(true);
    world.run(5000);
    expect(world.keysOf('b-0')).toEqual(['call']);
    world.end(world.actor('b-0') ?? '', 'call', 'b-0');
    world.run(15_000);
    expect(world.node('voter-c').mesh?.ownerOf('b-0')).toBeUndefined();
  });

  test.each(['the voter', 'the operator'])('a reset by %s lets the last site take all calls', (by) => {
    const world = twoSites();
    world.putOnOwner('b-0', 'call');
    for (const site of ['b', 'c']) world.network.cutSites('a', site);
    for (const pod of ['B1', 'B2']) world.givenUp.add(pod);
    world.run(30_000);
    expect(world.actingSites()).toBe('----');
    world.a.roster = rosterOf(['a'], 2, 1);
    if (by === 'the voter') world.restart('voter-a', { roster: world.a.roster });
    else world.a.send();
    world.run(15_000);
    expect(world.actingSites()).toBe('aaa-');
    expect(world.keysOf('b-0')).toEqual(['call']);
    expect(resetsOf(world.epoch('a-0'))).toBe(1);
    world.network.healAll();
    world.run(5000);
    for (const pod of ['B1', 'B2']) {
      expect(world.effects(pod, 'removed')).toHaveLength(1);
      expect(world.shards.filter((shard) => world.node(pod).mayAct(shard))).toEqual([]);
    }
    expect(world.actingSites()).toBe('aaa-');
  });

  test('after a reset, new voters and a new second site join the last one', () => {
    const world = twoSites();
    for (const site of ['b', 'c']) world.killSite(site);
    world.a.roster = rosterOf(['a'], 2, 1);
    world.a.send();
    world.run(15_000);
    world.a.roster = world.b.roster = rosterOf(SITES, 3, 1);
    for (const voter of ['voter-b', 'voter-c']) {
      world.node(voter).disk = undefined;
      world.restart(voter, { roster: world.a.roster, siteLists: { file: undefined } });
    }
    world.a.send();
    world.b.drop('B1', 'B2');
    world.b.add('B3');
    world.b.send();
    world.run(15_000);
    expect(world.actingSites()).toBe('aabb');
    world.node('voter-a').crash();
    world.run(3000);
    expect(world.actingSites()).toBe('aabb');
  });
});
