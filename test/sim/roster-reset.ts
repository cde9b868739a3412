import type { Member } from '../../src/mesh/protocol/index.ts';
import { cutBoth } from './settled-world.ts';
import type { World } from './world.ts';

/** Cuts these pods off from all others, but not from each other. */
export function cutOff(world: World, pods: readonly string[]): void {
  for (const pod of pods)
    for (const other of world.nodes.keys()) if (!pods.includes(other)) cutBoth(world, pod, other);
}

/** Starts a pod that has no roster yet and knows no other pod, as those that an operator creates. */
export function addNewPod(world: World, pod: string): void {
  world.add(pod, { ...world.node('A').options, roster: { number: 0, members: [] } }).start();
}

/** Gives pods up as the operator does: the others become the voters of a new roster, and know no other peers (protocol §7). */
export function giveUp(world: World, pods: readonly string[], resets = 1): void {
  for (const pod of pods) world.givenUp.add(pod);
  const members = [...world.nodes.keys()]
    .filter((pod) => !world.givenUp.has(pod))
    .map((pod): Member => ({ pod, role: 'proxy' }));
  for (const { pod } of members)
    world.node(pod).call((mesh, nowMs) => {
      mesh.setPeers(
        members.map((member) => ({ ...member, node: '', zone: '' })),
        nowMs,
      );
      mesh.adoptRoster({ number: 100 + resets, resets, members }, nowMs);
    });
}

/** The given-up pods that may act for a shard. */
export function harmful(world: World, shard = 'T'): string[] {
  return [...world.givenUp].filter((pod) => world.nodes.get(pod)?.mayAct(shard) === true);
}
