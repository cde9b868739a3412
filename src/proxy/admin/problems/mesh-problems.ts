import type { MemberReport, MeshReport, ShardReport } from '../../../mesh/protocol/index.ts';
import { podNameOf } from '../../../schema/base/member-id.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Absences } from './absences.ts';
import type { Finding } from './problem-list.ts';
import { CHANGE_ROSTER } from './setting-problems.ts';

type Settings = Pick<ProxyConfig, 'managed' | 'replication' | 'roster'>;
type KnownAbsences = Pick<Absences, 'callsTakenFrom' | 'hasLeft' | 'isPlanned'>;

const BEING_REPLACED = {
  isNote: true,
  afterMs: 0,
  advice: { action: 'Nothing, if it is back within three minutes.' },
} as const;

const RESET_ROSTER = {
  advice: {
    action:
      'Restore the missing pods, or the network to them (TCP and UDP). If they are off for good, give the SipCluster the annotation sip.rehome.dev/new-roster.',
  },
} as const;

/** What keeps the cluster from surviving a failure, as this pod sees it. */
export function meshProblems(
  report: MeshReport,
  config: Settings,
  absences: KnownAbsences,
  withOtherKey: readonly string[] = [],
): Finding[] {
  const early = config.managed ? undefined : earlyPodProblem(report);
  if (early) return [...keyProblems(report.pod, withOtherKey), early];
  const members = report.members.filter(({ pod }) => !withOtherKey.includes(pod));
  const down = report.members.filter(({ alive }) => !alive);
  const isPlanned =
    report.majorityAlive && down.length > 0 && down.every((member) => absences.isPlanned(member));
  return [
    ...keyProblems(report.pod, withOtherKey),
    ...rosterProblems(report, config),
    ...majorityProblems(report, config, isPlanned),
    ...members
      .filter(({ alive }) => !alive)
      .map((member) => downProblem(member, absences, report.majorityAlive)),
    ...voteProblems({ ...report, members }, config),
    ...streamProblems(report),
    ...shardProblems(report, config, isPlanned),
  ];
}

/**
 * The problem of a new pod whose roster is not in force yet, so that it has no vote. Its other mesh problems are left
 * to the other pods, which judge the roster that they still use.
 */
function earlyPodProblem({ members, pod, roster, voter }: MeshReport): Finding | undefined {
  const living = members.filter(({ alive }) => alive);
  const isBehind = (member: MemberReport): boolean => member.roster > 0 && member.roster < roster.number;
  if (voter || living.length === 0 || !living.every(isBehind)) return undefined;
  const subject = podNameOf(pod);
  return {
    kind: 'NoVote',
    subject,
    what: `${subject} has no vote yet, because the other pods do not use roster ${roster.number}`,
    advice: { action: CHANGE_ROSTER },
  };
}

function keyProblems(self: string, peers: readonly string[]): Finding[] {
  return peers.map((pod) => {
    const subject = pairOf(self, pod);
    const what = `the mesh handshake between ${subject} fails, because one of them has a wrong key`;
    return { kind: 'MeshKeyWrong', subject, what };
  });
}

/** Names two pods in sorted order. Both ends then name their path alike, and the status of the cluster lists it once. */
function pairOf(one: string, other: string): string {
  return [one, other].map(podNameOf).sort().join(' and ');
}

function rosterProblems({ members, pod: self, roster }: MeshReport, config: Settings): Finding[] {
  const number = String(roster.number);
  if (roster.conflict)
    return [{ kind: 'RosterDiffers', what: `another pod has other members in roster ${number}` }];
  // A pod ignores the members of its config if their number has been used, for example by "rehome admit".
  const known = new Set([self, ...members.map(({ pod }) => pod)]);
  const isIgnored =
    !config.managed &&
    config.roster.number === roster.number &&
    config.roster.members.some(({ pod }) => !known.has(pod));
  return isIgnored
    ? [{ kind: 'RosterDiffers', what: `the config has other members than roster ${number}` }]
    : [];
}

