import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { readFile } from '../../scripts/repository.ts';
import { H } from '../../src/sip/index.ts';
import { isWhole } from '../../workbench/demo/demo-view.ts';
import { pause, until } from '../../workbench/until.ts';
import { removeNamespace } from './e2e-cluster.ts';
import { helm, kubectlWith, listObjects, tryKubectl } from './kubectl.ts';
import { nodesCan, runOnNode, workerNodes } from './nodes.ts';
import { installOperator } from './operator-release.ts';
import { installAsInManual, OutsidePeers, withHostPorts } from './outside-peers.ts';
import { mustRun } from './run-command.ts';

const NAMESPACE = 'rehome-e2e-helm-values';
const TIMEOUT_MS = 400_000;
const WITHIN_MS = 150_000;
const ROLLOUT_MS = 600_000;

describe.each([
  ['hostNetwork', (text) => text],
  ['hostPort', withHostPorts],
])(
  'with examples/helm-values.yaml and %s, and a carrier and PBXs at other ports outside the cluster,',
  (network, adapted) => {
    let folder, peers;

    async function isSettled() {
      const [pods, shards] = await Promise.all(
        ['pods', 'dialogshards'].map((kind) => listObjects(kind, NAMESPACE)),
      );
      return isWhole({ pods, shards }, 3);
    }

    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), 'rehome-helm-values-'));
      await installOperator();
      await removeNamespace(NAMESPACE);
      peers = await OutsidePeers.open();
      const file = join(folder, 'values.yaml');
      writeFileSync(file, adapted(peers.values()));
      await installAsInManual(NAMESPACE, file);
      await until(isSettled, WITHIN_MS, 'three settled pods');
    }, TIMEOUT_MS);

    afterAll(async () => {
      rmSync(folder, { recursive: true, force: true });
      await peers.close();
      await helm('uninstall', 'calls', '-n', NAMESPACE, '--ignore-not-found');
      await tryKubectl('delete', 'pods', '--all', '-n', NAMESPACE, '--grace-period=0', '--force');
      await removeNamespace(NAMESPACE);
    }, TIMEOUT_MS);

    /** Performs a change, and waits until all pods are replaced. */
    async function replacePods(change) {
      const uids = async () => (await listObjects('pods', NAMESPACE)).map(({ metadata }) => metadata.uid);
      const old = await uids();
      await change();
      const isReplaced = async () => !(await uids()).some((uid) => old.includes(uid)) && (await isSettled());
      await until(isReplaced, ROLLOUT_MS, 'three new pods');
    }

    function rollOut(text) {
      const file = join(folder, 'next.yaml');
      writeFileSync(file, text);
      return replacePods(() => helm('upgrade', 'calls', 'helm/rehome-cluster', '-n', NAMESPACE, '-f', file));
    }

    test(
      'calls pass in both directions through each node, and the transfers and BYEs of both sides arrive',
      async () => {
        const calls = await peers.placeCalls();
        const headers = [[H.ReferTo, 'tel:+4930123456']];
        for (const [end] of calls) expect((await end.request('REFER', { headers })).status).toBe(202);
        expect(await peers.hangUp(calls)).toEqual([]);
      },
      TIMEOUT_MS,
    );

    test(
      'the BYEs of both sides arrive after a pod was deleted, and its successor gets calls',
      async () => {
        const calls = await peers.placeCalls();
        await kubectlWith({ timeoutMs: TIMEOUT_MS }, 'delete', 'pod', 'calls-0', '-n', NAMESPACE);
        await until(isSettled, WITHIN_MS, 'three settled pods');
        expect(calls.flat().some(({ ledger }) => ledger.reinvites().length > 0)).toBe(true);
        expect(await peers.hangUpAndCallAgain(calls)).toEqual([]);
      },
      TIMEOUT_MS,
    );

    if (network === 'hostNetwork' && nodesCan('exec'))
      test('a program on a node gets no calls from the pod without its token', async () => {
        const [node] = await workerNodes();
        const url = `http://${peers.nodes[0]}:8757/debug/dialogs`;
        expect(await runOnNode(node, `curl -s --noproxy '*' -w '%{http_code}' ${url}`)).toMatch(/403$/);
      });

    if (network === 'hostNetwork')
      test(
        'a pod with a mistyped image gives its node back to a good one, and no call is lost',
        async () => {
          const calls = await peers.placeCalls();
          const mistyped = ['--reuse-values', '--set', 'image.tag=mistyped'];
          await helm('upgrade', 'calls', 'helm/rehome-cluster', '-n', NAMESPACE, ...mistyped);
          const isRestored = async () => {
            const [{ status }] = await listObjects('sipclusters', NAMESPACE);
            const hasGivenUp = status.problems?.some(
              ({ kind, subject }) => kind === 'RolloutHalted' && subject,
            );
            return hasGivenUp && status.pods.filter(({ ready }) => ready).length === 3;
          };
          await until(isRestored, ROLLOUT_MS, 'three good pods');
          expect(await peers.hangUpAndCallAgain(calls)).toEqual([]);
        },
        2 * ROLLOUT_MS,
      );

    if (network === 'hostPort')
      test(
        'rehome restart runs to its end, loses no call and cuts off no peer',
        async () => {
          const calls = await peers.placeCalls();
          await replacePods(() =>
            mustRun('bin/rehome', ['restart', '-n', NAMESPACE], { timeoutMs: ROLLOUT_MS }),
          );
          expect(await peers.hangUpAndCallAgain(calls)).toEqual([]);
        },
        2 * ROLLOUT_MS,
      );

    if (network === 'hostPort' && nodesCan('exec'))
      test(
        'neither does the change to hostNetwork, by the steps of the manual',
        async () => {
          const manual = readFile('docs/start/install-kubernetes.md');
          const [, step] = /while sleep 1; do (for [^]*?done); done/.exec(manual);
          const calls = await peers.placeCalls();
          const change = { isOver: false };
          const loops = (await workerNodes()).map(async (node) => {
            for (; !change.isOver; await pause(1_000)) await runOnNode(node, `${step} >/dev/null 2>&1; true`);
          });
          await rollOut(peers.values()).finally(() => (change.isOver = true));
          await Promise.all(loops);
          expect(await peers.hangUpAndCallAgain(calls)).toEqual([]);
        },
        2 * ROLLOUT_MS,
      );
  },
);
