import { unchanged } from '../../kube/patches.ts';
import type { DialogShard, ShardVote } from '../../schema/resources/dialog-shard.ts';
import type { ObjectMeta } from '../../schema/resources/object-type.ts';
import { isPlainObject } from '../../common/plain-object.ts';
import { decodeVoterFile, encodeVoterFile, type VoterState } from '../../mesh/protocol/index.ts';
import { failedWith, ignoring, type JsonPatchOperation, type KubeApi } from '../../kube/api.ts';
import { CONFIG_MAPS, DIALOG_SHARDS } from '../../kube/kinds.ts';
import type { ConfigMap } from '../../kube/objects.ts';
import type { VoterStore } from '../../mesh/node/voter-store.ts';
import { canonicalText } from '../../reconcile/digest.ts';
import { ownedMetadata } from '../../reconcile/owner.ts';
import {
  repairRecord,
  readVoteRecord,
  sameVote,
  voteRecordName,
  withGrants,
  writeVoteRecord,
  type VoteRecord,
} from './vote-objects.ts';

/** The stored votes differ from those that this process knows. It must read them again before the next vote. */
export class VoteConflict extends Error {
  constructor(what: string) {
    super(`votes were changed by another operator: ${what}`);
    this.name = 'VoteConflict';
  }
}

/** What `ShardVotes` needs to store the votes of one cluster. */
export interface ShardVotesParts {
  readonly api: KubeApi;
  readonly namespace: string;
  /** Metadata of the SipCluster. */
  readonly cluster: ObjectMeta;
  /** Whether this operator is certainly the leader. */
  readonly mayVote: () => boolean;
  /** Highest epochs that pods and roster report. */
  readonly knownEpochs: () => Readonly<Record<string, number>>;
  /** Called at the first conflict. All later writes are rejected. */
  readonly onConflict: (conflict: VoteConflict) => void;
}

/** Maximum number of attempts if others write the same object. */
const ATTEMPTS = 5;

/** The vote in a DialogShard. */
interface StoredVote {
  name: string;
  uid: string;
  vote: ShardVote | undefined;
}

/**
 * Stores the operator's votes (protocol §7): the vote for each shard in `status.vote` of its DialogShard, and the rest of the voter file in a
 * ConfigMap. Each is written by compare-and-swap before the vote is sent.
 */
export class ShardVotes implements VoterStore {
  readonly #parts: ShardVotesParts;
  readonly #stored = new Map<string, StoredVote>();
  /** The current data of the ConfigMap as JSON, and the shards in it. */
  #record: { text: string; shards: Record<string, string> } | undefined;
  /** Malformed data of the ConfigMap, which a new voter replaces. */
  #damaged = '';
  #conflict: VoteConflict | undefined;

  constructor(parts: ShardVotesParts) {
    this.#parts = parts;
  }

