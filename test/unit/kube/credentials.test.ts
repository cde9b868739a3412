import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { ApiAccess } from '../../../src/kube/credentials/access.ts';
import { findAccess, type AccessOptions } from '../../../src/kube/credentials/find-access.ts';
import { ObjectApi } from '../../../src/kube/object-api.ts';

let home = '';
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'rehome-home-'));
  mkdirSync(join(home, '.kube'));
});
afterEach(() => {
  rmSync(home, { recursive: true });
});

interface Given {
  user?: object;
  cluster?: object;
  name?: string;
}

/** Writes a kubeconfig with these fields of the user and the cluster. */
function kubeconfig(file: string, { user = {}, cluster = {}, name = 'one' }: Given = {}): string {
  const path = join(home, file);
  const document = {
    'current-context': name,
    clusters: [{ name, cluster: { server: `https://${name}:6443`, ...cluster } }],
    users: [{ name, user }],
    contexts: [{ name, context: { cluster: name, user: name, namespace: `ns-${name}` } }],
  };
  writeFileSync(path, JSON.stringify(document));
  return path;
}

/** Writes the files of a ServiceAccount. */
function serviceAccount(): { root: string } {
  const folder = join(home, 'var/run/secrets/kubernetes.io/serviceaccount');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'token'), 'secret\n');
  writeFileSync(join(folder, 'namespace'), 'rehome-system');
  return { root: home };
}

/** What a process with only these variables finds. */
function accessWith(options: AccessOptions, environment: Record<string, string>): ApiAccess | undefined {
  const replaced = jest.replaceProperty(process, 'env', environment);
  try {
    return findAccess(options);
  } finally {
    replaced.restore();
  }
}

const POD = { KUBERNETES_SERVICE_HOST: 'fd00::1', KUBERNETES_SERVICE_PORT: '6443' };

describe('findAccess', () => {
  test('returns undefined without a kubeconfig and outside a pod', () => {
    expect(accessWith({}, { HOME: home })).toBeUndefined();
  });

  test('uses the ServiceAccount in a pod', () => {
    expect(accessWith(serviceAccount(), { HOME: home, ...POD })).toMatchObject({
      server: 'https://[fd00::1]:6443',
      namespace: 'rehome-system',
    });
  });

  test('prefers the given file, then KUBECONFIG, then the ServiceAccount, then ~/.kube/config', () => {
    const pod = serviceAccount();
    kubeconfig('.kube/config', { name: 'config' });
    const [listed, named] = [kubeconfig('a', { name: 'listed' }), kubeconfig('b', { name: 'named' })];
    const find = (environment: Record<string, string>, options = {}): string | undefined =>
      accessWith({ ...pod, ...options }, { HOME: home, ...environment })?.server;
    expect(find({ ...POD, KUBECONFIG: listed }, { kubeconfig: named })).toBe('https://named:6443');
    expect(find({ ...POD, KUBECONFIG: listed })).toBe('https://listed:6443');
    expect(find(POD)).toBe('https://[fd00::1]:6443');
    expect(find({})).toBe('https://config:6443');
  });

  test('merges the files in KUBECONFIG, of which the first takes precedence, and ignores missing ones', () => {
    const files = [
      join(home, 'none'),
      kubeconfig('a', { name: 'a' }),
      kubeconfig('b', { name: 'b' }),
      kubeconfig('c', { name: 'a', cluster: { server: 'https://other:6443' } }),
    ];
    const environment = { HOME: home, KUBECONFIG: files.join(':') };
    const a = { server: 'https://a:6443', namespace: 'ns-a' };
    expect(accessWith({}, environment)).toMatchObject(a);
    const b = { server: 'https://b:6443', namespace: 'ns-b' };
    expect(accessWith({ context: 'b' }, environment)).toMatchObject(b);
  });

  test.each([
    ['a missing file', 'none', {}, /^no such file: .*none$/],
    ['an unknown context', 'd', { context: 'x' }, /d: no context "x"$/],
    ['a field that would be ignored', 'd', {}, /d: as-groups is not supported$/],
    ['a syntax error', 'e', {}, /e: /],
  ])('reports %s', (_name, name, options, message) => {
    kubeconfig('d', { user: { as: 'alice', 'as-groups': ['admins'] } });
    writeFileSync(join(home, 'e'), 'a: [');
    const find = (): unknown => accessWith({ kubeconfig: join(home, name), ...options }, { HOME: home });
    expect(find).toThrow(message);
  });
});

