// The schema of a SipCluster's `status`. The operator also reads it back, as its memory between plans.

import { MAX_RESETS } from '../../common/epoch.ts';
import { moveFailures } from '../reports/call-move.ts';
import { clusterProblemSchema } from '../reports/listed-problem.ts';
import { advertisedList } from '../resources/advertised-schema.ts';
import { list, object, record } from '../base/schema.ts';
import type { ValueOf } from '../base/schema.ts';
import { anyText, choice, flag } from '../base/schema-value.ts';
import { siteStatusSchema } from './site-status-schema.ts';
import {
  cause,
  conditions,
  count,
  countedAt,
  epoch,
  observedGeneration,
  time,
  upTo,
} from './status-schema.ts';

const clusterPod = object({
  name: { schema: anyText, doc: 'Name of the pod.' },
  uid: { schema: anyText, doc: 'Uid of the pod.', default: '' },
  node: { schema: anyText, doc: 'Node that the pod runs on.', default: '' },
  address: { schema: anyText, doc: 'IP address of the pod.', default: '' },
  version: {
    schema: anyText,
    doc: 'Version of Rehome that the pod runs; absent until the pod has reported it.',
    optional: true,
  },
  advertised: {
    schema: advertisedList,
    doc: 'The addresses that endpoints must reach and allow, by listener. A listener is missing until it has one.',
    optional: true,
  },
  ready: { schema: flag, doc: 'Whether the pod accepts new calls.', default: false },
  phase: {
    schema: choice('Starting', 'Joining', 'Ready', 'Unready', 'Draining', 'Dead'),
    doc: 'Starting: it has no node or address, or has not answered yet. Joining: it answers, but is not a voter yet. Ready: it accepts calls. Unready: it runs, but accepts no calls. Draining: its shards are moving to other pods. Dead: its containers have exited, or its node is gone.',
    default: 'Starting',
  },
  reason: { schema: anyText, doc: 'Why the pod is in this phase.', default: '' },
  cause: {
    schema: cause,
    doc: 'Why the pod is being drained, in one word such as NodeCordoned; absent otherwise.',
    optional: true,
  },
  waitsFor: {
    schema: anyText,
    doc: 'Why the pod may not leave yet, in one word such as OnlyPath; absent if nothing keeps it.',
    optional: true,
  },
  callsKeptSince: {
    schema: time,
    doc: 'Since when calls have kept the pod from leaving. `drain.callWait` counts from then.',
    optional: true,
  },
  nodeDrained: {
    schema: flag,
    doc: 'Whether its node is cordoned, or has a taint that drains it.',
    optional: true,
  },
  wasReady: {
    schema: flag,
    doc: 'Whether the pod was ready before its drain, or until a moment ago.',
    optional: true,
  },
  outdated: {
    schema: flag,
    doc: 'Whether the pod was created from an older template.',
    optional: true,
  },
  fixedSettings: {
    schema: flag,
    doc: 'Whether any change of the settings replaces the pod, because its image, or the operator that created it, is of an earlier release.',
    optional: true,
  },
  dialogs: { schema: count, doc: 'Number of dialogs (calls) in the shards that the pod owns.', default: 0 },
  shards: { schema: count, doc: 'Number of shards (DialogShards) that the pod owns.', default: 0 },
});

const rememberedNode = object({
  name: { schema: anyText, doc: 'Name of the node.' },
  addresses: { schema: list(anyText), doc: 'Its addresses that listeners advertise.', default: [] },
  vacantSince: { schema: time, doc: 'Since when it has had no pod; absent if it has one.', optional: true },
  triedAt: { schema: time, doc: 'When the last pod was created that could not run there.', optional: true },
  tries: { schema: count, doc: 'Number of such pods in a row. Each doubles the pause.', optional: true },
});

/** `status.nodes`. */
export const rememberedNodeList = list(rememberedNode);

const rosterMember = object({
  pod: {
    schema: anyText,
    doc: 'Member id: the name of the pod, a dot and the first 8 characters of its uid.',
  },
  role: {
    schema: choice('proxy', 'witness'),
    doc: 'proxy: a pod. witness: the operator, which votes while there are two pods, and carries no calls.',
    default: 'proxy',
  },
  mesh: { schema: anyText, doc: 'host:port of its mesh.', default: '' },
});

const roster = object({
  number: { schema: epoch, doc: 'Increases with every change.' },
  resets: {
    schema: upTo(MAX_RESETS),
    doc: 'How often the roster was reset because a quorum was lost for good (annotation sip.rehome.dev/new-roster).',
    default: 0,
  },
  members: {
    schema: list(rosterMember, { minItems: 1, keys: ['pod'] }),
    doc: 'The voters: the pods, and the operator while there are exactly two.',
  },
  floor: {
    schema: record(epoch),
    doc: 'Per shard, the highest epoch in which no pod can become its owner any more.',
    default: {},
  },
  handledRequest: {
    schema: anyText,
    doc: 'Last value of the annotation sip.rehome.dev/new-roster that was acted on.',
    optional: true,
  },
  adoptedAt: {
    schema: time,
    doc: 'When a quorum of the members was known to have adopted the roster.',
    optional: true,
  },
});

