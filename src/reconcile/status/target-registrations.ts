import type { TargetRegistration } from '../../schema/resources/sip-cluster.ts';
import { presentPods } from '../views/evidence.ts';
import { met, unmet, type Finding } from './status.ts';
import type { World } from '../views/world.ts';

/** `status.targetRegistrations`: the targets with `register`, each with the pod that registers there. */
export function targetRegistrations(world: World): TargetRegistration[] {
  const reports = presentPods(world).flatMap(({ name, report }) =>
    (report?.status.targetRegistrations ?? []).map(({ registered, target, why }) => ({
      pod: name,
      target,
      registered,
      why,
    })),
  );
  const isAway = world.shards.some(({ remote }) => remote?.isHeard === true);
  return world.spec.targets.flatMap(({ name: target, register }) => {
    const there = reports.filter((report) => report.target === target);
    // The shard of a registration may be in another site, whose pods this operator does not see.
    if (register === undefined || (isAway && there.length === 0)) return [];
    const waiting = { target, pod: '', registered: false, why: 'the owner of its shard is being elected' };
    return [there.find(({ registered }) => registered) ?? there[0] ?? waiting];
  });
}

/** Whether a pod is registered at every target with `register`, so that the target's calls come in. */
export function registeredFinding(world: World): Finding {
  const missing = targetRegistrations(world).filter(({ registered }) => !registered);
  if (missing.length === 0) return met('a pod is registered at each target with register');
  return unmet('RegistrationMissing', missing.map(({ target, why }) => `${target}: ${why}`).join('; '));
}
