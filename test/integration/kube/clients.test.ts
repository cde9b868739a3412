import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { EVENTS, PODS } from '../../../src/kube/kinds.ts';
import { ApiServer } from '../../../workbench/kubernetes/server/api-server.ts';
import { pause } from '../../../workbench/until.ts';
import { memoryKubernetes } from '../../unit/kube/memory-kubernetes.ts';
import { cluster, configMap, pod } from '../../unit/kube/samples.ts';
import { RawClient } from './raw-client.ts';

const TABLE = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json';
const NAMESPACED = '/api/v1/namespaces/default';
const POD = `${NAMESPACED}/pods/p`;
const CLUSTERS = '/apis/sip.rehome.dev/v1alpha1/namespaces/default/sipclusters';

/** What kubectl, k9s and client libraries need beyond `KubeApi`. */
describe('the API server', () => {
  const api = memoryKubernetes();
  const folder = mkdtempSync(join(tmpdir(), 'rehome-test-'));
  const log = join(folder, 'log');
  const processes = {
    signal: (): number => 4711,
    logFile: (_uid: string, previous: boolean): string => (previous ? `${log}.previous` : log),
  };
  const server = new ApiServer({ api, host: '127.0.0.1', port: 0, processes });
  const page = createServer((request, response) => response.end(`page ${request.url ?? ''}`));
  let client: RawClient;

  beforeAll(async () => {
    client = new RawClient(await server.listen());
    await new Promise<void>((resolve) => page.listen(0, '127.0.0.1', resolve));
    await client.call(`${NAMESPACED}/pods`, { method: 'POST', body: pod('p') });
    const status = { phase: 'Running', podIP: '127.0.0.1' };
    await client.call(`${POD}/status`, { method: 'PUT', body: { ...pod('p'), status } });
  });

  afterAll(async () => {
    await server.close();
    page.closeAllConnections();
    page.close();
    rmSync(folder, { recursive: true });
  });

  test('prints built-in kinds as tables with the columns that users of kubectl know', async () => {
    const { body } = await client.call(`${NAMESPACED}/pods`, { accept: TABLE });
    expect(body).toMatchObject({
      kind: 'Table',
      metadata: { resourceVersion: expect.any(String) as unknown },
      columnDefinitions: expect.arrayContaining([
        expect.objectContaining({ name: 'Ready', priority: 0 }),
        expect.objectContaining({ name: 'Node', priority: 1 }),
      ]) as unknown,
      rows: [{ cells: ['p', '0/1', 'Running', '0', expect.any(String), '127.0.0.1', '<none>'] }],
    });
    expect(body).toMatchObject({
      rows: [{ object: { kind: 'PartialObjectMetadata', metadata: { name: 'p' } } }],
    });
    const whole = await client.call(`${POD}?includeObject=Object`, { accept: TABLE });
    expect(whole.body).toMatchObject({ rows: [{ object: { kind: 'Pod', spec: {} } }] });
  });

  test('prints custom resources with the columns of their CRD', async () => {
    await client.call(CLUSTERS, { method: 'POST', body: cluster() });
    const body = { ...cluster(), status: { phase: 'Ready', message: 'all well' } };
    await client.call(`${CLUSTERS}/edge/status`, { method: 'PUT', body });
    const table = (await client.call(CLUSTERS, { accept: TABLE })).body as {
      columnDefinitions: { name: string }[];
      rows: { cells: unknown[] }[];
    };
    const cells = table.columnDefinitions.map(({ name }, index) => [name, table.rows[0]?.cells[index]]);
    expect(Object.fromEntries(cells)).toMatchObject({
      Name: 'edge',
      Phase: 'Ready',
      Reason: 'all well',
      Dialogs: '',
    });
  });

  test('watches with tables, and marks the end of the initial events', async () => {
    const query = 'watch=1&sendInitialEvents=true&allowWatchBookmarks=true&timeoutSeconds=0.2';
    const text = (await client.call(`${NAMESPACED}/pods?${query}`, { accept: TABLE })).body as string;
    const [added, bookmark] = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as unknown);
    expect(added).toMatchObject({ type: 'ADDED', object: { kind: 'Table', rows: [{}] } });
    expect(bookmark).toMatchObject({
      type: 'BOOKMARK',
      object: { metadata: { annotations: { 'k8s.io/initial-events-end': 'true' } } },
    });
  });

  test('publishes schemas by OpenAPI v3, and refuses unknown fields with strict validation', async () => {
    const index = (await client.call('/openapi/v3')).body as {
      paths: Record<string, { serverRelativeURL: string }>;
    };
    const { serverRelativeURL: path = '' } = index.paths['apis/sip.rehome.dev/v1alpha1'] ?? {};
    const found = (await client.call(path)).body as { components: { schemas: Record<string, object> } };
    expect(Object.values(found.components.schemas)).toContainEqual(
      expect.objectContaining({
        'x-kubernetes-group-version-kind': [expect.objectContaining({ kind: 'SipCluster' })],
      }),
    );
    const body = { ...cluster(), spec: { replica: 2 } };
    const asked = { method: 'PUT', body };
    expect(await client.call(`${CLUSTERS}/edge?fieldValidation=Strict`, asked)).toMatchObject({
      code: 400,
      body: { message: expect.stringContaining('"spec.replica", did you mean replicas?') as unknown },
    });
  });

  test('changes nothing by a write with dryRun', async () => {
    const tried = await client.call(`${POD}?dryRun=All`, { method: 'DELETE' });
    expect(tried).toMatchObject({ code: 200, body: { status: 'Success', details: { name: 'p' } } });
    const asked = { method: 'POST', body: configMap('tried') };
    expect((await client.call(`${NAMESPACED}/configmaps?dryRun=All`, asked)).code).toBe(201);
    expect((await client.call(`${NAMESPACED}/configmaps/tried`)).code).toBe(404);
    expect((await client.call(POD)).code).toBe(200);
  });

  test('serves Events as core/v1, too', async () => {
    const { uid = '' } = (await api.get(PODS, { namespace: 'default', name: 'p' })).metadata;
    await api.create(EVENTS, {
      apiVersion: 'events.k8s.io/v1',
      kind: 'Event',
      metadata: { name: 'e', namespace: 'default' },
      eventTime: '2026-01-01T00:00:00.000000Z',
      type: 'Normal',
      reason: 'Tested',
      action: 'Test',
      note: 'it works',
      reportingController: 'test',
      reportingInstance: 'test',
      regarding: { apiVersion: 'v1', kind: 'Pod', name: 'p', namespace: 'default', uid },
    });
    const events = `${NAMESPACED}/events?fieldSelector=involvedObject.uid%3D`;
    expect((await client.call(events + uid)).body).toMatchObject({
      kind: 'EventList',
      items: [{ apiVersion: 'v1', involvedObject: { name: 'p' }, message: 'it works', count: 1 }],
    });
    expect((await client.call(`${events}other`)).body).toMatchObject({ items: [] });
  });

  test('creates a Namespace with its first object, and deletes it with its content', async () => {
    const body = { ...configMap('a'), metadata: { name: 'a', namespace: 'calls' } };
    await client.call('/api/v1/namespaces/calls/configmaps', { method: 'POST', body });
    expect((await client.call('/api/v1/namespaces/calls')).body).toMatchObject({ kind: 'Namespace' });
    await client.call('/api/v1/namespaces/calls', { method: 'DELETE' });
    expect((await client.call('/api/v1/configmaps?fieldSelector=metadata.name%3Da')).body).toMatchObject({
      items: [],
    });
    expect((await client.call('/api/v1/namespaces/calls')).code).toBe(404);
  });

  test('completes an object that leaves its kind and name to the server', async () => {
    const body = { metadata: { generateName: 'made-' }, stringData: { a: 'b' } };
    const made = await client.call(`${NAMESPACED}/secrets`, { method: 'POST', body });
    expect(made).toMatchObject({ body: { kind: 'Secret', type: 'Opaque', data: { a: btoa('b') } } });
    expect(made).toMatchObject({
      code: 201,
      body: { metadata: { name: expect.stringMatching(/^made-\w+$/) } },
    });
  });

  test('answers access reviews: a client can do everything', async () => {
    const path = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
    const body = { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec: {} };
    expect((await client.call(path, { method: 'POST', body })).body).toMatchObject({
      status: { allowed: true },
    });
  });

  test('sends a signal to the process of a pod', async () => {
    const path = '/apis/local.rehome.dev/v1/namespaces/default/podsignals';
    const signal = (name: string, what: string): Promise<unknown> => {
      const body = { apiVersion: 'local.rehome.dev/v1', kind: 'PodSignal', metadata: { name }, signal: what };
      return client.call(path, { method: 'POST', body });
    };
    expect(await signal('p', 'SIGSTOP')).toMatchObject({ code: 201, body: { pid: 4711 } });
    expect(await signal('p', 'SIGTERM')).toMatchObject({ code: 400 });
    expect(await signal('none', 'SIGKILL')).toMatchObject({ code: 404 });
  });

  test('proxies HTTP requests to pods', async () => {
    const { port } = page.address() as AddressInfo;
    const path = `${NAMESPACED}/pods/p%3A${port}/proxy/debug/status?a=b`;
    expect(await client.call(path)).toEqual({ code: 200, body: 'page /debug/status?a=b' });
    expect(await client.call(`${NAMESPACED}/pods/p:1/proxy/`)).toMatchObject({ code: 503 });
  });

  describe('shows the log of a pod', () => {
    const line = (second: number): string =>
      `{"message":"${second}","timestamp":"2026-01-01T00:00:0${second}.000Z"}\n`;

    test('by tail, time, timestamps, or of the previous process', async () => {
      writeFileSync(log, line(1) + line(2) + line(3));
      expect((await client.call(`${POD}/log?tailLines=2`)).body).toBe(line(2) + line(3));
      expect((await client.call(`${POD}/log?sinceTime=2026-01-01T00:00:03Z`)).body).toEqual(
        JSON.parse(line(3)),
      );
      const stamped = await client.call(`${POD}/log?tailLines=1&timestamps=true`);
      expect(stamped.body).toBe(`2026-01-01T00:00:03.000Z ${line(3)}`);
      expect(await client.call(`${POD}/log?previous=true`)).toMatchObject({ code: 400 });
      expect(await client.call(`${POD}/log?container=nix`)).toMatchObject({ code: 400 });
    });

    test('until the process ends, with follow', async () => {
      writeFileSync(log, line(1));
      const followed = client.call(`${POD}/log?follow=true`);
      await pause(300);
      appendFileSync(log, line(2));
      await pause(300);
      appendFileSync(log, line(3));
      renameSync(log, `${log}.previous`);
      writeFileSync(log, line(4));
      expect((await followed).body).toBe(line(1) + line(2) + line(3));
    });
  });
});