  /** Epochs of all stored votes. */
  get found(): Record<string, number> {
    return Object.fromEntries([...this.#stored].map(([shard, { vote }]) => [shard, vote?.epoch ?? 0]));
  }

  /**
   * Assembles the voter file from the stored objects. Undefined if the ConfigMap is missing or malformed: the operator
   * is then a new voter.
   */
  async read(): Promise<Uint8Array | undefined> {
    const shards = await this.#readShards();
    const stored = await this.#readConfigMap();
    const record = stored && readVoteRecord(stored);
    if (stored === undefined) return undefined;
    const text = canonicalText(stored.data ?? {});
    if (record === undefined) {
      this.#damaged = text;
      return undefined;
    }
    const repaired = repairRecord(record, shards, this.#parts.knownEpochs());
    this.#record = { text, shards: repaired.shards };
    await this.#writeRecord(repaired);
    return encodeVoterFile(withGrants(repaired.voter, this.#votes()));
  }

  async write(bytes: Uint8Array): Promise<void> {
    const voter = decodeVoterFile(bytes);
    if (voter === undefined) throw new RangeError('the voter file is malformed');
    if (this.#conflict !== undefined) throw this.#conflict;
    try {
      await this.#writeAll(voter);
    } catch (error) {
      if (error instanceof VoteConflict) this.#fail(error);
      throw error;
    }
  }

  async #writeAll(voter: VoterState): Promise<void> {
    this.#mustLead();
    await this.#writeRecord({ voter, shards: this.#uids() });
    await Promise.all(voter.grants.map(({ shard, ...vote }) => this.#writeVote(shard, vote)));
    this.#mustLead();
  }

  #mustLead(): void {
    if (!this.#parts.mayVote()) throw new Error('this operator is not the leader');
  }

  async #readShards(): Promise<DialogShard[]> {
    const { api, namespace, cluster } = this.#parts;
    const { items } = await api.list(DIALOG_SHARDS, { namespace });
    const own = items.filter(({ spec }) => isPlainObject(spec) && spec['clusterRef'] === cluster.name);
    this.#stored.clear();
    for (const shard of own) this.#stored.set(shard.metadata.name, storedVote(shard));
    return own;
  }

  async #readConfigMap(): Promise<ConfigMap | undefined> {
    const { api, namespace, cluster } = this.#parts;
    return api
      .get(CONFIG_MAPS, { namespace, name: voteRecordName(cluster.name) })
      .catch(ignoring('NotFound'));
  }

  async #writeRecord(record: VoteRecord): Promise<void> {
    const text = textOf(record);
    if (text === this.#record?.text) return;
    await this.#retry(() => this.#swapRecord(record, text));
    this.#record = { text, shards: record.shards };
  }

  async #swapRecord(record: VoteRecord, text: string): Promise<void> {
    const { api, namespace, cluster } = this.#parts;
    const name = voteRecordName(cluster.name);
    const data = writeVoteRecord(record);
    const stored = await this.#readConfigMap();
    if (stored === undefined) {
      if (this.#record !== undefined) throw new VoteConflict(`ConfigMap ${name} was deleted`);
      const metadata = ownedMetadata(cluster, name);
      await api.create(CONFIG_MAPS, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data });
      return;
    }
    const known = canonicalText(stored.data ?? {});
    if (known === text) return;
    if (known !== this.#record?.text && this.#damaged !== known) throw new VoteConflict(`ConfigMap ${name}`);
    await api.patch(CONFIG_MAPS, { namespace, name }, [
      unchanged(stored),
      { op: 'add', path: '/data', value: data },
    ]);
  }

  /**
   * Stores the vote for a shard. Throws VoteConflict if the shard has no DialogShard, since a vote that cannot be
   * stored must not be sent.
   */
  async #writeVote(shard: string, vote: ShardVote): Promise<void> {
    const place = this.#stored.get(shard);
    if (place === undefined) throw new VoteConflict(`shard ${shard} has no known DialogShard`);
    if (sameVote(place.vote, vote)) return;
    if (vote.epoch <= (place.vote?.epoch ?? 0)) throw new VoteConflict(`shard ${shard} has a higher vote`);
    await this.#retry(() => this.#swapVote(place, vote));
    place.vote = vote;
  }

  /** Compare-and-swap of a vote: it succeeds only if the DialogShard has the known uid and the known vote. */
  async #swapVote(place: StoredVote, vote: ShardVote): Promise<void> {
    const { api, namespace } = this.#parts;
    const ref = { namespace, name: place.name };
    const stored = await api.get(DIALOG_SHARDS, ref);
    if (stored.metadata.uid !== place.uid)
      throw new VoteConflict(`DialogShard ${place.name} was created again`);
    // The response to an earlier attempt may have been lost.
    if (sameVote(stored.status?.vote, vote)) return;
    if (!sameVote(stored.status?.vote, place.vote)) throw new VoteConflict(`DialogShard ${place.name}`);
    const change: JsonPatchOperation =
      stored.status === undefined
        ? { op: 'add', path: '/status', value: { vote } }
        : { op: 'add', path: '/status/vote', value: vote };
    await api.patch(DIALOG_SHARDS, ref, [unchanged(stored), change], { subresource: 'status' });
  }

  /** Repeats a write that collided with the write of another field. */
  async #retry(act: () => Promise<void>): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        await act();
        return;
      } catch (error) {
        if (failedWith(error, 'NotFound')) throw new VoteConflict('an object was deleted');
        if (!failedWith(error, 'Conflict', 'Invalid', 'AlreadyExists') || attempt === ATTEMPTS) throw error;
      }
    }
  }

  #votes(): Map<string, ShardVote> {
    const votes = [...this.#stored].flatMap(([shard, { vote }]) => (vote ? [[shard, vote] as const] : []));
    return new Map(votes);
  }

  #uids(): Record<string, string> {
    const present = [...this.#stored].map(([shard, { uid }]) => [shard, uid] as const);
    return { ...this.#record?.shards, ...Object.fromEntries(present) };
  }

  #fail(conflict: VoteConflict): void {
    this.#conflict = conflict;
    this.#parts.onConflict(conflict);
  }
}

function storedVote({ metadata, status }: DialogShard): StoredVote {
  return { name: metadata.name, uid: metadata.uid ?? '', vote: status?.vote };
}

function textOf(record: VoteRecord): string {
  return canonicalText(writeVoteRecord(record));
}
