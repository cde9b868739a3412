import { defined } from '../../../src/common/defined.ts';
import type { AdvertisedStatus } from '../../../src/schema/resources/advertised-schema.ts';
import { memberId } from '../../../src/schema/base/member-id.ts';
import type {
  ControlReport,
  ControlState,
  CallMoveReport,
  TakeoverReport,
} from '../../../src/schema/reports/control.ts';
import type { PodProblem } from '../../../src/schema/reports/listed-problem.ts';
import type { KubeObject, ObjectMeta } from '../../../src/schema/resources/object-type.ts';
import type { ObservedNode, ObservedPod } from '../../../src/reconcile/views/observed.ts';
import type {
  MemberStatus,
  ShardStatus,
  TargetRegistrationStatus,
} from '../../../src/schema/reports/pod-report.ts';
import { UNDERSTOOD_FIELDS } from '../../../src/schema/reports/understanding.ts';
import type { Affinity } from './sim-scheduler.ts';

type State = Omit<ControlState, 'term' | 'revision'>;

/** The image of simulated pods of an earlier release, which lacks some fields. */
export const EARLIER_IMAGE = 'rehome:earlier';
const LATER_FIELD = /^(routes\[\]\.reject|routes.*=NOTIFY|capture|settings\.listeners\[\]\.sources)/;
const EARLIER_FIELDS = UNDERSTOOD_FIELDS.filter((name) => !LATER_FIELD.test(name));

/** A simulated pod. */
export interface SimPod {
  metadata: ObjectMeta & { uid: string };
  manifest: KubeObject;
  affinity: Affinity;
  /** Ports that it takes on its node. */
  hostPorts: string[];
  nodeSelector: Record<string, string>;
  unschedulable?: ObservedPod['unschedulable'];
  scheduledAtMs?: number;
  node: string;
  ip: string;
  /** Set once its process has restarted. */
  boot?: string;
  /** Ticks until the process has joined the mesh. */
  startsIn: number;
  ready: boolean;
  readySinceMs: number;
  /** Fault: the pod never becomes ready. */
  sick: boolean;
  /** What a sick pod reports. */
  sickness?: string;
  readiness?: ControlReport['status']['readiness'];
  /** Fault: the node is cut off; this is the last report of the pod. Its process and kubelet do nothing. */
  cutOff?: ControlReport;
  /** Fault: the pod does not start, for this reason. With `failed`, its kubelet rejects it. */
  broken?: { trouble: string; failed: boolean };
  /** It runs `EARLIER_IMAGE`. */
  isOfEarlierRelease?: boolean;
  state: State | undefined;
  sentState: string;
  /** The assigned addresses in use. */
  addresses?: State['addresses'];
  rosterNumber: number;
  /** The pod has just adopted a roster, and has not renewed its leases under it. */
  isLeaseless?: boolean;
  granted: Record<string, number>;
  takeovers: TakeoverReport[];
  problems: PodProblem[];
  /** Why it refuses all handovers. */
  brake?: Pick<ControlReport['refusedHandOvers'][number], 'brakeState' | 'why'>;
  scarceTargets?: () => { target: string; missedBy: string[] }[];
  missingMounts?: string[];
  targetRegistrations?: TargetRegistrationStatus[];
  unavailableMediaRelays?: string[];
  /** Progress of a requested move of media; nothing is left to do by default. */
  callMove?: Partial<CallMoveReport>;
  /** Ticks until a deleted pod is gone. */
  goneIn: number;
}

/** The actual state of a shard. */
export interface SimShard {
  owner: string;
  epoch: number;
  standbys: string[];
  inSync: string[];
  dialogs: number;
}

/** A healthy node in a separate zone. */
export function newNode(name: string): ObservedNode {
  return {
    metadata: { name, labels: { 'topology.kubernetes.io/zone': `zone-${name}` } },
    unschedulable: false,
    taints: [],
    ready: true,
  };
}

/** The internal address of a node, from the number in its name. */
export function addressOfNode(name: string): string {
  return `10.1.0.${name.replaceAll(/\D/g, '') || 1}`;
}

