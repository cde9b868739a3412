import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ROOT } from '../../scripts/repository.ts';
import { VERSION } from '../../src/runtime/version.ts';
import { until } from '../../workbench/until.ts';
import { removeNamespace } from './e2e-cluster.ts';
import { GitOps, rendered } from './gitops.ts';
import { helm, kubectl, listObjects, tryKubectl } from './kubectl.ts';
import { OPERATOR_NAMESPACE, OPERATOR_RELEASE } from './operator-release.ts';
import { OutsidePeers, withHostPorts } from './outside-peers.ts';
import { startPodWebhook } from './pod-webhook.ts';
import { imageParts, readSettings } from './settings.ts';

const NAMESPACE = 'rehome-e2e-gitops';
const TIMEOUT_MS = 900_000;
const OPERATOR_DELAY_MS = 40_000;
const { image, lastImage } = readSettings();

let peers: OutsidePeers;
let gitOps: GitOps;

/** The operator and the cluster of the manual, with `hostPort`, from the charts in `root`. */
async function repository({
  root = '.',
  operator = image,
  proxies = operator,
  spec = '',
  deadline = '10m',
} = {}) {
  const chart = (name) => join(root, 'helm', name);
  const ofOperator = JSON.stringify({ image: imageParts(operator) });
  // The nodes have no room for a further pod, so a surge would only add a wait.
  const rollout = `  rollout: { maxSurge: 0, progressDeadline: ${deadline} }\n`;
  const values = withHostPorts(peers.values(proxies)) + rollout + spec;
  return [
    ...(await rendered(OPERATOR_RELEASE, chart('rehome-operator'), OPERATOR_NAMESPACE, ofOperator)),
    ...(await rendered('calls', chart('rehome-cluster'), NAMESPACE, values)),
  ];
}

/** Syncs, and expects that the cluster is reported healthy only with three ready pods that match, and that nothing drifts. */
async function syncUntilHealthy(objects, container) {
  await gitOps.sync(objects);
  const { health, pods } = await gitOps.verdict();
  const conditions = expect.arrayContaining([expect.objectContaining({ type: 'Ready', status: 'True' })]);
  const pod = { spec: { containers: [container] }, status: { conditions } };
  expect({ health, pods }).toMatchObject({ health: 'Current', pods: [pod, pod, pod] });
  expect(await gitOps.drift()).toBe('');
  return pods;
}

async function begin() {
  // The operator of the other tests would manage the same cluster.
  await helm('uninstall', OPERATOR_RELEASE, '-n', OPERATOR_NAMESPACE, '--ignore-not-found');
  await kubectl('delete', '-f', 'crds', '--ignore-not-found');
  await removeNamespace(NAMESPACE);
  for (const name of [NAMESPACE, OPERATOR_NAMESPACE]) await tryKubectl('create', 'namespace', name);
  peers = await OutsidePeers.open();
  gitOps = new GitOps(NAMESPACE);
}

async function end() {
  await peers.close();
  await tryKubectl('delete', 'sipclusters', '--all', '-n', NAMESPACE);
  await tryKubectl('delete', 'pods', '--all', '-n', NAMESPACE, '--grace-period=0', '--force');
  await gitOps.sync([]);
  await removeNamespace(NAMESPACE);
}

describe('with the operator and a cluster in one repository,', () => {
  beforeAll(begin, TIMEOUT_MS);
  afterAll(end, TIMEOUT_MS);

  test(
    'an install, a change, a bad change and its revert are judged rightly and lose no call, and a prune leaves nothing',
    async () => {
      await syncUntilHealthy(await repository(), { image });
      const calls = await peers.placeCalls();

      const spec = '  ports: { mesh: 7000, control: 7001, http: 7002 }\n';
      const changed = { image, readinessProbe: { httpGet: { port: 7002 } } };
      await syncUntilHealthy(await repository({ spec }), changed);

      await gitOps.sync(await repository({ spec, proxies: `${image}-mistyped`, deadline: '30s' }));
      expect(await gitOps.verdict()).toMatchObject({ health: 'Failed' });
      await syncUntilHealthy(await repository({ spec }), changed);
      expect(await peers.hangUpAndCallAgain(calls)).toEqual([]);

      const last = (await peers.placeCalls()).flat();
      await gitOps.sync((await repository()).filter(({ kind }) => kind !== 'SipCluster'));
      const kinds = 'pods,services,configmaps,networkpolicies,poddisruptionbudgets,dialogshards';
      const left = async () => (await listObjects(kinds, NAMESPACE)).map(({ metadata }) => metadata.name);
      await until(async () => (await left()).join() === 'kube-root-ca.crt', TIMEOUT_MS, 'an empty namespace');
      expect(last.map(({ state }) => state)).toEqual(last.map(() => 'ended'));
    },
    TIMEOUT_MS,
  );
});

(lastImage === '' ? describe.skip : describe)('with the last release in that repository,', () => {
  let root, stopWebhook;
  /** The pods with today's image that the former operator has created. */
  const early = [];

  /** Stands for whatever a release adds to its pods: those that the former operator creates with the new image lack their peers' ports. */
  function leaveOutPeerPorts({ metadata, spec: { containers } }) {
    const [proxy] = containers;
    if (proxy.image !== image || metadata.annotations['sip.rehome.dev/operator-version'] === VERSION) return;
    early.push(metadata.name);
    proxy.ports = proxy.ports.filter(({ name }) => name !== undefined);
  }

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'rehome-last-release-'));
    execFileSync(join(ROOT, '.ci/last-release'), [root]);
    await begin();
    stopWebhook = await startPodWebhook(NAMESPACE, leaveOutPeerPorts);
  }, TIMEOUT_MS);

  afterAll(async () => {
    rmSync(root, { recursive: true, force: true });
    await stopWebhook();
    await end();
  }, TIMEOUT_MS);

  test(
    'an upgrade in one apply, whose operator starts 40 s late, ends with complete pods and loses no call',
    async () => {
      await syncUntilHealthy(await repository({ root, operator: lastImage }), { image: lastImage });
      const calls = await peers.placeCalls();

      const objects = await repository();
      const operator = objects.find(({ kind }) => kind === 'Deployment').spec.template.spec;
      const command = ['node', '-e', `setTimeout(() => {}, ${OPERATOR_DELAY_MS})`];
      const [{ securityContext }] = operator.containers;
      operator.initContainers = [{ name: 'delay', image, command, securityContext }];
      const peerPort = expect.objectContaining({ hostIP: expect.stringMatching(/^127\./) });
      const pods = await syncUntilHealthy(objects, { image, ports: expect.arrayContaining([peerPort]) });

      expect(early).not.toEqual([]);
      const creators = pods.map(({ metadata }) => metadata.annotations['sip.rehome.dev/operator-version']);
      expect(creators).toEqual([VERSION, VERSION, VERSION]);
      expect(await peers.hangUpAndCallAgain(calls)).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
