import type {
  MemberStatus,
  PodStatus,
  ShardStatus,
  SiteDrainStatus,
} from '../../schema/reports/pod-report.ts';
import { newestShards } from './newest-shards.ts';

/** A site as the pods that were asked see it. */
export interface SiteSummary {
  readonly name: string;
  /**
   * `no answer`: none of its members was asked or is heard. `cut off`: those that were asked hear no majority, but a pod elsewhere does.
   * `no majority`: no pod that was asked hears one.
   */
  readonly state: 'up' | 'no answer' | 'cut off' | 'no majority' | 'draining' | 'drained';
  /** Its proxies and its voters, each as "1 of 2"; '' if it has none. */
  readonly pods: string;
  readonly voters: string;
  /** How many shards the site's pods own, and where the site's own shards are if they have left. */
  readonly shards: string;
  /** How many of the shards that its pods own have a copy in sync in another site; '' if they own none. */
  readonly remoteCopies: string;
  /** Further facts: the progress of a drain, partitions, a lost vote, and faults of the site's list. */
  readonly notes: readonly string[];
  readonly isWell: boolean;
}

type Member = Pick<MemberStatus, 'alive' | 'pod' | 'role' | 'site' | 'voter'>;

/** The sites of one cluster's pods, in the order of their names; none if it has no sites. */
export function siteSummaries(pods: readonly PodStatus[]): SiteSummary[] {
  if (pods.every(({ site }) => site === undefined)) return [];
  const members = membersOf(pods);
  const shards = newestShards(pods);
  const siteOfOwner = ({ owner }: ShardStatus): string => members.get(owner)?.site ?? '';
  const names = new Set([...members.values()].flatMap(({ site }) => site ?? []));
  return [...names].sort().map((name) => {
    const own = [...members.values()].filter(({ site }) => site === name);
    const asked = pods.filter(({ site }) => site === name);
    const owned = shards.filter((shard) => siteOfOwner(shard) === name);
    const away = shards.filter((shard) => shard.home === name && siteOfOwner(shard) !== name);
    const drain = asked.find(({ siteDrain }) => siteDrain)?.siteDrain;
    const state = stateOf(own, asked, drain, pods.some(hearsMajority));
    const problems = [...cutNotes(asked, members), ...voteNotes(pods, name), ...listProblems(pods, name)];
    const hasCopies = owned.every(({ remoteCopiesInSync }) => remoteCopiesInSync !== 0);
    return {
      name,
      state,
      pods: aliveText(own.filter(({ role }) => role === 'proxy')),
      voters: aliveText(own.filter(({ role, voter }) => voter || role === 'witness')),
      shards: [String(owned.length), ...awayTexts(away.map(siteOfOwner))].join(', '),
      remoteCopies: copiesText(owned),
      notes: [...(drain ? drainNotes(drain) : []), ...problems],
      isWell: state === 'up' && hasCopies && problems.length === 0 && own.every(({ alive }) => alive),
    };
  });
}

/** All members that any pod knows. A member is alive if it has answered, or any pod hears it. */
function membersOf(pods: readonly PodStatus[]): Map<string, Member> {
  const members = new Map<string, Member>();
  for (const member of pods.flatMap((pod) => [selfOf(pod), ...pod.members])) {
    const known = members.get(member.pod);
    members.set(member.pod, {
      ...member,
      alive: member.alive || known?.alive === true,
      voter: member.voter || known?.voter === true,
    });
  }
  return members;
}

/** A pod that has answered, as a member. Under operators only witnesses vote; in static mode all members do. */
function selfOf({ lists, pod, role, site }: PodStatus): Member {
  return { pod, role, ...(site !== undefined && { site }), alive: true, voter: lists === undefined };
}

function stateOf(
  members: readonly Member[],
  asked: readonly PodStatus[],
  drain: SiteDrainStatus | undefined,
  hasMajority: boolean,
): SiteSummary['state'] {
  if (!members.some(({ alive }) => alive)) return 'no answer';
  if (asked.length > 0 && !asked.some(hearsMajority)) return hasMajority ? 'cut off' : 'no majority';
  if (drain === undefined || drain.to === '') return 'up';
  return drain.shards === 0 && drain.calls === 0 ? 'drained' : 'draining';
}

function hearsMajority(pod: PodStatus): boolean {
  const voters = [selfOf(pod), ...pod.members].filter(({ role, voter }) => voter || role === 'witness');
  return voters.filter(({ alive }) => alive).length >= pod.roster.majority;
}

/** Names the living sites of which these pods hear no member. */
function cutNotes(asked: readonly PodStatus[], members: ReadonlyMap<string, Member>): string[] {
  const livingSites = (all: readonly Member[]): Set<string> =>
    new Set(all.flatMap(({ alive, site }) => (alive && site !== undefined ? [site] : [])));
  if (asked.length === 0) return [];
  const heard = livingSites(asked.flatMap((pod) => [selfOf(pod), ...pod.members]));
  const unheard = [...livingSites([...members.values()])].filter((site) => !heard.has(site));
  return unheard.length === 0 ? [] : [`does not hear ${unheard.sort().join(', ')}`];
}

/** A note for each witness of a site that runs without a vote. That happens if it has lost its voter file. */
function voteNotes(pods: readonly PodStatus[], name: string): string[] {
  const heard = pods
    .flatMap(({ members }) => members)
    .filter(({ alive, role, site }) => alive && role === 'witness' && site === name);
  return [...new Set(heard.map(({ pod }) => pod))]
    .filter((pod) => !heard.some((each) => each.pod === pod && each.voter))
    .map((pod) => `${pod} has no vote; if it has lost its data, raise the number of the roster`);
}

function aliveText(members: readonly Member[]): string {
  return members.length === 0 ? '' : `${members.filter(({ alive }) => alive).length} of ${members.length}`;
}

/** Says where the shards are that have left their home. `sites` has the owner's site for each of them. */
function awayTexts(sites: readonly string[]): string[] {
  return [...new Set(sites)].sort().map((site) => {
    const count = sites.filter((each) => each === site).length;
    return site === '' ? `${count} without an owner` : `${count} of its own in ${site}`;
  });
}

/** How many of these shards have a remote copy in sync. That is unknown for shards whose owner was not asked. */
function copiesText(shards: readonly ShardStatus[]): string {
  if (shards.length === 0) return '';
  const known = shards.flatMap(({ remoteCopiesInSync }) => remoteCopiesInSync ?? []);
  if (known.length === 0) return 'not asked';
  const unknown = shards.length - known.length;
  const inSync = `${known.filter((copies) => copies > 0).length} of ${known.length}`;
  return unknown === 0 ? inSync : `${inSync}, ${unknown} not asked`;
}

function drainNotes({ calls, callsThroughPods, problem, to }: SiteDrainStatus): string[] {
  const notes = problem === undefined ? [] : [problem];
  if (to === '') return notes;
  const left = `calls that still need this site: ${calls}, of which ${callsThroughPods} need its pods`;
  return [`drains to ${to}; ${calls === 0 ? 'no call needs this site' : left}`, ...notes];
}

function listProblems(pods: readonly PodStatus[], name: string): string[] {
  const problems = pods.flatMap(({ lists }) => lists?.problems ?? []).filter(({ site }) => site === name);
  return [...new Set(problems.map(({ why }) => why))];
}