describe('a request with a kubeconfig', () => {
  let server: Server | undefined;
  let objects: ObjectApi | undefined;
  /** Authorization headers of the requests. */
  let seen: (string | undefined)[] = [];
  /** Authorization headers that get 401. */
  let rejected: string[] = [];

  afterEach(() => {
    objects?.credentials.close();
    server?.closeAllConnections();
    server?.close();
  });

  async function listen(onRequest: RequestListener): Promise<string> {
    server = createServer(onRequest);
    await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** A client of a server that answers with the impersonated user and the number of its connection. */
  async function client(user: object, cluster: object = {}): Promise<ObjectApi> {
    [seen, rejected] = [[], []];
    const sockets: Socket[] = [];
    const url = await listen(({ headers, socket }, response) => {
      if (!sockets.includes(socket)) sockets.push(socket);
      const { authorization, 'impersonate-user': as = 'nobody' } = headers;
      seen.push(authorization);
      response.writeHead(rejected.includes(authorization ?? '') ? 401 : 200);
      response.end(`${String(as)} ${sockets.indexOf(socket)}`);
    });
    const file = kubeconfig('f', { user, cluster: { server: url, ...cluster } });
    const access = findAccess({ kubeconfig: file });
    objects = new ObjectApi({ server: url, ...access, random: () => 0 });
    return objects;
  }

  const get = (from: ObjectApi): Promise<string> => from.text('/');

  /** Writes a plugin that counts its runs and returns the number in its token. */
  function plugin(token = '$n'): string {
    const count = join(home, 'count');
    const answer = `{"kind":"ExecCredential","status":{"token":"${token}"}}`;
    const lines = ['#!/bin/sh', `echo x >> ${count}`, `n=$(wc -l < ${count})`, `cat <<END`, answer, 'END'];
    writeFileSync(join(home, 'plugin'), lines.join('\n'), { mode: 0o755 });
    return './plugin';
  }

  test('has its token and the impersonated user, and reuses the connection', async () => {
    const api = await client({ token: 'secret', as: 'alice' });
    expect([await get(api), await get(api)]).toEqual(['alice 0', 'alice 0']);
    expect(seen).toEqual(['Bearer secret', 'Bearer secret']);
  });

  test('prefers tokenFile to token, and reads it again after a rejection', async () => {
    const file = join(home, 'token');
    writeFileSync(file, 'old\n');
    const api = await client({ token: 'unused', tokenFile: 'token' });
    await get(api);
    writeFileSync(file, 'new\n');
    rejected = ['Bearer old'];
    await get(api);
    expect(seen).toEqual(['Bearer old', 'Bearer old', 'Bearer new']);
  });

  test('has the user name and the password', async () => {
    await get(await client({ username: 'alice', password: 'pass' }));
    expect(seen).toEqual([`Basic ${btoa('alice:pass')}`]);
  });

  test('has the ID token of an OIDC provider', async () => {
    const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
    const idToken = `${part({ alg: 'none' })}.${part({ exp: Date.now() / 1000 + 3600 })}.x`;
    const config = { 'id-token': idToken, 'client-id': 'c', 'idp-issuer-url': 'https://idp.test' };
    await get(await client({ 'auth-provider': { name: 'oidc', config } }));
    expect(seen).toEqual([`Bearer ${idToken}`]);
  });

  test('shares one run of a credential plugin, and runs it again after a rejection', async () => {
    const api = await client({ exec: { command: plugin() } });
    await Promise.all([get(api), get(api), get(api)]);
    expect(seen).toEqual(['Bearer 1', 'Bearer 1', 'Bearer 1']);
    rejected = ['Bearer 1'];
    await Promise.all([get(api), get(api)]);
    expect(seen.slice(3).toSorted()).toEqual(['Bearer 1', 'Bearer 1', 'Bearer 2', 'Bearer 2']);
  });

  test('describes the cluster to a credential plugin that asks for it', async () => {
    writeFileSync(join(home, 'ca.crt'), 'the authority');
    const apiVersion = 'client.authentication.k8s.io/v1';
    const command = plugin(`$(echo "$KUBERNETES_EXEC_INFO" | base64 | tr -d '\\n')`);
    const extension = { audience: 'rehome' };
    const cluster = {
      'certificate-authority': 'ca.crt',
      'tls-server-name': 'api.test',
      extensions: [{ name: 'client.authentication.k8s.io/exec', extension }, { name: 'other' }],
    };
    await get(await client({ exec: { command, apiVersion, provideClusterInfo: true } }, cluster));
    const [, token = ''] = seen[0]?.split(' ') ?? [];
    expect(JSON.parse(atob(token))).toMatchObject({
      apiVersion,
      kind: 'ExecCredential',
      spec: {
        interactive: false,
        cluster: {
          'tls-server-name': 'api.test',
          config: extension,
          'certificate-authority-data': btoa('the authority'),
        },
      },
    });
  });

  test('fails with the reason of a credential plugin', async () => {
    const missing = await client({ exec: { command: 'no-such-program' } });
    await expect(get(missing)).rejects.toThrow(/^credentials: spawn no-such-program ENOENT$/);
    expect(seen).toEqual([]);
  });
});
