import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { NODES } from '../../src/kube/kinds.ts';
import { RestClient } from '../../src/kube/rest-client.ts';
import { openSocket } from '../../src/proxy/admin/trace/hep/collector-socket.ts';
import { HttpHookClient } from '../../src/proxy/b2bua/hooks/hook-client.ts';
import { HttpReceiver } from '../../src/proxy/cdr/http-receiver.ts';
import { SYSTEM_NAMES } from '../../src/runtime/address-lookup.ts';
import { pemIn, TestAuthority } from '../test-authority.ts';

jest.setTimeout(30_000);

const cleanUps = [];
afterEach(() => Promise.all(cleanUps.splice(0).map((cleanUp) => cleanUp())));

const answer = (_, response) => response.end('{"metadata":{},"items":[]}');

async function listening(server, host = '127.0.0.1', port = 0): Promise<number> {
  cleanUps.push(() => server.close().closeAllConnections());
  await once(server.listen(port, host), 'listening');
  return server.address().port;
}

async function listNodes(access): Promise<unknown> {
  const client = new RestClient({ ...access, random: Math.random });
  cleanUps.push(() => client.close());
  return client.list(NODES, {});
}

const post = (client, hook) => new Promise((resolve) => client.post(hook, '{}', resolve));

/** Each resolves to whether the client trusts the server at a port. */
const CLIENTS = {
  'the API server': (port, file) =>
    listNodes({ server: `https://127.0.0.1:${port}`, ca: { file } }).then(Boolean, () => false),
  'a hook': async (port, caFile) =>
    typeof (await post(new HttpHookClient(Date.now, SYSTEM_NAMES.find), {
      url: `https://127.0.0.1:${port}`,
      caFile,
    })) === 'string',
  'a receiver of CDRs': async (port, caFile) => {
    const receiver = new HttpReceiver({ url: `https://127.0.0.1:${port}`, caFile }, SYSTEM_NAMES);
    const checked = await new Promise((resolve) => receiver.check(resolve));
    return !(checked ?? (await new Promise((resolve) => receiver.send(['{}'], resolve))));
  },
  'a HEP collector': (port, file) =>
    new Promise((resolve) => {
      const settings = { address: `127.0.0.1:${port}`, transport: 'TLS', ca: readFileSync(file, 'utf8') };
      const socket = openSocket(settings, '127.0.0.1', {
        ready: () => resolve(true),
        failed: () => resolve(false),
      });
      cleanUps.push(() => socket.close());
    }),
};

test.each(Object.keys(CLIENTS))(
  'the CA file for %s may have a root, an intermediate or the certificate itself',
  async (name) => {
    const root = new TestAuthority('Root');
    const [own, other] = ['Own', 'Other'].map((each) => new TestAuthority(each, undefined, { issuer: root }));
    cleanUps.push(...[root, own, other].map((each) => () => each.remove()));
    const pem = pemIn(own.issue('server', 'IP:127.0.0.1'));
    const port = await listening(https.createServer(pem, answer));
    const pinned = pem.cert.replace(own.certificate, '');
    const trusted = [];
    for (const [index, text] of [root.certificate, own.certificate, pinned, other.certificate].entries()) {
      const file = join(root.directory, `${index}.crt`);
      writeFileSync(file, text);
      trusted.push(await CLIENTS[name](port, file));
    }
    expect(trusted).toEqual([true, true, true, false]);
  },
);

test('an API server is reached at a port that fetch blocks', async () => {
  const hosts = [];
  const server = http.createServer(answer).on('request', ({ headers }) => hosts.push(headers.host));
  await listening(server, '127.0.66.66', 6666);
  await listNodes({ server: 'http://127.0.66.66:6666' });
  expect(hosts).toEqual(['127.0.66.66:6666']);
});

/** A server whose queue of connections is full, so that it drops each SYN until it is woken. */
async function deafServer(host: string, port = 0): Promise<{ port: number; wake: () => void }> {
  const asleep = new Int32Array(new SharedArrayBuffer(4));
  const program = `const { parentPort, workerData: { asleep, host, port } } = require('node:worker_threads');
    const server = require('node:http').createServer((_, response) => response.end('far'));
    server.listen({ host, port, backlog: 1 }, () => { parentPort.postMessage(server.address().port); Atomics.wait(asleep, 0, 0); });`;
  const worker = new Worker(program, { eval: true, execArgv: [], workerData: { asleep, host, port } });
  const [bound] = await once(worker, 'message');
  const queued = [connect(bound, host), connect(bound, host)];
  cleanUps.push(...queued.map((each) => () => each.destroy()), () => worker.terminate());
  await Promise.all(queued.map((each) => once(each, 'connect')));
  const wake = () => {
    Atomics.store(asleep, 0, 1);
    Atomics.notify(asleep, 0);
  };
  return { port: bound, wake };
}

describe('a hook whose name has several addresses', () => {
  test('is used if its connection takes a second, and the last address refuses', async () => {
    const { port, wake } = await deafServer('127.0.0.1');
    const client = new HttpHookClient(Date.now, async () => ['127.0.0.1', '127.0.0.2']);
    const answered = post(client, { url: `http://hook.example:${port}`, timeoutMs: 10_000 });
    setTimeout(wake, 100);
    expect(await answered).toBe('far');
  });

  test('is used behind a silent address, which is then tried last', async () => {
    const { port, wake } = await deafServer('127.0.0.1');
    const closing = (_, response) => response.setHeader('connection', 'close').end('near');
    await listening(http.createServer(closing), '127.0.0.2', port);
    const client = new HttpHookClient(Date.now, async () => ['127.0.0.1', '127.0.0.2']);
    expect(await post(client, { url: `http://hook.example:${port}`, timeoutMs: 200 })).toBe('near');
    wake();
    expect(await post(client, { url: `http://hook.example:${port}`, timeoutMs: 10_000 })).toBe('near');
  });
});
