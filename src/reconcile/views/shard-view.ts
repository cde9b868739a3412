import { groupBy } from '../../common/group-by.ts';
import { memoised } from '../../common/memoised.ts';
import type { ControlReport, TakeoverReport } from '../../schema/reports/control.ts';
import type { DialogShardSpec } from '../../schema/resources/dialog-shard.ts';
import type { MemberStatus, ShardStatus } from '../../schema/reports/pod-report.ts';
import type { ObservedShard } from './observed.ts';
import { compareText } from '../../common/order.ts';
import type { PodView } from './pod-view.ts';
import { knownMembers } from '../sites/site-reports.ts';

/** A shard, combined with the reports of the pods. */
export interface ShardView {
  name: string;
  group: string;
  resource: ObservedShard;
  spec: DialogShardSpec;
  /** Member id of the newest known owner, and its epoch; empty if there is none. */
  ownerMember: string;
  epoch: number;
  /** The owner, if it is a living pod. */
  owner: PodView | undefined;
  /** Set if the owner is a pod of another site. The pods bring the shard back; the operator leaves it alone. */
  remote: { site: string; isHeard: boolean } | undefined;
  /** What the owner reports about the shard; undefined while it does not answer. */
  ownerReport: ShardStatus | undefined;
  /** The member ids of the standbys. */
  standbys: string[];
  standbysInSync: string[];
  /** The number of standbys in sync that are in the site of the owner. */
  localCopies: number;
  dialogs: number;
  /** The takeover in the current epoch, if the owner has reported it. */
  takeover: TakeoverReport | undefined;
  /** The takeover with which the owner got the shard. Later takeovers may only have renewed its claim. */
  arrival: TakeoverReport | undefined;
}

/**
 * Indexes the shards and takeovers of a report by shard name, since each shard is looked up in the reports of all pods.
 */
const byShard = memoised(({ status, takeovers }: ControlReport) => ({
  statuses: groupBy(status.shards, ({ shard }) => shard),
  takeovers: groupBy(takeovers, ({ shard }) => shard),
}));

/** All valid shards, sorted by name. */
export function viewShards(
  shards: readonly ObservedShard[],
  pods: readonly PodView[],
  site?: string,
): ShardView[] {
  const living = pods.filter((pod) => !pod.dead);
  const members = site === undefined ? [] : [...knownMembers(living)];
  const foreign = new Map(members.filter(([, member]) => (member.site ?? site) !== site));
  return shards
    .flatMap((shard) => (shard.spec === undefined ? [] : [viewShard(shard, shard.spec, living, foreign)]))
    .sort((left, right) => compareText(left.name, right.name));
}

function viewShard(
  resource: ObservedShard,
  spec: DialogShardSpec,
  living: readonly PodView[],
  foreign: ReadonlyMap<string, MemberStatus>,
): ShardView {
  const { name } = resource.metadata;
  const newest = newestOwnership(name, living);
  const owner = living.find((pod) => pod.member === newest.owner);
  const reported = owner === undefined ? undefined : reportOf(owner, name);
  const ownerReport = reported?.role === 'owner' && reported.epoch === newest.epoch ? reported : undefined;
  const takeover = living
    .flatMap((pod) => takeoversOf(pod, name))
    .find((each) => each.epoch === newest.epoch);
  const remote = remoteAt(foreign.get(newest.owner));
  const { standbys = [], standbysInSync = [] } = ownerReport ?? {};
  return {
    name,
    group: spec.group,
    resource,
    spec,
    ownerMember: newest.owner,
    epoch: newest.epoch,
    owner,
    remote,
    ownerReport: owner?.reachable === true ? ownerReport : undefined,
    standbys: [...standbys],
    standbysInSync: [...standbysInSync],
    localCopies: standbysInSync.filter((member) => !foreign.has(member)).length,
    dialogs: remote === undefined ? dialogsOf(owner, name, takeover) : copiesOf(name, living),
    takeover,
    arrival: arrivalOf(owner, takeover),
  };
}

/** Whether the owner of a shard is a pod of another site that is heard. */
export function isServedRemotely({ remote }: ShardView): boolean {
  return remote?.isHeard === true;
}

function remoteAt(owner: MemberStatus | undefined): ShardView['remote'] {
  return owner && { site: owner.site ?? '', isHeard: owner.alive };
}

/**
 * The number of dialogs of a shard whose owner is in another site, counted from the replicas in this site. The owner
 * reports only to its own operator.
 */
function copiesOf(shard: string, living: readonly PodView[]): number {
  return Math.max(0, ...living.map((pod) => reportOf(pod, shard)?.copies ?? 0));
}

/**
 * The owner and epoch of a shard, from the report with the highest epoch. Within an epoch, the owner's own report wins.
 */
function newestOwnership(shard: string, living: readonly PodView[]): { owner: string; epoch: number } {
  const words = living.flatMap((pod) => {
    const word = reportOf(pod, shard);
    return word === undefined || word.owner === '' || !(word.epoch > 0)
      ? []
      : [{ owner: word.owner, epoch: word.epoch, isOwn: word.owner === pod.member }];
  });
  words.sort((left, right) => right.epoch - left.epoch || Number(right.isOwn) - Number(left.isOwn));
  return words[0] ?? { owner: '', epoch: 0 };
}

function reportOf(pod: PodView, shard: string): ShardStatus | undefined {
  return pod.report && byShard(pod.report).statuses.get(shard)?.[0];
}

function takeoversOf(pod: PodView, shard: string): readonly TakeoverReport[] {
  return (pod.report && byShard(pod.report).takeovers.get(shard)) ?? [];
}

/**
 * The takeover that brought the shard to its owner. If `takeover` only renewed the claim, it is the latest one that did
 * not.
 */
function arrivalOf(
  owner: PodView | undefined,
  takeover: TakeoverReport | undefined,
): TakeoverReport | undefined {
  if (owner === undefined || takeover?.claim !== 'renew') return takeover;
  return takeoversOf(owner, takeover.shard)
    .filter(({ claim }) => claim !== 'renew')
    .sort((left, right) => right.epoch - left.epoch)[0];
}

/** The number of dialogs in a shard. Until a new owner has counted them, the number from its takeover is used. */
function dialogsOf(owner: PodView | undefined, shard: string, takeover: TakeoverReport | undefined): number {
  const count = owner?.report?.dialogs[shard] ?? takeover?.dialogs;
  return count !== undefined && count >= 0 ? count : 0;
}
