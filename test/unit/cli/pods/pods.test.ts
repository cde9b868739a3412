import { beforeEach, describe, expect, test } from '@jest/globals';
import { runCordon, runUncordon } from '../../../../src/cli/cordon/command.ts';
import { runMove } from '../../../../src/cli/moves/move.ts';
import { DIALOG_SHARDS, NODES, PODS, SIP_CLUSTERS } from '../../../../src/kube/kinds.ts';
import { TestCluster } from '../cluster.ts';

const OBJECTS = `
apiVersion: v1
kind: Pod
metadata: { name: edge-0, annotations: { why: because } }
spec: { containers: [{ name: proxy, image: x }] }
---
{ apiVersion: v1, kind: Pod, metadata: { name: edge-1 }, spec: { containers: [] } }
---
{ apiVersion: sip.rehome.dev/v1alpha1, kind: DialogShard, metadata: { name: edge-00 }, spec: { clusterRef: edge } }
`;
const NAMESPACE = 'default';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = new TestCluster();
  await cluster.apply(OBJECTS);
});

async function annotations(name: string): Promise<Record<string, string> | undefined> {
  return (await cluster.api.get(PODS, { namespace: NAMESPACE, name })).metadata.annotations;
}

describe('rehome cordon', () => {
  test('annotates pods with a reason, and "rehome uncordon" removes it', async () => {
    const argv = ['edge-0', 'pod/edge-1', '--reason', 'disk is odd'];
    const cordoned = await cluster.run('cordon', runCordon, argv);
    expect(cordoned).toEqual({ code: 0, stdout: 'pod/edge-0 cordoned\npod/edge-1 cordoned\n', stderr: '' });
    expect(await annotations('edge-0')).toEqual({ why: 'because', 'sip.rehome.dev/cordon': 'disk is odd' });
    expect(await annotations('edge-1')).toEqual({ 'sip.rehome.dev/cordon': 'disk is odd' });
    expect((await cluster.run('cordon', runCordon, ['edge-0'])).stdout).toBe('pod/edge-0 already cordoned\n');
    expect((await cluster.run('uncordon', runUncordon, ['edge-0'])).stdout).toBe('pod/edge-0 uncordoned\n');
    expect(await annotations('edge-0')).toEqual({ why: 'because' });
    const again = await cluster.run('uncordon', runUncordon, ['edge-0']);
    expect(again.stdout).toBe('pod/edge-0 already uncordoned\n');
  });

  test.each(['node-0', 'node/node-0', 'no/node-0'])(
    'cordons and uncordons the node in "%s"',
    async (words) => {
      const isCordoned = async (): Promise<unknown> =>
        (await cluster.api.get(NODES, { namespace: '', name: 'node-0' })).spec.unschedulable;
      const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'node-0' }, spec: {} } as const;
      await cluster.api.create(NODES, node);
      expect((await cluster.run('cordon', runCordon, words.split(' '))).stdout).toBe(
        'node/node-0 cordoned\n',
      );
      expect(await isCordoned()).toBe(true);
      await cluster.run('uncordon', runUncordon, words.split(' '));
      expect(await isCordoned()).toBe(false);
    },
  );

  test('annotates the SipCluster whose pods know a server, and refuses any other address', async () => {
    await cluster.apply(`
{ apiVersion: sip.rehome.dev/v1alpha1, kind: SipCluster, metadata: { name: edge }, spec: {} }
---
{ apiVersion: v1, kind: Pod, metadata: { name: edge-2, labels: { sip.rehome.dev/cluster: edge } }, spec: { containers: [] } }`);
    const patch = [{ op: 'add', path: '/status', value: { podIP: '10.0.0.2' } }] as const;
    await cluster.api.patch(PODS, { namespace: NAMESPACE, name: 'edge-2' }, patch, { subresource: 'status' });
    const targets = [{ names: ['10.0.0.21:5060', 'pbx.example:5060'] }, { names: ['[fd00::1]:5060'] }];
    cluster.pages.set(
      'edge-2:9090/debug/status',
      JSON.stringify({ cluster: 'edge', targets, mediaRelays: [{ address: '10.0.0.31:2223' }] }),
    );
    const cordoned = async (): Promise<string | undefined> => {
      const { metadata } = await cluster.api.get(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'edge' });
      return metadata.annotations?.['sip.rehome.dev/cordon-servers'];
    };
    await cluster.run('cordon', runCordon, ['PBX.example:5060', '[fd00:0::1]:5060;transport=tcp']);
    expect(await cordoned()).toBe('pbx.example:5060,[fd00::1]:5060');
    expect((await cluster.run('cordon', runCordon, ['10.0.0.21:5061'])).stderr).toContain('knows a server');
    expect((await cluster.run('cordon', runCordon, ['10.0.0.21:x'])).stderr).toContain('ADDRESS:PORT');
    await cluster.run('cordon', runCordon, ['10.0.0.31:2223']);
    expect(await cordoned()).toBe('pbx.example:5060,[fd00::1]:5060,10.0.0.31:2223');
    cluster.pages.clear();
    await cluster.run('uncordon', runUncordon, ['pbx.example:5060', '[fd00::1]:5060', '10.0.0.31:2223']);
    expect(await cordoned()).toBeUndefined();
  });

  test('fails for a name that is neither a pod nor a node', async () => {
    expect(await cluster.run('cordon', runCordon, ['edge-9'])).toEqual({
      code: 1,
      stdout: '',
      stderr: 'Error from server (NotFound): pods "edge-9" not found\n',
    });
  });
});

describe('rehome move', () => {
  test('asks the operator to move a shard', async () => {
    const ran = await cluster.run('move', runMove, ['edge-00', 'pod/edge-0']);
    expect(ran.stdout).toBe('dialogshard.sip.rehome.dev/edge-00 moves to pod/edge-0\n');
    const shard = await cluster.api.get(DIALOG_SHARDS, { namespace: NAMESPACE, name: 'edge-00' });
    expect(shard.metadata.annotations).toEqual({ 'sip.rehome.dev/move-to': 'edge-0' });
  });

  test('fails for a pod that does not exist', async () => {
    const ran = await cluster.run('move', runMove, ['edge-00', 'edge-9']);
    expect(ran).toMatchObject({ code: 1, stderr: 'Error from server (NotFound): pods "edge-9" not found\n' });
  });
});
