import { beforeEach, describe, expect, test } from '@jest/globals';
import type { DialogShard } from '../../../../../src/schema/resources/dialog-shard.ts';
import { DIALOG_SHARDS, SIP_CLUSTERS } from '../../../../../src/kube/kinds.ts';
import { CUSTOM_RESOURCES } from '../../../../../workbench/kubernetes/machine/custom-resources.ts';
import { MemoryKubernetes } from '../../../../../workbench/kubernetes/api/memory-api.ts';
import { cluster, EDGE } from '../../../kube/samples.ts';

const REF = { namespace: 'default', name: 'gold' };

let api: MemoryKubernetes;

beforeEach(async () => {
  let uids = 0;
  api = new MemoryKubernetes({ nowMs: () => 0, newUid: () => String(++uids), ...CUSTOM_RESOURCES });
  const shard: DialogShard = {
    apiVersion: 'sip.rehome.dev/v1alpha1',
    kind: 'DialogShard',
    metadata: { ...REF },
    spec: { clusterRef: 'edge', group: 'gold' },
  };
  await api.create(DIALOG_SHARDS, shard);
});

async function write(path: string, value: unknown): Promise<unknown> {
  return api.patch(DIALOG_SHARDS, REF, [{ op: 'add', path, value }]);
}

describe('the local API server', () => {
  test('refuses to change the cluster of a DialogShard', async () => {
    await expect(write('/spec/clusterRef', 'core')).rejects.toMatchObject({
      reason: 'Invalid',
      message: expect.stringContaining('spec.clusterRef') as unknown,
    });
    expect((await api.get(DIALOG_SHARDS, REF)).spec).toMatchObject({ clusterRef: 'edge' });
  });

  test('accepts other changes of a DialogShard within its schema', async () => {
    await write('/spec/preferredPods', ['edge-1']);
    await expect(write('/spec/group', 7)).rejects.toThrow(
      'spec.group: Invalid value: 7: must be of type string',
    );
    await write('/spec/group', 'silver');
  });
});

describe('the local API server, for a SipCluster,', () => {
  test('applies the defaults of its schema and refuses what violates it', async () => {
    const spec = { listeners: [{ name: 'public' }], routes: [], targets: [] };
    const made = await api.create(SIP_CLUSTERS, { ...cluster(), spec });
    expect(made.spec).toMatchObject({ replicas: 3, listeners: [{ name: 'public', port: 5060 }] });
    const patch = [{ op: 'replace', path: '/spec/replicas', value: 99 }] as const;
    await expect(api.patch(SIP_CLUSTERS, EDGE, patch)).rejects.toMatchObject({
      reason: 'Invalid',
      message: expect.stringContaining('spec.replicas: Invalid value: 99: must be at most 50') as unknown,
    });
  });
});
