import { describe, expect, test } from '@jest/globals';
import type { DialogShard } from '../../src/schema/resources/dialog-shard.ts';
import { TALK_ENDS } from '../../workbench/phones/talk.ts';
import { pause, until } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { CALLS, openScene } from './fleet-scene.ts';

const TIMEOUT_MS = 240_000;
const TALK_MS = 5000;
const CRD = 'crd/sipclusters.sip.rehome.dev';

describe('no call is lost when', () => {
  const scene = openScene('  deletionWait: 3s');

  /** A shard of a pod, by its position. */
  async function aShard(place: 0 | -1): Promise<DialogShard> {
    const shard = (await scene.fleet.shardsOf((await scene.anyPod()).metadata.name)).at(place);
    if (shard === undefined) throw new Error('the pod has no shard');
    return shard;
  }

  async function shardNow(name: string): Promise<DialogShard | undefined> {
    return (await scene.fleet.look()).shards.find(({ metadata }) => metadata.name === name);
  }

  function patchStatus(name: string, status: object): Promise<string> {
    const patch = JSON.stringify({ status });
    return scene.fleet.kubectl(
      'patch',
      'dialogshard',
      name,
      '--subresource=status',
      '--type=merge',
      '-p',
      patch,
    );
  }

  nightlyTest(
    'the operator is killed during a move, which the next one finishes',
    async () => {
      const pod = await scene.anyPod();
      const { name } = pod.metadata;
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await scene.fleet.kubectl('annotate', 'pod', name, 'sip.rehome.dev/cordon=a test');
        await scene.fleet.replaceOperator();
        await scene.fleet.untilAway(scene.calls, [pod]);
        await scene.fleet.kubectl('annotate', 'pod', name, 'sip.rehome.dev/cordon-');
        await scene.fleet.settled(3);
      });
      expect(faults).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'someone changes the owner and the epoch in the status of a DialogShard, which is then corrected',
    async () => {
      const { metadata, status } = await aShard(0);
      const others = (await scene.fleet.pods()).filter((pod) => pod.metadata.name !== status?.owner);
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await patchStatus(metadata.name, { owner: others[0]?.metadata.name });
        const isRight = async (): Promise<boolean> =>
          (await shardNow(metadata.name))?.status?.owner === status?.owner;
        await until(isRight, TIMEOUT_MS, 'the owner to be put right');
        await patchStatus(metadata.name, { epoch: (status?.epoch ?? 0) + 5, owner: 'edge-9' });
        await until(
          async () => (await shardNow(metadata.name))?.status?.owner !== 'edge-9',
          TIMEOUT_MS,
          'no edge-9',
        );
        await scene.fleet.settled(3);
        await pause(TALK_MS);
      });
      expect(faults).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'a DialogShard is deleted, which is then created again with the same or a higher epoch',
    async () => {
      // Not the shard whose epoch was raised by hand.
      const { metadata, status } = await aShard(-1);
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await scene.fleet.kubectl('delete', 'dialogshard', metadata.name);
        const isAgain = async (): Promise<boolean> => {
          const again = await shardNow(metadata.name);
          return (
            again !== undefined && again.metadata.uid !== metadata.uid && again.status?.phase === 'Active'
          );
        };
        await until(isAgain, TIMEOUT_MS, 'the shard to be there again');
        await scene.fleet.settled(3);
      });
      expect(faults).toEqual([]);
      expect((await shardNow(metadata.name))?.status?.epoch).toBeGreaterThanOrEqual(status?.epoch ?? 0);
    },
    TIMEOUT_MS,
  );

  nightlyTest(
    'the definition of SipCluster is changed and restored',
    async () => {
      const before = await scene.fleet.kubectl('get', CRD, '-o', 'json');
      const definition = JSON.parse(before) as {
        metadata: { resourceVersion?: string };
        spec: { versions: { schema: { openAPIV3Schema: { properties: { spec: Described } } } }[] };
      };
      const { spec } = definition.spec.versions[0]?.schema.openAPIV3Schema.properties ?? {};
      if (spec === undefined) throw new Error('the definition has no spec');
      spec.properties['next'] = { type: 'string' };
      delete spec.description;
      const old = JSON.parse(before) as typeof definition;
      delete old.metadata.resourceVersion;
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await scene.fleet.kubectlWith(JSON.stringify(definition), 'replace', '-f', '-');
        await scene.fleet.kubectl('scale', 'sipcluster/edge', '--replicas=4');
        await scene.fleet.settled(4);
        const unknown = '{"spec":{"next":"a"}}';
        await scene.fleet.kubectl('patch', 'sipcluster/edge', '--type=merge', '-p', unknown);
        await scene.fleet.kubectlWith(JSON.stringify(old), 'replace', '-f', '-');
        await scene.fleet.kubectl('scale', 'sipcluster/edge', '--replicas=3');
        await scene.fleet.settled(3);
      });
      expect(faults).toEqual([]);
      expect(scene.fleet.at(scene.calls, await scene.fleet.pods())).toHaveLength(CALLS);
    },
    TIMEOUT_MS,
  );

  test(
    'the SipCluster is deleted, until deletionWait is over and both sides get a BYE',
    async () => {
      await scene.fleet.kubectl('delete', 'sipcluster', 'edge', '--wait=false');
      const up = (): string[] =>
        scene.calls.flatMap((call) =>
          TALK_ENDS.filter((end) => call[end].state !== 'ended').map((end) => call[end].name),
        );
      await until(() => up().length === 0, TIMEOUT_MS, 'all calls to be ended').catch(() => undefined);
      expect(up()).toEqual([]);
      const left = async (): Promise<number> => {
        const { pods, shards } = await scene.fleet.look();
        return pods.length + shards.length;
      };
      await until(async () => (await left()) === 0, TIMEOUT_MS, 'everything to go');
    },
    TIMEOUT_MS,
  );
});

interface Described {
  description?: string;
  properties: Record<string, unknown>;
}
