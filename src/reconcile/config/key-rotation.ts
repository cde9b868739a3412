import type { ControlReport } from '../../schema/reports/control.ts';
import { createdAtMs, newKeyId } from './key-id.ts';
import { KEY_RINGS } from './key-secret.ts';
import type { KeyRingName, ObservedCluster } from '../views/observed.ts';
import { clusterSubject, eventStep, type Step } from '../step.ts';
import type { World } from '../views/world.ts';

type Ids = readonly string[];

/** Ids of the desired keys, the one in use first. */
interface Change {
  to: Ids;
  reason: string;
}

/**
 * Creates missing keys, and rotates those that the operator created, in three steps: a new key is added last; it becomes the first when every
 * pod has it; and the old keys are removed when every pod uses the new one and no call has a token with an old one.
 */
export function keySteps(world: World): Step[] {
  // The keys that sites share belong to the user.
  if (world.spec.sites !== undefined) return [];
  const { keys = {} } = world.observed.cluster;
  return KEY_RINGS.flatMap((ring): Step[] => {
    const from = keys[ring];
    const change = from === undefined ? firstKey(world, ring) : rotation(world, ring, from);
    if (change === undefined) return [];
    const isNew = from !== undefined && change.to[0] !== from[0];
    return [
      { type: 'writeKeys', ring, from: from ?? [], ...change },
      ...(isNew ? [eventStep(clusterSubject(world.observed), 'KeysRotated', change.reason)] : []),
    ];
  });
}

/** Removes the keys of a deleted cluster. */
export function removedKeySteps(cluster: string, keys: ObservedCluster['keys'] = {}): Step[] {
  return KEY_RINGS.flatMap((ring): Step[] => {
    const from = keys[ring] ?? [];
    const reason = `removing the keys of the ${ring}: SipCluster ${cluster} was deleted`;
    return areOwnKeys(from) ? [{ type: 'writeKeys', ring, from, to: [], reason }] : [];
  });
}

/** Whether the operator created all of these keys. The operator never changes keys that a user created. */
export function areOwnKeys(ids: Ids): boolean {
  return ids.length > 0 && ids.every((id) => createdAtMs(id) !== undefined);
}

function firstKey({ nowMs }: World, ring: KeyRingName): Change {
  return { to: [newKeyId(nowMs)], reason: `creating the first key of the ${ring}` };
}

function rotation(world: World, ring: KeyRingName, ids: Ids): Change | undefined {
  if (!areOwnKeys(ids)) return undefined;
  const [first] = ids;
  const newest = newestOf(ids);
  if (newest !== first) {
    const isKnown = everyPod(world, (keys) => keys[ring].includes(newest));
    const to = [newest, ...ids.filter((id) => id !== newest)];
    return isKnown ? { to, reason: `key ${newest} of the ${ring} is in use: all pods have it` } : undefined;
  }
  const idle = ids
    .slice(1)
    .filter((id) => everyPod(world, (keys) => keys[ring][0] === newest && !isUsed(keys, ring, id)));
  if (idle.length > 0) {
    const to = ids.filter((id) => !idle.includes(id));
    return { to, reason: `removing unused key ${idle.join(', ')} of the ${ring}` };
  }
  if (!world.clock.hasReached(dueAtMs(world, ids))) return undefined;
  const fresh = newKeyId(world.nowMs, newest);
  return {
    to: [...ids, fresh],
    reason: `key ${newest} of the ${ring} has reached its maximum age; creating ${fresh}`,
  };
}

function dueAtMs({ spec }: World, ids: Ids): number {
  const { rotateEveryMs } = spec.keys;
  if (rotateEveryMs === 0 || !areOwnKeys(ids)) return Infinity;
  return (createdAtMs(newestOf(ids)) ?? 0) + rotateEveryMs;
}

/**
 * Whether the keys of every living pod meet `holds`. False if a pod does not report its keys, since it may need any of
 * them.
 */
function everyPod({ pods }: World, holds: (keys: NonNullable<ControlReport['keys']>) => boolean): boolean {
  const living = pods.filter(({ dead }) => !dead);
  return living.every(
    ({ report, reachable }) => reachable && report?.keys !== undefined && holds(report.keys),
  );
}

function isUsed(keys: NonNullable<ControlReport['keys']>, ring: KeyRingName, id: string): boolean {
  return ring === 'tokens' && keys.tokensInUse.includes(id);
}

/** The id of the newest key. Ids are timestamps that sort alphabetically. */
function newestOf(ids: Ids): string {
  return ids.reduce((newest, id) => (id > newest ? id : newest), '');
}
