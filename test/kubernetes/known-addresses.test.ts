import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { isWhole } from '../../workbench/demo/demo-view.ts';
import { pause, until } from '../../workbench/until.ts';
import { asRestored, BACKED_UP_KINDS, isOfOperator } from '../backup.ts';
import { nightlyDescribe } from '../nightly.ts';
import { removeNamespace } from './e2e-cluster.ts';
import { applyObjects, helm, kubectl, kubectlWait, kubectlWith, listObjects, tryKubectl } from './kubectl.ts';
import {
  addressOfNode,
  doToNode,
  nodeReady,
  nodesCan,
  runOnNode,
  startSpareNodes,
  stopSpareNodes,
} from './nodes.ts';
import { installOperator } from './operator-release.ts';
import { installAsInManual, OutsidePeers } from './outside-peers.ts';
import { mustRun } from './run-command.ts';
import { readSettings } from './settings.ts';

const NAMESPACE = 'rehome-e2e-known-addresses';
const WITHIN_MS = 400_000;
const { image, lastImage, spareNodes } = readSettings();

jest.setTimeout(900_000);

const inNamespace = (...args: string[]) => kubectlWith({ timeoutMs: WITHIN_MS }, '-n', NAMESPACE, ...args);
const proxies = async () => (await listObjects('pods', NAMESPACE)).filter(isOfOperator);
const status = async () => (await listObjects('sipclusters', NAMESPACE))[0].status;
const notes = async (reason: string) =>
  (await listObjects('events', NAMESPACE))
    .filter((event) => event.reason === reason && event.involvedObject.kind === 'SipCluster')
    .map(({ message }) => message);
const eventually = (what: string, holds: () => Promise<boolean>) =>
  until(async () => (await holds()) || (await pause(1000), false), WITHIN_MS, what);

