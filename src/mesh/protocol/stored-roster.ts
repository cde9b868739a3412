import { resetsOf } from '../../common/epoch.ts';
import { hashText } from './digest.ts';
import type { RosterFrame, ShardEpoch } from './message.ts';
import type { Member, RosterConfig } from './options.ts';
import type { StoredRoster } from './voter-file.ts';

/** The lost members that are remembered, latest first. */
export const MAX_LOST = 16;

/** Hash over number, names and roles. Addresses do not matter, since they can change under the same number. */
export function digestOf({ number, members }: { number: number; members: readonly Member[] }): number {
  return hashText([String(number), ...members.map(({ pod, role }) => `${pod} ${role}`).sort()].join('\n'));
}

/** The stored form of the next roster. Voter ids have to be bound again; the former ones are remembered. */
export function successor(former: StoredRoster, next: RosterConfig | RosterFrame): StoredRoster {
  const ids = new Map(former.members.map((member) => [member.pod, member.voterId || member.formerId]));
  const members = next.members.map(({ pod, role, mesh }) => ({
    pod,
    role,
    mesh: mesh ?? '',
    voterId: '',
    replaced: false,
    formerId: ids.get(pod) ?? '',
  }));
  // A config file may lack the resets of its predecessor.
  const resets = Math.max(next.resets ?? 0, former.resets);
  const leftOut = resets > former.resets ? former.members.filter(({ role }) => role === 'proxy') : [];
  const lost = [...leftOut.map(({ pod, mesh }) => ({ pod, mesh })), ...former.lost]
    .filter(({ pod }) => !members.some((member) => member.pod === pod))
    .slice(0, MAX_LOST);
  return { number: next.number, resets, members, lost };
}

/** The floor of a roster. Epochs from after later resets were raised by hand, and would block all claims. */
export function floorOf(roster: RosterConfig | RosterFrame): [string, number][] {
  const { resets = 0 } = roster;
  const floor = 'kind' in roster ? epochs(roster.floor) : [...(roster.floor ?? [])];
  return floor.filter(([, epoch]) => resetsOf(epoch) <= resets);
}

/** The epochs of a frame as pairs of shard and epoch. */
export function epochs(list: readonly ShardEpoch[]): [string, number][] {
  return list.map(({ shard, epoch }) => [shard, epoch]);
}
