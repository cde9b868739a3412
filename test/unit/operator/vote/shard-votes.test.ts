import { beforeEach, describe, expect, test } from '@jest/globals';
import { MAX_EPOCH } from '../../../../src/common/epoch.ts';
import type { SipCluster } from '../../../../src/schema/resources/sip-cluster.ts';
import { decodeVoterFile, encodeVoterFile, type VoterState } from '../../../../src/mesh/protocol/index.ts';
import { KubeError, type JsonPatchOperation, type KubeApi } from '../../../../src/kube/api.ts';
import { CONFIG_MAPS, DIALOG_SHARDS, SIP_CLUSTERS } from '../../../../src/kube/kinds.ts';
import type { MemoryKubernetes } from '../../../../workbench/kubernetes/api/memory-api.ts';
import { ShardVotes, VoteConflict } from '../../../../src/operator/vote/shard-votes.ts';
import { dialogShard, NAMESPACE, newKubernetes, sipCluster } from '../memory.ts';

let api: MemoryKubernetes;
let cluster: SipCluster;

beforeEach(async () => {
  api = newKubernetes();
  cluster = await api.create(SIP_CLUSTERS, sipCluster('edge'));
  for (const shard of ['edge-0', 'edge-1']) await api.create(DIALOG_SHARDS, dialogShard('edge', shard));
});

function votes(options: { api?: KubeApi; mayVote?: () => boolean; known?: Record<string, number> } = {}): {
  store: ShardVotes;
  conflicts: VoteConflict[];
} {
  const conflicts: VoteConflict[] = [];
  const store = new ShardVotes({
    api: options.api ?? api,
    namespace: NAMESPACE,
    cluster: cluster.metadata,
    mayVote: options.mayVote ?? ((): boolean => true),
    knownEpochs: () => options.known ?? {},
    onConflict: (conflict) => conflicts.push(conflict),
  });
  return { store, conflicts };
}

const grant = (shard: string, epoch: number, pod = 'edge-0.aaaa'): VoterState['grants'][number] => ({
  shard,
  epoch,
  pod,
  boot: 'b1',
});

function state(grants: VoterState['grants']): VoterState {
  return {
    voterId: 'v1',
    roster: { number: 3, resets: 0, members: [], lost: [] },
    grants,
    floor: [{ shard: 'edge-1', epoch: 7 }],
  };
}

const memory = (bytes: Uint8Array | undefined): VoterState | undefined => bytes && decodeVoterFile(bytes);

const voteOf = async (shard: string): Promise<unknown> =>
  (await api.get(DIALOG_SHARDS, { namespace: NAMESPACE, name: shard })).status?.vote;