const relocation = object({
  pod: { schema: anyText, doc: 'New pod on another node.' },
  node: { schema: anyText, doc: 'Node with the majority.', default: '' },
  startedAt: { schema: time, doc: 'When the new pod was created.' },
});

const targetRegistration = object({
  target: { schema: anyText, doc: 'Name of the target.' },
  pod: { schema: anyText, doc: 'Pod that registers there; empty if there is none yet.', default: '' },
  registered: { schema: flag, doc: 'Whether the target sends its calls to the pod.', default: false },
  why: { schema: anyText, doc: 'Why the last REGISTER failed; empty if it did not.', default: '' },
});

const callMove = object({
  id: { schema: anyText, doc: 'Id in the request.' },
  to: { schema: anyText, doc: 'Pod that gets the calls, or media relay that gets their media.', default: '' },
  phase: {
    schema: choice('Moving', 'Paused', 'Finished', 'Cancelled', 'Rejected'),
    doc: 'Moving: calls are moving. Paused: no further calls move for now. Finished: all selected calls have moved, ended or failed. Cancelled: the request was removed. Rejected: see the reason.',
    default: 'Moving',
  },
  reason: { schema: anyText, doc: 'Why the request was rejected; empty if it was not.', default: '' },
  waiting: { schema: count, doc: 'Number of selected calls that have not moved yet.', default: 0 },
  moved: { schema: count, doc: 'Number of calls that have moved.', default: 0 },
  failed: { schema: count, doc: 'Number of calls that stay where they are.', default: 0 },
  failures: {
    schema: moveFailures,
    doc: 'The first 20 of them.',
    default: [],
  },
  processes: {
    schema: list(
      object({
        boot: { schema: anyText, doc: 'Identifies the process.' },
        moved: { schema: count, doc: 'Number of calls that it has moved.', default: 0 },
        failed: { schema: count, doc: 'Number of calls that it could not move.', default: 0 },
      }),
    ),
    doc: 'The counts of each process of a pod, including those that have exited.',
    default: [],
  },
  startedAt: { schema: time, doc: 'When the operator started the move. Later calls stay where they are.' },
  finishedAt: { schema: time, doc: 'When the move ended; absent until then.', optional: true },
});

const callsLost = object({
  total: { schema: count, doc: 'Number of calls in all losses.', default: 0 },
  last: { schema: count, doc: 'Number of calls in the last loss.', default: 0 },
  at: { schema: time, doc: 'When the operator learned of the last loss.', default: '' },
});

const failover = object({
  pod: { schema: anyText, doc: 'Pod that failed.' },
  at: { schema: time, doc: 'When its first shard was taken over.' },
  cause: { schema: cause, doc: 'PodDied or PodRestarted.', default: 'PodDied' },
  reason: { schema: anyText, doc: 'What the other pods and Kubernetes observed.', default: '' },
  moved: { schema: count, doc: 'Number of calls that other pods took over.', default: 0 },
  lost: { schema: count, doc: 'Number of calls that ended because of the failure.', default: 0 },
  epochs: {
    schema: record(epoch),
    doc: 'Per shard, the epoch up to which failovers are counted.',
    default: {},
  },
});

const rollout = object({
  oldPodSteps: {
    schema: count,
    doc: 'The fewest steps that were left so far for old pods. Each must be deleted, and end.',
    default: 0,
  },
  newPodSteps: {
    schema: count,
    doc: 'The fewest steps that were left so far for new pods. Each must become ready, and show no new problem.',
    default: 0,
  },
  progressedAt: {
    schema: time,
    doc: 'When one of these numbers last fell, or the spec changed; absent while the operator is paused.',
    optional: true,
  },
  knownProblems: {
    schema: list(anyText),
    doc: 'Kind and subject of each halting problem that the pods had before the rollout, or that you have accepted. These do not halt it.',
    default: [],
  },
  halted: {
    schema: flag,
    doc: 'Whether the new template has failed, so that missing pods are created from the last good spec.',
    optional: true,
  },
  lastGoodFields: {
    schema: anyText,
    doc: 'The fields in which the last good spec differs from `specInForce`, as JSON.',
    optional: true,
  },
});

