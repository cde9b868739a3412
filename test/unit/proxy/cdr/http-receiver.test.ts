import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import { HttpReceiver } from '../../../../src/proxy/cdr/http-receiver.ts';
import { SYSTEM_NAMES } from '../../../../src/runtime/address-lookup.ts';

async function post(listener: RequestListener, token = 'secret\n'): Promise<unknown> {
  const folder = mkdtempSync(join(tmpdir(), 'token-'));
  const tokenFile = join(folder, 'token');
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  writeFileSync(tokenFile, token);
  const receiver = new HttpReceiver(
    {
      url: `http://127.0.0.1:${server.address().port}/?key=secret`,
      tokenFile,
    },
    SYSTEM_NAMES,
  );
  const failure = await new Promise((resolve) => receiver.send(['{"cdr":"ä"}', '{}'], resolve));
  receiver.close();
  server.close();
  rmSync(folder, { recursive: true });
  return failure;
}

test('a batch is posted as lines of JSON, with the token', async () => {
  let got: unknown;
  const failure = await post(async (request, response) => {
    got = [request.headers.authorization, await text(request)];
    response.writeHead(204).end();
  });
  expect([failure, got]).toEqual([undefined, ['Bearer secret', '{"cdr":"ä"}\n{}\n']]);
});

test.each([
  [302, false],
  [400, true],
  [401, false],
  [413, true],
  [429, false],
  [503, false],
])('status %i confirms nothing; it blames the batch: %s', async (status, isRefusal) => {
  const failure = await post((_request, response) => response.writeHead(status, { 'retry-after': 7 }).end());
  expect(failure).toEqual({ error: `HTTP status ${status}`, isRefusal, retryAfterMs: 7_000 });
});

test('a batch counts as unsent if nothing listens, but not if the receiver hangs up on it', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const receiver = new HttpReceiver({ url: `http://127.0.0.1:${server.address().port}/` }, SYSTEM_NAMES);
  await once(server.close(), 'close');
  expect(await new Promise((resolve) => receiver.send(['{}'], resolve))).toMatchObject({ isUnsent: true });
  expect(await post((request) => request.destroy())).toMatchObject({ isUnsent: false });
});

test('an answer without an end is cut off', async () => {
  const failure = await post((_request, response) => response.writeHead(500).write(Buffer.alloc(2 ** 20)));
  expect(failure).toMatchObject({ error: 'HTTP status 500' });
});

test.each(['secret', 'secret with spaces'])(
  'the error of a request with the token "%s" has no secret',
  async (token) => {
    expect(await post((request) => request.destroy(), token)).toMatchObject({
      error: expect.not.stringContaining('secret'),
    });
  },
);
