import type { V1PodDisruptionBudget } from '@kubernetes/client-node';
import { LABELS } from '../schema/resources/annotations.ts';
import type { DialogShard } from '../schema/resources/dialog-shard.ts';
import type { Resource } from '../schema/resources/object-type.ts';
import { numberedShards } from '../schema/base/shard-names.ts';
import { API_VERSION } from '../schema/resources/sip-cluster.ts';
import { configMap, SHARED_CONFIG, type StartShard } from './config/config-map.ts';
import { isEqual } from './equal.ts';
import { withListenerContacts } from './network/service-contact.ts';
import { withFormerNames } from './network/former-names.ts';
import { isDrainAhead } from './pods/node-drain.ts';
import { presentPods } from './views/evidence.ts';
import { foreignObjects } from './views/foreign-objects.ts';
import type { PlacementView } from './shards/assignment.ts';
import { networkSteps } from './network/network.ts';
import { compareText } from '../common/order.ts';
import { ownedMetadata } from './owner.ts';
import { isInMinority } from './sites/site-reports.ts';
import { possibleStandbys } from './shards/standbys.ts';
import { clusterSubject, eventStep, type Step } from './step.ts';
import { areTargetsPending, targetsAtStart } from './config/target-addresses.ts';
import { hasStuckStream, hasUncopiedCalls, whyUnsettled } from './views/settled.ts';
import type { World } from './views/world.ts';

/** Creates or corrects the ConfigMap, the Services, the NetworkPolicy and the DialogShards of the cluster. */
export function objectSteps(world: World): Step[] {
  return [...configMapSteps(world), ...networkSteps(world), ...shardSteps(world)];
}

function configMapSteps(world: World): Step[] {
  const { cluster } = world.observed;
  if (cluster.configMap !== undefined && areTargetsPending(world)) return [];
  const listeners = withFormerNames(withListenerContacts(world), cluster.configMap?.data[SHARED_CONFIG]);
  const spec = { ...world.spec, listeners, targets: targetsAtStart(world) };
  const { controlKeys } = world.observed.operator;
  const desired = configMap(cluster.metadata, spec, startShards(world), controlKeys);
  if (cluster.configMap !== undefined && isEqual(cluster.configMap.data, desired.data)) return [];
  const verb = cluster.configMap === undefined ? 'creating' : 'updating';
  return [{ type: 'applyObject', object: desired, reason: `${verb} the config of the pods` }];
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

/**
 * The PodDisruptionBudget: it allows one eviction while every shard has all its copies, all pods are settled and none is being drained.
 * All pods share one budget, because Kubernetes rejects the eviction of a pod with two. To forbid evictions, `minAvailable` is the
 * number of all existing pods; so a pod that becomes ready before the next update does not allow one.
 */
export function budgetSteps(world: PlacementView): Step[] {
  const { cluster, spec, observed } = world;
  const all = Math.max(spec.replicas, presentPods(world).length);
  const mayGo = allowsEviction(world);
  const minAvailable = mayGo ? all - 1 : all;
  const policy = needsUnreadyPod(world) ? 'IfHealthyBudget' : 'AlwaysAllow';
  const before = observed.cluster.disruptionBudget;
  if (before?.minAvailable === minAvailable && before.unhealthyPodEvictionPolicy === policy) return [];
  const object: Resource<'PodDisruptionBudget', V1PodDisruptionBudget, 'spec'> = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: ownedMetadata(observed.cluster.metadata, cluster),
    spec: {
      minAvailable,
      selector: { matchLabels: { [LABELS.cluster.key]: cluster } },
      unhealthyPodEvictionPolicy: policy,
    },
  };
  const reason = mayGo
    ? 'allowing one eviction: every shard has a standby in sync'
    : 'forbidding evictions: pods are missing, unsettled or being drained, or a shard has no standby in sync';
  return [{ type: 'applyObject', object, reason }];
}

function allowsEviction(world: PlacementView): boolean {
  const { replicas } = world.spec;
  const there = presentPods(world);
  const isQuiet =
    there.length === replicas && there.every((pod) => pod.ready && !world.draining.has(pod.name));
  const isCovered =
    possibleStandbys(world) > 0 &&
    whyUnsettled(world) === undefined &&
    world.shards.every((shard) => shard.standbysInSync.length > 0 || shard.remote !== undefined);
  return isQuiet && isCovered && replicas > 1 && !isInMinority(world) && !isDrainAhead(world);
}

/** Whether a pod that is unready, or is about to be, has the only copy of calls. */
function needsUnreadyPod(world: PlacementView): boolean {
  const isNeeded = world.pods.some(
    (pod) => (!pod.ready || hasStuckStream(pod)) && hasUncopiedCalls(pod, world),
  );
  return isNeeded && world.spec.replicas > 1 && world.spec.replication.factor !== 0;
}
