import { hashText } from './digest.ts';

/**
 * Orders the pods by preference for a shard (rendezvous hashing): the order is the same on every pod, and adding or removing a pod
 * moves few shards.
 */
export function ringOrder(shard: string, pods: readonly string[]): string[] {
  const weight = new Map(pods.map((pod) => [pod, hashText(`${shard}\n${pod}`)]));
  return [...pods].sort((a, b) => (weight.get(b) ?? 0) - (weight.get(a) ?? 0) || (a < b ? -1 : 1));
}

/** Chooses the first owner of each shard: the first pod of its placement, otherwise the one with the fewest shards. */
export function placeShards(
  shards: readonly { shard: string; placement?: readonly string[] | undefined }[],
  pods: readonly string[],
): Map<string, string> {
  const placed = new Map<string, string>();
  const load = new Map(pods.map((pod) => [pod, 0]));
  const place = (shard: string, pod: string): void => {
    placed.set(shard, pod);
    load.set(pod, (load.get(pod) ?? 0) + 1);
  };
  for (const { shard, placement } of shards) {
    const pod = placement?.[0];
    if (pod !== undefined && load.has(pod)) place(shard, pod);
  }
  const names = shards.map(({ shard }) => shard).sort();
  for (const shard of names.filter((shard) => !placed.has(shard))) {
    const lowest = Math.min(...load.values());
    const pod = ringOrder(shard, pods).find((candidate) => load.get(candidate) === lowest);
    if (pod !== undefined) place(shard, pod);
  }
  return placed;
}
