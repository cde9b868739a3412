import { describe, expect, it } from '@jest/globals';
import type { Mesh, MeshReport, PeerConfig, ShardReport } from '../../src/mesh/protocol/index.ts';
import { RosterIssuer } from './roster-issuer.ts';
import { FIVE, THREE, cutBoth, expectSettled, settled, standbys } from './settled-world.ts';
import type { World } from './world.ts';

const member = (pod: string) => ({ pod, role: 'proxy' as const });

/** The node of each pod; by default, each pod has its own. */
type Nodes = Readonly<Record<string, string>>;

function setPeers(world: World, pods: readonly string[], nodes: Nodes = {}): void {
  const peers = pods.map((pod): PeerConfig => ({ ...member(pod), node: nodes[pod] ?? pod, zone: '' }));
  callAll(world, (mesh, nowMs) => {
    mesh.setPeers(peers, nowMs);
  });
}

function setShards(world: World, shards: Readonly<Record<string, string[]>>): void {
  const list = Object.entries(shards).map(([shard, placement]) => ({ shard, placement }));
  callAll(world, (mesh, nowMs) => {
    mesh.setShards(list, nowMs);
  });
}

function callAll(world: World, action: (mesh: Mesh, nowMs: number) => void): void {
  for (const node of world.nodes.values()) if (node.running) node.call(action);
}

function report(world: World, pod: string): MeshReport {
  const node = world.node(pod);
  const found = node.mesh?.report(node.clockMs);
  if (found === undefined) throw new Error(`${pod} does not run`);
  return found;
}

function shardOf(world: World, pod: string, shard = 'T'): ShardReport | undefined {
  return report(world, pod).shards.find((entry) => entry.shard === shard);
}

/** Three pods, and D as their peer without a vote. */
function withNewPod(): World {
  const world = settled();
  const { options } = world.node('A');
  world.add('D', { ...options, roster: { number: 0, members: [] } }).start();
  setPeers(world, [...THREE, 'D']);
  return world;
}

describe('A new pod', () => {
  it('adopts the roster and becomes a standby before it has a vote', () => {
    const world = withNewPod();
    setShards(world, { T: ['A', 'D', 'B'] });
    world.put('A', 'call');
    world.run(2000);
    expect(standbys(world)).toEqual(['D', 'B']);
    expect(shardOf(world, 'D')).toMatchObject({ role: 'standby', inSync: true, records: 1 });
    expect(report(world, 'D')).toMatchObject({ voter: false, roster: { number: 1, majority: 2 } });
    const issuer = new RosterIssuer(world, world.node('A').options.roster);
    expect(issuer.issue([...THREE, 'D'].map(member))).toBe(true);
    world.run(500);
    expect(report(world, 'D')).toMatchObject({ voter: true, roster: { number: 2, majority: 3 } });
    expect(world.actor()).toBe('A');
  });

  it('does not count towards a majority before it has a vote', () => {
    const world = withNewPod();
    world.run(500);
    for (const pod of ['B', 'C']) cutBoth(world, 'A', pod);
    world.run(900);
    expect(world.node('A').mayAct('T')).toBe(false);
    world.run(4000);
    expect(['B', 'C', 'D']).toContain(world.actor());
  });

  it('neither votes nor owns anything without a roster', () => {
    const world = settled();
    const { options } = world.node('A');
    for (const pod of ['D', 'E']) world.add(pod, { ...options, roster: { number: 0, members: [] } }).start();
    for (const pod of ['D', 'E'])
      world.node(pod).call((mesh, nowMs) => {
        mesh.setPeers(
          ['D', 'E'].map((name) => ({ ...member(name), node: '', zone: '' })),
          nowMs,
        );
      });
    world.run(8000);
    for (const pod of ['D', 'E']) {
      expect(report(world, pod)).toMatchObject({ voter: false, majorityAlive: false });
      expect(report(world, pod).granted.size).toBe(0);
      expect(shardOf(world, pod)?.owner).toBeUndefined();
    }
  });
});

describe('A removed peer', () => {
  it('stays connected as a guest, which the others do not count as a member', () => {
    const world = withNewPod();
    world.run(500);
    expect(report(world, 'A').members.map(({ pod }) => pod)).toEqual(['B', 'C', 'D']);
    setPeers(world, THREE);
    world.run(1500);
    for (const pod of THREE) expect(report(world, pod).members.map((peer) => peer.pod)).not.toContain('D');
    expect(report(world, 'D').members.map(({ linked, alive }) => linked && alive)).toEqual([
      true,
      true,
      true,
    ]);
    expect(report(world, 'D').voter).toBe(false);
  });

  it('is replaced as owner only when its lease has ended', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const world = settled({ pods: FIVE }, seed);
      setPeers(world, FIVE);
      const issuer = new RosterIssuer(world, world.node('A').options.roster);
      expect(issuer.issue(['B', 'C', 'D', 'E'].map(member))).toBe(true);
      for (const pod of ['B', 'C', 'D', 'E'])
        world.node(pod).call((mesh, nowMs) => {
          mesh.setPeers(
            ['B', 'C', 'D', 'E'].map((name) => ({ ...member(name), node: '', zone: '' })),
            nowMs,
          );
        });
      const tookMs = world.runUntil(() => (world.actor() ?? 'A') !== 'A', 6000);
      expect(tookMs).toBeLessThan(4000);
      expectSettledWithout(world, 'A');
    }
  });
});

