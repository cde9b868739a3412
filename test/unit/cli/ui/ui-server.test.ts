import { once } from 'node:events';
import { request, type IncomingMessage, type RequestOptions } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { uiResources } from '../../../../src/cli/ui/resources.ts';
import { UiServer } from '../../../../src/cli/ui/ui-server.ts';
import { until } from '../../../../workbench/until.ts';

let server: UiServer;
let url: URL;
/** What the pod was asked for. */
let asked: string[];
let findPods: () => Promise<unknown>;

beforeEach(async () => {
  asked = [];
  const read = (path: string) => {
    asked.push(path);
    return Promise.reject(new Error('no answer'));
  };
  findPods = () => Promise.resolve([{ name: 'edge-0', read }]);
  server = new UiServer(await uiResources({ pods: () => findPods(), problems: () => Promise.resolve([]) }));
  url = new URL(await server.listen(0));
});
afterEach(() => server.close());

async function get(path: string, options: RequestOptions = {}) {
  const sent = request(new URL(path, url), { agent: false, ...options }).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

test('the page is on loopback, and may load and send nothing elsewhere', async () => {
  const { status, headers } = await get('');
  expect(url.href).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/[\w-]{32}\/$/);
  expect(status).toBe(200);
  expect(headers['content-security-policy']).toMatch(/^default-src 'none';.*frame-ancestors 'none'/);
  expect(headers['content-security-policy']).not.toMatch(/unsafe|\*|http/);
  expect(headers).toMatchObject({
    'cache-control': 'no-store',
    'cross-origin-resource-policy': 'same-origin',
    'referrer-policy': 'no-referrer',
  });
  expect(headers).not.toHaveProperty('access-control-allow-origin');
});

test.each(['/', '/cluster', `/${'a'.repeat(32)}/cluster`, '//cluster', '/%/', '*'])(
  'a request for %s, without the secret, is refused and reaches no pod',
  async (path) => {
    expect(await get('', { path })).toMatchObject({
      status: 403,
      body: expect.stringContaining('whole URL'),
    });
    expect(asked).toEqual([]);
  },
);

test.each([
  { host: 'site.example' },
  { host: '127.0.0.1.site.example:80' },
  { host: 'localhost.site.example' },
  { origin: 'https://site.example' },
  { origin: 'http://127.0.0.1:1' },
  { origin: 'null' },
])('a request with %j is refused, even with the secret', async (headers) => {
  expect((await get('cluster', { headers })).status).toBe(403);
  expect(asked).toEqual([]);
});

test('the page works through a tunnel that ends at another port', async () => {
  const headers = { host: 'localhost:8000', origin: 'http://localhost:8000' };
  expect((await get('page.js', { headers })).status).toBe(200);
});

test.each(['POST', 'PUT', 'DELETE', 'OPTIONS'])('%s is refused', async (method) => {
  expect((await get('cluster', { method })).status).toBe(405);
});

test.each(['ladders?secrets=true', 'calls?secrets=true', 'calls?status=busy', 'calls?since=soon'])(
  '%s is refused and reaches no pod',
  async (path) => {
    expect((await get(path)).status).toBe(400);
    expect(asked).toEqual([]);
  },
);

test('a search names the pods that are down, and does not ask them', async () => {
  const { body } = await get('calls?party=100');
  expect(JSON.parse(body)).toMatchObject({ rows: [], failures: ['edge-0: no answer'] });
  expect(asked).toEqual(['/debug/status']);
});

test('only eight requests wait for the cluster at a time', async () => {
  const waiting: ((error: Error) => void)[] = [];
  const slow = () => new Promise<never>((_resolve, reject) => waiting.push(reject));
  await server.close();
  server = new UiServer(new Map([['ladders', slow]]));
  url = new URL(await server.listen(0));
  const searches = Array.from({ length: 8 }, () => get('ladders'));
  await until(() => waiting.length === 8, 30_000, 'eight searches');
  expect((await get('ladders')).status).toBe(429);
  for (const reject of waiting.splice(0)) reject(new Error('the cluster is away'));
  for (const search of searches)
    expect(await search).toMatchObject({ status: 502, body: 'the cluster is away\n' });
  const next = get('ladders');
  await until(() => waiting.length === 1, 30_000, 'a further search');
  waiting[0](new Error('the cluster is away'));
  expect((await next).status).toBe(502);
});

test('a search ends when the page no longer waits for it', async () => {
  let told: AbortSignal | undefined;
  await server.close();
  server = new UiServer(new Map([['calls', (_query, signal) => new Promise(() => (told = signal))]]));
  url = new URL(await server.listen(0));
  const page = new AbortController();
  const search = get('calls', { signal: page.signal });
  await until(() => told?.aborted === false, 30_000, 'the search');
  page.abort();
  await expect(search).rejects.toThrow('aborted');
  await until(() => told.aborted, 30_000, 'its end');
});

test('the page gets no verdict until the pods have been listed', async () => {
  findPods = () => Promise.reject(new Error('connection refused'));
  expect(await get('cluster')).toMatchObject({
    status: 502,
    body: 'The pods cannot be listed: connection refused\n',
  });
});
