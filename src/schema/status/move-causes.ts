/** Causes of a change of owner. */
export const MOVE_CAUSES = {
  FirstPlacement: { meaning: 'The shard had no owner before.', action: 'Nothing.' },
  PodDied: { meaning: 'The owner died, and a standby took over.', action: 'Find out why it died.' },
  PodRestarted: {
    meaning:
      'The process of the owner restarted in the same pod. A standby took over, or the shard was restored from disk.',
    action: 'Find out why it exited: `kubectl logs --previous`.',
  },
  PodUnready: {
    meaning: 'The owner was unready for longer than `failover.unreadyAfter`.',
    action: 'Find out why it is not ready.',
  },
  PodCordoned: { meaning: 'The owner has the annotation `sip.rehome.dev/cordon`.', action: 'Nothing.' },
  NodeCordoned: { meaning: 'The node is cordoned, or has a taint that drains it.', action: 'Nothing.' },
  AddressChanged: {
    meaning: 'The address that the owner advertises has changed, or is gone.',
    action:
      'Nothing: the pod takes calls again with its new address. If it has none, see the condition ReferencesFound.',
  },
  PodDeleted: { meaning: 'The owner is being deleted.', action: 'Nothing.' },
  ScaleIn: {
    meaning: 'The cluster has more pods than `replicas`, or a pod gives back a borrowed node.',
    action: 'Nothing.',
  },
  TemplateChanged: {
    meaning: 'The owner is being replaced because of a new image or template.',
    action: 'Nothing.',
  },
  NodeShared: {
    meaning: 'The owner shared a node with other pods, and a pod on another node replaced it.',
    action: 'Nothing.',
  },
  Rebalance: { meaning: 'A pod with fewer shards got its share.', action: 'Nothing.' },
  ByHand: { meaning: 'A user requested it with `sip.rehome.dev/move-to`.', action: 'Nothing.' },
  Preferred: { meaning: 'A pod in `preferredPods` became available.', action: 'Nothing.' },
  SiteDrained: { meaning: 'The site of the owner is being drained.', action: 'Nothing.' },
  ReturnHome: { meaning: 'Another site had the shard, and has handed it back.', action: 'Nothing.' },
  Unknown: {
    meaning: 'The mesh changed the owner while no operator was running.',
    action: 'Nothing. The reason has the message of the mesh.',
  },
} as const;

export type MoveCause = keyof typeof MOVE_CAUSES;
