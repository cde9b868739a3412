// The catalogue of the conditions of SipClusters and DialogShards and of their reasons, each with its meaning and what
// to do.

/** Conditions of a SipCluster. */
export const CLUSTER_CONDITIONS = {
  Healthy: {
    meaning: 'Neither a pod nor the operator finds anything wrong.',
    action: 'If False: `status.problems` gives the impact of each problem, and what to do.',
  },
  Accepted: {
    meaning: 'The current spec is valid, and the pods run on it.',
    action: 'If False: fix the problems in the message. Until then the pods keep the last valid spec.',
  },
  Ready: {
    meaning: 'All `replicas` accept calls, and every shard has an owner.',
    action: 'If False: see the reason.',
  },
  Available: {
    meaning: 'At least one pod is ready. While Ready is False, this tells a partial outage from a total one.',
    action: 'If False: see the conditions Ready and Quorum.',
  },
  Protected: {
    meaning:
      'The calls of every shard have enough complete replicas: as many as `replication.factor` and the number of pods allow. The loss of any one node would leave a quorum.',
    action: 'If False: do not remove any pod or node, and see the reason.',
  },
  Quorum: {
    meaning: 'A quorum of the voters is alive and has adopted the roster.',
    action:
      'If False: restore the missing pods. If they are lost for good, set `sip.rehome.dev/new-roster`. With `sites`, restore the voters, or the network to them.',
  },
  Moving: {
    meaning: 'Shards are moving between pods, or calls are being re-homed.',
    action: 'Nothing. The message names the shards.',
  },
  NodesVisible: {
    meaning: 'The operator can read nodes, and so reacts to cordons, taints and lost nodes.',
    action: 'If False: grant it the ClusterRole for nodes, or cordon pods with `sip.rehome.dev/cordon`.',
  },
  ReferencesFound: {
    meaning:
      'Everything that the spec refers to exists: Services of targets, with ready endpoints, Secrets, valid number tables, and the address that each pod is to advertise. The operator could create everything else.',
    action: 'If False: see the reason. Until then, calls that need the object in the message are rejected.',
  },
  EvidenceAgrees: {
    meaning: 'Kubernetes, the mesh and the pods agree on which pods are alive.',
    action: 'If False: check the nodes of the pods in the message, and the network between the pods.',
  },
  UpToDate: {
    meaning: 'All pods have the current image and template, and the last pod of the rollout has started.',
    action: 'If False: see the reason. Outdated pods keep working.',
  },
  Applied: {
    meaning:
      'All running pods have the settings, routes and targets of the current spec, its Secrets, and the newest content of its number tables. Kubernetes has taken its Services and policies. Fields that replace pods count for UpToDate instead.',
    action: 'If False: see the reason.',
  },
  Spread: {
    meaning: 'The loss of a single node would not cost the quorum.',
    action:
      'Nothing: the operator moves a pod when another node has room. If it stays False, see the reason.',
  },
  TargetsRegistered: {
    meaning: 'A pod is registered at each target with `register`, so that calls come in from there.',
    action: 'If False: the message has the answer of the target. Check `register` and `credentials`.',
  },
  TlsReady: {
    meaning:
      'The targets with TLS are reachable over TLS: no pod has failed its last handshake with such a target in the last five minutes. Only if the spec has such targets.',
    action: 'If False: the message has the cause. Check the address and `tls` of the target.',
  },
  LoadBalancersReady: {
    meaning: 'Every Service of type LoadBalancer has an address. Only if the spec has such Services.',
    action:
      'If False for more than a few minutes: see the message, which has the last warning of the provider.',
  },
  MediaReady: {
    meaning:
      'There are media relays, and all of them answer all pods. Only if the spec has targets with `mediaRelays`.',
    action: 'If False: check the relays in the message. Their calls have moved to the others.',
  },
  SitesConnected: {
    meaning: 'The pods hear all voters, and a pod of every site that has pods. Only with `sites`.',
    action: 'If False: check what the message names, and TCP and UDP between the sites.',
  },
  RemoteCopies: {
    meaning:
      'Every shard that a pod of this site owns has a complete replica in another site. Only with `sites`.',
    action: 'If False: the calls of these shards would die with this site. See the condition SitesConnected.',
  },
  SitesAgree: {
    meaning:
      'All sites have the same voters, and their lists of pods and shards fit together. Only with `sites`.',
    action: 'If False: see the reason.',
  },
  SiteDrained: {
    meaning: '`sites.drainTo` is set, and no call needs this site any more. Only with `sites`.',
    action: 'Wait for True before you switch the site off.',
  },
  Reconciling: {
    meaning: 'The operator is putting the spec in force. `helm --wait` and Flux wait while it is True.',
    action: 'Nothing. The reason comes from the condition UpToDate, Applied or Ready.',
  },
  Stalled: {
    meaning: 'The spec cannot come into force without your help. `helm --wait` and Flux then fail.',
    action: 'If True: see the reason.',
  },
} as const;

