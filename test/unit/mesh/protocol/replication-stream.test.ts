import { describe, expect, it } from '@jest/globals';
import { expectSettled, settled } from '../../../sim/settled-world.ts';
import type { World } from '../../../sim/world.ts';

/** Bytes that are sent on streams during `action`. */
function streamBytes(world: World, action: () => void): number {
  const before = world.network.streamBytes;
  action();
  return world.network.streamBytes - before;
}

describe('Replication', () => {
  it('accepts changes only from the owner of the shard', () => {
    const world = settled();
    world.node('B').call((mesh, nowMs) => {
      expect(mesh.put({ shard: 'T', key: 'call', version: 1, prompt: true }, nowMs)).toBe(0);
      expect(mesh.end('T', 'call', nowMs)).toBe(0);
      expect(mesh.put({ shard: 'nothing', key: 'call', version: 1, prompt: true }, nowMs)).toBe(0);
    });
  });

  it.each([
    [0, false],
    [1, true],
  ])('has something to send after a change with %i standbys: %s', (replicationFactor, needsTurn) => {
    settled({ replicationFactor })
      .node('A')
      .call((mesh, nowMs) => {
        expect(mesh.put({ shard: 'T', key: 'call', version: 1, prompt: false }, nowMs)).toBeGreaterThan(0);
        expect(mesh.needsTurn).toBe(needsTurn);
      });
  });

  it('asks for another turn only if a change brings the next batch forward', () => {
    const world = settled();
    const needsTurn: boolean[] = [];
    for (const [version, prompt] of [false, true, true, true].entries())
      world.node('A').call((mesh, nowMs) => {
        mesh.put({ shard: 'T', key: 'call', version, prompt }, nowMs);
        needsTurn.push(mesh.needsTurn);
      });
    expect(needsTurn).toEqual([true, true, true, false]);
  });

  it('gets a prompt change acknowledged within one round trip', () => {
    const world = settled();
    world.put('A', 'call');
    const isAcknowledged = (): boolean => world.effects('A', 'acknowledged').length > 0;
    expect(world.runUntil(isAcknowledged, 100)).toBeLessThan(1.5);
  });

  it('sends prompt changes at most every 5 ms, those of all shards together', () => {
    const shards = ['T', 'U'];
    const world = settled({ shards, preferred: new Map(shards.map((shard) => [shard, 'A'])) });
    const acknowledged = (): string[] =>
      world.effects('A', 'acknowledged').map((effect) => ('shard' in effect ? effect.shard : ''));
    world.put('A', 'first', 'T');
    world.run(2);
    expect(acknowledged()).toEqual(['T']);
    world.put('A', 'second', 'T');
    world.put('A', 'third', 'U');
    world.run(2);
    expect(acknowledged()).toEqual(['T']);
    world.run(3);
    expect(acknowledged()).toEqual(['T', 'T', 'U']);
  });

  it('gets the changes of other shards acknowledged together with a prompt one', () => {
    const shards = ['T', 'U'];
    const world = settled({ shards, preferred: new Map(shards.map((shard) => [shard, 'A'])) });
    world
      .node('A')
      .call((mesh, nowMs) => mesh.put({ shard: 'U', key: 'other', version: 1, prompt: false }, nowMs));
    world.put('A', 'call', 'T');
    world.run(2);
    expect(world.effects('A', 'acknowledged')).toMatchObject([{ shard: 'U' }, { shard: 'T' }]);
  });

  it.each([
    { protectTimeoutMs: 20, pauseMs: 14 },
    { protectTimeoutMs: 50, pauseMs: 35 },
    { protectTimeoutMs: 80, pauseMs: 56 },
    { protectTimeoutMs: 1000, pauseMs: 70 },
  ])(
    'pauses for $pauseMs ms after a large batch if answers wait $protectTimeoutMs ms, and for 5 ms after a small one',
    ({ pauseMs, protectTimeoutMs }) => {
      const world = settled({ protectTimeoutMs });
      world.node('A').call((mesh, nowMs) => {
        for (let version = 1; version <= 100; version++)
          mesh.put({ shard: 'T', key: 'busy', version, prompt: true }, nowMs);
      });
      const untilAcknowledged = (count: number): number =>
        world.runUntil(() => world.effects('A', 'acknowledged').length === count, 100);
      untilAcknowledged(1);
      world.put('A', 'second');
      expect(Math.abs(untilAcknowledged(2) - pauseMs)).toBeLessThanOrEqual(1);
      world.put('A', 'third');
      expect(Math.abs(untilAcknowledged(3) - 5)).toBeLessThanOrEqual(1);
    },
  );

  it.each([1, 2, 3])('spreads the shards of a pod evenly over its successors (seed %i)', (seed) => {
    const shards = ['T', 'U', 'V', 'W', 'X', 'Y'];
    const node = settled({ shards, preferred: new Map(shards.map((shard) => [shard, 'A'])) }, seed).node('A');
    const successors = node.mesh?.report(node.clockMs).shards.map(({ standbys }) => standbys[0]);
    expect(successors?.sort()).toEqual(['B', 'B', 'B', 'C', 'C', 'C']);
  });

  it('gets changes that are not prompt acknowledged together, after 250 ms', () => {
    const world = settled();
    for (let call = 0; call < 5; call++) {
      world.node('A').call((mesh, nowMs) => mesh.end('T', `call ${String(call)}`, nowMs));
      world.run(40);
    }
    expect(world.effects('A', 'acknowledged')).toEqual([]);
    world.run(70);
    expect(world.effects('A', 'acknowledged')).toMatchObject([{ sequence: 5 }]);
  });

  it('keeps a change whose owner dies before the acknowledgement is due', () => {
    const world = settled();
    for (const key of ['ends', 'stays']) world.put('A', key);
    world.run(50);
    world.end('A', 'ends');
    world.run(10);
    world.node('A').crash();
    expectSettled(world);
    const node = world.node('B');
    expect(node.mesh?.report(node.clockMs).shards).toMatchObject([{ records: 1, ended: 1 }]);
  });

  it('does not consider a standby slow that gets 12 MB before an acknowledgement is due', () => {
    const world = settled();
    world.node('A').padding = 200_000;
    for (let call = 0; call < 60; call++) {
      world.put('A', `call ${String(call)}`);
      world.run(10);
    }
    const before = world.network.streamBytes;
    for (let call = 0; call < 60; call++) {
      const change = { shard: 'T', key: `call ${String(call)}`, version: 9, prompt: false };
      world.node('A').call((mesh, nowMs) => mesh.put(change, nowMs));
      world.run(2);
    }
    world.run(20);
    expect(world.notes('standby-overrun')).toEqual([]);
    expect(world.network.streamBytes - before).toBeGreaterThan(24_000_000);
  });

  it('sends changes that are not prompt together', () => {
    const world = settled();
    world.put('A', 'call');
    world.run(50);
    const bytes = streamBytes(world, () => {
      world.node('A').call((mesh, nowMs) => {
        for (let version = 2; version <= 50; version++)
          mesh.put({ shard: 'T', key: 'call', version, prompt: false }, nowMs);
      });
      world.run(10);
    });
    expect(bytes).toBeLessThan(500);
  });

  it('sends a standby that reconnects only the changes that it missed', () => {
    const world = settled();
    for (let call = 0; call < 500; call++) world.put('A', `call ${String(call)}`);
    world.run(100);
    const bytes = streamBytes(world, () => {
      world.network.breakStream('A', 'B');
      world.put('A', 'call 7');
      world.run(300);
    });
    expect(bytes).toBeLessThan(5000);
    expect(world.notes('standby-resync')).toEqual([]);
    expectSettled(world);
  });

  it('stops sending changes to a slow standby, and compares its copy once it has caught up', () => {
    const world = settled();
    world.node('A').padding = 200_000;
    world.network.cut('B', 'A');
    for (let call = 0; call < 60; call++) {
      world.put('A', `call ${String(call)}`);
      world.run(2);
    }
    expect(world.effects('A', 'standbys').at(-1)).toEqual({ kind: 'standbys', shard: 'T', inSync: 1 });
    expect(world.notes('standby-overrun')).toMatchObject([{ pod: 'A', effect: { pod: 'B' } }]);
    world.network.heal('B', 'A');
    expectSettled(world);
    const bytes = streamBytes(world, () => {
      world.put('A', 'call 1');
      world.run(50);
    });
    expect(bytes).toBeLessThan(600_000);
  });

  it('reports when no standby is in sync, so that nothing waits for an acknowledgement', () => {
    const world = settled();
    world.node('B').crash();
    world.node('C').crash();
    world.run(50);
    expect(world.effects('A', 'standbys').at(-1)).toEqual({ kind: 'standbys', shard: 'T', inSync: 0 });
  });

  it('passes a forwarded record on to the standbys if it is newer', () => {
    const world = settled();
    world.put('A', 'call');
    const bytes = new TextEncoder().encode('call 1 9\n');
    world.node('A').call((mesh, nowMs) => {
      const record = { shard: 'T', key: 'call', epoch: 1, version: 9, bytes };
      expect(mesh.merge(record, nowMs)).toBe(true);
      expect(mesh.merge(record, nowMs)).toBe(false);
      expect(mesh.merge({ ...record, version: 1 }, nowMs)).toBe(false);
    });
    world.run(50);
    world.node('A').crash();
    world.actsWithin(2000);
    const successor = world.node(world.actor() ?? '');
    expect(successor.records.get('T')?.get('call')?.version).toBe(9);
  });

  it('reports a record that the program has lost, and skips it', () => {
    const world = settled();
    const change = { shard: 'T', key: 'ghost', version: 1, prompt: true };
    world.node('A').call((mesh, nowMs) => mesh.put(change, nowMs));
    world.run(20);
    expect(world.notes('record-missing')).toMatchObject([{ pod: 'A' }]);
    expectSettled(world);
  });
});
