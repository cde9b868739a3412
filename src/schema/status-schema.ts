import { MAX_EPOCH, MAX_RESETS } from '../common/epoch.ts';
import { MOVE_CAUSES, type MoveCause } from './reasons.ts';
import { Invalid, list, object, record, value } from './schema.ts';
import type { Schema, ValueOf } from './schema.ts';
import { anyText, choice, flag } from './schema-value.ts';

// What the operator writes and reads back. Anyone may have edited it, so it is sanitised before use. Defaults replace malformed
// values; a required field that is malformed invalidates its whole object.

/** Not negative. Other types of numbers occur only where someone edited the status. */
export const count: Schema<number> = value({ type: 'integer', format: 'int64', minimum: 0 }, (given) =>
  typeof given === 'number' && Number.isFinite(given) && given >= 0
    ? given
    : new Invalid('CONFIG_VALUE', 'must be a number, 0 or higher'),
);

/** An epoch, or the number of a roster. */
export const epoch: Schema<number> = value(
  { type: 'integer', format: 'int64', minimum: 0, maximum: MAX_EPOCH },
  (given) =>
    typeof given === 'number' && given >= 0 && given <= MAX_EPOCH
      ? given
      : new Invalid('CONFIG_VALUE', `must be a number from 0 to ${MAX_EPOCH}`),
);

/** Each reset of a roster has epochs of its own. */
const resets: Schema<number> = value(
  { type: 'integer', format: 'int64', minimum: 0, maximum: MAX_RESETS },
  (given) =>
    typeof given === 'number' && given >= 0 && given <= MAX_RESETS
      ? given
      : new Invalid('CONFIG_VALUE', `must be a number from 0 to ${MAX_RESETS}`),
);

/** RFC 3339. */
const time: Schema<string> = { ...anyText, json: { type: 'string', format: 'date-time' } };

/** The definitions have no list of causes, so that a newer operator can write one that they do not know. */
const cause: Schema<MoveCause> = value({ type: 'string' }, (given) => {
  if (typeof given !== 'string') return new Invalid('CONFIG_TYPE', 'must be a string');
  return given in MOVE_CAUSES ? (given as MoveCause) : 'Unknown';
});

const conditions = list(
  object({
    type: { schema: anyText, doc: 'Type of the condition, such as Ready.' },
    status: { schema: choice('True', 'False', 'Unknown'), doc: 'Whether the condition holds.' },
    reason: { schema: anyText, doc: 'Reason in one word.' },
    message: { schema: anyText, doc: 'Human-readable details.' },
    observedGeneration: {
      schema: count,
      doc: 'metadata.generation of the spec that the condition refers to.',
      default: 0,
    },
    lastTransitionTime: { schema: time, doc: 'When the status of the condition last changed.' },
  }),
  { keys: ['type'] },
);

const observedGeneration = {
  schema: count,
  doc: 'metadata.generation of the spec that this status refers to.',
  default: 0,
} as const;

const countedAt = {
  schema: time,
  doc: 'When the dialogs were counted. A change of the counts alone is written at most once in ten seconds.',
  optional: true,
} as const;

const clusterPod = object({
  name: { schema: anyText, doc: 'Name of the pod.' },
  uid: { schema: anyText, doc: 'Uid of the pod.', default: '' },
  node: { schema: anyText, doc: 'Node that the pod runs on.', default: '' },
  address: { schema: anyText, doc: 'IP address of the pod.', default: '' },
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
  outdated: {
    schema: flag,
    doc: 'Whether the pod was created from an older template.',
    optional: true,
  },
  dialogs: { schema: count, doc: 'Number of dialogs (calls) in the shards that the pod owns.', default: 0 },
  shards: { schema: count, doc: 'Number of shards (DialogShards) that the pod owns.', default: 0 },
});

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
    schema: resets,
    doc: 'How often the roster was reset because a majority was lost for good (annotation sip.rehome.dev/new-roster).',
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
    doc: 'When a majority of the members was known to have adopted the roster.',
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
    schema: list(
      object({
        callId: { schema: anyText, doc: 'Call-ID of the caller.' },
        reason: { schema: anyText, doc: 'Why the call stays.', default: '' },
      }),
    ),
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