function majorityProblems(
  { lists, majorityAlive, members, roster, voter }: MeshReport,
  { managed }: Settings,
  isPlanned: boolean,
): Finding[] {
  const voting = members.filter((member) => member.alive && member.voter).length + Number(voter);
  const counted = `${voting} of ${roster.members} pods can vote, and ${roster.majority} are needed`;
  if (roster.members === 0) return [];
  if (!majorityAlive)
    return [
      { kind: 'NoMajority', what: `there is no quorum: ${counted}`, ...(managed && !lists && RESET_ROSTER) },
    ];
  // Whoever runs a single pod has chosen to do without failover.
  if (voting > roster.majority || roster.members === 1) return [];
  const which = voting < roster.members && !isPlanned ? 'a second failure' : 'the failure of a running pod';
  return [{ kind: 'NoFailover', what: `${which} would stop the cluster`, ...(isPlanned && BEING_REPLACED) }];
}

function downProblem(member: MemberReport, absences: KnownAbsences, hasQuorum: boolean): Finding {
  const subject = podNameOf(member.pod);
  if (hasQuorum && absences.isPlanned(member)) {
    const state = absences.hasLeft(member.pod) ? 'has stopped as planned' : 'has not been heard from yet';
    return { kind: 'MemberDown', subject, what: `${subject} ${state}`, ...BEING_REPLACED };
  }
  const counts = Object.entries(absences.callsTakenFrom(member.pod)).filter(([, calls]) => calls);
  return { kind: 'MemberDown', subject, what: `${subject} is down`, ...Object.fromEntries(counts) };
}

/**
 * The pods that run without a vote. Proxies under an operator are left out, since it gives them their votes back by
 * itself.
 */
function voteProblems(report: MeshReport, { managed }: Settings): Finding[] {
  const self = { pod: report.pod, alive: true, voter: report.voter, role: 'proxy' };
  const mayLackVote = (role: string): boolean => (report.lists ? role === 'witness' : !managed);
  return [self, ...report.members].flatMap(({ alive, pod, role, voter }): Finding[] => {
    const subject = podNameOf(pod);
    if (!alive || voter || !report.majorityAlive || !mayLackVote(role)) return [];
    return [
      { kind: 'NoVote', subject, what: `${subject} runs, but has no vote in roster ${report.roster.number}` },
    ];
  });
}

function streamProblems({ members, pod: self }: MeshReport): Finding[] {
  return members
    .filter(({ stuck }) => stuck)
    .map(({ pod }) => {
      const subject = pairOf(self, pod);
      const what = `the TCP connection between ${subject} carries no data, although UDP probes arrive`;
      return { kind: 'MeshStuck', subject, what };
    });
}

function shardProblems(
  { majorityAlive, members, roster, settled, shards, wantsRemoteCopies }: MeshReport,
  config: Settings,
  isPlanned: boolean,
): Finding[] {
  const owned = shards.filter(({ role }) => role === 'owner');
  const isLastProxy = !members.some(({ alive, role }) => alive && role === 'proxy');
  const wantsCopies =
    config.replication.factor !== 0 && roster.members > 1 && members.some(({ role }) => role === 'proxy');
  // A pod that hears no majority cannot tell whether the other pods are dead.
  const isOutOfService = ({ isSuccessorDue, owner, phase }: ShardReport): boolean =>
    phase === 'isolated' || (majorityAlive ? isSuccessorDue : settled && owner === undefined);
  const of = (kind: Finding['kind'], what: string, found: readonly ShardReport[]): Finding[] =>
    found.length === 0 ? [] : [{ kind, what: `${what}: ${found.map(({ shard }) => shard).join(', ')}` }];
  return [
    ...of('ShardsOutOfService', 'shards that no pod acts for', shards.filter(isOutOfService)),
    ...of(
      'NoCopy',
      'shards without a complete replica',
      owned.filter(({ standbysInSync }) => wantsCopies && standbysInSync.length === 0),
    ).map((finding) => ({ ...finding, ...(isPlanned && isLastProxy && BEING_REPLACED) })),
    ...of(
      'NoRemoteCopy',
      'shards without a replica in another site',
      owned.filter(({ remoteCopiesInSync }) => wantsRemoteCopies && remoteCopiesInSync === 0),
    ),
  ];
}
