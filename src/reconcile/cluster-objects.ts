import type { DialogShard } from '../schema/resources/dialog-shard.ts';
import { numberedShards } from '../schema/base/shard-names.ts';
import { API_VERSION } from '../schema/resources/sip-cluster.ts';
import { configMap, SHARED_CONFIG, type StartShard, type StartSpec } from './config/config-map.ts';
import { isEqual } from './equal.ts';
import { withListenerContacts } from './network/service-contact.ts';
import { withFormerNames } from './network/former-names.ts';
import { isStandIn } from './pods/outdated-pods.ts';
import { standInSpec } from './pods/rollout-trial.ts';
import { foreignObjects } from './views/foreign-objects.ts';
import { networkSteps } from './network/network.ts';
import { withPortsInUse } from './network/ports-in-use.ts';
import { compareText } from '../common/order.ts';
import { ownedMetadata } from './owner.ts';
import { clusterSubject, eventStep, type Step } from './step.ts';
import { areTargetsPending, targetsAtStart } from './config/target-addresses.ts';
import type { World } from './views/world.ts';

/** Creates or corrects the ConfigMap, the Services, the NetworkPolicy and the DialogShards of the cluster. */
export function objectSteps(world: World): Step[] {
  return [...configMapSteps(world), ...networkSteps(world), ...shardSteps(world)];
}

function configMapSteps(world: World): Step[] {
  const { cluster } = world.observed;
  if (cluster.configMap !== undefined && areTargetsPending(world)) return [];
  const { controlKeys } = world.observed.operator;
  const specs = { ...startSpec(world), ofStandIns: standInStart(world) };
  const desired = configMap(cluster.metadata, specs, startShards(world), controlKeys);
  if (cluster.configMap !== undefined && isEqual(cluster.configMap.data, desired.data)) return [];
  const verb = cluster.configMap === undefined ? 'creating' : 'updating';
  return [{ type: 'applyObject', object: desired, reason: `${verb} the config of the pods` }];
}

function startSpec(world: World): StartSpec {
  const config = world.observed.cluster.configMap?.data[SHARED_CONFIG];
  const listeners = withFormerNames(withListenerContacts(world), config);
  return { ...withPortsInUse(world.spec, world.observed), listeners, targets: targetsAtStart(world) };
}

/**
 * The spec from which the configs of stand-ins are written: the last good spec, or after a rollback the spec in force.
 * Undefined if no stand-in exists and none may be created. A stand-in is a pod that a halted rollout creates from the
 * last good template.
 */
function standInStart(world: World): StartSpec | undefined {
  const standIns = world.pods.filter((pod) => !pod.dead && isStandIn(pod));
  if (standIns.length === 0 && standInSpec(world) === undefined) return undefined;
  return startSpec({ ...world, spec: world.lastGood?.spec ?? world.spec });
}

/** All shards by name, including those whose DialogShard will be created now. */
function startShards(world: World): StartShard[] {
  const known = world.shards.map(({ name, group }): StartShard => ({ name, group }));
  const missing = missingShards(world).map((name): StartShard => ({ name, group: '' }));
  return [...known, ...missing].sort((left, right) => compareText(left.name, right.name));
}

/** Creates missing DialogShards of `spec.shards`. */
function shardSteps(world: World): Step[] {
  const { cluster, spec, observed } = world;
  const { metadata } = observed.cluster;
  const foreign = foreignObjects(world).filter(({ kind }) => kind === 'DialogShard');
  const absent = missingShards(world);
  const missing = absent.filter((shard) => !foreign.some(({ name }) => name === shard));
  const [first = '', last = first] = [missing[0], missing.at(-1)];
  if (missing.length === 0) return [];
  const names = missing.length === 1 ? first : `${missing.length} from ${first} to ${last}`;
  const note = `${spec.shards - absent.length} of ${spec.shards} shards exist; creating ${names}`;
  const steps = missing.map((shard): Step => {
    const object: DialogShard = {
      apiVersion: API_VERSION,
      kind: 'DialogShard',
      metadata: ownedMetadata(metadata, shard),
      spec: { clusterRef: cluster },
    };
    return { type: 'createShard', object, reason: `creating shard ${shard}` };
  });
  return [...steps, eventStep(clusterSubject(world.observed), 'ShardsCreated', note)];
}

/** Shards of `spec.shards` without a DialogShard. */
export function missingShards({ prefix, spec, observed }: World): string[] {
  const names = new Set(observed.shards.map((shard) => shard.metadata.name));
  return numberedShards(prefix, spec.shards).filter((name) => !names.has(name));
}
