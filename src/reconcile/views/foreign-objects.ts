import { numberedShards } from '../../schema/base/shard-names.ts';
import { isOwnedBy } from '../owner.ts';
import { wantedServices } from '../network/services.ts';
import type { Step } from '../step.ts';
import type { World } from './world.ts';

/** Kind and name of an object. */
interface Named {
  kind: string;
  name: string;
}

/** Objects that do not belong to the cluster, but have a name that the operator uses for it. */
export function foreignObjects({ observed }: World): Named[] {
  const { objects = [], metadata } = observed.cluster;
  return objects
    .filter((object) => !isOwnedBy(object, metadata.uid ?? ''))
    .map(({ kind, metadata: { name } }) => ({ kind, name }));
}

/** The foreign objects that have the name of an object that the cluster needs. */
export function obstructingObjects(world: World): Named[] {
  const foreign = foreignObjects(world);
  if (foreign.length === 0) return [];
  const shards = new Set(numberedShards(world.prefix, world.spec.shards));
  return foreign.filter(({ kind, name }) =>
    kind === 'DialogShard' ? shards.has(name) : isNeeded({ kind, name }, world),
  );
}

/** Removes the steps that would change objects of others, and the creation of pods that would mount them. */
export function withoutForeign(steps: readonly Step[], world: World): Step[] {
  const foreign = foreignObjects(world);
  if (foreign.length === 0) return [...steps];
  const isMounted = obstructingObjects(world).some(({ kind }) => kind === 'ConfigMap');
  return steps.filter((step) => {
    if (step.type === 'createPod' || (step.type === 'event' && step.creationOf !== undefined))
      return !isMounted;
    const about = subjectOf(step);
    return !foreign.some(({ kind, name }) => kind === about?.kind && name === about.name);
  });
}

function subjectOf(step: Step): Named | undefined {
  switch (step.type) {
    case 'applyObject':
    case 'createShard':
      return { kind: step.object.kind, name: step.object.metadata.name };
    case 'deleteObject':
      return step;
    default:
      return undefined;
  }
}

/** Whether the cluster needs this object. One that the spec disables may belong to another owner. */
function isNeeded({ kind, name }: Named, world: World): boolean {
  if (kind === 'Service') return wantedServices(world).some(({ metadata }) => metadata.name === name);
  return kind !== 'NetworkPolicy' || world.spec.networkPolicy.enabled;
}
