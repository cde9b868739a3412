import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { shardHash } from '../../../../src/dialog/addresses/token.ts';
import { NewCallPlacement, ShardTable } from '../../../../src/proxy/cluster/placement.ts';
import { SiteReach } from '../../../../src/proxy/cluster/reach/site-reach.ts';
import { FakeMesh } from '../fakes.ts';

const NO_SITES = { exist: false, own: '', homeOf: () => '', siteOf: () => '' };

let nowMs: number;
let mesh: FakeMesh;
let placement: NewCallPlacement;

beforeEach(() => {
  nowMs = 0;
  mesh = new FakeMesh();
  for (const shard of ['plain', 'more']) mesh.own(shard);
  mesh.owners.set('gold', 'b');
  for (const pod of ['b', 'c']) mesh.setAlive(pod);
  const shards = new ShardTable([
    { shard: 'plain', group: '' },
    { shard: 'more', group: '' },
    { shard: 'gold', group: 'premium' },
  ]);
  placement = new NewCallPlacement(
    {
      mesh: mesh.view,
      missingTables: { at: () => false },
      shards,
      siteReach: new SiteReach({ sites: NO_SITES }, mesh.view),
    },
    () => nowMs,
  );
});

describe('a new call', () => {
  test('goes to the pod that owns a shard of its group', () => {
    expect(placement.place('', 'x', false)).toEqual({ kind: 'here' });
    expect(placement.place('premium', 'x', false)).toEqual({ kind: 'pod', pod: 'b', shard: 'gold' });
    expect(placement.place('unknown', 'x', false)).toEqual({ kind: 'nowhere' });
  });

  test('gets the shards of its group in turn, even between calls of another group', () => {
    mesh.own('gold');
    const chosen = ['', 'premium', '', 'premium', ''].map((group) => placement.nextShard(group));
    expect(chosen).toEqual(['more', 'gold', 'plain', 'gold', 'more']);
  });

  test('waits for the successor if the owner of the shard is dead, or not known yet', () => {
    mesh.setAlive('b', false);
    expect(placement.place('premium', 'x', false)).toEqual({ kind: 'later', shard: 'gold' });
    mesh.owners.clear();
    expect(placement.place('premium', 'x', false)).toEqual({ kind: 'later', shard: 'gold' });
  });

  test('waits while the only shard for it is being handed over', () => {
    mesh.own('gold');
    mesh.view.update({ kind: 'paused', shard: 'gold', epoch: 9, to: 'b' });
    expect(placement.place('premium', 'x', false)).toEqual({ kind: 'later', shard: 'gold' });
  });

  test('goes to the same pod each time, and all calls together use all pods', () => {
    mesh.owners.set('plain', 'b').set('more', 'c');
    const placeAll = (): unknown[] =>
      Array.from({ length: 20 }, (_, call) => placement.place('', String(call), false));
    const first = placeAll();
    expect(placeAll()).toEqual(first);
    expect(first).toContainEqual({ kind: 'pod', pod: 'b', shard: 'plain' });
    expect(first).toContainEqual({ kind: 'pod', pod: 'c', shard: 'more' });
  });

  test('gets the shards of its group in turn, those with a lease first', () => {
    expect(new Set([placement.nextShard(''), placement.nextShard('')])).toEqual(new Set(['plain', 'more']));
    mesh.hasLease = false;
    expect(new Set([placement.nextShard(''), placement.nextShard('')])).toEqual(new Set(['plain', 'more']));
    expect(placement.nextShard('premium')).toBeUndefined();
  });
});

describe('a cordoned pod', () => {
  beforeEach(() => {
    mesh.owners.set('more', 'c');
    placement.isCordoned = true;
  });

  test('gives new calls to the pod that takes over its own only if there is no other', () => {
    mesh.lose('plain', 'b');
    const pods = (): unknown[] =>
      Array.from({ length: 20 }, (_, call) => placement.place('', String(call), false));
    expect(pods()).toEqual(Array(20).fill({ kind: 'pod', pod: 'c', shard: 'more' }));
    mesh.setAlive('c', false);
    expect(pods()).toEqual(Array(20).fill({ kind: 'pod', pod: 'b', shard: 'plain' }));
  });

  test('takes new calls for another three seconds; then other pods do', () => {
    nowMs = 2999;
    placement.isCordoned = true;
    expect(placement.place('', 'x', false)).toEqual({ kind: 'here' });
    nowMs = 3000;
    expect(placement.place('', 'x', false)).toEqual({ kind: 'pod', pod: 'c', shard: 'more' });
    placement.isCordoned = false;
    expect(placement.place('', 'x', false)).toEqual({ kind: 'here' });
  });

  test('takes calls that another pod forwards, and those that no other pod can take', () => {
    nowMs = 3000;
    expect(placement.place('', 'x', true)).toEqual({ kind: 'here' });
    for (const pod of ['b', 'c']) mesh.setAlive(pod, false);
    expect(placement.place('', 'x', false)).toEqual({ kind: 'here' });
  });
});