(spareNodes.length > 0 ? nightlyDescribe : describe.skip)(
  'with spare nodes, and a carrier that knows three addresses and does not hunt,',
  () => {
    let folder, peers;
    /** The nodes of the first pods. */
    let known: string[];

    /** Waits until so many pods are settled, and resolves to their nodes. */
    async function settledNodes(replicas = 3, wanted?: string[]): Promise<string[]> {
      let nodes;
      await eventually(`${replicas} settled pods on the right nodes`, async () => {
        const [pods, shards] = [await proxies(), await listObjects('dialogshards', NAMESPACE)];
        nodes = pods.map(({ spec }) => spec.nodeName).sort();
        return (
          pods.length === replicas &&
          isWhole({ pods, shards }, replicas) &&
          nodes.join() === (wanted ?? nodes).join()
        );
      });
      return nodes;
    }

    const backHome = () => settledNodes(3, known);
    const podOn = async (node) => (await proxies()).find(({ spec }) => spec.nodeName === node);
    const vacancy = async () =>
      (await status()).problems?.find(({ kind }) => kind === 'AddressVacant')?.what ?? '';

    /** No call may be lost in `act`, and afterwards each known address must take calls. */
    async function withCalls(act: () => Promise<unknown>): Promise<void> {
      const calls = await peers.placeCalls();
      await act();
      await backHome();
      expect(await peers.hangUpAndCallAgain(calls)).toEqual([]);
    }

    async function untilReplacedElsewhere(node: string): Promise<void> {
      const address = await addressOfNode(node);
      await eventually('the problem', async () => (await vacancy()).includes(address));
      await eventually(
        'three ready pods',
        async () => (await status()).pods.filter((pod) => pod.ready && pod.node !== node).length === 3,
      );
    }

    function valuesWith(text: string): string {
      writeFileSync(join(folder, 'values.yaml'), text);
      return join(folder, 'values.yaml');
    }

    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), 'rehome-known-addresses-'));
      await startSpareNodes();
      await installOperator(lastImage || image);
      await removeNamespace(NAMESPACE);
      peers = await OutsidePeers.open();
      await installAsInManual(NAMESPACE, valuesWith(peers.values(lastImage || image)));
      known = await settledNodes();
      peers.known = await Promise.all(known.map(addressOfNode));
    });

    afterAll(async () => {
      rmSync(folder, { recursive: true, force: true });
      await peers?.close();
      await helm('uninstall', 'calls', '-n', NAMESPACE, '--ignore-not-found');
      await tryKubectl('delete', 'pods', '--all', '-n', NAMESPACE, '--grace-period=0', '--force');
      await removeNamespace(NAMESPACE);
      await stopSpareNodes();
      await installOperator();
    });

    test('the upgrade of the operator replaces no pod, and remembers the present nodes', async () => {
      const uids = async () => (await proxies()).map(({ metadata }) => metadata.uid);
      const before = await uids();
      await withCalls(async () => {
        await installOperator();
        await eventually('the nodes', async () => (await status()).nodes?.length === 3);
      });
      expect([(await status()).nodes.map(({ name }) => name).sort(), await uids()]).toEqual([known, before]);
    });

    test('a rollout is over when its nodes have their pods again', async () => {
      const values = peers
        .values()
        .replace(/^spec:\n/m, '$&  podTemplate: { resources: { requests: { memory: 200Mi } } }\n');
      await withCalls(async () => {
        await helm('upgrade', 'calls', 'helm/rehome-cluster', '-n', NAMESPACE, '-f', valuesWith(values));
        await kubectlWait(600, '-n', NAMESPACE, 'sipcluster/calls', '--for=condition=UpToDate');
        expect((await proxies()).map(({ spec }) => spec.nodeName).sort()).toEqual(known);
      });
      expect(await notes('NodeForgotten')).toEqual([]);
    });

    test('a deleted pod returns to its node', async () => {
      await withCalls(async () => inNamespace('delete', 'pod', (await podOn(known[0])).metadata.name));
      expect(await notes('NodeForgotten')).toEqual([]);
    });

    test('a drained node is one Event, costs no replica while it is cordoned or full, and gets its pod back', async () => {
      const [, node] = known;
      const ports = [{ containerPort: 5060, hostPort: 5060, protocol: 'UDP' }];
      const containers = [
        { name: 'idle', image, command: ['node', '-e', 'setInterval(() => {}, 1000)'], ports },
      ];
      await withCalls(async () => {
        await kubectlWith(
          { timeoutMs: WITHIN_MS },
          'drain',
          node,
          '--ignore-daemonsets',
          '--delete-emptydir-data',
        );
        await untilReplacedElsewhere(node);
        const spec = { nodeName: node, hostNetwork: true, terminationGracePeriodSeconds: 0, containers };
        await applyObjects({
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { name: 'intruder', namespace: NAMESPACE },
          spec,
        });
        await kubectl('uncordon', node);
        await eventually('the reason', async () => (await vacancy()).includes('free ports'));
        expect((await status()).readyReplicas).toBe(3);
        await inNamespace('delete', 'pod', 'intruder');
      });
      expect([await notes('NodeDrained'), await vacancy()]).toEqual([[expect.stringContaining(node)], '']);
    });

    test('a scale-in removes the nodes that came last', async () => {
      await withCalls(async () => {
        await inNamespace('scale', 'sipcluster/calls', '--replicas=5');
        await settledNodes(5);
        await inNamespace('scale', 'sipcluster/calls', '--replicas=3');
      });
      expect(await notes('NodeForgotten')).toHaveLength(1);
    });

    if (nodesCan('exec'))
      test('a crash is one Event, and is in the status and in the report', async () => {
        const [node] = known;
        const { name } = (await podOn(node)).metadata;
        await withCalls(async () => {
          await eventually('its calls', async () => (await status()).dialogs === 12);
          const { dialogs } = (await status()).pods.find((pod) => pod.name === name);
          const container = (await podOn(node)).status.containerStatuses[0].containerID.replace(/.*\//, '');
          await runOnNode(node, `ctr -n k8s.io tasks kill -s KILL ${container}`);
          await eventually('the failover', async () => (await status()).lastFailover !== undefined);
          expect((await status()).lastFailover).toMatchObject({ pod: name, moved: dialogs, lost: 0 });
        });
        const [note, ...others] = await notes('Failover');
        expect([note.startsWith(`${name} failed`), others]).toEqual([true, []]);
        const archive = join(folder, 'report.tar.gz');
        await mustRun('bin/rehome', ['report', '-n', NAMESPACE, '-f', archive], { timeoutMs: WITHIN_MS });
        const [names, text] = await Promise.all(
          ['-tzf', '-xzOf'].map((mode) => mustRun('tar', [mode, archive], { timeoutMs: WITHIN_MS })),
        );
        expect([names.includes(`logs/${name}-previous.log`), names.includes('missing.txt')]).toEqual([
          true,
          false,
        ]);
        expect([text.includes(`${name} failed`), text.includes((await podOn(node)).metadata.uid)]).toEqual([
          true,
          false,
        ]);
      });

    test('a lost node costs no replica, and gets its pod back', async () => {
      await withCalls(async () => {
        const [, , node] = known;
        await doToNode('kill', node);
        await untilReplacedElsewhere(node).finally(() => doToNode('start', node));
        await nodeReady(node, true);
      });
      expect(await vacancy()).toBe('');
    });

    test('a restore from a backup without pods and status has the same nodes', async () => {
      const objects = () => listObjects(BACKED_UP_KINDS, NAMESPACE);
      const saved = (await objects()).filter(
        (each) => (isOfOperator(each) && each.kind !== 'Pod') || each.kind === 'SipCluster',
      );
      await inNamespace('delete', 'sipcluster', 'calls');
      await eventually('its objects to be gone', async () => !(await objects()).some(isOfOperator));
      await kubectlWith(
        { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items: saved.map(asRestored) }) },
        'create',
        '-f',
        '-',
      );
      expect(await settledNodes()).toEqual(known);
      expect(await peers.hangUp(await peers.placeCalls())).toEqual([]);
    });
  },
);