/** The schema of `status` of a SipCluster. */
export const sipClusterStatusSchema = object({
  observedGeneration,
  phase: {
    schema: choice('Pending', 'Starting', 'Ready', 'Degraded', 'Moving', 'Failed', 'Deleting'),
    doc: 'Summary of the conditions. Pending, Starting: not ready yet. Ready: all pods accept calls and every shard has an owner. Moving: calls are moving between pods. Degraded: no longer ready; see the condition Ready. Failed: there was no valid spec yet; see the condition Accepted. Deleting: the cluster is being deleted.',
    default: 'Pending',
  },
  message: {
    schema: anyText,
    doc: 'What needs attention, or that all pods accept calls.',
    default: '',
  },
  replicas: { schema: count, doc: 'Number of existing pods.', default: 0 },
  selector: { schema: anyText, doc: 'Label selector of the pods, for the scale subresource.', default: '' },
  readyReplicas: { schema: count, doc: 'Number of pods that accept calls.', default: 0 },
  dialogs: { schema: count, doc: 'Number of dialogs (calls) in all pods.', default: 0 },
  shards: { schema: count, doc: 'Number of valid shards (DialogShards).', default: 0 },
  pods: {
    schema: list(clusterPod, { keys: ['name'] }),
    doc: 'The pods, each with its phase and the reason for it.',
    default: [],
  },
  roster: {
    schema: roster,
    doc: 'The numbered list of voters, a majority of which elects the owner of a shard. It is stored here before it is sent to the pods.',
    optional: true,
  },
  targetRegistrations: {
    schema: list(targetRegistration, { keys: ['target'] }),
    doc: 'The targets with `register`; absent if there are none.',
    optional: true,
  },
  callMove: {
    schema: callMove,
    doc: 'The last move of calls to a pod or media relay that a user has requested (annotation sip.rehome.dev/move-calls).',
    optional: true,
  },
  relocation: {
    schema: relocation,
    doc: 'The last attempt to move a pod off a node with a majority of the voters. It is repeated after 10 minutes; absent while the pods are spread.',
    optional: true,
  },
  // The last field in `kubectl describe`, which sorts them, and a single line.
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

const lastMove = object({
  cause: { schema: cause, doc: 'Cause in one word, such as PodDied.', default: 'Unknown' },
  from: { schema: anyText, doc: 'Former owner (pod); empty if there was none.', default: '' },
  to: { schema: anyText, doc: 'New owner (pod).', default: '' },
  epoch: { schema: epoch, doc: 'Epoch of the new owner.', default: 0 },
  reason: { schema: anyText, doc: 'What the new owner or the operator observed.', default: '' },
  dialogs: { schema: count, doc: 'Number of dialogs (calls) that moved with the shard.', default: 0 },
  rehomed: {
    schema: count,
    doc: 'Number of calls whose endpoints both send to the new owner.',
    default: 0,
  },
  failed: { schema: count, doc: 'Number of calls that ended because of the move.', default: 0 },
  kept: {
    schema: count,
    doc: 'Number of calls with an endpoint that still sends to the old address. The pod tries again.',
    default: 0,
  },
  startedAt: { schema: time, doc: 'When the new owner took over.', default: '' },
  durationMs: {
    schema: count,
    doc: 'Milliseconds until every endpoint had answered; absent until then.',
    optional: true,
  },
});

const pendingMove = object({
  cause: { schema: cause, doc: 'Cause in one word, such as NodeCordoned.', default: 'Unknown' },
  from: { schema: anyText, doc: 'Current owner (pod).', default: '' },
  to: { schema: anyText, doc: 'Next owner (pod).', default: '' },
  reason: { schema: anyText, doc: 'What the operator observed.', default: '' },
  refused: { schema: anyText, doc: 'Why the move cannot start yet.', optional: true },
  requestedAt: { schema: time, doc: 'When the operator requested the move.', default: '' },
});

const vote = object({
  epoch: { schema: epoch, doc: 'Highest epoch that the operator voted for.', default: 0 },
  pod: { schema: anyText, doc: 'Member id of the candidate that got the vote.', default: '' },
  boot: {
    schema: anyText,
    doc: 'Identifies the process of the candidate. After a restart it is a different candidate.',
    default: '',
  },
});

/** The schema of `status` of a DialogShard. */
export const dialogShardStatusSchema = object({
  observedGeneration,
  phase: {
    schema: choice('Pending', 'Active', 'Moving', 'Unowned', 'Isolated'),
    doc: 'Pending: it never had an owner, or is invalid. Active: it has a working owner. Moving: it or its calls are moving to another pod. Unowned: its owner is dead and has no successor yet. Isolated: its owner cannot reach a majority of the voters and only relays.',
    default: 'Pending',
  },
  owner: { schema: anyText, doc: 'Pod that owns the shard; empty if there is none.', default: '' },
  ownerUid: { schema: anyText, doc: 'Uid of that pod.', default: '' },
  epoch: {
    schema: epoch,
    doc: 'Number of the current ownership period. Each new owner has a higher epoch.',
    default: 0,
  },
  standbys: {
    schema: list(anyText),
    doc: 'Pods with a copy of the calls, in the order in which they would take over.',
    default: [],
  },
  standbysInSync: {
    schema: list(anyText),
    doc: 'Standbys whose copy is complete.',
    default: [],
  },
  dialogs: { schema: count, doc: 'Number of dialogs (calls) in the shard.', default: 0 },
  lastMove: { schema: lastMove, doc: 'The last change of owner, planned or not.', optional: true },
  pendingMove: {
    schema: pendingMove,
    doc: 'The requested move that has not taken place yet; absent if there is none.',
    optional: true,
  },
  vote: {
    schema: vote,
    doc: 'The vote of the operator, which is the third voter in clusters of two pods.',
    optional: true,
  },
  conditions: {
    schema: conditions,
    doc: 'Owned and Protected, each with its reason.',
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
/** A voter in a roster. */
export type RosterMember = ValueOf<typeof rosterMember>;
/** `status` of a DialogShard. */
export type DialogShardStatus = ValueOf<typeof dialogShardStatusSchema>;
/** A change of owner, planned or not. */
export type MoveRecord = ValueOf<typeof lastMove>;
/** A requested move that has not taken place yet. */
export type PendingMove = ValueOf<typeof pendingMove>;
/** The vote of the operator for one shard. */
export type ShardVote = ValueOf<typeof vote>;
/** A condition in the shape of metav1.Condition. */
export type Condition = SipClusterStatus['conditions'][number];
