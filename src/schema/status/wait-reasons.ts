/** Why a pod may not leave yet. */
export const WAIT_REASONS = {
  AnotherPodFirst: {
    meaning: 'Another pod is leaving, and pods leave one at a time.',
    action: 'Wait. If the other pod waits for its eviction, drain or uncordon its node first.',
  },
  QuorumAtRisk: {
    meaning: 'The remaining voters would have no quorum, or the site has none.',
    action: 'Restore the missing pods or voters. If a pod has no node, uncordon or add a node.',
  },
  LastPod: {
    meaning: 'No other pod accepts calls.',
    action:
      'Restore the other pods, or make room for a second pod. To accept the outage, run "rehome cordon POD --force".',
  },
  PodsNotReady: {
    meaning: 'Too few of the other pods are ready. A new pod that has halted a rollout does not count.',
    action:
      'Repair the pod that is named, give it a node, or roll back. To go on anyway, run "rehome cordon POD --force".',
  },
  ReplicasMissing: {
    meaning: 'A pod is not settled, or a shard has no complete replica.',
    action: 'Wait. If it lasts, check the network between the pods, or run "rehome cordon POD --force".',
  },
  OnlyPath: {
    meaning:
      'The pod reaches a target in use that none of the remaining pods reaches, or holds a registration that no other pod could take.',
    action:
      'Allow the addresses of the other pods at that target. To give up its calls, run "rehome cordon POD --force".',
  },
  CallsNotReplicated: {
    meaning: 'The pod is unready, and no other pod has a replica of its calls.',
    action: 'Repair the network between the pods. To give up these calls, delete the pod.',
  },
  CallsHeld: {
    meaning: 'The brake keeps calls at the pod, because their peer does not follow a move.',
    action:
      'Wait until the calls have ended, repair the peer and run "rehome drill", or run "rehome cordon POD --force".',
  },
  CallsMoving: { meaning: 'The pod is handing over its calls.', action: 'Nothing.' },
} as const;

export type WaitReason = keyof typeof WAIT_REASONS;
