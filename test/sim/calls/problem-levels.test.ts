import { describe, expect, test } from '@jest/globals';
import { Absences } from '../../../src/proxy/admin/problems/absences.ts';
import { meshProblems } from '../../../src/proxy/admin/problems/mesh-problems.ts';
import { pathProblems } from '../../../src/proxy/admin/problems/path-problems.ts';
import { PROBLEM_KINDS } from '../../../src/schema/reports/problem-kinds.ts';
import { CallWorld } from './call-world.ts';
import { LASTING_FAILURES } from './lasting-failures.ts';

const levelOf = ({ isNote, kind, severity }) =>
  isNote ? 'note' : (severity ?? PROBLEM_KINDS[kind].severity);

/** A pod stops after it has told the others. */
async function stop(world, name) {
  world.proxy(name).pod.messenger.broadcast({ kind: 'leaving', hasCalls: false });
  await world.run(100);
  world.world.node(name).crash();
  await world.run(6_000);
}

describe('a broken path', () => {
  const levels = (world) => pathProblems(world.proxy('A').pod).map(levelOf);

  async function shutOut(pods) {
    const world = new CallWorld(1, 3, { rehoming: { stepBack: false } });
    for (const pod of pods) LASTING_FAILURES.noPeer(world, { pod, forMs: 3_600_000 });
    await world.run(45_000);
    return world;
  }

  test.each([
    ['A', 'warning'],
    ['AB', 'critical'],
  ])(
    'of %s is a note without calls, and a %s problem until five minutes after the last one',
    async (pods, level) => {
      const world = await shutOut(pods);
      expect(levels(world)).toEqual(['note']);
      const call = world.call('C');
      await world.run(5_000);
      expect(levels(world)).toEqual([level]);
      call.caller.hangUp();
      await world.run(240_000);
      expect(levels(world)).toEqual([level]);
      await world.run(70_000);
      expect(levels(world)).toEqual(['note']);
    },
  );

  test('becomes critical when one of the two other pods has been away for longer than a replacement takes', async () => {
    const world = await shutOut('A');
    world.call('C');
    await world.run(5_000);
    await stop(world, 'B');
    expect(levels(world)).toEqual(['warning']);
    await world.run(180_000);
    expect(levels(world)).toEqual(['critical']);
  });
});

describe('a pod that is down', () => {
  async function watched() {
    const world = new CallWorld(1);
    await world.run(4_000);
    const sources = ['A', 'B'].map((name) => {
      const { pod } = world.proxy(name);
      const absences = new Absences(pod);
      return () => meshProblems(pod.mesh.report(), pod.config, absences);
    });
    const levels = () => Object.fromEntries(sources[0]().map((each) => [each.kind, levelOf(each)]));
    const moved = () => sources.flatMap((source) => source()).reduce((sum, { count = 0 }) => sum + count, 0);
    return { levels, moved, world };
  }

  test('is a note for three minutes if it has announced its stop', async () => {
    const { levels, world } = await watched();
    await stop(world, 'C');
    await world.run(160_000);
    expect(levels()).toEqual({ MemberDown: 'note', NoFailover: 'note' });
    await world.run(20_000);
    expect(levels()).toEqual({ MemberDown: 'warning', NoFailover: 'critical' });
  });

  test('is critical at once if it has crashed, and its moved calls are counted', async () => {
    const { levels, moved, world } = await watched();
    for (const pod of 'ACCC') world.call(pod);
    await world.run(3_000);
    world.world.node('C').crash();
    await world.run(6_000);
    expect([levels(), moved()]).toEqual([{ MemberDown: 'warning', NoFailover: 'critical' }, 3]);
  });

  test('is no note once another pod has failed', async () => {
    const { levels, world } = await watched();
    await stop(world, 'C');
    world.world.node('B').crash();
    await world.run(6_000);
    expect(levels()).toMatchObject({ MemberDown: 'warning', NoMajority: 'critical' });
    expect(Object.values(levels())).not.toContain('note');
  });
});
