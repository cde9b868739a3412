import { describe, expect, test } from '@jest/globals';
import type { Pod } from '../../src/kube/objects.ts';
import { pause, until } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { CALLS, openScene } from './fleet-scene.ts';

const TIMEOUT_MS = 240_000;
const TALK_MS = 1000;

describe('no call is lost during', () => {
  const scene = openScene();

  test(
    'kill -9 of a pod, which then restarts and gets its share',
    async () => {
      const pod = await scene.anyPod();
      const hit = scene.fleet.at(scene.calls, [pod]);
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await pause(TALK_MS);
        scene.fleet.noteDeath(hit);
        scene.fleet.kill(pod.metadata.uid ?? '');
        await scene.fleet.untilAway(hit, [pod]);
        await scene.fleet.settled(3);
      });
      expect(hit.length).toBeGreaterThan(0);
      expect(faults).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'the return of a pod that was taken out of the Service, although it lives',
    async () => {
      const { name, uid } = (await scene.anyPod()).metadata;
      const lastTransitionTime = new Date(Date.now() - 60_000).toISOString();
      const conditions = ['Ready', 'ContainersReady'].map((type) => ({
        type,
        status: 'False',
        reason: 'DeadForMesh',
        lastTransitionTime,
      }));
      const patch = JSON.stringify({ status: { conditions } });
      const selector = `--field-selector=reason=PodPutBack,involvedObject.uid=${uid}`;
      const isBack = async (): Promise<boolean> =>
        (await scene.fleet.kubectl('get', 'events', selector, '-o', 'name')) !== '';
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await scene.fleet.kubectl('patch', 'pod', name, '--subresource=status', '-p', patch);
        await until(isBack, TIMEOUT_MS, 'the operator to put the pod back');
        for (const { type } of conditions)
          await scene.fleet.kubectl('wait', `pod/${name}`, `--for=condition=${type}`);
      });
      expect(faults).toEqual([]);
    },
    TIMEOUT_MS,
  );

  nightlyTest(
    'kubectl drain of a node, whose pod is replaced on another node',
    async () => {
      const pod = await scene.anyPod();
      const node = pod.spec.nodeName ?? '';
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await scene.fleet.kubectl(
          'drain',
          node,
          '--ignore-daemonsets',
          '--delete-emptydir-data',
          '--timeout=120s',
        );
        await untilGone(pod);
        await scene.fleet.settled(3);
        await scene.fleet.kubectl('uncordon', node);
      });
      expect(faults).toEqual([]);
      expect((await scene.fleet.pods()).map(({ spec }) => spec.nodeName)).not.toContain(node);
      expect(scene.fleet.at(scene.calls, await scene.fleet.pods())).toHaveLength(CALLS);
    },
    TIMEOUT_MS,
  );

  function untilGone({ metadata }: Pod): Promise<void> {
    return until(
      async () => !(await scene.fleet.look()).pods.some((other) => other.metadata.uid === metadata.uid),
      TIMEOUT_MS,
      `${metadata.name} to go`,
    );
  }

  test(
    'kubectl scale to 4 and back to 3',
    async () => {
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await scene.fleet.kubectl('scale', 'sipcluster/edge', '--replicas=4');
        await scene.fleet.settled(4);
        await scene.fleet.kubectl('scale', 'sipcluster/edge', '--replicas=3');
        await scene.fleet.settled(3);
      });
      expect(faults).toEqual([]);
      expect(scene.fleet.at(scene.calls, await scene.fleet.pods())).toHaveLength(CALLS);
    },
    TIMEOUT_MS,
  );

  test(
    'a change of the image and of the names of all listeners, which replaces the pods one at a time',
    async () => {
      const before = await scene.fleet.pods();
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        const { listeners, routes } = await scene.specOf('edge');
        const spec = {
          image: 'rehome:next',
          listeners: listeners.map((each) => ({ ...each, name: `new-${each.name}` })),
          routes: routes.map((each) => ({ ...each, from: `new-${each.from}`, via: `new-${each.via}` })),
        };
        const patch = JSON.stringify({ spec });
        await scene.fleet.kubectl('patch', 'sipcluster/edge', '--type=merge', '-p', patch);
        await scene.untilReplaced(before);
        await scene.fleet.settled(3);
      });
      expect(faults).toEqual([]);
      expect(scene.fleet.at(scene.calls, await scene.fleet.pods())).toHaveLength(CALLS);
      expect(await scene.fleet.useAll(scene.calls)).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
