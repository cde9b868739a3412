import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import type { WatchEvent } from '../../../src/kube/api.ts';
import { CONFIG_MAPS, NETWORK_POLICIES, PODS, SECRETS } from '../../../src/kube/kinds.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { RestClient, type RestConfig } from '../../../src/kube/rest-client.ts';
import { refused } from './api-under-test.ts';

const REF = { namespace: 'default', name: 'p' };

describe('the REST client', () => {
  let server: Server | undefined;
  let client: RestClient | undefined;

  afterEach(async () => {
    client?.close();
    server?.closeAllConnections();
    await new Promise((resolve) => {
      if (server === undefined) resolve(undefined);
      else server.close(resolve);
    });
  });

  /** A client of a server with this behaviour. */
  async function against(listener: RequestListener, config: Partial<RestConfig> = {}): Promise<RestClient> {
    server = createServer(listener);
    await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    client = new RestClient({ server: `http://127.0.0.1:${String(port)}`, random: () => 0.5, ...config });
    return client;
  }

  test('reports a missing server as Unreachable', async () => {
    const api = new RestClient({ server: 'http://127.0.0.1:2', random: () => 0 });
    await expect(api.get(PODS, REF)).rejects.toEqual(refused('Unreachable', 0));
    const { signal } = new AbortController();
    const watch = api.watch(PODS, { resourceVersion: '1', signal }, () => undefined);
    await expect(watch).rejects.toEqual(refused('Unreachable', 0));
  });

  test('reports a connection that closes before the response as Unreachable', async () => {
    const api = await against((request) => {
      request.socket.destroy();
    });
    await expect(api.delete(PODS, REF)).rejects.toEqual(refused('Unreachable', 0));
  });

  /** Answers the first request of each connection, and closes it at the second, as if it had been idle for too long. */
  function closingAtReuse(methods: (string | undefined)[]): RequestListener {
    const used = new WeakSet<object>();
    return ({ method, socket }, response) => {
      methods.push(method);
      if (used.has(socket)) socket.destroy();
      else response.end('{"metadata":{"name":"p"}}');
      used.add(socket);
    };
  }

  test('repeats a GET if the server closes a connection just when it is reused', async () => {
    const methods: (string | undefined)[] = [];
    const api = await against(closingAtReuse(methods));
    await api.get(PODS, REF);
    await expect(api.get(PODS, REF)).resolves.toMatchObject({ metadata: { name: 'p' } });
    expect(methods).toEqual(['GET', 'GET', 'GET']);
  });

  test('does not repeat a write in that case, since the server may have performed it', async () => {
    const methods: (string | undefined)[] = [];
    const api = await against(closingAtReuse(methods));
    await api.get(PODS, REF);
    await expect(api.delete(PODS, REF)).rejects.toEqual(refused('Unreachable', 0));
    expect(methods).toEqual(['GET', 'DELETE']);
  });

  test('does not repeat a GET if the server closes a new connection', async () => {
    let requests = 0;
    const api = await against(({ socket }) => {
      requests++;
      socket.destroy();
    });
    await expect(api.get(PODS, REF)).rejects.toEqual(refused('Unreachable', 0));
    expect(requests).toBe(1);
  });

  test.each([
    [401, '', 'Unauthorized'],
    [403, 'forbidden by a proxy', 'Forbidden'],
    [409, '{"kind":"Status","reason":"AlreadyExists","code":409,"message":"it is there"}', 'AlreadyExists'],
    [429, '{"kind":"Status","reason":"TooManyRequests","code":429}', 'TooManyRequests'],
    [503, '<html>', 'InternalError'],
  ] as const)('reports the response %i %s as %s', async (code, body, reason) => {
    const api = await against((_request, response) => {
      response.writeHead(code).end(body);
    });
    await expect(api.get(PODS, REF)).rejects.toEqual(refused(reason, code));
  });

  test('joins the pages of a list, and sets the kind of its items', async () => {
    const asked: string[] = [];
    const api = await against(({ url = '' }, response) => {
      asked.push(url);
      const last = url.includes('continue=more');
      const metadata = last ? { resourceVersion: '7' } : { resourceVersion: '7', continue: 'more' };
      response.end(JSON.stringify({ metadata, items: [{ metadata: { name: last ? 'b' : 'a' } }] }));
    });
    const { items, resourceVersion } = await api.list(PODS, { namespace: 'default', labels: { a: 'b' } });
    expect(items).toEqual([
      { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' } },
      { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'b' } },
    ]);
    expect(resourceVersion).toBe('7');
    expect(asked[0]).toBe('/api/v1/namespaces/default/pods?labelSelector=a%3Db&limit=20');
    await api.list(SECRETS, { fields: { type: 'Opaque' } });
    expect(asked[2]).toBe('/api/v1/secrets?fieldSelector=type%3DOpaque&limit=20');
    const requestsAtTrim: number[] = [];
    await api.list(PODS, {
      hasLabel: 'a',
      trim: (pod) => {
        requestsAtTrim.push(asked.length);
        return pod;
      },
    });
    expect(asked[4]).toBe('/api/v1/pods?labelSelector=a&limit=20');
    // Each page is reduced before the next one is requested.
    expect(requestsAtTrim).toEqual([5, 6]);
  });

  test('reads watch events across chunk boundaries', async () => {
    const line = Buffer.from(
      `${JSON.stringify({ type: 'ADDED', object: { metadata: { name: 'ümläut' } } })}\n`,
    );
    const api = await against((_request, response) => {
      response.writeHead(200);
      const feed = (at: number): void => {
        response.write(line.subarray(at, at + 1), () => {
          if (at + 1 < line.length) setImmediate(feed, at + 1);
          else response.end(line.subarray(0, 10));
        });
      };
      feed(0);
    });
    const events: WatchEvent<Pod>[] = [];
    const { signal } = new AbortController();
    await api.watch(PODS, { resourceVersion: '1', signal }, (event) => events.push(event));
    expect(events).toEqual([{ type: 'ADDED', object: { metadata: { name: 'ümläut' } } }]);
  });

  test.each([
    ['{"type":"ERROR","object":{"code":410,"reason":"Expired","message":"too old"}}', 'Expired', 410],
    ['{"type":"ERROR","object":{"code":500}}', 'InternalError', 500],
  ] as const)('reports the watch event %s as %s', async (line, reason, code) => {
    const api = await against((_request, response) => {
      response.write(`${line}\n`);
    });
    const { signal } = new AbortController();
    const watch = api.watch(PODS, { resourceVersion: '1', signal }, () => undefined);
    await expect(watch).rejects.toEqual(refused(reason, code));
  });

  test('reports the message and the Retry-After of a refused watch', async () => {
    const api = await against((_request, response) => {
      response.writeHead(429, { 'retry-after': '7', 'content-type': 'application/json' });
      response.end('{"kind":"Status","code":429,"message":"too busy"}');
    });
    const { signal } = new AbortController();
    const watch = api.watch(PODS, { resourceVersion: '1', signal }, () => undefined);
    await expect(watch).rejects.toMatchObject({
      reason: 'TooManyRequests',
      message: 'too busy',
      retryAfterMs: 7000,
    });
  });

  test('writes and reads fields that the models of the library lack, rename or convert', async () => {
    const api = await against((request, response) => request.pipe(response));
    const policy = {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { ...REF, creationTimestamp: '2026-01-01T00:00:00Z' },
      spec: { ingress: [{ from: [{ podSelector: {} }] }], ofNextVersion: true },
    };
    expect(await api.create(NETWORK_POLICIES, policy)).toEqual(policy);
  });

  test('distinguishes a silent watch from a broken one', async () => {
    const api = await against(
      (_request, response) => {
        response.writeHead(200).flushHeaders();
      },
      { watchIdleMs: 50 },
    );
    const { signal } = new AbortController();
    const silent = api.watch(PODS, { resourceVersion: '1', signal }, () => undefined);
    await expect(silent).rejects.toEqual(refused('Silent', 0));
    server?.removeAllListeners('request').on('request', (_request, response) => {
      response.writeHead(200).write('\n', () => response.destroy());
    });
    const broken = api.watch(PODS, { resourceVersion: '1', signal }, () => undefined);
    await expect(broken).rejects.toEqual(refused('Unreachable', 0));
  });

  test('passes on an error of the event handler', async () => {
    const api = await against((_request, response) => {
      response.write('{"type":"ADDED","object":{"metadata":{"name":"p"}}}\n');
    });
    const { signal } = new AbortController();
    const watch = api.watch(PODS, { resourceVersion: '1', signal }, () => {
      throw new RangeError('mine');
    });
    await expect(watch).rejects.toThrow(RangeError);
  });

  test('reports a timeout as Unreachable and closes the connection', async () => {
    const ports: (number | undefined)[] = [];
    const api = await against(
      ({ socket }, response) => {
        if (ports.push(socket.remotePort) > 1) response.end('{"metadata":{"name":"p"}}');
      },
      { requestTimeoutMs: 999.5 },
    );
    await expect(api.get(PODS, REF)).rejects.toThrow('no response within 999.5 ms');
    expect(await api.get(PODS, REF)).toMatchObject({ metadata: { name: 'p' } });
    expect(new Set(ports).size).toBe(2);
  });

  test('reuses connections, and sends the token in the file and its own name', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rehome-token-'));
    const tokenFile = join(folder, 'token');
    writeFileSync(tokenFile, 'first\n');
    const ports = new Set<number | undefined>();
    const tokens = new Set<string | undefined>();
    const agents = new Set<string | undefined>();
    const listener: RequestListener = (request, response) => {
      ports.add(request.socket.remotePort);
      tokens.add(request.headers.authorization);
      agents.add(request.headers['user-agent']);
      response.end('{"metadata":{"name":"p"}}');
    };
    try {
      const api = await against(listener, { token: { file: tokenFile } });
      for (let count = 0; count < 20; count++) await api.get(CONFIG_MAPS, REF);
      expect(ports.size).toBe(1);
      expect([...tokens]).toEqual(['Bearer first']);
      expect([...agents]).toEqual(['rehome']);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  test('reads a rejected token again and repeats the request', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rehome-token-'));
    const tokenFile = join(folder, 'token');
    writeFileSync(tokenFile, 'old');
    try {
      let validToken = 'old';
      const listener: RequestListener = (request, response) => {
        const isGood = request.headers.authorization === `Bearer ${validToken}`;
        response.writeHead(isGood ? 200 : 401).end(isGood ? '{"metadata":{"name":"p"}}' : '');
      };
      const api = await against(listener, { token: { file: tokenFile } });
      await api.get(PODS, REF);
      validToken = 'new';
      await expect(api.get(PODS, REF)).rejects.toEqual(refused('Unauthorized', 401));
      writeFileSync(tokenFile, 'new');
      expect(await api.get(PODS, REF)).toMatchObject({ metadata: { name: 'p' } });
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  test.each([429, 503])('repeats a request after status %i with Retry-After', async (code) => {
    let asked = 0;
    const api = await against((_request, response) => {
      if (++asked < 3) response.writeHead(code, { 'retry-after': '0' }).end();
      else response.end('{"metadata":{"name":"p"}}');
    });
    expect(await api.get(PODS, REF)).toMatchObject({ metadata: { name: 'p' } });
    expect(asked).toBe(3);
  });

  test('gives up after several retries, or if the pause is too long', async () => {
    let asked = 0;
    let after = '0';
    const api = await against((_request, response) => {
      asked++;
      response.writeHead(429, { 'retry-after': after }).end();
    });
    await expect(api.get(PODS, REF)).rejects.toMatchObject({ code: 429, retryAfterMs: 0 });
    expect(asked).toBe(4);
    after = '60';
    await expect(api.get(PODS, REF)).rejects.toMatchObject({ code: 429, retryAfterMs: 60_000 });
    expect(asked).toBe(5);
  });

  test('does not repeat a rejected eviction', async () => {
    let asked = 0;
    const api = await against((_request, response) => {
      asked++;
      response.writeHead(429, { 'retry-after': '0' }).end();
    });
    await expect(api.evict(REF)).rejects.toEqual(refused('TooManyRequests', 429));
    expect(asked).toBe(1);
  });

  test('does not delay requests because of many watches', async () => {
    const api = await against(({ url = '' }, response) => {
      if (url.includes('watch=true')) response.writeHead(200).flushHeaders();
      else response.end('{"metadata":{"name":"p"}}');
    });
    const stop = new AbortController();
    const watches = Array.from({ length: 100 }, () =>
      api.watch(PODS, { resourceVersion: '1', signal: stop.signal }, () => undefined),
    );
    expect(await api.get(PODS, REF)).toMatchObject({ metadata: { name: 'p' } });
    stop.abort();
    await Promise.all(watches);
  });

  test('closes the request to a pod for which nobody waits any more', async () => {
    const stop = new AbortController();
    const closed = Promise.withResolvers();
    const api = await against((_request, response) => {
      response.on('close', () => closed.resolve(true));
      stop.abort();
    });
    await expect(api.readPod(REF, 9090, '/debug/cdrs', stop.signal)).rejects.toThrow();
    expect(await closed.promise).toBe(true);
  });

  test('puts the path of the server URL before that of the API', async () => {
    const paths: (string | undefined)[] = [];
    const api = await against(({ url }, response) => {
      paths.push(url);
      response.end('{"metadata":{"name":"p"}}');
    });
    const { port } = server?.address() as AddressInfo;
    const behind = new RestClient({
      server: `http://127.0.0.1:${String(port)}/clusters/a/`,
      random: () => 0,
    });
    await behind.get(PODS, REF);
    await api.get(PODS, REF);
    behind.close();
    const path = '/api/v1/namespaces/default/pods/p';
    expect(paths).toEqual([`/clusters/a${path}`, path]);
  });
});
