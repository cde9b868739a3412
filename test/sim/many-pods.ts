// Plays the mesh of a large cluster whose pods pay for each input: a start, a kill and the loss of a zone.
// `node test/sim/many-pods.ts INPUT_MS PODS...` prints the figures.
import { inspect } from 'node:util';
import { EventLoop, LIGHT } from './calls/event-loop.ts';
import type { Program, SimNode } from './node.ts';
import { streamOf } from './random.ts';
import { World } from './world.ts';

const SHARDS_PER_POD = 4;
const STEP_MS = 50;
const LIMIT_MS = 30_000;
const REST_MS = 3_000;

/** The times are those until each shard has an owner with a lease; Infinity if that takes more than 30 s. */
export interface GrowthFigures {
  readonly startMs: number;
  /** The inputs and timers of a pod in a second, without calls. */
  readonly inputsAtRest: number;
  readonly killMs: number;
  readonly zoneMs: number;
  /** How often a pod has taken a living pod for dead. */
  readonly falseDeaths: number;
}

/** `inputMs`: the time that a datagram, a frame or a timer takes. */
export function playManyPods(count: number, inputMs: number, seed = 1): GrowthFigures {
  const pods = Array.from({ length: count }, (_, index) => `p${index}`);
  const shards = Array.from({ length: SHARDS_PER_POD * count }, (_, index) => `s${index}`);
  let inputs = 0;
  const heard = new Set<string>();
  let falseDeaths = 0;
  const newProgram = ({ name }: SimNode): Program => {
    const loop = new EventLoop(world.network, streamOf(seed, `${name} loop`));
    loop.messageMs = inputMs / LIGHT;
    const input = loop.input.bind(loop);
    loop.input = (socket, run) => {
      inputs++;
      input(socket, run);
    };
    const effect: Program['effect'] = (each) => {
      if (each.kind !== 'member') return;
      if (each.alive) heard.add(`${name} ${each.pod}`);
      else if (heard.has(`${name} ${each.pod}`) && world.node(each.pod).mesh) falseDeaths++;
    };
    return { loop, effect, random: streamOf(seed, name), read: () => undefined };
  };
  const preferred = new Map(shards.map((shard, index) => [shard, pods[index % count]]));
  const world = new World(seed, { pods, shards, preferred, newProgram, isChecked: false });

  const peers = pods.map((pod, index) => ({ pod, role: 'proxy' as const, node: pod, zone: `z${index % 3}` }));
  const start = (pod: string): void => {
    world.node(pod).start();
    world.node(pod).call((mesh, nowMs) => mesh.setPeers(peers, nowMs));
  };

  for (const pod of pods) start(pod);
  const startMs = untilServed(world);
  inputs = 0;
  world.run(REST_MS);
  const inputsAtRest = Math.round((1_000 * inputs) / REST_MS / count);
  world.node('p0').crash();
  const killMs = untilServed(world);
  start('p0');
  world.run(REST_MS);
  for (const { pod } of peers.filter(({ zone }) => zone === 'z1')) world.node(pod).crash(true);
  return { startMs, inputsAtRest, killMs, zoneMs: untilServed(world), falseDeaths };
}

/** Returns that time, and lets the cluster rest. */
function untilServed(world: World): number {
  const nodes = [...world.nodes.values()];
  const isServed = (shard: string): boolean => nodes.some((node) => node.mesh?.mayAct(shard, node.clockMs));
  for (let tookMs = STEP_MS; tookMs <= LIMIT_MS; tookMs += STEP_MS) {
    world.run(STEP_MS);
    if (!world.shards.every(isServed)) continue;
    world.run(REST_MS);
    return tookMs;
  }
  return Infinity;
}

if (import.meta.main) {
  const [inputMs, ...counts] = process.argv.slice(2).map(Number);
  for (const pods of counts)
    process.stdout.write(`${inspect({ pods, ...playManyPods(pods, inputMs) }, { breakLength: Infinity })}\n`);
}
