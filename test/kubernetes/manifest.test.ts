import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { readFile, ROOT } from '../../scripts/repository.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { until } from '../../workbench/until.ts';
import { helm, kubectl, kubectlWait, kubectlWith, listObjects, tryKubectl } from './kubectl.ts';
import { addressOfNode, addressTowards, workerNodes } from './nodes.ts';
import { OPERATOR_NAMESPACE, OPERATOR_RELEASE } from './operator-release.ts';
import { imageParts, readSettings } from './settings.ts';

const NAMESPACE = 'rehome-e2e-manifest';
const EXAMPLE = 'examples/kustomize';
const TIMEOUT_MS = 400_000;
const WITHIN_SECONDS = 120;

describe('after the commands of the manual for an installation without Helm,', () => {
  let folder, node, carrier, pbx;

  /** Copies the example with the addresses of this machine and the image of the suite. */
  function writeExample() {
    const { repository, tag } = imageParts(readSettings().image);
    for (const each of ['deploy', EXAMPLE]) cpSync(join(ROOT, each), join(folder, each), { recursive: true });
    const edit = (file, change) =>
      writeFileSync(join(folder, EXAMPLE, file), change(readFile(`${EXAMPLE}/${file}`)));
    edit('kustomization.yaml', (text) =>
      text.replace(/newName: .* }/, `newName: ${repository}, newTag: '${tag}' }`),
    );
    edit('calls.yaml', (text) =>
      text
        .replaceAll('telephony', NAMESPACE)
        .replaceAll(/[\d.]+\/24/g, carrier.local.address)
        .replace('192.0.2.10', `'${hostPort(carrier.local)}'`)
        .replace('10.0.0.21, 10.0.0.22', `'${hostPort(pbx.local)}'`),
    );
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rehome-manifest-'));
    // The operator of the other tests would manage the same cluster.
    await helm('uninstall', OPERATOR_RELEASE, '-n', OPERATOR_NAMESPACE, '--ignore-not-found');
    await kubectl('delete', '-f', 'crds', '--ignore-not-found');
    node = await addressOfNode((await workerNodes())[0]);
    const address = await addressTowards(node);
    [carrier, pbx] = await Promise.all([0, 1].map(() => Phone.open({ address })));
    writeExample();
    const page = readFile('docs/start/install-kubernetes.md');
    const [, commands] = /^```sh\n(kubectl apply -f crds\n[^]*?)\n```/m.exec(page);
    const ownCommands = commands.replaceAll('telephony', NAMESPACE).replace(EXAMPLE, join(folder, EXAMPLE));
    for (const command of ownCommands.split('\n'))
      await kubectlWith({ timeoutMs: TIMEOUT_MS }, ...command.split(' ').slice(1));
    await kubectlWait(WITHIN_SECONDS, '-n', NAMESPACE, 'sipcluster/calls', '--for=condition=Protected');
  }, TIMEOUT_MS);

  afterAll(async () => {
    await Promise.all([carrier, pbx].map((phone) => phone.close()));
    await tryKubectl('delete', 'sipclusters', '--all', '-n', NAMESPACE);
    await tryKubectl('delete', 'pods', '--all', '-n', NAMESPACE, '--grace-period=0', '--force');
    await kubectlWith({ timeoutMs: TIMEOUT_MS }, 'delete', '-k', join(folder, EXAMPLE), '--ignore-not-found');
    rmSync(folder, { recursive: true, force: true });
  }, TIMEOUT_MS);

  test(
    'a carrier calls a PBX and hangs up',
    async () => {
      const caller = carrier.place({ address: node, port: 5060 }, 'call');
      expect(await caller.established).toBe(200);
      await until(() => pbx.named('call').state === 'answered', WITHIN_SECONDS * 1000, 'the ACK');
      expect((await caller.bye()).status).toBe(200);
      await until(() => pbx.named('call').state === 'ended', WITHIN_SECONDS * 1000, 'the BYE');
    },
    TIMEOUT_MS,
  );

  test(
    'all that the operator has created has the recommended labels',
    async () => {
      const kinds = 'pods,services,configmaps,secrets,networkpolicies,poddisruptionbudgets,dialogshards';
      const objects = [
        ...(await listObjects(kinds, NAMESPACE)),
        ...(await listObjects('pods,secrets,leases', 'rehome-system')),
      ];
      const unlabelled = objects.filter(
        ({ metadata }) => metadata.labels?.['app.kubernetes.io/part-of'] !== 'rehome',
      );
      expect(new Set(objects.map(({ kind }) => kind)).size).toBe(8);
      expect(unlabelled.map(({ metadata }) => metadata.name)).toEqual(['kube-root-ca.crt']);
    },
    TIMEOUT_MS,
  );
});
