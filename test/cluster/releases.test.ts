import { readdirSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { ClusterRecording } from '../releases/local-cluster.ts';
import { LAST_RELEASE, pathOf, recorded, RELEASES } from '../releases/recordings.ts';
import { ChartApi } from './chart-api.ts';
import { outputOf, untilCrdsEstablished } from './chart-tools.ts';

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
