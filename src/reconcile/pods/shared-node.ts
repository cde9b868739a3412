import type { RosterStatus } from '../../schema/resources/sip-cluster.ts';
import type { PodView } from '../views/pod-view.ts';
import { isLive, majorityOf } from '../views/roster-view.ts';
import { mayBeSlow, startLimitMs } from '../views/start-limit.ts';
import type { World } from '../views/world.ts';

/** A node that runs several pods, and whose loss would cost the majority of the voters, or all pods of a site. */
export interface SharedNode {
  node: string;
  pods: PodView[];
}

/** Finds the first `SharedNode`; undefined if a majority survives the loss of any node. */
export function sharedNode(world: World, roster: RosterStatus | undefined): SharedNode | undefined {
  if (world.spec.sites !== undefined) return onlyNode(world);
  const members = roster?.members ?? [];
  const voters = world.pods.filter(
    ({ node, member, dead }) => node !== '' && !dead && members.some(({ pod }) => pod === member),
  );
  for (const node of [...new Set(voters.map((pod) => pod.node))].sort()) {
    const pods = voters.filter((pod) => pod.node === node);
    const left = members.filter(
      (member) => !pods.some((pod) => pod.member === member.pod) && isLive(world, member),
    );
    if (pods.length > 1 && left.length < majorityOf(members)) return { node, pods };
  }
  return undefined;
}

function onlyNode(world: World): SharedNode | undefined {
  const pods = world.pods.filter(({ dead, joined, terminating }) => joined && !dead && !terminating);
  const node = pods[0]?.node ?? '';
  const isShared = pods.length > 1 && world.spec.replicas > 1 && pods.every((pod) => pod.node === node);
  return isShared && node !== '' ? { node, pods } : undefined;
}

/** The pod that was created to replace one on a shared node; undefined if there is none. */
export function replacementPod({ pods, observed, outdated }: World): PodView | undefined {
  const name = observed.cluster.status?.relocation?.pod;
  return pods.find((pod) => pod.name === name && !pod.dead && !outdated.has(pod));
}

/** Whether the new pod of a relocation is still starting, so that it must not be removed as surplus. One that gets no node in time shows that the other nodes have no room. */
export function isReplacementStarting(world: World): boolean {
  const pod = replacementPod(world);
  if (pod === undefined || pod.ready) return false;
  return mayBeSlow(pod, world) || !world.clock.hasReached(pod.createdAtMs + startLimitMs(world));
}