describe('the stored votes of the operator', () => {
  test('are empty at first', async () => {
    expect(await votes().store.read()).toBeUndefined();
  });

  test('are in the DialogShards, where the next operator reads them', async () => {
    const { store } = votes();
    await store.read();
    await store.write(encodeVoterFile(state([grant('edge-0', 2), grant('edge-1', 9)])));
    expect(await voteOf('edge-0')).toEqual({ epoch: 2, pod: 'edge-0.aaaa', boot: 'b1' });
    const next = memory(await votes().store.read());
    expect(next).toEqual(state([grant('edge-0', 2), grant('edge-1', 9)]));
  });

  test('do not change other fields of the status', async () => {
    const ref = { namespace: NAMESPACE, name: 'edge-0' };
    const status = { phase: 'Active', epoch: 4 };
    await api.patch(DIALOG_SHARDS, ref, [{ op: 'add', path: '/status', value: status }], {
      subresource: 'status',
    });
    const { store } = votes();
    await store.read();
    await store.write(encodeVoterFile(state([grant('edge-0', 5)])));
    const stored = await api.get(DIALOG_SHARDS, ref);
    expect(stored.status).toEqual({ ...status, vote: { epoch: 5, pod: 'edge-0.aaaa', boot: 'b1' } });
  });

  test('cannot be written by an operator if another one has written in the meantime', async () => {
    const old = votes();
    await old.store.read();
    await old.store.write(encodeVoterFile(state([grant('edge-0', 2)])));
    const young = votes();
    await young.store.read();
    await young.store.write(encodeVoterFile(state([grant('edge-0', 3, 'edge-1.bbbb')])));
    await expect(old.store.write(encodeVoterFile(state([grant('edge-0', 3)])))).rejects.toBeInstanceOf(
      VoteConflict,
    );
    expect(old.conflicts).toHaveLength(1);
    expect(await voteOf('edge-0')).toMatchObject({ pod: 'edge-1.bbbb' });
    // From now on its knowledge of the votes is outdated.
    await expect(old.store.write(encodeVoterFile(state([grant('edge-0', 9)])))).rejects.toBeInstanceOf(
      VoteConflict,
    );
  });

  test('never decrease', async () => {
    const { store } = votes();
    await store.read();
    await store.write(encodeVoterFile(state([grant('edge-0', 5)])));
    await expect(store.write(encodeVoterFile(state([grant('edge-0', 4)])))).rejects.toBeInstanceOf(
      VoteConflict,
    );
    expect(await voteOf('edge-0')).toMatchObject({ epoch: 5 });
  });

  test('cannot be written by an operator that has lost its leadership', async () => {
    let leads = true;
    const { store } = votes({ mayVote: () => leads });
    await store.read();
    leads = false;
    await expect(store.write(encodeVoterFile(state([grant('edge-0', 5)])))).rejects.toThrow(
      'is not the leader',
    );
    expect(await voteOf('edge-0')).toBeUndefined();
  });

  test('are not confirmed if the leadership is lost during the write', async () => {
    let asked = 0;
    const { store } = votes({ mayVote: () => ++asked < 2 });
    await store.read();
    await expect(store.write(encodeVoterFile(state([grant('edge-0', 5)])))).rejects.toThrow(
      'is not the leader',
    );
  });

  test('are written even if a response is lost', async () => {
    let lost = 0;
    const losing = new Proxy(api, {
      get: (target, name): unknown => {
        if (name !== 'patch')
          return Reflect.get(target, name) instanceof Function
            ? (Reflect.get(target, name) as () => void).bind(target)
            : undefined;
        return async (...args: Parameters<KubeApi['patch']>) => {
          const answer = await target.patch(...args);
          if (++lost <= 1) throw new KubeError(0, 'Unreachable', 'the connection broke');
          return answer;
        };
      },
    });
    const { store, conflicts } = votes({ api: losing });
    await store.read();
    const bytes = encodeVoterFile(state([grant('edge-0', 5)]));
    await expect(store.write(bytes)).rejects.toThrow('broke');
    await store.write(bytes);
    expect(await voteOf('edge-0')).toMatchObject({ epoch: 5 });
    expect(conflicts).toEqual([]);
  });

  test('start far above all known epochs when a DialogShard was created again', async () => {
    const first = votes();
    await first.store.read();
    await first.store.write(encodeVoterFile(state([grant('edge-0', 5), grant('edge-1', 8)])));
    await api.delete(DIALOG_SHARDS, { namespace: NAMESPACE, name: 'edge-0' });
    await api.create(DIALOG_SHARDS, dialogShard('edge', 'edge-0'));
    const next = memory(await votes({ known: { 'edge-0': 6 } }).store.read());
    expect(next?.grants.map(({ shard }) => shard)).toEqual(['edge-1']);
    expect(next?.floor).toContainEqual({ shard: 'edge-0', epoch: 1006 });
    // The floor stays, whatever becomes known later.
    expect(memory(await votes().store.read())?.floor).toContainEqual({ shard: 'edge-0', epoch: 1006 });
  });

  test('leave room for later epochs even if someone set the epoch of such a DialogShard to the maximum', async () => {
    const first = votes();
    await first.store.read();
    await first.store.write(encodeVoterFile(state([grant('edge-0', 5)])));
    const ref = { namespace: NAMESPACE, name: 'edge-0' };
    await api.delete(DIALOG_SHARDS, ref);
    await api.create(DIALOG_SHARDS, dialogShard('edge', 'edge-0'));
    const raised: JsonPatchOperation = { op: 'add', path: '/status', value: { epoch: MAX_EPOCH } };
    await api.patch(DIALOG_SHARDS, ref, [raised], { subresource: 'status' });
    const next = memory(await votes({ known: { 'edge-0': 6 } }).store.read());
    const floor = next?.floor.find(({ shard }) => shard === 'edge-0')?.epoch;
    expect(floor).toBeGreaterThan(1000);
    expect(floor).toBeLessThan(20_000);
  });

  test('are not written into a DialogShard that was created again in the meantime', async () => {
    const { store, conflicts } = votes();
    await store.read();
    await api.delete(DIALOG_SHARDS, { namespace: NAMESPACE, name: 'edge-0' });
    await api.create(DIALOG_SHARDS, dialogShard('edge', 'edge-0'));
    await expect(store.write(encodeVoterFile(state([grant('edge-0', 5)])))).rejects.toBeInstanceOf(
      VoteConflict,
    );
    expect(conflicts).toHaveLength(1);
  });

  test('belong to a new voter if the ConfigMap is missing or malformed', async () => {
    const first = votes();
    await first.store.read();
    await first.store.write(encodeVoterFile(state([grant('edge-0', 5)])));
    const ref = { namespace: NAMESPACE, name: 'edge-operator-vote' };
    await api.patch(CONFIG_MAPS, ref, [
      { op: 'replace', path: '/data', value: { voter: 'x', shards: '{}' } },
    ]);
    const damaged = votes();
    expect(await damaged.store.read()).toBeUndefined();
    expect(damaged.store.found).toEqual({ 'edge-0': 5, 'edge-1': 0 });
    await damaged.store.write(encodeVoterFile({ ...state([grant('edge-0', 6)]), voterId: 'v2' }));
    expect(memory(await votes().store.read())?.voterId).toBe('v2');
    await api.delete(CONFIG_MAPS, ref);
    expect(await votes().store.read()).toBeUndefined();
  });
});
