import { once } from 'node:events';
import type { Server } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { afterEach, describe, expect, test } from '@jest/globals';
import type { ConnectionBounds } from '../../../src/runtime/connections.ts';
import { endServer, listenAt } from '../../../src/runtime/listen.ts';
import { openHttpServer } from '../../../src/runtime/open-http-server.ts';

describe('openHttpServer', () => {
  let server: Server;
  const clients: Socket[] = [];
  let served: string[];
  let floods: number;

  afterEach(async () => {
    for (const client of clients.splice(0)) client.destroy();
    await endServer(server);
  });

  async function start(bounds?: ConnectionBounds): Promise<void> {
    served = [];
    floods = 0;
    server = openHttpServer(
      ({ url = '' }, response) => {
        served.push(url);
        if (url !== '/never') response.end('ok');
      },
      { ...(bounds && { bounds }), flooded: () => floods++ },
    );
    await listenAt(server, { address: '127.0.0.1', port: 0 });
  }

  async function open(from = '127.0.0.1', text = ''): Promise<Socket> {
    const { port } = server.address() as AddressInfo;
    const client = connect({ host: '127.0.0.1', port, localAddress: from });
    client.on('error', () => undefined);
    client.resume();
    clients.push(client);
    const accepted = once(server, 'connection');
    await once(client, 'connect');
    await accepted;
    if (text !== '') {
      const asked = once(server, 'request');
      client.write(text);
      await asked;
    }
    return client;
  }

  async function probe(from: string): Promise<string> {
    const client = await open(from);
    const answered = once(client, 'data') as Promise<[Buffer]>;
    client.write('GET /livez HTTP/1.1\r\nHost: pod\r\n\r\n');
    const [bytes] = await answered;
    return bytes.toString().split('\r\n')[0] ?? '';
  }

  test('answers a new connection of a source that has too many silent ones', async () => {
    await start();
    const silent: Socket[] = [];
    for (let count = 0; count < 40; count++) silent.push(await open());
    expect(await probe('127.0.0.1')).toBe('HTTP/1.1 200 OK');
    expect(silent.filter(({ closed }) => !closed)).toHaveLength(15);
    expect(silent.at(-1)?.closed).toBe(false);
  });

  test('answers a new connection when other sources have used up the total', async () => {
    await start({ perSource: 2, total: 4 });
    const silent = [await open('127.0.0.2'), await open('127.0.0.2')];
    silent.push(await open('127.0.0.3'), await open('127.0.0.3'));
    expect(await probe('127.0.0.4')).toBe('HTTP/1.1 200 OK');
    expect(silent.map(({ closed }) => closed)).toEqual([true, false, false, false]);
  });

  test('closes an idle connection before one whose request is being answered', async () => {
    await start({ perSource: 2, total: 4 });
    const busy = await open('127.0.0.1', 'GET /never HTTP/1.1\r\nHost: pod\r\n\r\n');
    const idle = await open();
    expect(await probe('127.0.0.1')).toBe('HTTP/1.1 200 OK');
    expect([busy.closed, idle.closed]).toEqual([false, true]);
  });

  function pipelined(paths: string[]): string {
    return paths.map((path) => `GET ${path} HTTP/1.1\r\nHost: pod\r\n\r\n`).join('');
  }

  test('answers a few pipelined requests in their order', async () => {
    await start();
    const client = await open();
    let answers = '';
    client.on('data', (bytes: Buffer) => (answers += bytes.toString()));
    client.write(pipelined(['/1', '/2', '/3']));
    while (answers.split('200 OK').length <= 3) await once(client, 'data');
    expect([served, floods]).toEqual([['/1', '/2', '/3'], 0]);
  });

  test('serves no request while an earlier one of its connection is unanswered', async () => {
    await start();
    await open('127.0.0.1', pipelined(['/never', '/behind']));
    await probe('127.0.0.1');
    expect(served).toEqual(['/never', '/livez']);
  });

  test('disconnects and counts a client that pipelines a flood of requests', async () => {
    await start();
    const client = await open();
    client.write(pipelined(Array.from({ length: 1_500 }, () => '/metrics')));
    await new Promise((resolve) => client.once('close', resolve));
    expect([served.length, floods]).toEqual([1, 1]);
  });

  test('ends a connection that sends no complete request, before it counts as stalled', async () => {
    await start();
    const silent = await open();
    const slow = await open();
    slow.write('GET /livez HTTP/1.1\r\nHost:');
    // A stalled connection would be closed without an answer.
    const answers = (await Promise.all([once(silent, 'data'), once(slow, 'data')])) as [Buffer][];
    for (const [bytes] of answers) expect(bytes.toString()).toMatch(/^HTTP\/1\.1 408 /);
  });
});