/** Kills a pod, and lets the others settle. */
function expectSettledWithout(world: World, gone: string): void {
  world.node(gone).crash();
  world.run(3000);
  expect(world.unsettled().filter((problem) => !problem.includes(gone))).toEqual([]);
}

describe('Standbys', () => {
  it('are replaced only when the new ones are in sync', () => {
    const world = settled({ pods: FIVE });
    setShards(world, { T: ['A', 'B', 'C'] });
    world.node('A').padding = 20_000;
    for (let call = 0; call < 200; call++) world.put('A', `call ${String(call)}`);
    world.run(2000);
    expect(standbys(world)).toEqual(['B', 'C']);
    setShards(world, { T: ['A', 'D', 'E'] });
    let least = Infinity;
    let most = 0;
    const moved = world.runUntil(() => {
      least = Math.min(least, shardOf(world, 'A')?.standbysInSync.length ?? 0);
      most = Math.max(most, standbys(world).length);
      return standbys(world).join() === 'D,E';
    }, 10_000);
    expect(moved).toBeLessThan(10_000);
    expect(least).toBe(2);
    expect(most).toBe(4);
    expectSettled(world);
  });

  it('are replaced when they die, and return when they restart', () => {
    const world = settled({ pods: FIVE });
    setShards(world, { T: ['A', 'B', 'C'] });
    world.run(2000);
    world.node('B').crash();
    world.run(2000);
    expect(standbys(world)).toHaveLength(2);
    expect(standbys(world)[0]).toBe('C');
    world.node('B').start();
    setShards(world, { T: ['A', 'B', 'C'] });
    world.run(3000);
    expect(standbys(world)).toEqual(['B', 'C']);
  });

  it('run on other nodes than the owner and each other if possible', () => {
    const world = settled({ pods: FIVE });
    setShards(world, { T: ['A'] });
    setPeers(world, FIVE, { A: 'n1', B: 'n1', C: 'n2', D: 'n2', E: 'n3' });
    world.run(3000);
    expect(standbys(world)).toContain('E');
    expect(standbys(world)).not.toContain('B');
    world.node('E').crash();
    world.run(2000);
    expect([...standbys(world)].sort()).toEqual(['C', 'D']);
  });

  it('include all preferred pods, even if there are more than needed or they share a node', () => {
    const world = settled({ pods: FIVE });
    setShards(world, { T: ['A', 'B', 'C', 'D'] });
    setPeers(world, FIVE, { A: 'n1', B: 'n1', C: 'n2', D: 'n2', E: 'n3' });
    world.run(3000);
    expect(standbys(world)).toEqual(['B', 'C', 'D']);
  });
});

describe('A shard', () => {
  it('gets its preferred owner when it is added at run time', () => {
    const world = settled();
    world.shards.push('U');
    setShards(world, { T: ['A'], U: ['C', 'B'] });
    expect(world.actsWithin(4000, undefined, 'U')).toBeLessThan(3500);
    expect(world.actor('U')).toBe('C');
    expectSettled(world);
  });

  it.each([1, 9, 65])('keeps its owner after it was removed until it has no records (seed %i)', (seed) => {
    const preferred = new Map([
      ['T', 'A'],
      ['U', 'B'],
    ]);
    const world = settled({ shards: ['T', 'U'], preferred }, seed);
    world.actsWithin(5000, 'B', 'U');
    world.put('B', 'call', 'U');
    setShards(world, { T: ['A'] });
    world.run(5000);
    expect(world.actor('U')).toBe('B');
    world.end('B', 'call', 'U');
    world.run(14_000);
    expect(world.actor('U')).toBeUndefined();
    for (const pod of THREE) expect(shardOf(world, pod, 'U')).toBeUndefined();
    expect(world.actor()).toBe('A');
    setShards(world, { T: ['A'], U: ['A'] });
    expect(world.actsWithin(5000, 'A', 'U')).toBeLessThan(4500);
    expect(world.epoch('U')).toBe(2);
  });

  it('is taken over when its owner dies, even if it was removed', () => {
    const world = settled();
    world.put('A', 'call');
    setShards(world, {});
    world.run(1000);
    world.node('A').crash();
    expect(world.actsWithin(4000)).toBeLessThan(4000);
    expect(
      world
        .node(world.actor() ?? '')
        .records.get('T')
        ?.has('call'),
    ).toBe(true);
  });
});