/** Conditions of a DialogShard. */
export const SHARD_CONDITIONS = {
  Owned: {
    meaning:
      'A living pod owns the shard and holds its lease. The message also names the `preferredPods` that do not exist.',
    action: 'If False: calls of the shard are only relayed. See the condition Quorum of the SipCluster.',
  },
  Protected: {
    meaning: 'The shard has enough standbys with a complete replica.',
    action: 'If False: do not remove the owner.',
  },
} as const;

/** Reasons of conditions of both kinds. */
export const CONDITION_REASONS = {
  AsDesired: { meaning: 'The observed state is the desired one.', action: 'Nothing.' },
  ProblemsFound: { meaning: 'Something is wrong.', action: 'See `status.problems`, or run `rehome status`.' },
  SpecInvalid: { meaning: 'The spec has problems.', action: 'Fix the problems in the message.' },
  ClusterMissing: {
    meaning: 'The namespace has no SipCluster with the name in `spec.clusterRef`.',
    action: 'Create the SipCluster, or delete the DialogShard.',
  },
  PodsStarting: { meaning: 'New pods do not accept calls yet.', action: 'Wait.' },
  PodsMissing: {
    meaning: 'There are fewer pods than `replicas`.',
    action: 'Wait. If it lasts, look at the Events of the SipCluster and its pods.',
  },
  PodsRejected: {
    meaning:
      'Kubernetes keeps rejecting new pods because of a quota, a LimitRange or a policy. Waiting does not help.',
    action:
      'Do what the message says. The operator tries again within a minute, and at once after a change of the spec.',
  },
  PodsUnready: {
    meaning: 'Pods have stopped accepting calls.',
    action: 'Look at the reason in `status.pods` and at the log of the pod.',
  },
  NoPodReady: { meaning: 'No pod accepts new calls.', action: 'See the conditions Ready and Quorum.' },
  PodsSilent: {
    meaning: 'Kubernetes has ready pods, but none of them answers the operator.',
    action: 'Check their nodes, and the connection from the operator to their control port.',
  },
  ShardsUnowned: {
    meaning: 'Shards have no working owner.',
    action: 'Wait for the failover. If it lasts, see the condition Quorum.',
  },
  OwnerSilent: {
    meaning: 'The owner of the shard does not answer the operator, but is not known to be dead.',
    action: 'Wait. If it lasts, look at the pod.',
  },
  LeaseLost: {
    meaning: 'The owner cannot reach a quorum of the voters and only relays.',
    action: 'Check the network between the pods.',
  },
  NoOwner: { meaning: 'No pod owns the shard.', action: 'Wait. If it lasts, see the condition Quorum.' },
  StandbysMissing: {
    meaning: 'Standbys are missing, or their replicas are incomplete.',
    action: 'Wait until the replicas are complete.',
  },
  NoStandbyPossible: {
    meaning: 'There is no second pod that could replicate calls, or `replication.factor` is 0.',
    action: 'Increase `replicas` if calls should survive the loss of a pod.',
  },
  RosterPending: {
    meaning: 'A quorum of the voters has not adopted the latest roster yet.',
    action: 'Wait.',
  },
  RosterMissing: { meaning: 'There is no roster yet.', action: 'Wait until the first pods answer.' },
  MajorityLost: {
    meaning: 'Too few voters are alive for a quorum.',
    action:
      'Restore the missing pods. If they are lost for good, set `sip.rehome.dev/new-roster`. With `sites`, restore the voters, or the network to them.',
  },
  VotersMissing: {
    meaning: 'So few voters remain that the loss of one more could cost the quorum.',
    action:
      'Stop no further pod or node. Give the missing pod a node, or restore the missing voter; the condition Ready says what a pod waits for.',
  },
  MovingShards: { meaning: 'Owners are handing over shards.', action: 'Nothing.' },
  RehomingCalls: { meaning: 'New owners are re-homing the calls of their shards.', action: 'Nothing.' },
  NothingMoves: { meaning: 'No shard is moving, and no call is being re-homed.', action: 'Nothing.' },
  OperatorPaused: {
    meaning: 'The annotation `sip.rehome.dev/paused` stops the operator from changing anything.',
    action: 'Remove the annotation when you are done.',
  },
  NodesForbidden: {
    meaning: 'The operator has no permission to read nodes.',
    action: 'Grant it, or work without: see the condition NodesVisible.',
  },
  ReferencesMissing: {
    meaning: 'The spec refers to something that does not exist or is not visible to the operator.',
    action: 'Create what the message lists, or correct the spec.',
  },
  NumberTableRefused: {
    meaning: 'The newest content of a number table cannot be used. The pods keep the last valid content.',
    action: 'Correct the rows that the message names, or add their targets to the spec.',
  },
  NameTaken: {
    meaning:
      'The operator needs the name of an object that does not belong to the cluster, and does not change that object.',
    action: 'Rename or delete the object in the message, or give the SipCluster another name.',
  },
  ObjectRejected: {
    meaning: 'Kubernetes rejected an object that the operator creates for the cluster.',
    action: 'See the message: raise the quota, or change the policy, the permission or the spec.',
  },
  ObjectContested: {
    meaning:
      'Another operator, a deployment tool or an admission webhook keeps changing an object that the operator creates. The operator restores it once a minute.',
    action:
      'Find the second operator with `kubectl get leases -A`, or keep the tool from changing the object in the message.',
  },
  EvidenceDisagrees: {
    meaning:
      'Kubernetes, the mesh and the pod itself disagree on whether a pod is alive. The operator does not replace it yet.',
    action: 'Check the node, and the network between the pods.',
  },
  Applying: {
    meaning: 'Some pods have not confirmed a change of the spec or of a number table yet.',
    action: 'Wait. If it lasts, check the pods in the message.',
  },
  PodsTooOld: {
    meaning:
      'The spec has fields that the image of some pods does not know. While those are fields of routes or targets, all pods keep the former routes and targets.',
    action: 'Set `image` to the release of the operator, or remove the fields in the message.',
  },
  RollingOut: { meaning: 'Pods are being replaced, one at a time.', action: 'Wait.' },
  MovesHeld: {
    meaning:
      'A peer has not followed the first calls of a drain, so the pod keeps its other calls. The remaining pods are not touched.',
    action:
      'Repair the peer and run `rehome drill`, wait until the calls have ended, or give the pod the annotation `sip.rehome.dev/force-moves`.',
  },
  RolloutHalted: {
    meaning: 'A new pod has a problem that the old pods do not have. The remaining pods are not touched.',
    action:
      'Fix the problem, or restore the previous spec. The rollout then goes on by itself, unless the message asks for `rehome restart`.',
  },
  RolloutStuck: {
    meaning:
      'A rollout has made no progress for `rollout.progressDeadline`. A new pod that is rejected or cannot start is listed as a problem at once. The remaining pods are not touched.',
    action:
      'Fix what the message says, or restore the previous image or template. Either takes effect at once.',
  },
  NodeHasMajority: {
    meaning: 'Several pods run on the same node, for example after a drain.',
    action:
      'Nothing, if another node has room: the operator moves one of the pods there, and tries again every 10 minutes. Otherwise make room, or add a node. With `rollout.maxSurge: 0`, delete one of the pods in the message yourself.',
  },
  RegistrationMissing: {
    meaning: 'No pod is registered at a target with `register`.',
    action: 'Wait some seconds after a failover. If it lasts, see the condition TargetsRegistered.',
  },
  TlsHandshakeFailed: {
    meaning: 'A pod cannot complete the TLS handshake with a target.',
    action:
      'Fix the cause in the message: the port, `tls.caSecretName`, `tls.serverName` or `tls.secretName` of the target.',
  },
  TlsUnused: {
    meaning: 'A target has `tls`, but is reached in plain text. A new spec with this problem is refused.',
    action: 'Write its addresses with `;transport=tls`, or remove `tls`.',
  },
  LoadBalancerPending: {
    meaning: 'A load balancer has no address, or its provider reports an error for a port.',
    action:
      'Fix the cause in the message. If the provider refuses UDP and TCP together, set `service.protocols`, and add the other protocol to `services`.',
  },
  MediaRelayUnavailable: {
    meaning: 'A media relay does not answer every pod.',
    action: 'Check that it runs, and that the pods reach its control port by UDP.',
  },
  SiteUnreachable: {
    meaning: 'No pod of another site is heard: that site is down, or the network between the sites is.',
    action: 'Check the site, its `sites.meshAddress`, and that TCP and UDP reach the mesh ports of its pods.',
  },
  VoterUnreachable: {
    meaning: 'A voter is not heard, or has no vote. The loss of another voter may cost the quorum.',
    action: 'Check that it runs with the same cluster name and key, and that TCP and UDP reach its address.',
  },
  RemoteCopyMissing: {
    meaning: 'Shards have no complete replica in another site.',
    action: 'Wait. If it lasts, check that another site has pods, and the condition SitesConnected.',
  },
  RosterConflict: {
    meaning: 'Two lists of voters have the same number. A voter that sees both elects no owner.',
    action: 'Write the same voters into all SipClusters and voters, and raise `sites.rosterNumber`.',
  },
  ListConflict: {
    meaning:
      'The pods or shards of a site are refused, for example because two SipClusters have the same `sites.self`.',
    action: 'See the message.',
  },
  ResetRefused: {
    meaning:
      'The annotation `sip.rehome.dev/new-roster` is set on a cluster with sites, where it has no effect.',
    action: 'Remove it. To replace lost voters, raise `sites.rosterNumber` and `sites.rosterResets`.',
  },
  SiteInService: { meaning: 'The site is not being drained.', action: 'Nothing.' },
  SiteDraining: {
    meaning: 'Shards are moving to another site, or calls still need a server, relay or pod of this site.',
    action: 'Wait until these calls have moved or ended.',
  },
  DrainImpossible: {
    meaning: 'No other site can take the calls, so this site stays in service.',
    action: 'Restore the site in `sites.drainTo`, or end its own drain.',
  },
  OwnedAbroad: {
    meaning: 'A pod of another site owns the shard, after a failover or a drain.',
    action: 'Nothing: the shard returns when its site has been ready for a while.',
  },
  Deleting: { meaning: 'The object is being deleted.', action: 'Nothing.' },
} as const;

export type ClusterConditionType = keyof typeof CLUSTER_CONDITIONS;
export type ShardConditionType = keyof typeof SHARD_CONDITIONS;
export type ConditionReason = keyof typeof CONDITION_REASONS;
