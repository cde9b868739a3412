import { readFileSync } from 'node:fs';
import { expect, jest, test } from '@jest/globals';
import { LABELS } from '../../src/schema/resources/annotations.ts';
import { PODS, SIP_CLUSTERS } from '../../src/kube/kinds.ts';
import { pause, until } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import { manifestOf } from '../sipp/local/local-fleet.ts';
import { NAMESPACE } from './cluster-fleet.ts';
import { openScene } from './fleet-scene.ts';

jest.setTimeout(600_000);
const WAIT_MS = 200_000;
const CLUSTERS = 20;
/** So many clusters have two pods, and so need the operator's vote. */
const PAIRS = 3;
const SPEC = '  failover: { suspectAfter: 6s }\n  deletionWait: 0s';

nightlyDescribe('an operator with twenty SipClusters in one namespace', () => {
  const scene = openScene('', { replicas: 2, shards: 2 });
  const list = async (kind) => (await scene.fleet.api.list(kind, { namespace: NAMESPACE })).items;
  const isSound = ({ status }) =>
    ['Ready', 'Quorum', 'Applied'].every((type) =>
      status?.conditions?.some((each) => each.type === type && each.status === 'True'),
    );
  const untilSound = () =>
    until(
      async () => (await pause(500), (await list(SIP_CLUSTERS)).filter(isSound).length === CLUSTERS),
      WAIT_MS,
      'all clusters to be ready',
    );

  test('brings all up, votes in each pair, hands them to its successor, and replaces their pods', async () => {
    const { calls, fleet } = scene;
    const names = Array.from({ length: CLUSTERS - 1 }, (_, index) => `tenant${index}`);
    const manifests = names.map((name, index) =>
      manifestOf(
        { replicas: index < PAIRS - 1 ? 2 : 1, shards: 12, spec: SPEC },
        fleet.phones.target,
      ).replace('name: edge', `name: ${name}`),
    );
    const leader = await fleet.leader();
    await fleet.kubectlWith(manifests.join('---\n'), 'create', '-f=-');
    await untilSound();
    expect(await fleet.leader()).toBe(leader);
    expect(await fleet.operator.metrics()).toMatch(new RegExp(`^rehome_operator_votes\\S* ${PAIRS}$`, 'm'));
    const [, peakKib] = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${fleet.operator.pid}/status`, 'utf8'));
    process.stdout.write(`peak memory of the operator: ${Math.round(peakKib / 1024)} MiB\n`);

    await fleet.replaceOperator();
    const doomed = (await list(PODS)).filter(({ metadata }) => /^tenant1?[05]-0$/.test(metadata.name));
    await fleet.kubectl('delete', 'pods', ...doomed.map(({ metadata }) => metadata.name));
    await untilSound();
    expect([doomed.length, (await list(PODS)).length]).toEqual([4, CLUSTERS + PAIRS]);

    await fleet.kubectl('delete', 'sipclusters', ...names);
    const keys = async () => JSON.parse(await fleet.kubectl('get', 'secret', 'rehome-keys', '-o=json')).data;
    const isAlone = async () =>
      (await list(PODS)).every(({ metadata }) => metadata.labels[LABELS.cluster.key] === 'edge');
    await until(async () => (await pause(500), isAlone()), WAIT_MS, 'their pods to be gone');
    expect(Object.keys(await keys())).toEqual(['edge.mesh', 'edge.tokens']);
    expect(await fleet.useAll(calls)).toEqual([]);
  });
});
