import type { DialogShard, ShardVote } from '../../schema/resources/dialog-shard.ts';
import { plausibleEpoch } from '../../schema/base/epoch.ts';
import { isPlainObject, jsonIn } from '../../common/plain-object.ts';
import type { VoterState } from '../../mesh/protocol/index.ts';
import { decodeVoterFile, encodeVoterFile } from '../../mesh/protocol/index.ts';
import type { ConfigMap } from '../../kube/objects.ts';

/**
 * If a DialogShard with a vote was deleted, the floor of its shard is raised this far above all known epochs (protocol
 * §7).
 */
const LOST_VOTE_MARGIN = 1000;

const VOTER_KEY = 'voter';
const SHARDS_KEY = 'shards';

/** The part of the voter file that is not stored in DialogShards. */
export interface VoteRecord {
  /** The voter file without votes. */
  voter: VoterState;
  /** Per shard, the uid of the DialogShard with its vote. */
  shards: Record<string, string>;
}

/** Name of the ConfigMap with the VoteRecord of a cluster. */
export function voteRecordName(cluster: string): string {
  return `${cluster}-operator-vote`;
}

/** Reads a ConfigMap; undefined if it is malformed. */
export function readVoteRecord({ data = {} }: ConfigMap): VoteRecord | undefined {
  const voter = decodeVoterFile(Buffer.from(data[VOTER_KEY] ?? '', 'base64'));
  const shards = jsonIn(data[SHARDS_KEY] ?? '');
  return voter && isPlainObject(shards) ? { voter, shards: shards as VoteRecord['shards'] } : undefined;
}

export function writeVoteRecord({ voter, shards }: VoteRecord): Record<string, string> {
  const bytes = encodeVoterFile({ ...voter, grants: [] });
  return { [VOTER_KEY]: Buffer.from(bytes).toString('base64'), [SHARDS_KEY]: JSON.stringify(shards) };
}

/**
 * Adapts the record to the existing DialogShards. If a DialogShard was deleted and created again, its vote is lost, so the floor of the shard
 * is raised above all known epochs.
 */
export function repairRecord(
  { voter, shards }: VoteRecord,
  present: readonly DialogShard[],
  known: Readonly<Record<string, number>>,
): VoteRecord {
  const floor = new Map(voter.floor.map(({ shard, epoch }) => [shard, epoch]));
  const uids = { ...shards };
  for (const { metadata, status } of present) {
    const { name, uid = '' } = metadata;
    const former = shards[name];
    uids[name] = uid;
    if (former === undefined || former === uid) continue;
    const highest = Math.max(floor.get(name) ?? 0, known[name] ?? 0);
    floor.set(name, Math.max(highest, plausibleEpoch(status?.epoch ?? 0, highest)) + LOST_VOTE_MARGIN);
  }
  return { voter: { ...voter, floor: [...floor].map(([shard, epoch]) => ({ shard, epoch })) }, shards: uids };
}

/** Adds the votes in the DialogShards to the voter file. */
export function withGrants(voter: VoterState, votes: ReadonlyMap<string, ShardVote>): VoterState {
  return { ...voter, grants: [...votes].map(([shard, vote]) => ({ shard, ...vote })) };
}

export function sameVote(left: ShardVote | undefined, right: ShardVote | undefined): boolean {
  return left?.epoch === right?.epoch && left?.pod === right?.pod && left?.boot === right?.boot;
}