describe('ShardTable', () => {
  test('finds shards by their hash and by their group', () => {
    const shards = new ShardTable([
      { shard: 'a', group: '' },
      { shard: 'b', group: 'gold' },
    ]);
    expect(shards.find(shardHash('b'))).toBe('b');
    expect(shards.find(shardHash('c'))).toBeUndefined();
    expect([shards.inGroup(''), shards.inGroup('gold'), shards.groupOf('b')]).toEqual([['a'], ['b'], 'gold']);
  });

  test('gives a removed shard no new calls, but still understands its tokens', () => {
    const shards = new ShardTable([{ shard: 'a', group: '' }]);
    shards.replace([{ shard: 'b', group: '' }]);
    expect([shards.inGroup(''), shards.all]).toEqual([['b'], ['b']]);
    expect(shards.find(shardHash('a'))).toBe('a');
  });
});

describe('a new call in a cluster with sites', () => {
  const SITE_OF: Record<string, string> = { c: 'ams', 'ams-0': 'ams', 'ams-1': 'ams' };
  const siteOf = (name: string): string => SITE_OF[name] ?? 'fra';

  /** This pod owns the shards without an owner. It and b are in fra. */
  function setUp(owners: Record<string, string>): void {
    mesh = new FakeMesh();
    for (const pod of ['b', 'c']) mesh.setAlive(pod);
    for (const [shard, pod] of Object.entries(owners))
      if (pod === '') mesh.own(shard);
      else mesh.owners.set(shard, pod);
    const shards = new ShardTable(Object.keys(owners).map((shard) => ({ shard, group: '' })));
    const sites = { exist: true, own: 'fra', homeOf: siteOf, siteOf };
    placement = new NewCallPlacement(
      {
        mesh: mesh.view,
        missingTables: { at: () => false },
        shards,
        siteReach: new SiteReach({ live: { follow: () => undefined }, sites }, mesh.view),
      },
      () => nowMs,
    );
  }

  /** The shards that many calls get. */
  function chosen(): (string | undefined)[] {
    const places = Array.from({ length: 20 }, (_, call) => placement.place('', String(call), false));
    return [...new Set(places.map((each) => (each.kind === 'pod' ? each.shard : placement.nextShard(''))))];
  }

  test.each([
    ['a home shard of this pod', { 'ams-0': '', 'fra-0': '', 'fra-1': 'b' }, 'fra-0'],
    ['else one of another pod in the site', { 'ams-0': '', 'ams-1': 'c', 'fra-1': 'b' }, 'fra-1'],
    ['else any shard of this pod', { 'ams-0': '', 'ams-1': 'b', 'fra-1': 'c' }, 'ams-0'],
    ['else any shard in the site', { 'ams-0': 'c', 'ams-1': 'b', 'fra-1': 'c' }, 'ams-1'],
    ['else a shard that is at home elsewhere', { 'ams-0': 'c', 'fra-1': 'c' }, 'ams-0'],
  ])('gets %s', (_, owners, shard) => {
    setUp(owners);
    expect(chosen()).toEqual([shard]);
  });

  test('goes to the receiver of a drain, although the other pods of the site still have shards', () => {
    setUp({ 'fra-0': '', 'fra-1': 'b', 'ams-0': 'c' });
    placement.drainsTo = 'ams';
    placement.isCordoned = false;
    nowMs += 3_000;
    expect([chosen(), placement.turnsAway()]).toEqual([['ams-0'], true]);
    placement.drainsTo = undefined;
    expect([chosen(), placement.turnsAway()]).toEqual([['fra-0'], false]);
  });
});

test('a new call waits instead of going to a pod whose former process owned the shard', () => {
  expect(placement.place('premium', 'call', false).kind).toBe('pod');
  jest.spyOn(mesh, 'bootOf').mockReturnValue('next process');
  expect(placement.place('premium', 'call', false)).toEqual({ kind: 'later', shard: 'gold' });
});

test('a forwarded call waits at a pod that is still taking its shard over, and is not passed on', () => {
  mesh.owners.set('more', 'b');
  mesh.view.update({ kind: 'takenOver', shard: 'plain' });
  expect(placement.place('', 'call', false).kind).toBe('pod');
  expect(placement.place('', 'call', true)).toEqual({ kind: 'later', shard: 'plain' });
});
