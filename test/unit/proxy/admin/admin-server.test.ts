import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { once } from 'node:events';
import { get } from 'node:http';
import { connect } from 'node:net';
import { AdminServer, type AdminSource } from '../../../../src/proxy/admin/admin-server.ts';
import type { DialogFilter } from '../../../../src/proxy/calls/dialog-filter.ts';
import type { Logger } from '../../../../src/runtime/logger.ts';
import type { DialogsReport, PodStatus } from '../../../../src/schema/reports/pod-report.ts';
import { pause } from '../../../../workbench/until.ts';
import { freePort } from '../../../integration/mesh/mesh-cluster.ts';

describe('AdminServer', () => {
  let server: AdminServer;
  let url: string;
  let port: number;
  let reason: string;
  let asked: DialogFilter[];
  let errors: string[];
  let source: AdminSource;
  let log: Logger;

  beforeEach(async () => {
    reason = '';
    asked = [];
    errors = [];
    source = {
      limitReached: () => undefined,
      unreadyReason: () => reason,
      shouldLoseConnections: (readyPods) => reason !== 'draining' && readyPods > 0,
      unsettledReason: () => reason,
      details: () => ({ pod: 'edge-0', shards: [] }) as unknown as PodStatus,
      dialogs: (filter): DialogsReport => {
        if (filter.upTo === 'boom') throw new Error('boom');
        asked.push(filter);
        return { pod: 'edge-0', total: 0, dialogs: [] };
      },
      endedCalls: () => Promise.resolve('since is wrong'),
      bindings: () => Promise.resolve({ pod: 'edge-0', total: 0, bindings: [] }),
      desk: {
        take: (body, client) =>
          Promise.resolve(body === '' ? { status: 400, problem: client } : { changed: true }),
      },
      metrics: () => Promise.resolve('rehome_timers 7\n'),
    };
    log = { level: 'info', error: (text: string) => errors.push(text) } as unknown as Logger;
    server = new AdminServer(source, log);
    port = await freePort('127.0.0.1');
    url = `http://127.0.0.1:${String(port)}`;
    await server.start({ address: '127.0.0.1', port });
  });

  afterEach(async () => {
    await server.stop();
  });

  test('/readyz says why the pod is not ready', async () => {
    const ready = await fetch(`${url}/readyz`);
    expect([ready.status, await ready.json()]).toEqual([200, { ready: true, reason: '' }]);
    reason = 'draining';
    const unready = await fetch(`${url}/readyz`);
    expect([unready.status, await unready.json()]).toEqual([503, { ready: false, reason: 'draining' }]);
    expect((await fetch(`${url}/livez`)).status).toBe(200);
  });

  test("a check of /readyz from the pod's machine is noted, unless a load balancer sends it", async () => {
    const noted: string[] = [];
    for (const path of ['/readyz', '/readyz?readyPods=2', '/livez']) {
      server.onLocalCheck = () => noted.push(path);
      await fetch(url + path);
    }
    expect(noted).toEqual(['/readyz']);
  });

  test.each([
    ['isolated', '?readyPods=2', 410],
    ['isolated', '?readyPods=0', 503],
    ['isolated', '?readyPods=many', 503],
    ['isolated', '', 503],
    ['draining', '?readyPods=2', 503],
    ['', '?readyPods=2', 200],
  ])('with the reason "%s", /readyz%s answers %d', async (given, query, status) => {
    reason = given;
    expect((await fetch(`${url}/readyz${query}`)).status).toBe(status);
  });

  describe('behind a load balancer', () => {
    const SIGNATURE = '\r\n\r\n\0\r\nQUIT\n';
    const HEADERS = [
      ['of version 1', 'PROXY TCP4 127.0.0.1 127.0.0.1 4000 9090\r\n'],
      ['of version 1 without addresses', 'PROXY UNKNOWN\r\n'],
      ['of version 2 without addresses', `${SIGNATURE}\x20\0\0\0`],
      [
        'of version 2 with a TLV',
        `${SIGNATURE}\x21\x11\0\x10\x7f\0\0\x01\x7f\0\0\x01\x0f\x20\x23\x02\x04\0\x01\0`,
      ],
    ];
    const request = (path, more = 'Connection: close\r\n') =>
      `GET ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n${more}\r\n`;

    /** Sends each piece in a packet of its own. Resolves to the statuses of the responses when the pod has closed the connection. */
    async function statusesOf(...pieces) {
      const socket = connect({ host: '127.0.0.1', port, noDelay: true });
      let received = '';
      socket.on('data', (bytes) => (received += bytes));
      const closed = once(socket, 'close');
      for (const piece of pieces) {
        socket.write(piece, 'latin1');
        await pause(2);
      }
      await closed;
      return [...received.matchAll(/^HTTP\/1\.1 (\d+)/gm)].map(([, status]) => Number(status));
    }

    test.each(HEADERS)('/readyz answers after a PROXY header %s', async (_name, header) => {
      expect(await statusesOf(header + request('/readyz'))).toEqual([200]);
      reason = 'draining';
      expect(await statusesOf(...header, request('/readyz'))).toEqual([503]);
    });

    test.each(HEADERS)('each private page needs the token after a PROXY header %s', async (_name, header) => {
      server.access = { token: 'secret' };
      const requests = [request('/debug/status', ''), request('/debug/status', '')];
      expect(await statusesOf(header, ...requests, request('/debug/status?token=secret'))).toEqual([
        403, 403, 200,
      ]);
    });

    test('a local request that begins like a PROXY header keeps its rights', async () => {
      const rest =
        'UT /log/level HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 4\r\n\r\n';
      expect([await statusesOf('P', rest, 'warn'), log.level]).toEqual([[200], 'warn']);
    });

    test('a malformed or second PROXY header gets 400', async () => {
      expect(await statusesOf(`PROXY TCP4 a b 1 2\r\n${request('/readyz')}`)).toEqual([400]);
      expect(await statusesOf('PROXY UNKNOWN\r\n'.repeat(2) + request('/readyz'))).toEqual([400]);
    });

    test('a connection is closed if it stays silent, ends early, or never completes its PROXY header', async () => {
      const ended = connect({ host: '127.0.0.1', port }).end().resume();
      const reset = connect({ host: '127.0.0.1', port }, () => reset.resetAndDestroy());
      const closings = [statusesOf(), statusesOf('PROXY TCP4'), once(ended, 'close')];
      expect(await Promise.all(closings)).toEqual([[], [], [false]]);
    });
  });

  test('/settledz says why a rollout must wait, although the pod is ready', async () => {
    const settled = await fetch(`${url}/settledz`);
    expect([settled.status, await settled.json()]).toEqual([200, { settled: true, reason: '' }]);
    source.unsettledReason = () => 'not in sync';
    const unsettled = await fetch(`${url}/settledz`);
    expect([unsettled.status, await unsettled.json()]).toEqual([
      503,
      { settled: false, reason: 'not in sync' },
    ]);
    expect((await fetch(`${url}/readyz`)).status).toBe(200);
  });

  test('/orders passes the body and the client on, and answers with the outcome', async () => {
    const taken = await fetch(`${url}/orders`, { method: 'PUT', body: '{}' });
    expect([taken.status, await taken.json()]).toEqual([200, { changed: true }]);
    const refused = await fetch(`${url}/orders`, { method: 'PUT' });
    expect([refused.status, await refused.text()]).toEqual([400, '127.0.0.1\n']);
  });

  test.each(['/orders', '/log/level'])(
    '%s takes nothing from a web page on the machine of the pod',
    async (path) => {
      const statuses = ['PUT', 'POST', 'OPTIONS'].map(async (method) => {
        const response = await fetch(url + path, { method, body: 'debug', headers: { Origin: url } });
        return [response.status, response.headers.has('access-control-allow-origin')];
      });
      expect(await Promise.all(statuses)).toEqual([
        [403, false],
        [405, false],
        [405, false],
      ]);
    },
  );

  test.each([
    ['/servers/drain', { 'Accept-Language': 'de' }],
    ['/debug/trace/events', { Host: 'site.example' }],
  ])('%s refuses and counts a GET with %j', async (path, headers) => {
    source.limitReached = (code) => errors.push(code);
    const [response] = await once(get(url + path, { headers, agent: false }), 'response');
    expect([response.resume().statusCode, errors]).toEqual([403, ['http_forbidden']]);
  });

  test('/metrics has the text format of Prometheus', async () => {
    const response = await fetch(`${url}/metrics`);
    expect(response.headers.get('content-type')).toContain('version=0.0.4');
    expect(await response.text()).toBe('rehome_timers 7\n');
  });

  test('/debug/dialogs applies filters, and rejects unknown ones', async () => {
    await fetch(`${url}/debug/dialogs`);
    await fetch(`${url}/debug/dialogs?limit=5&callId=a%40b&shard=t&state=early&away=true`);
    expect(asked).toMatchObject([{ limit: 100 }, { limit: 5, state: 'early', away: true }]);
    for (const query of [
      'limit=-1',
      'limit=all',
      'limit=10001',
      'limit=',
      'state=ended',
      'away=no',
      'caller=a',
    ]) {
      const response = await fetch(`${url}/debug/dialogs?${query}`);
      expect(response.status).toBe(400);
    }
    expect(asked).toHaveLength(2);
  });

  test('/log/level accepts known levels by PUT only', async () => {
    const put = (body: string): Promise<Response> => fetch(`${url}/log/level`, { method: 'PUT', body });
    expect((await put('debug\n')).status).toBe(200);
    expect(log.level).toBe('debug');
    expect((await put('loud')).status).toBe(400);
    expect((await put('x'.repeat(5000))).status).toBe(413);
    const got = await fetch(`${url}/log/level`);
    expect([got.status, got.headers.get('allow')]).toEqual([405, 'PUT']);
    expect(log.level).toBe('debug');
  });

  test('answers HEAD without a body, names the pages after a 404, and the method after a 405', async () => {
    const head = await fetch(`${url}/debug/status`, { method: 'HEAD' });
    expect([head.status, Number(head.headers.get('content-length')) > 0, await head.text()]).toEqual([
      200,
      true,
      '',
    ]);
    const missing = await fetch(`${url}/`);
    expect([missing.status, await missing.text()]).toEqual([404, expect.stringContaining('/readyz')]);
    const posted = await fetch(`${url}/livez`, { method: 'POST', body: 'x'.repeat(100_000) });
    expect([posted.status, posted.headers.get('allow')]).toEqual([405, 'GET, HEAD']);
  });

  test('survives an error in a page, and a request target that is not a URL', async () => {
    expect((await fetch(`${url}/debug/dialogs?upTo=boom`)).status).toBe(500);
    expect(errors).toEqual(['HTTP request failed']);
    const answer = await new Promise<string>((resolve) => {
      const socket = connect(port, '127.0.0.1', () =>
        socket.write('GET //[ HTTP/1.1\r\nHost: pod\r\nConnection: close\r\n\r\n'),
      );
      let text = '';
      socket.on('data', (bytes) => (text += bytes.toString()));
      socket.on('close', () => {
        resolve(text);
      });
    });
    expect(answer).toMatch(/^HTTP\/1\.1 404 /);
    expect((await fetch(`${url}/livez`)).status).toBe(200);
  });

  test('lists registrations, and says what is wrong with a query of CDRs', async () => {
    expect(await (await fetch(`${url}/debug/registrations`)).json()).toMatchObject({ total: 0 });
    const refused = await fetch(`${url}/debug/cdrs?since=x`);
    expect([refused.status, await refused.text()]).toEqual([400, 'since is wrong\n']);
  });

  test('does not take the token for a filter', async () => {
    expect((await fetch(`${url}/debug/dialogs?limit=5&token=secret`)).status).toBe(200);
    expect(asked).toMatchObject([{ limit: 5 }]);
  });

  test('does not start if its address is taken', async () => {
    await expect(server.start({ address: '127.0.0.1', port })).rejects.toThrow();
  });
});
