import { SimCluster } from './sim-cluster.ts';
import { BAD_IMAGES } from './sim-pod.ts';

const STEP_MS = 1000;
const SLOWEST_START_MS = 180_000;
/** Three pods start one after another, and each first waits for a node. */
const ROLLOUT_MS = 5 * (SLOWEST_START_MS + 60_000);
/** Time for a failed pod to give up its node, and for a pod of the last good template to start there. */
const HALTED_MS = 2 * SLOWEST_START_MS + 60_000;

/** What happens at a random time in the first minutes of the rollout. */
const INCIDENTS = [
  'none',
  'bad image, unready pod',
  'eviction',
  'bad image',
  'unready pod',
  'death',
] as const;

/**
 * Rolls a change out to pods that take up to three minutes to start, mostly without a spare node. Throws if the operator deletes a pod
 * that it has just created, if a sound template halts the rollout, if a record is lost, or if the rollout does not end.
 */
export function runSlowRollout(seed: number): void {
  const incident = INCIDENTS[seed % INCIDENTS.length];
  const round = Math.floor(seed / INCIDENTS.length);
  const written = { image: 'rehome:1', shards: 3, rollout: { maxSurge: round % 3 === 1 ? 0 : 1 } };
  const cluster = new SimCluster(seed, {
    written,
    nodes: ['n1', 'n2', 'n3', 'n4'].slice(0, round % 3 === 2 ? 4 : 3),
  });
  const { objects, pods, world } = cluster;
  const isBad = incident.startsWith('bad image');
  const fail = (problem: string): never => {
    const states = objects.status.pods.map(({ name, reason }) => `${name}: ${reason}`);
    throw new Error(
      `seed ${seed}, ${incident}: ${problem} at ${Math.round(world.nowMs)} ms; ${states.join('; ')}`,
    );
  };
  const runUntil = (isDone: () => boolean, limitMs: number): boolean => {
    for (const endMs = world.nowMs + limitMs; world.nowMs < endMs && !isDone(); world.run(STEP_MS))
      if (!isBad && objects.status?.rollout?.halted === true) fail('the rollout has halted');
    return isDone();
  };
  const isAtRest = (): boolean =>
    pods.every(({ image }) => image === objects.written.image) && cluster.unsettled().length === 0;
  const change = (image: string): void => {
    objects.change({ image });
    cluster.noteChange();
  };

  cluster.hasOnePodPerNode = true;
  cluster.probeFailsForMs = 1000;
  cluster.addOperator();
  if (!runUntil(isAtRest, 60_000)) fail('not ready');
  for (const shard of world.shards) world.put(world.actor(shard), `call-${shard}`, shard);
  cluster.startMs = [60_000, SLOWEST_START_MS];
  change(isBad ? BAD_IMAGES[0] : 'rehome:2');
  runUntil(() => false, world.random() * SLOWEST_START_MS);
  cause(incident, cluster);
  if (isBad) {
    runUntil(() => false, HALTED_MS);
    change('rehome:3');
  }
  if (!runUntil(isAtRest, ROLLOUT_MS)) fail('the rollout has not ended');
  for (const shard of world.shards)
    if (world.ledger.missing(shard, world.node(world.actor(shard)), () => true).length > 0)
      fail('a record is lost');
}

function cause(incident: string, { pods }: SimCluster): void {
  const old = pods.find(({ canCarryCall, image }) => canCarryCall && image === 'rehome:1');
  if (incident.endsWith('unready pod')) old.isSick = true;
  if (incident === 'eviction') old.delete();
  // The death of one of two pods would leave the last one without a second replica.
  if (incident === 'death' && pods.filter(({ canCarryCall }) => canCarryCall).length > 2) old.vanish();
}
