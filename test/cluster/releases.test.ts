import { readdirSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { SIP_CLUSTERS } from '../../src/kube/kinds.ts';
import { conditionIn } from '../../src/reconcile/status/status.ts';
import { VERSION } from '../../src/runtime/version.ts';
import type { TalkCall } from '../../workbench/phones/talk.ts';
import { until } from '../../workbench/until.ts';
import type { ClusterRecording } from '../releases/local-cluster.ts';
import { LAST_RELEASE, pathOf, recorded, RELEASES } from '../releases/recordings.ts';
import { Releases } from '../sipp/releases.ts';
import { ChartApi } from './chart-api.ts';
import { outputOf, untilCrdsEstablished } from './chart-tools.ts';
import { ClusterFleet, NAMESPACE } from './cluster-fleet.ts';

const api = new ChartApi();
beforeAll(async () => {
  await api.start();
  await outputOf(api.kubectl(['apply', '--server-side', '-f', 'crds']));
  await untilCrdsEstablished((args) => api.kubectl(args));
});
afterAll(async () => {
  await api.stop();
});

test('the definitions accept all manifests of the last release', async () => {
  const files = readdirSync(pathOf(LAST_RELEASE, 'examples')).filter((file) => file.endsWith('.yaml'));
  const options = files.flatMap((file) => ['-f', pathOf(LAST_RELEASE, `examples/${file}`)]);
  const { code, stderr } = await api.kubectl(['create', '--dry-run=server', ...options]);
  expect([code, stderr]).toEqual([0, '']);
});

describe.each(RELEASES)('the definitions accept of release %s', (release) => {
  test.each(['SipCluster', 'DialogShard'])('a stored %s, and keep all its fields', async (kind) => {
    const { objects } = recorded<ClusterRecording>(release, 'cluster.json');
    const { status, ...rest } = objects.find((each) => each.kind === kind) as never as Record<string, object>;
    const name = `of-${release.replaceAll('.', '-')}`;
    await outputOf(api.kubectl(['create', '-f', '-'], JSON.stringify({ ...rest, metadata: { name } })));
    const patch = ['patch', kind, name, '--subresource=status', '--type=merge', '-o=json'];
    const stored = JSON.parse(await outputOf(api.kubectl([...patch, '-p', JSON.stringify({ status })])));
    expect(stored).toMatchObject({ spec: rest.spec, status });
  });
});

describe('a SipCluster with pods of the last release, whose spec in force is refused today,', () => {
  const TIMEOUT_MS = 300_000;
  const WITHIN_MS = 150_000;
  const version = recorded<string>(LAST_RELEASE, 'version.json');
  const optionsWith = (image: string) => ({
    replicas: 2,
    shards: 2,
    spec: `  image: ${image}\n  failover: { suspectAfter: 6s }`,
  });
  let releases: Releases;
  let fleet: ClusterFleet;
  let calls: TalkCall[];

  const read = () => fleet.api.get(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'edge' });
  const patch = (body: object, ...options: string[]) =>
    fleet.kubectl('patch', 'sipcluster/edge', '--type=merge', '-p', JSON.stringify(body), ...options);
  const versions = async () => (await read()).status.pods.map((pod) => pod.ready && pod.version).join();

  beforeAll(async () => {
    releases = new Releases();
    process.env['REHOME_LOCAL_IMAGES'] = `rehome:released=${releases.program('released')}`;
    fleet = await ClusterFleet.start(optionsWith('rehome:released'));
    calls = await fleet.hold(4);
    // The spec and the status are now as the operator of the last release leaves them.
    await fleet.operator.end('SIGKILL');
    const rewrite = { setHeaders: [{ name: 'X-Rehome-Foo', value: 'bar' }] };
    await patch({ spec: { routes: [{ ...(await read()).spec.routes[0], rewrite }] } });
    const { metadata, spec } = await read();
    const specInForce = { generation: metadata.generation, json: JSON.stringify(spec) };
    await patch({ status: { specInForce } }, '--subresource=status');
    await patch({ spec: { image: 'rehome:current' } });
    fleet.startOperator();
  }, TIMEOUT_MS);

  afterAll(async () => {
    delete process.env['REHOME_LOCAL_IMAGES'];
    await fleet.stop();
    releases.remove();
  });

  test(
    'says what to correct, and replaces a deleted pod by one of the last release',
    async () => {
      const accepted = async () => conditionIn((await read()).status.conditions, 'Accepted');
      await until(async () => (await accepted()).status === 'False', WITHIN_MS, 'the refusal');
      expect((await accepted()).message).toMatch(/^spec\.routes\[0\]\.rewrite.*X-Rehome-Foo/);
      const [deleted, kept] = await fleet.pods();
      await fleet.kubectl('delete', 'pod', deleted.metadata.name);
      await fleet.settled(2);
      await until(async () => (await versions()) === `${version},${version}`, WITHIN_MS, 'two ready pods');
      const uids = (await fleet.pods()).map(({ metadata }) => metadata.uid);
      expect([deleted, kept].map(({ metadata }) => uids.includes(metadata.uid))).toEqual([false, true]);
      const held = [...calls];
      calls = await fleet.hold(4);
      expect(await fleet.useAll(held)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'gets the new image once the spec is corrected',
    async () => {
      await patch({ spec: { routes: [{ ...(await read()).spec.routes[0], rewrite: undefined }] } });
      await until(async () => (await versions()) === `${VERSION},${VERSION}`, WITHIN_MS, 'the rollout');
      expect(await fleet.useAll(calls)).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
