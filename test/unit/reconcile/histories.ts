import fc from '../../fast-check.ts';
import type { SimulatedCluster } from './world.ts';

const CORDON = 'sip.rehome.dev/cordon';
const MOVE_TO = 'sip.rehome.dev/move-to';

export type Act = (cluster: SimulatedCluster, which: number, value: number) => void;

export function nth<T>(items: readonly T[], which: number): T | undefined {
  return items[which % Math.max(1, items.length)];
}

function setAnnotation(metadata: { annotations?: Record<string, string> }, key: string, value: string): void {
  metadata.annotations = { ...metadata.annotations, [key]: value };
}

/** Failures and changes. */
export const ACTS: Readonly<Record<string, Act>> = {
  kill: (cluster, which) => {
    const pod = nth(cluster.podNames, which);
    if (pod !== undefined) cluster.kill(pod);
  },
  delete: (cluster, which) => {
    const pod = nth(cluster.podNames, which);
    if (pod !== undefined) cluster.delete(pod);
  },
  cordon: (cluster, which) => {
    const pod = nth(cluster.pods, which);
    if (pod !== undefined) setAnnotation(pod.metadata, CORDON, '');
  },
  uncordon: (cluster, which) => {
    delete nth(cluster.pods, which)?.metadata.annotations?.[CORDON];
  },
  cordonNode: (cluster, which, value) => {
    const node = nth(cluster.nodes, which);
    if (node !== undefined) node.unschedulable = value % 2 === 0;
  },
  scale: (cluster, _, value) => {
    cluster.change({ replicas: 1 + (value % 5) });
  },
  template: (cluster, _, value) => {
    cluster.change({ image: `rehome:${value}` });
  },
  sicken: (cluster, which, value) => {
    const pod = nth(cluster.pods, which);
    if (pod !== undefined) pod.sick = value % 2 === 0;
  },
  loseNode: (cluster, which, value) => {
    const pod = nth(cluster.podNames, which);
    if (pod === undefined || cluster.pod(pod).node === '') return;
    if (value % 2 === 0) cluster.cutOff(pod);
    else cluster.heal(pod);
  },
  fillNodes: (cluster, _, value) => {
    cluster.scheduler.apart = value % 2 === 0;
  },
  breakPods: (cluster, which, value) => {
    cluster.breaks = value % 2 === 0 ? { trouble: 'broken', failed: which % 2 === 0 } : undefined;
  },
  load: (cluster, which, value) => {
    const shard = nth([...cluster.ownership.values()], which);
    if (shard !== undefined) shard.dialogs = value;
  },
  move: (cluster, which, value) => {
    const shard = nth(cluster.shards, which);
    if (shard !== undefined) setAnnotation(shard.metadata, MOVE_TO, `edge-${value % 4}`);
  },
  restartOperator: (cluster) => {
    for (const pod of cluster.pods) pod.sentState = '';
  },
};

/** Random histories of these acts, each followed by some rounds. */
export function histories(acts: Readonly<Record<string, Act>>) {
  return fc.array(
    fc.record({
      act: fc.constantFrom(...Object.keys(acts)),
      which: fc.nat(20),
      value: fc.nat(100),
      rounds: fc.nat(8),
    }),
    { maxLength: 8 },
  );
}

/** Removes everything that prevents the desired state. */
export function heal(cluster: SimulatedCluster): void {
  for (const node of cluster.nodes) {
    node.unschedulable = false;
    node.ready = true;
  }
  cluster.scheduler.apart = false;
  cluster.breaks = undefined;
  for (const pod of cluster.pods) {
    pod.sick = false;
    pod.startsIn = pod.broken?.failed === false && pod.node !== '' ? 2 : pod.startsIn;
    if (pod.broken?.failed === false) delete pod.broken;
    if (pod.cutOff !== undefined) cluster.heal(pod.metadata.name);
    delete pod.metadata.annotations?.[CORDON];
  }
  for (const shard of cluster.shards) delete shard.metadata.annotations?.[MOVE_TO];
}
