import type { World } from '../views/world.ts';

/** The remedies for the refusals of the admission plugins of Kubernetes, by the words of their messages. The first match counts. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [
    /violates PodSecurity/,
    'label the namespace with pod-security.kubernetes.io/enforce=privileged, or remove from the spec what the policy names',
  ],
  [
    /exceeded quota/,
    'raise the ResourceQuota, lower podTemplate.resources, or in a rollout set rollout.maxSurge: 0',
  ],
  [/failed quota/, 'set the values that the ResourceQuota asks for in podTemplate.resources'],
  [
    /usage per (Container|Pod)|limit to request ratio|must be less than or equal to \w+ limit/,
    'set requests and limits in podTemplate.resources that fit the LimitRange of the namespace',
  ],
];
const OTHER_REMEDY =
  'correct podTemplate, create what it refers to, or change the policy that rejects the pod';

/** Whether waiting will not make Kubernetes accept the pods that it has rejected. */
export function isRejectedForGood({ observed }: World): boolean {
  return observed.rejectedPods?.some(({ isLasting }) => isLasting) === true;
}

/** Which pods Kubernetes rejected and why, with the remedy once that lasts; undefined if there are none. */
export function rejectionText(world: World): string | undefined {
  const { rejectedPods = [] } = world.observed;
  const [first] = rejectedPods;
  if (first === undefined) return undefined;
  const text = `Kubernetes rejected ${rejectedPods.map(({ name }) => name).join(', ')}: ${first.why}`;
  if (!isRejectedForGood(world)) return text;
  const [, remedy = OTHER_REMEDY] = REMEDIES.find(([words]) => words.test(first.why)) ?? [];
  return `${text}; ${remedy}`;
}
