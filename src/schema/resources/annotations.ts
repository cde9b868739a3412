/** Annotations: on which kinds, set by whom, with what value. */
export const ANNOTATIONS = {
  cordon: {
    key: 'sip.rehome.dev/cordon',
    on: 'Pod',
    by: 'you',
    value: 'reason, or any text',
    meaning:
      'Drains the pod: its shards move, and other pods get new calls. On the pod of a media relay: its calls move to other relays. Remove it to uncordon the pod.',
  },
  forceMoves: {
    key: 'sip.rehome.dev/force-moves',
    on: 'Pod',
    by: 'you',
    value: 'any text',
    meaning:
      'The pod leaves even if its peers do not follow, or no other pod reaches its targets. Its cordon waits for nothing. `--force` of `rehome cordon` and `rehome restart` writes it.',
  },
  acceptProblems: {
    key: 'sip.rehome.dev/accept-problems',
    on: 'Pod',
    by: 'you',
    value: 'any text',
    meaning: 'On the new pod of a rollout: its problems no longer halt this rollout. The pod must be ready.',
  },
  cordonServers: {
    key: 'sip.rehome.dev/cordon-servers',
    on: 'SipCluster',
    by: 'you',
    value: 'addresses as host:port, separated by commas',
    meaning:
      'Drains these servers of targets: they keep their calls, and get no new ones. `rehome cordon` writes it.',
  },
  moveTo: {
    key: 'sip.rehome.dev/move-to',
    on: 'DialogShard',
    by: 'you',
    value: 'name of a pod',
    meaning:
      'Moves the shard to that pod, where it stays until the pod is drained. The operator removes the annotation after the move.',
  },
  moveCalls: {
    key: 'sip.rehome.dev/move-calls',
    on: 'SipCluster',
    by: 'you',
    value: 'JSON, as `rehome move-calls` writes it',
    meaning:
      'Moves selected calls to one pod or server, or their media to one media relay; `status.callMove` shows the progress. Remove it to cancel the move.',
  },
  hangUp: {
    key: 'sip.rehome.dev/hang-up',
    on: 'SipCluster',
    by: 'you',
    value: 'keys of calls, as `rehome hangup` writes them',
    meaning: 'Ends these calls. The command removes it when they have ended.',
  },
  newRoster: {
    key: 'sip.rehome.dev/new-roster',
    on: 'SipCluster',
    by: 'you',
    value: 'reason; any text that was not used before',
    meaning: 'Resets the roster after the loss of a quorum: the remaining pods become the new voters.',
  },
  paused: {
    key: 'sip.rehome.dev/paused',
    on: 'SipCluster',
    by: 'you',
    value: 'reason, or any text',
    meaning:
      'Pauses the operator for this cluster: it only updates the status, and sends settings, routes and targets to the running pods.',
  },
  allowFrom: {
    key: 'sip.rehome.dev/allow-from',
    on: 'Service',
    by: 'you',
    value: 'names of namespaces, separated by commas, or *',
    meaning: 'Allows SipClusters in these namespaces to use the Service as a target.',
  },
  appliedHash: {
    key: 'sip.rehome.dev/applied-hash',
    on: 'Service, NetworkPolicy',
    by: 'operator',
    value: 'hash',
    meaning:
      'Hash of the fields that the operator applied last. It applies the object again when they change.',
  },
  nodes: {
    key: 'sip.rehome.dev/nodes',
    on: 'Service',
    by: 'operator',
    value: 'JSON',
    meaning:
      'On the Service of the mesh: a copy of `status.nodes`, from which a restored SipCluster learns its nodes.',
  },
  requiredNode: {
    key: 'sip.rehome.dev/required-node',
    on: 'Pod',
    by: 'operator',
    value: 'name of a node',
    meaning: 'The remembered node that the pod was created for. Its affinity allows no other.',
  },
  missedPods: {
    key: 'sip.rehome.dev/missed-pods',
    on: 'Lease',
    by: 'operator',
    value: 'term, number of pods, and possibly an identity',
    meaning:
      'The leader cannot reach so many ready pods. An operator that reaches more of them adds its identity, and gets the Lease.',
  },
  restartHash: {
    key: 'sip.rehome.dev/restart-hash',
    on: 'Pod',
    by: 'operator',
    value: 'hash',
    meaning:
      'Hash of the fields that replace pods, as they were when the pod was created. Pods with an old one are replaced.',
  },
  operatorVersion: {
    key: 'sip.rehome.dev/operator-version',
    on: 'Pod',
    by: 'operator',
    value: 'release',
    meaning:
      'The operator that has created the pod. An operator of another release replaces the pod if it lacks something that a new pod would get.',
  },
  settingsHash: {
    key: 'sip.rehome.dev/settings-hash',
    on: 'Pod',
    by: 'operator',
    value: 'hash',
    meaning:
      'Hash of all settings that the pod was created with. A pod that is too old to take new settings while it runs is replaced when they change.',
  },
} as const;

/** Labels. */
export const LABELS = {
  cluster: {
    key: 'sip.rehome.dev/cluster',
    on: 'Pod, DialogShard, ConfigMap, Service, NetworkPolicy, PodDisruptionBudget',
    by: 'operator',
    value: 'name of the SipCluster',
    meaning: 'The cluster that the object belongs to.',
  },
  pod: {
    key: 'sip.rehome.dev/pod',
    on: 'Pod, PodDisruptionBudget',
    by: 'operator',
    value: 'name of the pod',
    meaning: 'Selects a single pod.',
  },
  templateHash: {
    key: 'sip.rehome.dev/template-hash',
    on: 'Pod',
    by: 'operator',
    value: 'hash',
    meaning: 'The same for all pods of one rollout. New pods avoid the nodes of pods with the same one.',
  },
  component: {
    key: 'sip.rehome.dev/component',
    on: 'Pod',
    by: 'the Helm chart',
    value: '`operator`',
    meaning: 'Pods of the operator. NetworkPolicies of clusters let them in.',
  },
} as const;