/** Whether the pod runs and is not being deleted. */
export function isStaying(pod: SimPod | undefined): boolean {
  return pod !== undefined && pod.metadata.deletionTimestamp === undefined;
}

/** Member id of the pod. */
export function memberOf({ metadata }: SimPod): string {
  return memberId(metadata.name, metadata.uid);
}

/** The report of the pod. */
export function reportOf(
  pod: SimPod,
  shards: ReadonlyMap<string, SimShard>,
  pods: readonly SimPod[],
): ControlReport {
  const { targetRegistrations, unavailableMediaRelays } = pod;
  const member = memberOf(pod);
  const reason = pod.ready ? '' : (pod.sickness ?? 'not yet');
  const own = [...shards].filter(([, shard]) => shard.owner === member);
  return {
    version: '1',
    term: pod.state === undefined ? 0 : 1,
    revision: pod.state === undefined ? 0 : 1,
    understands: pod.isOfEarlierRelease === true ? EARLIER_FIELDS : UNDERSTOOD_FIELDS,
    voterId: `voter-${member}`,
    status: {
      pod: member,
      cluster: 'edge',
      role: 'proxy',
      boot: pod.boot ?? `boot-${member}`,
      ready: pod.ready,
      reason,
      unsettledReason: reason,
      readiness: pod.ready ? 'Ready' : (pod.readiness ?? 'Unready'),
      advertised: advertisedBy(pod),
      problems: pod.problems.filter((each) => !isNote(each)),
      notes: pod.problems.filter(isNote),
      draining: false,
      members: pods.filter(({ ip }) => ip !== '').map(memberStatus),
      roster: { number: pod.rosterNumber, majority: 1, conflict: false },
      shards: [...shards].map(([shard, state]) => shardStatus(shard, state, pod)),
      dialogs: { early: 0, confirmed: 0 },
      legs: { home: 0, away: 0 },
      transactions: 0,
      timers: 0,
      heldMessages: 0,
      ...defined({ scarceTargets: pod.scarceTargets?.(), targetRegistrations, unavailableMediaRelays }),
    },
    granted: pod.granted,
    dialogs: Object.fromEntries(own.map(([shard, { dialogs }]) => [shard, dialogs])),
    ringing: 0,
    relaying: 0,
    takeovers: pod.takeovers,
    refusedHandOvers: refusalsOf(pod),
    missingMounts: pod.missingMounts,
    ...(pod.state?.callMove && { callMove: callMoveReport(pod, pod.state.callMove) }),
  };
}

function advertisedBy({ addresses = {} }: SimPod): AdvertisedStatus[] {
  return Object.entries(addresses).map(([listener, at]) => ({ listener, ...at, transports: ['UDP'] }));
}

function callMoveReport({ callMove }: SimPod, { id }: { id: string }): CallMoveReport {
  return { id, waiting: 0, moved: 0, failed: 0, failures: [], ...callMove };
}

function memberStatus(pod: SimPod): MemberStatus {
  const alive = pod.cutOff === undefined && pod.startsIn <= 0;
  return { pod: memberOf(pod), role: 'proxy', alive, linked: alive, voter: true };
}

function shardStatus(shard: string, { owner, epoch, standbys, inSync }: SimShard, pod: SimPod): ShardStatus {
  const member = memberOf(pod);
  const isOwner = owner === member;
  return {
    shard,
    owner,
    epoch,
    copies: 0,
    role: isOwner ? 'owner' : standbys.includes(member) ? 'standby' : 'none',
    acting: isOwner && pod.isLeaseless !== true,
    inSync: isOwner || inSync.includes(member),
    standbys: isOwner ? standbys : [],
    standbysInSync: isOwner ? inSync : [],
  };
}

function refusalsOf({ brake, state }: SimPod): ControlReport['refusedHandOvers'] {
  return brake === undefined ? [] : (state?.handOver ?? []).map(({ shard, to }) => ({ shard, to, ...brake }));
}

function isNote({ severity }): boolean {
  return severity === 'note';
}
