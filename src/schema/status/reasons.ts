// The conditions of SipClusters and DialogShards, and those of their reasons that are no problems.

/**
 * Conditions of a SipCluster, the most urgent first. The first one that is False gives the status its message, unless it has
 * `isAside`. One with `degrades` raises the alert RehomeClusterDegraded while it is False.
 */
export const CLUSTER_CONDITIONS = {
  Accepted: {
    meaning: 'The current spec is valid, and the pods run on it.',
    action: 'If False: fix the problems in the message. Until then the pods keep the last valid spec.',
  },
  Quorum: {
    meaning: 'A quorum of the voters is alive and has adopted the roster.',
    action:
      'If False: restore the missing pods. If they are lost for good, set `sip.rehome.dev/new-roster`. With `sites`, restore the voters, or the network to them.',
  },
  Ready: {
    degrades: true,
    meaning: 'All `replicas` accept calls, and every shard has an owner.',
    action: 'If False: see the reason.',
  },
  ReferencesFound: {
    degrades: true,
    meaning:
      'Everything that the spec refers to exists: Services of targets, with ready endpoints, Secrets, valid number tables, and the address that each pod is to advertise. The operator could create everything else.',
    action: 'If False: see the reason. Until then, calls that need the object in the message are rejected.',
  },
  SitesAgree: {
    degrades: true,
    meaning:
      'All sites have the same voters, and their lists of pods and shards fit together. Only with `sites`.',
    action: 'If False: see the reason.',
  },
  SitesConnected: {
    degrades: true,
    meaning: 'The pods hear all voters, and a pod of every site that has pods. Only with `sites`.',
    action: 'If False: check what the message names, and TCP and UDP between the sites.',
  },
  SiteDrained: {
    meaning: '`sites.drainTo` is set, and no call needs this site any more. Only with `sites`.',
    action: 'Wait for True before you switch the site off.',
  },
  EvidenceAgrees: {
    degrades: true,
    meaning: 'Kubernetes, the mesh and the pods agree on which pods are alive.',
    action: 'If False: check the nodes of the pods in the message, and the network between the pods.',
  },
  TargetsRegistered: {
    meaning: 'A pod is registered at each target with `register`, so that calls come in from there.',
    action: 'If False: the message has the answer of the target. Check `register` and `credentials`.',
  },
  TlsReady: {
    degrades: true,
    meaning:
      'The targets with TLS are reachable over TLS: no pod has failed its last handshake with such a target in the last five minutes. Only if the spec has such targets.',
    action: 'If False: the message has the cause. Check the address and `tls` of the target.',
  },
  MediaReady: {
    meaning:
      'There are media relays, and all of them answer all pods. Only if the spec has targets with `mediaRelays`.',
    action: 'If False: check the relays in the message.',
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
  Protected: {
    meaning:
      'The calls of every shard have enough complete replicas: as many as `replication.factor` and the number of pods allow. The loss of any one node would leave a quorum.',
    action: 'If False: do not remove any pod or node, and see the reason.',
  },
  LoadBalancersReady: {
    degrades: true,
    meaning: 'Every Service of type LoadBalancer has an address. Only if the spec has such Services.',
    action:
      'If False for more than a few minutes: see the message, which has the last warning of the provider.',
  },
  RemoteCopies: {
    meaning:
      'Every shard that a pod of this site owns has a complete replica in another site. Only with `sites`.',
    action: 'If False: the calls of these shards would die with this site. See the condition SitesConnected.',
  },
  Spread: {
    meaning: 'The loss of a single node would not cost the quorum.',
    action:
      'Nothing: the operator moves a pod when another node has room. If it stays False, see the reason.',
  },
  Healthy: {
    meaning: 'Neither a pod nor the operator finds anything wrong.',
    action: 'If False: `status.problems` gives the impact of each problem, and what to do.',
  },
  Available: {
    isAside: true,
    meaning: 'At least one pod is ready. While Ready is False, this tells a partial outage from a total one.',
    action: 'If False: see the conditions Ready and Quorum.',
  },
  Moving: {
    isAside: true,
    meaning: 'Shards are moving between pods, or calls are being re-homed.',
    action: 'Nothing. The message names the shards.',
  },
  NodesVisible: {
    isAside: true,
    meaning: 'The operator can read nodes, and so reacts to cordons, taints and lost nodes.',
    action: 'If False: grant it the ClusterRole for nodes, or cordon pods with `sip.rehome.dev/cordon`.',
  },
  Reconciling: {
    isAside: true,
    meaning: 'The operator is putting the spec in force. `helm --wait` and Flux wait while it is True.',
    action: 'Nothing. The reason comes from the condition UpToDate, Applied or Ready.',
  },
  Stalled: {
    isAside: true,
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

/** The reasons of conditions that need no action, with their meanings. */
export const REASONS_AT_REST = {
  AsDesired: 'The observed state is the desired one.',
  MovingShards: 'Owners are handing over shards.',
  RehomingCalls: 'New owners are re-homing the calls of their shards.',
  NothingMoves: 'No shard is moving, and no call is being re-homed.',
  RollingOut: 'Pods are being replaced, one at a time.',
  SiteInService: 'The site is not being drained.',
  OwnedAbroad:
    'A pod of another site owns the shard, after a failover or a drain. It returns when its site has been ready for a while.',
} as const;

/** The other reasons that stand for no problem of `problem-kinds.ts`. docs/reference/problems.md has their remedies. */
export const OTHER_REASONS = {
  ProblemsFound: 'Something is wrong.',
  ClusterMissing: 'The namespace has no SipCluster with the name in `spec.clusterRef`.',
  PodsStarting: 'New pods do not accept calls yet.',
  OwnerSilent: 'The owner of the shard does not answer the operator, but is not known to be dead.',
  LeaseLost: 'The owner cannot reach a quorum of the voters and only relays.',
  NoOwner: 'No pod owns the shard.',
  NoStandbyPossible: 'There is no second pod that could replicate calls, or `replication.factor` is 0.',
  RosterPending: 'A quorum of the voters has not adopted the latest roster yet.',
  RosterMissing: 'There is no roster yet.',
  NodesForbidden: 'The operator has no permission to read nodes.',
  Applying: 'Some pods have not confirmed a change of the spec or of a number table yet.',
  TlsUnused: 'A target has `tls`, but is reached in plain text. A new spec with this problem is refused.',
  SiteUnreachable: 'No pod of another site is heard: that site is down, or the network between the sites is.',
  VoterUnreachable: 'A voter is not heard, or has no vote. The loss of another voter may cost the quorum.',
  RosterConflict: 'Two lists of voters have the same number. A voter that sees both elects no owner.',
  ListConflict:
    'The pods or shards of a site are refused, for example because two SipClusters have the same `sites.self`.',
  ResetRefused:
    'The annotation `sip.rehome.dev/new-roster` is set on a cluster with sites, where it has no effect.',
  SiteDraining: 'Shards are moving to another site, or calls still need a server, relay or pod of this site.',
  DrainImpossible: 'No other site can take the calls, so this site stays in service.',
  Deleting: 'The object is being deleted.',
} as const;

export type ClusterConditionType = keyof typeof CLUSTER_CONDITIONS;
export type ShardConditionType = keyof typeof SHARD_CONDITIONS;
