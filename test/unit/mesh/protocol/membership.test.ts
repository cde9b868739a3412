import { describe, expect, it } from '@jest/globals';
import { cutBoth, settled } from '../../../sim/settled-world.ts';
import type { World } from '../../../sim/world.ts';

const REST_AFTER_MS = 30_000;

/** Notes the datagrams that A sends. */
class Datagrams {
  readonly #world: World;
  #sent: { atMs: number; to: string }[] = [];

  constructor(world: World) {
    this.#world = world;
    const { network } = world;
    const send = network.sendDatagram.bind(network);
    network.sendDatagram = (from, to, bytes) => {
      if (from === 'A') this.#sent.push({ atMs: world.nowMs, to });
      send(from, to, bytes);
    };
  }

  /** Lets time pass, and returns the times at which A sent datagrams to B meanwhile. */
  toB(forMs: number): number[] {
    this.#sent = [];
    this.#world.run(forMs);
    return this.#sent.filter(({ to }) => to === 'B').map(({ atMs }) => atMs);
  }
}

/** Number of times at which something happened, if what happens within 20 ms counts as once. */
function moments(times: readonly number[]): number {
  return new Set(times.map((atMs) => Math.round(atMs / 20))).size;
}

/** With a call, and all pods awake for so long that none is left at the interval of its start. */
function withCall(): World {
  const world = settled();
  world.put('A', 'call');
  world.run(1000);
  return world;
}

describe('Membership', () => {
  it('probes at the same time as the others, and an unanswered peer more often until it counts as dead', () => {
    const world = withCall();
    const datagrams = new Datagrams(world);
    // A probe and a response, each 240 ms.
    const times = datagrams.toB(2400);
    expect(times.length).toBeGreaterThanOrEqual(18);
    expect(times.length).toBeLessThanOrEqual(22);
    expect(moments(times)).toBeLessThanOrEqual(22);
    cutBoth(world, 'A', 'B');
    expect(datagrams.toB(900).length).toBeGreaterThan(8);
    world.run(1000);
    expect(datagrams.toB(2400).length).toBeLessThanOrEqual(12);
  });

  it('probes half as often while there are no records, until there is one', () => {
    const world = settled();
    world.run(REST_AFTER_MS);
    const datagrams = new Datagrams(world);
    expect(datagrams.toB(4800).length).toBeLessThanOrEqual(22);
    world.put('A', 'call');
    world.run(500);
    expect(datagrams.toB(4800).length).toBeGreaterThanOrEqual(36);
    expect(world.node('A').mesh?.mayAct('T', world.node('A').clockMs)).toBe(true);
  });

  it('repeats a probe that was lost at rest before its lease ends, and then probes at the usual interval', () => {
    const world = settled();
    world.run(REST_AFTER_MS);
    const node = world.node('A');
    const losses = world.effects('A', 'lease').length;
    const datagrams = new Datagrams(world);
    while (datagrams.toB(10).length === 0);
    world.run(460);
    for (const pod of ['B', 'C']) cutBoth(world, 'A', pod);
    // The next probe leaves 480 ms after the last one, and the lease lasts 800 ms.
    expect(datagrams.toB(250).length).toBeGreaterThan(2);
    for (const pod of ['B', 'C']) {
      world.network.heal('A', pod);
      world.network.heal(pod, 'A');
    }
    world.run(1000);
    expect(world.effects('A', 'lease')).toHaveLength(losses);
    expect(node.mesh?.mayAct('T', node.clockMs)).toBe(true);
    expect(datagrams.toB(4800).length).toBeGreaterThanOrEqual(36);
    world.run(REST_AFTER_MS);
    expect(datagrams.toB(4800).length).toBeLessThanOrEqual(22);
  });
});
