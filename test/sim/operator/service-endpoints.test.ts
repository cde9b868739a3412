import { describe, expect, it } from '@jest/globals';
import { cutBoth } from '../settled-world.ts';
import { SimCluster } from './sim-cluster.ts';
import type { SimPod } from './sim-pod.ts';

/** Starts a cluster with its operator, and waits until all pods are established. */
function settledCluster(replicas: number): { cluster: SimCluster; pod: SimPod; others: string[] } {
  const cluster = new SimCluster(1, { written: { replicas } });
  cluster.addOperator();
  for (let ms = 0; ms < 40_000 && cluster.unsettled().length > 0; ms += 250) cluster.world.run(250);
  cluster.world.run(4000);
  const [pod, ...others] = cluster.pods;
  if (pod === undefined) throw new Error('there are no pods');
  expect(endpoints(cluster)).toHaveLength(replicas);
  return { cluster, pod, others: others.map(({ member }) => member) };
}

function endpoints({ pods }: SimCluster): string[] {
  return pods.filter((pod) => pod.observed('').ready).map(({ member }) => member);
}

/** Runs the cluster; returns the pods that were in the Service all the time. */
function lastingEndpoints(cluster: SimCluster, forMs: number): string[] {
  let lasting = endpoints(cluster);
  for (let ms = 0; ms < forMs; ms += 50) {
    cluster.world.run(50);
    lasting = lasting.filter((member) => endpoints(cluster).includes(member));
  }
  return lasting;
}

describe('the endpoints of the Service', () => {
  it.each([2, 3, 5])('lose the one of %i pods whose node stands still, and no other', (replicas) => {
    const { cluster, pod, others } = settledCluster(replicas);
    pod.freeze();
    expect(lastingEndpoints(cluster, 1500)).toEqual(others);
    expect(lastingEndpoints(cluster, 5000)).toEqual(others);
    expect(endpoints(cluster)).toEqual(others);
    expect(cluster.objects.status).toMatchObject({ phase: 'Degraded', readyReplicas: replicas - 1 });
  });

  it.each([1500, 5000])('get a pod back soon after a stall of %i ms', (stallMs) => {
    const { cluster, pod, others } = settledCluster(3);
    pod.freeze();
    expect(lastingEndpoints(cluster, stallMs)).toEqual(others);
    pod.thaw();
    expect(lastingEndpoints(cluster, 2500)).toEqual(others);
    expect(endpoints(cluster)).toContain(pod.member);
  });

  it('keep the majority while a pod that is cut off considers it dead', () => {
    const { cluster, pod, others } = settledCluster(3);
    for (const other of others) cutBoth(cluster.world, pod.member, other);
    expect(lastingEndpoints(cluster, 6000)).toEqual(others);
  });

  it('keep one of two pods that hear the operator, but not each other', () => {
    const { cluster, pod, others } = settledCluster(2);
    for (const other of others) cutBoth(cluster.world, pod.member, other);
    expect(lastingEndpoints(cluster, 15_000).length).toBeGreaterThan(0);
  });
});
