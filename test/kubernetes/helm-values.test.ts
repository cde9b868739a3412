import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { readFile } from '../../scripts/repository.ts';
import { isWhole } from '../../workbench/demo/demo-view.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { pause, until } from '../../workbench/until.ts';
import { removeNamespace } from './e2e-cluster.ts';
import { helm, kubectlWith, listObjects, tryKubectl } from './kubectl.ts';
import { addressOfNode, addressTowards, nodesCan, runOnNode, workerNodes } from './nodes.ts';
import { installOperator } from './operator-release.ts';
import { imageParts, readSettings } from './settings.ts';

const NAMESPACE = 'rehome-e2e-helm-values';
const TIMEOUT_MS = 400_000;
const WITHIN_MS = 150_000;
const ROLLOUT_MS = 600_000;

const withHostPorts = (text) =>
  text.replace('  hostNetwork: true\n', '').replace(/^( +)advertise:/gm, '$1hostPort: true\n$&');

describe.each([
  ['hostNetwork', (text) => text],
  ['hostPort', withHostPorts],
])(
  'with examples/helm-values.yaml and %s, and a carrier and PBXs at other ports outside the cluster,',
  (network, adapted) => {
    let folder, nodes, carrier, pbxs;
    let placed = 0;

    /** The file, with the addresses of this machine, and the image and `relayWait` of the suite. */
    function values() {
      return readFile('examples/helm-values.yaml')
        .replace(/^spec:\n/m, '$&  relayWait: 10s\n')
        .replace('{ repository: registry.example/rehome }', JSON.stringify(imageParts(readSettings().image)))
        .replace(/[\d.]+\/24/g, carrier.local.address)
        .replace('192.0.2.10', `'${hostPort(carrier.local)}'`)
        .replace(/10\.0\.0\.2([12])/g, (_, number) => `'${hostPort(pbxs[number - 1].local)}'`);
    }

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
      nodes = await Promise.all((await workerNodes()).map(addressOfNode));
      const address = await addressTowards(nodes[0]);
      [carrier, ...pbxs] = await Promise.all([0, 1, 2].map(() => Phone.open({ address })));
      const file = join(folder, 'values.yaml');
      writeFileSync(file, adapted(values()));
      const command = /^helm (install .*) examples\/helm-values\.yaml$/m.exec(readFile('README.md'))[1];
      await helm(...command.replace('telephony', NAMESPACE).split(' '), file);
      await until(isSettled, WITHIN_MS, 'three settled pods');
    }, TIMEOUT_MS);

    afterAll(async () => {
      rmSync(folder, { recursive: true, force: true });
      await Promise.all([carrier, ...pbxs].map((phone) => phone.close()));
      await helm('uninstall', 'calls', '-n', NAMESPACE, '--ignore-not-found');
      await tryKubectl('delete', 'pods', '--all', '-n', NAMESPACE, '--grace-period=0', '--force');
      await removeNamespace(NAMESPACE);
    }, TIMEOUT_MS);

    /** Places four calls through each node: in each direction, one for each side to hang up. */
    async function placeCalls() {
      const calls = [];
      for (const address of nodes)
        for (const from of [carrier, pbxs[0], carrier, pbxs[1]]) {
          const name = `call-${placed++}`;
          const caller = from.place({ address, port: from === carrier ? 5060 : 5070 }, name);
          expect(await caller.established).toBe(200);
          const callee = (from === carrier ? pbxs : [carrier]).map((to) => to.named(name)).find(Boolean);
          await until(() => callee.state === 'answered', WITHIN_MS, 'the ACK');
          calls.push(calls.length % 4 < 2 ? [caller, callee] : [callee, caller]);
        }
      return calls;
    }

    /** This machine may have routes to pods and Services, so a BYE that arrives does not prove enough. */
    function contactsOffNodes(calls) {
      return calls
        .flat()
        .map(({ farContact }) => farContact)
        .filter((contact) => !nodes.includes(contact.split(':')[0]));
    }

    async function hangUp(calls) {
      const outcomes = await Promise.all(calls.map(([end]) => end.bye()));
      expect(outcomes.map(({ status }) => status)).toEqual(calls.map(() => 200));
      await until(() => calls.every(([, other]) => other.state === 'ended'), WITHIN_MS, 'the BYEs');
    }

    /** Upgrades the release with these values, and waits until all pods are replaced. */
    async function rollOut(text, ...options) {
      const uids = async () => (await listObjects('pods', NAMESPACE)).map(({ metadata }) => metadata.uid);
      const old = await uids();
      const file = join(folder, 'next.yaml');
      writeFileSync(file, text);
      await helm('upgrade', 'calls', 'helm/rehome-cluster', '-n', NAMESPACE, '-f', file, ...options);
      const isReplaced = async () => !(await uids()).some((uid) => old.includes(uid)) && (await isSettled());
      await until(isReplaced, ROLLOUT_MS, 'three new pods');
    }

    /** The BYEs of both sides arrive, and new calls pass through each node. */
    async function hangUpAndCallAgain(calls) {
      await hangUp(calls);
      await hangUp(await placeCalls());
    }

    test(
      'calls pass in both directions through each node, and the BYEs of both sides arrive',
      async () => {
        const calls = await placeCalls();
        expect(contactsOffNodes(calls)).toEqual([]);
        await hangUp(calls);
      },
      TIMEOUT_MS,
    );

    test(
      'the BYEs of both sides arrive after a pod was deleted, and its successor gets calls',
      async () => {
        const calls = await placeCalls();
        await kubectlWith({ timeoutMs: TIMEOUT_MS }, 'delete', 'pod', 'calls-0', '-n', NAMESPACE);
        await until(isSettled, WITHIN_MS, 'three settled pods');
        expect(calls.flat().some(({ ledger }) => ledger.reinvites().length > 0)).toBe(true);
        expect(contactsOffNodes(calls)).toEqual([]);
        await hangUpAndCallAgain(calls);
      },
      TIMEOUT_MS,
    );

    if (network === 'hostNetwork' && nodesCan('exec'))
      test('a program on a node gets no calls from the pod without its token', async () => {
        const [node] = await workerNodes();
        const url = `http://${nodes[0]}:9090/debug/dialogs`;
        expect(await runOnNode(node, `curl -s --noproxy '*' -w '%{http_code}' ${url}`)).toMatch(/403$/);
      });

    if (network === 'hostNetwork')
      test(
        'a pod with a mistyped image gives its node back to a good one, and no call is lost',
        async () => {
          const calls = await placeCalls();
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
          expect(contactsOffNodes(calls)).toEqual([]);
          await hangUpAndCallAgain(calls);
        },
        2 * ROLLOUT_MS,
      );

    if (network === 'hostPort')
      test(
        'a rollout loses no call and cuts off no peer',
        async () => {
          const calls = await placeCalls();
          await rollOut(adapted(values()), '--set', 'spec.podTemplate.resources.requests.memory=300Mi');
          expect(contactsOffNodes(calls)).toEqual([]);
          await hangUpAndCallAgain(calls);
        },
        2 * ROLLOUT_MS,
      );

    if (network === 'hostPort' && nodesCan('exec'))
      test(
        'neither does the change to hostNetwork, by the steps of the manual',
        async () => {
          const manual = readFile('docs/start/install-kubernetes.md');
          const [, step] = /while sleep 1; do (for [^]*?done); done/.exec(manual);
          const calls = await placeCalls();
          const change = { isOver: false };
          const loops = (await workerNodes()).map(async (node) => {
            for (; !change.isOver; await pause(1_000)) await runOnNode(node, `${step} >/dev/null 2>&1; true`);
          });
          await rollOut(values()).finally(() => (change.isOver = true));
          await Promise.all(loops);
          expect(contactsOffNodes(calls)).toEqual([]);
          await hangUpAndCallAgain(calls);
        },
        2 * ROLLOUT_MS,
      );
  },
);
