import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { conditionIn } from '../../src/reconcile/status/status.ts';
import { pause, until } from '../../workbench/until.ts';
import { E2eCluster, PUBLIC_PORT } from './e2e-cluster.ts';
import { kubectl, kubectlWith } from './kubectl.ts';
import { removeTools, signalPod } from './node-tools.ts';
import { installOperator, OPERATOR_NAMESPACE, OPERATOR_SELECTOR } from './operator-release.ts';

const TIMEOUT_MS = 600_000;
const WITHIN_MS = 300_000;
const ACCOUNT = ['office', 'a-long-password'];
const PROGRAM = readFileSync('test/kubernetes/programs/logins.ts', 'utf8');

function naming(secretName) {
  return {
    listeners: [
      { name: 'public', port: PUBLIC_PORT, sources: ['192.0.2.1'], accounts: { secretName } },
      { name: 'internal', port: 5070, sources: ['192.0.2.1'] },
    ],
  };
}

describe('a new name for the Secret with the accounts', () => {
  let cluster;

  beforeAll(async () => {
    const table = { 'accounts.csv': `username,password\n${ACCOUNT.join()}\n` };
    const secrets = { 'accounts-1': table, 'accounts-3': table };
    cluster = await E2eCluster.start('secrets', { secrets, spec: naming('accounts-1') });
  }, TIMEOUT_MS);

  afterAll(async () => {
    await removeTools();
    await cluster.stop();
  }, TIMEOUT_MS);

  async function expectLoginsAt(addresses) {
    const node = ['node', '--no-warnings', '--input-type=module-typescript', '-', ...ACCOUNT, ...addresses];
    const printed = await kubectlWith(
      { input: PROGRAM },
      'exec',
      '-i',
      '-n',
      cluster.namespace,
      'phones',
      '--',
      ...node,
    );
    expect(JSON.parse(printed)).toEqual(addresses.map(() => 200));
  }

  async function condition(type) {
    const { metadata, status } = await cluster.sipCluster();
    return status.observedGeneration === metadata.generation
      ? conditionIn(status.conditions, type)
      : undefined;
  }

  /** Logs in through the Service again and again, until UpToDate has this reason. */
  async function expectLoginsUntil(reason) {
    const [service] = (await cluster.entrance()).split(':');
    const endMs = Date.now() + WITHIN_MS;
    do {
      await expectLoginsAt(Array(6).fill(service));
      await pause(2000);
    } while ((await condition('UpToDate'))?.reason !== reason && Date.now() < endMs);
    expect(await condition('UpToDate')).toMatchObject({ reason });
  }

  async function restartContainer({ metadata: { name, uid }, spec }) {
    await signalPod({ uid, node: spec.nodeName }, 'SIGKILL');
    const isBack = async () => {
      await pause(1000);
      const pod = (await cluster.pods()).find(({ metadata }) => metadata.uid === uid);
      return pod?.status.containerStatuses.some(({ ready, restartCount }) => ready && restartCount > 0);
    };
    await until(isBack, WITHIN_MS, `${name} to be ready again`);
  }

  const uidsOf = (pods) => pods.map(({ metadata }) => metadata.uid);

  test(
    'that is missing halts the rollout, and the old pods keep their accounts through restarts',
    async () => {
      const old = await cluster.pods();
      await cluster.upgrade(naming('accounts-2'));
      await expectLoginsUntil('RolloutHalted');
      expect((await condition('UpToDate')).message).toContain('accounts-2');
      expect((await condition('Stalled')).status).toBe('False');

      await kubectl('delete', 'pods', '-n', OPERATOR_NAMESPACE, '-l', OPERATOR_SELECTOR);
      await installOperator();
      await cluster.upgrade({ rollout: { progressDeadline: '30s' } });
      await expectLoginsUntil('RolloutStuck');
      expect((await condition('Stalled')).status).toBe('True');

      await restartContainer(old[0]);
      await expectLoginsAt(old.map(({ status }) => status.podIP));
      const pods = await cluster.pods();
      expect(pods).toHaveLength(4);
      expect(uidsOf(pods)).toEqual(expect.arrayContaining(uidsOf(old)));
    },
    TIMEOUT_MS,
  );

  test(
    'that exists replaces all pods, and no login fails',
    async () => {
      const old = uidsOf(await cluster.pods());
      await cluster.upgrade({ ...naming('accounts-3'), rollout: {} });
      await expectLoginsUntil('AsDesired');
      const pods = await cluster.pods();
      expect(uidsOf(pods).filter((uid) => old.includes(uid))).toEqual([]);
      await expectLoginsAt(pods.map(({ status }) => status.podIP));
    },
    TIMEOUT_MS,
  );
});
