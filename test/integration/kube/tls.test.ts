import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import { createServer as createHttpServer } from 'node:http';
import {
  connect,
  createServer as createTcpServer,
  type AddressInfo,
  type Server as TcpServer,
  type Socket,
} from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { findAccess } from '../../../src/kube/credentials/find-access.ts';
import { PODS } from '../../../src/kube/kinds.ts';
import { RestClient, type RestConfig } from '../../../src/kube/rest-client.ts';
import { refused } from './api-under-test.ts';
import { CertificateAuthority, type Identity } from '../../../workbench/kubernetes/server/certificates.ts';

const REF = { namespace: 'default', name: 'p' };
const base64 = (text: string): string => Buffer.from(text).toString('base64');

describe('the REST client over TLS', () => {
  const authority = new CertificateAuthority('the cluster');
  const server: Server = createServer({
    ...keyPair(authority.issue({ commonName: 'kube-apiserver', names: ['127.0.0.1', 'api.test'] })),
    ca: authority.certificate,
    requestCert: true,
    rejectUnauthorized: false,
  });
  /** Common names of the clients; empty for one without a certificate. */
  const asked: string[] = [];
  /** Name of a client that gets 401. */
  let rejected = '';
  let folder = '';
  let url = '';
  let client: RestClient | undefined;

  beforeAll(async () => {
    server.on('request', (request, response) => {
      const socket = request.socket as TLSSocket;
      const name = socket.authorized ? String(socket.getPeerCertificate().subject.CN) : '';
      asked.push(name);
      if (name !== '' && name === rejected) response.statusCode = 401;
      response.end('{"metadata":{"name":"p"}}');
    });
    url = await listening(server);
  });

  afterAll(() => ended(server));

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rehome-tls-'));
    asked.length = 0;
  });

  afterEach(() => {
    client?.close();
    rmSync(folder, { recursive: true });
  });

  /** A client with this kubeconfig. */
  async function byKubeconfig(
    cluster: object,
    user: object,
    more: Partial<RestConfig> = {},
  ): Promise<RestClient> {
    const file = join(folder, 'config');
    const document = {
      'current-context': 'c',
      clusters: [{ name: 'c', cluster: { server: url, ...cluster } }],
      users: [{ name: 'u', user }],
      contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    };
    writeFileSync(file, JSON.stringify(document));
    const access = await findAccess({ kubeconfig: file }, {});
    client = new RestClient({ server: '', ...access, random: () => 0, ...more });
    return client;
  }

  test('sends the client certificate in the kubeconfig', async () => {
    const { certificate, key } = authority.issue({ commonName: 'alice' });
    const user = { 'client-certificate-data': base64(certificate), 'client-key-data': base64(key) };
    const api = await byKubeconfig({ 'certificate-authority-data': base64(authority.certificate) }, user);
    expect(await api.get(PODS, REF)).toMatchObject({ metadata: { name: 'p' } });
    expect(asked).toEqual(['alice']);
  });

  test('sends the client certificate of an exec plugin, and a new one after the server rejected it', async () => {
    const program = join(folder, 'plugin');
    const give = (commonName: string): void => {
      const { certificate, key } = authority.issue({ commonName });
      const status = {
        clientCertificateData: certificate,
        clientKeyData: key,
      };
      const answer = JSON.stringify({ kind: 'ExecCredential', status });
      writeFileSync(program, `#!/bin/sh\ncat <<'END'\n${answer}\nEND\n`, { mode: 0o755 });
    };
    const cluster = { 'certificate-authority-data': base64(authority.certificate) };
    const api = await byKubeconfig(cluster, { exec: { command: program } });
    give('bob');
    await api.get(PODS, REF);
    give('bob-renewed');
    rejected = 'bob';
    await api.get(PODS, REF);
    expect(asked).toEqual(['bob', 'bob', 'bob-renewed']);
  });

  test('rejects a server certificate from an unknown CA, unless verification is disabled', async () => {
    const stranger = new CertificateAuthority('the cluster').certificate;
    const cluster = { 'certificate-authority-data': base64(stranger) };
    await expect((await byKubeconfig(cluster, {})).get(PODS, REF)).rejects.toEqual(refused('Unreachable', 0));
    await expect((await byKubeconfig({}, {})).get(PODS, REF)).rejects.toEqual(refused('Unreachable', 0));
    expect(asked).toEqual([]);
    await (await byKubeconfig({ 'insecure-skip-tls-verify': true }, {})).get(PODS, REF);
    expect(asked).toEqual(['']);
  });

  test('accepts a server certificate only for the configured name', async () => {
    const file = join(folder, 'ca.crt');
    writeFileSync(file, authority.certificate);
    const named = (name: string): Promise<RestClient> =>
      byKubeconfig({ 'certificate-authority': 'ca.crt', 'tls-server-name': name }, {});
    await (await named('api.test')).get(PODS, REF);
    await expect((await named('other.test')).get(PODS, REF)).rejects.toThrow(/other\.test/);
  });

  test('uses one tunnel through the proxy in proxy-url, with the client certificate inside', async () => {
    const tunnels: (string | undefined)[] = [];
    const proxy = createHttpServer().on('connect', (request, socket: Socket) => {
      tunnels.push(request.url);
      const target = connect(Number(new URL(url).port), '127.0.0.1', () => {
        socket.write('HTTP/1.1 200 OK\r\n\r\n');
        target.pipe(socket).pipe(target);
      });
      target.on('error', () => socket.destroy());
      socket.on('error', () => target.destroy());
    });
    const proxyUrl = (await listening(proxy)).replace('https:', 'http:');
    const { certificate, key } = authority.issue({ commonName: 'alice' });
    const api = await byKubeconfig(
      { 'certificate-authority-data': base64(authority.certificate), 'proxy-url': proxyUrl },
      { 'client-certificate-data': base64(certificate), 'client-key-data': base64(key) },
    );
    await api.get(PODS, REF);
    await api.get(PODS, REF);
    expect(asked).toEqual(['alice', 'alice']);
    expect(tunnels).toEqual([new URL(url).host]);
    api.close();
    await ended(proxy);
  });

  test('gives up on a server that accepts connections and does not answer', async () => {
    const silent: TcpServer = createTcpServer((socket) => socket.resume().on('error', () => undefined));
    const { port } = new URL(await listening(silent));
    const server = `https://127.0.0.1:${port}`;
    const api = await byKubeconfig({ server }, {}, { connectTimeoutMs: 50, requestTimeoutMs: 20_000 });
    await expect(api.get(PODS, REF)).rejects.toThrow('no connection within 50 ms');
    const { signal } = new AbortController();
    const watch = api.watch(PODS, { resourceVersion: '1', signal }, () => undefined);
    await expect(watch).rejects.toThrow('no connection within 50 ms');
    await ended(silent);
  });
});

function keyPair({ certificate, key }: Identity): { cert: string; key: string } {
  return { cert: certificate, key };
}

async function listening(server: TcpServer): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `https://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
}

async function ended(server: TcpServer | Server): Promise<void> {
  if ('closeAllConnections' in server) server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
}
