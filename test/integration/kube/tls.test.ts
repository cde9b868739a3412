import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import { createServer as createHttpServer } from 'node:http';
import { createSecureServer } from 'node:http2';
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
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { findAccess } from '../../../src/kube/credentials/find-access.ts';
import { PODS } from '../../../src/kube/kinds.ts';
import { RestClient } from '../../../src/kube/rest-client.ts';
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
  /** Authorization headers of the requests. */
  const tokens: (string | undefined)[] = [];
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
      tokens.push(request.headers.authorization);
      if (name !== '' && name === rejected) response.statusCode = 401;
      response.end('{"metadata":{"name":"p"}}');
    });
    url = await listening(server);
  });

  afterAll(() => ended(server));

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rehome-tls-'));
    asked.length = 0;
    tokens.length = 0;
  });

  afterEach(() => {
    client?.close();
    rmSync(folder, { recursive: true });
  });

  /** A client with this kubeconfig. */
  function byKubeconfig(cluster: object, user: object): RestClient {
    const file = join(folder, 'config');
    const document = {
      'current-context': 'c',
      clusters: [{ name: 'c', cluster: { server: url, ...cluster } }],
      users: [{ name: 'u', user }],
      contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    };
    writeFileSync(file, JSON.stringify(document));
    const access = findAccess({ kubeconfig: file });
    client = new RestClient({ server: '', ...access, random: () => 0 });
    return client;
  }

  test('sends the client certificate in the kubeconfig', async () => {
    const { certificate, key } = authority.issue({ commonName: 'alice' });
    const user = { 'client-certificate-data': base64(certificate), 'client-key-data': base64(key) };
    const api = byKubeconfig({ 'certificate-authority-data': base64(authority.certificate) }, user);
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
    const api = byKubeconfig(cluster, { exec: { command: program } });
    give('bob');
    await api.get(PODS, REF);
    give('bob-renewed');
    rejected = 'bob';
    await api.get(PODS, REF);
    expect(asked).toEqual(['bob', 'bob', 'bob-renewed']);
  });

  test('in a pod, trusts the CA of the ServiceAccount, and sends its token, also after a rotation', async () => {
    const account = join(folder, 'var/run/secrets/kubernetes.io/serviceaccount');
    mkdirSync(account, { recursive: true });
    writeFileSync(join(account, 'ca.crt'), authority.certificate);
    writeFileSync(join(account, 'token'), 'old');
    const pod = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: new URL(url).port };
    const environment = jest.replaceProperty(process, 'env', { ...pod, HOME: folder });
    client = new RestClient({ server: '', ...findAccess({ root: folder }), random: () => 0 });
    environment.restore();
    await client.get(PODS, REF);
    writeFileSync(join(account, 'token'), 'new');
    await client.get(PODS, REF);
    const laterMs = performance.now() + 61_000;
    jest.useFakeTimers({ now: Date.now() + 61_000, advanceTimers: true });
    jest.spyOn(performance, 'now').mockReturnValue(laterMs);
    await client.get(PODS, REF).finally(() => jest.useRealTimers());
    expect(tokens).toEqual(['Bearer old', 'Bearer old', 'Bearer new']);
  });

  test('speaks HTTP/1.1 to a server that prefers HTTP/2, on which all requests would share one connection', async () => {
    const identity = keyPair(authority.issue({ commonName: 'kube-apiserver', names: ['127.0.0.1'] }));
    const modern = createSecureServer({ ...identity, allowHTTP1: true }, ({ httpVersion }, response) => {
      response.end(JSON.stringify({ metadata: { name: httpVersion } }));
    });
    const cluster = {
      server: await listening(modern),
      'certificate-authority-data': base64(authority.certificate),
    };
    const api = byKubeconfig(cluster, {});
    expect((await api.get(PODS, REF)).metadata.name).toBe('1.1');
    api.close();
    await ended(modern);
  });

  test('rejects a server certificate from an unknown CA, unless verification is disabled', async () => {
    const stranger = new CertificateAuthority('the cluster').certificate;
    const cluster = { 'certificate-authority-data': base64(stranger) };
    await expect(byKubeconfig(cluster, {}).get(PODS, REF)).rejects.toEqual(refused('Unreachable', 0));
    await expect(byKubeconfig({}, {}).get(PODS, REF)).rejects.toEqual(refused('Unreachable', 0));
    expect(asked).toEqual([]);
    await byKubeconfig({ 'insecure-skip-tls-verify': true }, {}).get(PODS, REF);
    expect(asked).toEqual(['']);
  });

  test('accepts a server certificate only for the configured name', async () => {
    const file = join(folder, 'ca.crt');
    writeFileSync(file, authority.certificate);
    const named = (name: string): RestClient =>
      byKubeconfig({ 'certificate-authority': 'ca.crt', 'tls-server-name': name }, {});
    await named('api.test').get(PODS, REF);
    await expect(named('other.test').get(PODS, REF)).rejects.toThrow(/other\.test/);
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
    const api = byKubeconfig(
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
    const api = byKubeconfig({ server }, {});
    const { signal } = new AbortController();
    const watch = api.watch(PODS, { resourceVersion: '1', signal }, () => undefined);
    await Promise.all([
      expect(api.get(PODS, REF)).rejects.toThrow('Connect Timeout'),
      expect(watch).rejects.toEqual(refused('Unreachable', 0)),
    ]);
    api.close();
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
