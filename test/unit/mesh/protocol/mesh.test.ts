import { describe, expect, it } from '@jest/globals';
import { Mesh, type MeshOptions } from '../../../../src/mesh/protocol/index.ts';
import fc from '../../../fast-check.ts';
import { cutBoth, expectSettled, settled } from '../../../sim/settled-world.ts';

const OPTIONS: MeshOptions = {
  self: { pod: 'A', bootId: 'a1' },
  roster: { number: 1, members: ['A', 'B', 'C'].map((pod) => ({ pod, role: 'proxy' })) },
  shards: ['T'],
  source: { read: () => undefined },
  protectTimeoutMs: 50,
};

function newMesh(options: Partial<MeshOptions> = {}, voterFile?: Uint8Array): Mesh {
  return new Mesh({ ...OPTIONS, ...options }, voterFile, 0, () => 0.5);
}

describe('Mesh', () => {
  it('needs no other pod to own its shards if it is the only member', () => {
    const mesh = newMesh({ roster: { number: 1, members: [{ pod: 'A', role: 'proxy' }] } });
    let takenOverAtMs = 0;
    for (let nowMs = 0; nowMs < 3000; nowMs = Math.max(nowMs + 1, mesh.nextTickAt)) {
      mesh.tick(nowMs);
      for (const effect of mesh.takeEffects()) {
        if (effect.kind === 'save') mesh.saved(effect.token, nowMs);
        if (effect.kind === 'takenOver') takenOverAtMs = nowMs;
      }
    }
    expect(takenOverAtMs).toBeGreaterThan(1999);
    expect(takenOverAtMs).toBeLessThan(2100);
    expect(mesh.mayAct('T', 1_000_000)).toBe(true);
  });

  it('lists members as silent that are cut off, but not those whose process has ended', () => {
    const world = settled();
    const silent = (): string[] | undefined => world.node('A').mesh?.silentMembers(world.node('A').clockMs);
    expect(silent()).toEqual([]);
    world.node('B').crash();
    cutBoth(world, 'A', 'C');
    world.run(3000);
    expect(silent()).toEqual(['C']);
  });

  it('lists a silent pod that has no vote yet, too, because it may have taken shards over', () => {
    const world = settled();
    const { options } = world.node('A');
    world.add('D', { ...options, roster: { number: 0, members: [] } }).start();
    const peers = ['A', 'B', 'C', 'D', 'never seen'].map((pod) => ({
      pod,
      role: 'proxy' as const,
      node: '',
      zone: '',
    }));
    for (const node of world.nodes.values())
      node.call((mesh, nowMs) => {
        mesh.setPeers(peers, nowMs);
      });
    world.run(1000);
    cutBoth(world, 'A', 'D');
    world.run(3000);
    expect(world.node('A').mesh?.silentMembers(world.node('A').clockMs)).toEqual(['D']);
  });

  it('knows for a second that its process was paused', () => {
    const world = settled();
    const node = world.node('A');
    const hasJustWoken = (): boolean | undefined => node.mesh?.hasJustWoken(node.clockMs);
    world.run(5000);
    expect(hasJustWoken()).toBe(false);
    node.pause();
    world.run(560);
    expect(hasJustWoken()).toBe(true);
    node.resume();
    world.run(900);
    expect(hasJustWoken()).toBe(true);
    world.run(200);
    expect(hasJustWoken()).toBe(false);
  });

  it('passes payloads to the other program unchanged', () => {
    const world = settled();
    world.node('A').call((mesh) => {
      expect(mesh.send('B', Uint8Array.of(1, 2, 3))).toBe(true);
      expect(mesh.send('B', new Uint8Array(2_000_000))).toBe(false);
      expect(mesh.send('nobody', Uint8Array.of(1))).toBe(false);
    });
    world.run(10);
    expect(world.effects('B', 'payload')).toEqual([
      { kind: 'payload', from: 'A', bytes: Uint8Array.of(1, 2, 3) },
    ]);
  });

  it('starts as a new voter if the voter file is damaged, and reports it', () => {
    const mesh = newMesh({}, Uint8Array.of(1, 2, 3));
    expect(mesh.takeEffects()).toContainEqual(expect.objectContaining({ code: 'voter-file-damaged' }));
  });

  it('neither throws nor adds shards on random bytes', () => {
    const mesh = newMesh();
    mesh.streamOpened('B', 0);
    mesh.takeEffects();
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 80 }), fc.constantFrom('B', 'C', 'stranger'), (bytes, from) => {
        mesh.receiveProbe(from, bytes, 1);
        mesh.receiveFrames(from, bytes, 1);
        mesh.streamOpened('B', 1);
        mesh.takeEffects();
      }),
    );
    expect(mesh.report(1).shards.map((shard) => shard.shard)).toEqual(['T']);
  });

  it('closes a stream with malformed data, and recovers on a new one', () => {
    const world = settled();
    world.node('B').bytes('A', new Uint8Array(40).fill(0xff));
    expect(world.notes('frame-broken')).toMatchObject([{ pod: 'B', effect: { pod: 'A', text: 'too-long' } }]);
    expect(world.effects('B', 'closeStream')).toEqual([{ kind: 'closeStream', to: 'A', code: 'too-long' }]);
    expectSettled(world);
  });

  it('reports what strangers send, and accepts streams of 16 of them', () => {
    const mesh = newMesh();
    mesh.takeEffects();
    mesh.receiveProbe('X', new Uint8Array(20), 0);
    for (let stranger = 1; stranger <= 17; stranger++) mesh.streamOpened(`X${String(stranger)}`, 0);
    const effects = mesh.takeEffects();
    expect(effects[0]).toMatchObject({ kind: 'note', code: 'probe-stranger', pod: 'X' });
    expect(effects.filter(({ kind }) => kind === 'closeStream')).toEqual([
      { kind: 'closeStream', to: 'X17', code: 'stranger' },
    ]);
    mesh.streamClosed('X1', 'remote', 1);
    mesh.streamOpened('X17', 1);
    expect(mesh.takeEffects().some(({ kind }) => kind === 'closeStream')).toBe(false);
  });

  it('probes the members that a reset has left out, unless it was left out itself', () => {
    const probedBy = (members: readonly string[]): Set<string> => {
      const mesh = newMesh();
      const roster = {
        number: 2,
        resets: 1,
        members: members.map((pod) => ({ pod, role: 'proxy' as const })),
      };
      mesh.adoptRoster(roster, 0);
      mesh.setPeers([], 0);
      for (const effect of mesh.takeEffects()) if (effect.kind === 'save') mesh.saved(effect.token, 0);
      mesh.tick(1500);
      return new Set(mesh.takeEffects().flatMap((effect) => (effect.kind === 'probe' ? [effect.to] : [])));
    };
    expect(probedBy(['A'])).toEqual(new Set(['B', 'C']));
    expect(probedBy(['B'])).toEqual(new Set(['B']));
  });

  it('grants nothing while another pod has other members under the same roster number', () => {
    const world = settled();
    const node = world.node('C');
    const members = ['A', 'B', 'C', 'D', 'E'].map((pod) => ({ pod, role: 'proxy' as const }));
    node.crash();
    node.disk = undefined;
    node.options = { ...node.options, roster: { number: 1, members } };
    world.run(100);
    node.start();
    world.run(2000);
    const a = world.node('A');
    expect(a.mesh?.report(a.clockMs).roster.conflict).toBe(true);
    expect(world.notes('roster-conflict').filter(({ pod }) => pod === 'A')).toMatchObject([
      { effect: { pod: 'C', text: 'roster 1 has other members on C; nothing is granted' } },
    ]);
    a.crash();
    world.run(5000);
    expect(world.actor()).toBeUndefined();
  });
});
