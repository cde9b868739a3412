import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import type { ResourceKind } from '../../../src/kube/api.ts';

/** Questions of a client about itself; they are answered when they are created, and not stored. */
export const ACCESS_REVIEWS: ResourceKind = review('authorization', 'SelfSubjectAccessReview');
export const RULES_REVIEWS: ResourceKind = review('authorization', 'SelfSubjectRulesReview');
export const SELF_REVIEWS: ResourceKind = review('authentication', 'SelfSubjectReview');

const EVERYTHING = { verbs: ['*'], apiGroups: ['*'], resources: ['*'] };

/** Whoever has the token may do everything. */
const ANSWERS: ReadonlyMap<ResourceKind, object> = new Map([
  [ACCESS_REVIEWS, { allowed: true }],
  [RULES_REVIEWS, { resourceRules: [EVERYTHING], nonResourceRules: [], incomplete: false }],
  [SELF_REVIEWS, { userInfo: { username: 'rehome-local', groups: ['system:masters'] } }],
]);

/** The answer to a review of this kind; undefined if the kind is not a review. */
export function answerReview(kind: ResourceKind, question: KubeObject): unknown {
  const status = ANSWERS.get(kind);
  return status && { ...question, status };
}

function review(group: string, kind: string): ResourceKind {
  const plural = `${kind.toLowerCase()}s`;
  return { group: `${group}.k8s.io`, version: 'v1', kind, plural, namespaced: false };
}
