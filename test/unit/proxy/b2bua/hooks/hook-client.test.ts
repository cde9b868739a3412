import { afterEach, describe, expect, test } from '@jest/globals';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HttpHookClient } from '../../../../../src/proxy/b2bua/hooks/hook-client.ts';
import { SYSTEM_NAMES } from '../../../../../src/runtime/address-lookup.ts';
import { CertificateAuthority } from '../../../../../workbench/kubernetes/server/certificates.ts';

let server: http.Server;
let directory: string | undefined;
let nowMs = 0;

async function serve(handle: http.RequestListener, tls?: https.ServerOptions): Promise<string> {
  server = (tls ? https.createServer(tls, handle) : http.createServer(handle)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return `${tls ? 'https' : 'http'}://127.0.0.1:${server.address().port}/route`;
}

function fileWith(text: string): string {
  directory ??= mkdtempSync(join(tmpdir(), 'rehome-hook-'));
  writeFileSync(join(directory, 'file'), text);
  return join(directory, 'file');
}

function post(hook: object, client = new HttpHookClient(() => nowMs, SYSTEM_NAMES.find)): Promise<unknown> {
  return new Promise((resolve) => client.post(hook, '{"ü":1}', resolve));
}

afterEach(() => {
  server.closeAllConnections();
  server.close();
  if (directory) rmSync(directory, { recursive: true });
  directory = undefined;
});

test('requests share a connection, and carry the token that its file has now', async () => {
  const ports = new Set();
  const url = await serve((request, response) => {
    ports.add(request.socket.remotePort);
    response.end(`${request.method} ${request.headers.authorization} ${request.headers['content-length']}`);
  });
  const client = new HttpHookClient(() => nowMs, SYSTEM_NAMES.find);
  expect(await post({ url, tokenFile: fileWith('\uFEFFone\r\n') }, client)).toBe('POST Bearer one 8');
  nowMs += 2_000;
  await new Promise(setImmediate);
  expect(await post({ url, tokenFile: fileWith('two') }, client)).toBe('POST Bearer two 8');
  expect(ports.size).toBe(1);
});

test('the check of a path opens a connection, and sends nothing', async () => {
  const url = await serve(() => undefined);
  const closed = once(server, 'connection').then(([socket]) => once(socket, 'close').then(() => socket));
  await new Promise((resolve) =>
    new HttpHookClient(() => nowMs, SYSTEM_NAMES.find).connect({ url }, resolve),
  );
  expect((await closed).bytesRead).toBe(0);
});

test('a request that meets a stale connection is sent once more, on a new one', async () => {
  const used = new WeakSet();
  const url = await serve(({ socket }, response) => {
    if (used.has(socket)) socket.destroy();
    else response.end('fresh');
    used.add(socket);
  });
  const client = new HttpHookClient(() => nowMs, SYSTEM_NAMES.find);
  await Promise.all([post({ url }, client), post({ url }, client)]);
  await new Promise(setImmediate);
  expect(await post({ url }, client)).toBe('fresh');
});

test('the limits of a response count anew for each request on a connection', async () => {
  const ports = new Set();
  const url = await serve(({ socket }, response) => {
    ports.add(socket.remotePort);
    response.writeContinue();
    response.end('a'.repeat(16_000));
  });
  const client = new HttpHookClient(() => nowMs, SYSTEM_NAMES.find);
  for (let count = 0; count < 12; count++) expect(await post({ url }, client)).toHaveLength(16_000);
  expect(ports.size).toBeLessThan(3);
});

test('a connection is closed if the hook sends bytes between requests', async () => {
  const url = await serve((_request, response) => response.end('{}'));
  server.keepAliveTimeout = 0;
  const [[socket]] = await Promise.all([once(server, 'connection'), post({ url })]);
  socket.write('more');
  expect(await once(socket, 'close')).toEqual([false]);
});

describe('a hook has failed', () => {
  const CHUNKED = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';
  const endless = (response) => {
    const timer = setInterval(() => response.write(' '.repeat(9_000)), 1);
    response.on('close', () => clearInterval(timer));
  };
  test.each([
    ['with a redirect', (response) => response.writeHead(307, { location: '/other' }).end(), 'invalid'],
    ['with 401', (response) => response.writeHead(401).end('{}'), 'invalid'],
    ['with 500', (response) => response.writeHead(500).end('{}'), 'error'],
    ['with an endless body', endless, 'error'],
    [
      'with many interim responses',
      ({ socket }) => socket.write('HTTP/1.1 100 Continue\r\n\r\n'.repeat(9)),
      'error',
    ],
    ['with endless empty lines', ({ socket }) => socket.write('\r\n'.repeat(100_000)), 'error'],
    [
      'with long chunk extensions',
      ({ socket }) => socket.write(CHUNKED + `1;${'a'.repeat(9_000)}\r\n \r\n`.repeat(20)),
      'error',
    ],
    [
      'with endless trailers',
      ({ socket }) => socket.write(`${CHUNKED}0\r\n${'a: b\r\n'.repeat(20_000)}`),
      'unreachable',
    ],
    ['without HTTP', (response) => response.socket.end('SIP/2.0 200 OK\r\n\r\n'), 'unreachable'],
    ['by closing', (response) => response.socket.destroy(), 'unreachable'],
    ['in part', (response) => response.write('{', () => response.socket.destroy()), 'unreachable'],
  ])('if it answers %s, and is not asked again', async (_how, answer, result) => {
    let requests = 0;
    const url = await serve((_request, response) => {
      requests++;
      answer(response);
    });
    expect([await post({ url }), requests]).toMatchObject([{ result }, 1]);
  });

  test.each([
    [402, '{"reject":{"status":603}}'],
    [200, '{"reject":{"status":603}}'.padEnd(20_000)],
  ])('with the status %i or a long answer, whose body is kept for its rejection', async (status, body) => {
    const url = await serve((_request, response) => response.writeHead(status).end(body));
    expect(await post({ url })).toMatchObject({ result: 'invalid', body });
  });

  test('if its token cannot be sent', async () => {
    const url = await serve((_request, response) => response.end());
    expect(await post({ url, tokenFile: fileWith('a\nb') })).toMatchObject({
      why: expect.stringContaining('only the token'),
    });
  });
});

test('a request that is stopped closes the connection of a trickling answer', async () => {
  const url = await serve((_request, response) => response.write('{'));
  const stop = new HttpHookClient(() => nowMs, SYSTEM_NAMES.find).post({ url }, '{}', () => undefined);
  const [, response] = await once(server, 'request');
  stop();
  await once(response, 'close');
  expect(response.writableFinished).toBe(false);
});

test('a hook is reached at the address that the pod knows for its name', async () => {
  const url = await serve((request, response) => response.end(request.headers.host));
  const client = new HttpHookClient(
    () => nowMs,
    () => Promise.resolve(['127.0.0.1']),
  );
  expect(await post({ url: url.replace('127.0.0.1', 'router.invalid') }, client)).toMatch(/^router.invalid:/);
});

test('HTTPS trusts only the CA in caFile', async () => {
  const [own, other] = [new CertificateAuthority('own'), new CertificateAuthority('other')];
  const { certificate: cert, key } = own.issue({ commonName: 'router', names: ['127.0.0.1'] });
  const url = await serve((_request, response) => response.end('secure'), { cert, key });
  expect(await post({ url, caFile: fileWith(own.certificate) })).toBe('secure');
  expect(await post({ url, caFile: fileWith(other.certificate) })).toMatchObject({ result: 'unreachable' });
  expect(await post({ url })).toMatchObject({ result: 'unreachable' });
});