/** The schema of `status` of a SipCluster. */
export const sipClusterStatusSchema = object({
  observedGeneration,
  phase: {
    schema: choice('Pending', 'Starting', 'Ready', 'Degraded', 'Moving', 'Failed', 'Deleting'),
    doc: 'Summary of the conditions. Pending, Starting: not ready yet. Ready: all pods accept calls and every shard has an owner. Moving: calls are moving between pods. Degraded: no longer ready; the condition Ready says why, and Available whether any pod is left. Failed: there was no valid spec yet; see the condition Accepted. Deleting: the cluster is being deleted.',
    default: 'Pending',
  },
  message: {
    schema: anyText,
    doc: 'What needs attention, or that all pods accept calls.',
    default: '',
  },
  version: {
    schema: anyText,
    doc: 'Version of Rehome that the pods run; several, separated by commas, during an upgrade.',
    optional: true,
  },
  replicas: { schema: count, doc: 'Number of existing pods.', default: 0 },
  selector: { schema: anyText, doc: 'Label selector of the pods, for the scale subresource.', default: '' },
  readyReplicas: { schema: count, doc: 'Number of pods that accept calls.', default: 0 },
  dialogs: {
    schema: count,
    doc: 'Number of dialogs (calls) in all pods. A shard without an owner keeps its last count.',
    default: 0,
  },
  shards: { schema: count, doc: 'Number of valid shards (DialogShards).', default: 0 },
  pods: {
    schema: list(clusterPod, { keys: ['name'] }),
    doc: 'The pods, each with its phase and the reason for it.',
    default: [],
  },
  nodes: {
    schema: rememberedNodeList,
    doc: 'The remembered nodes, to which pods return, the oldest first; absent unless a listener advertises an address of its node.',
    optional: true,
  },
  roster: {
    schema: roster,
    doc: 'The numbered list of voters, a quorum of which elects the owner of a shard. It is stored here before it is sent to the pods.',
    optional: true,
  },
  targetRegistrations: {
    schema: list(targetRegistration, { keys: ['target'] }),
    doc: 'The targets with `register`; absent if there are none.',
    optional: true,
  },
  appliedConfigMaps: {
    schema: record(anyText),
    doc: 'For each ConfigMap of a number table, its resourceVersion when the condition Applied was last True.',
    optional: true,
  },
  callMove: {
    schema: callMove,
    doc: 'The last move of calls to a pod or media relay that a user has requested (annotation sip.rehome.dev/move-calls).',
    optional: true,
  },
  callsEnded: {
    schema: callsLost,
    doc: 'Calls that a stopping pod has ended, because no other pod could take them; absent if there were none.',
    optional: true,
  },
  callsLost: {
    schema: callsLost,
    doc: 'Calls that were lost because no replica of them was left; absent if there were none.',
    optional: true,
  },
  problems: {
    schema: list(clusterProblemSchema),
    doc: 'What is wrong now, worst first; at most 20 entries, and absent if there are none.',
    optional: true,
  },
  lastFailover: {
    schema: failover,
    doc: 'The last time that pods took over the shards of a dead pod; absent if they never did.',
    optional: true,
  },
  lastRestart: {
    schema: object({
      at: { schema: time, doc: 'When the operator saw that all shards had owners again.', default: '' },
      restoredCalls: { schema: count, doc: 'Number of calls that were restored from disk.', default: 0 },
    }),
    doc: 'The last time that all pods restarted together; absent if they never did.',
    optional: true,
  },
  processes: {
    schema: record(anyText),
    doc: 'Identifies the process of each pod, by member id, when all shards last had owners. It reveals a restart of all pods.',
    optional: true,
  },
  relocation: {
    schema: relocation,
    doc: 'The last attempt to move a pod off a node with a majority of the voters. It is repeated after 10 minutes; absent while the pods are spread.',
    optional: true,
  },
  rollout: { schema: rollout, doc: 'The progress of the rollout; absent if there is none.', optional: true },
  sites: {
    schema: list(siteStatusSchema, { keys: ['name'] }),
    doc: 'All sites, as the pods of this one see them; absent without `spec.sites`.',
    optional: true,
  },
  // The name makes this the last field in `kubectl describe`, which sorts them. As JSON text, the spec takes a single
  // line there.
  specInForce: {
    schema: object({
      generation: { schema: count, doc: 'metadata.generation of this spec.', default: 0 },
      json: { schema: anyText, doc: 'The spec as it was written, as JSON.' },
    }),
    doc: 'The last valid spec, which the pods run on.',
    optional: true,
  },
  conditions: {
    schema: conditions,
    doc: 'Accepted, Ready, Protected, Quorum, Moving and others, each with its reason.',
    default: [],
  },
  countedAt,
});

/** `status` of a SipCluster. */
export type SipClusterStatus = ValueOf<typeof sipClusterStatusSchema>;
/** A target in the status of the cluster that registers there. */
export type TargetRegistration = ValueOf<typeof targetRegistration>;
/** A pod in the status of its cluster. */
export type ClusterPodStatus = ValueOf<typeof clusterPod>;
/** The numbered list of voters (protocol §7). */
export type RosterStatus = ValueOf<typeof roster>;
/** A requested move of calls to a pod, or of their media to a relay. */
export type CallMoveStatus = ValueOf<typeof callMove>;
/** A pod that is moved off a node with a majority of the voters. */
export type RelocationStatus = ValueOf<typeof relocation>;
/** Calls of a cluster of which no copy was left. */
export type CallsLostStatus = ValueOf<typeof callsLost>;
/** The takeover of all shards of a dead pod. */
export type FailoverStatus = ValueOf<typeof failover>;
/** The progress of a rollout. */
export type RolloutStatus = ValueOf<typeof rollout>;
/** A node whose address the peers know. */
export type RememberedNode = ValueOf<typeof rememberedNode>;
/** A voter in a roster. */
export type RosterMember = ValueOf<typeof rosterMember>;
