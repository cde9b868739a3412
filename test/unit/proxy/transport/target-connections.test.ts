import { WebSocketServer } from 'ws';
import { afterAll, describe, expect, it } from '@jest/globals';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { connect, createServer } from 'node:tls';
import { TargetHosts } from '../../../../src/proxy/transport/dns/target-hosts.ts';
import { WatchedNames } from '../../../../src/proxy/transport/dns/watched-names.ts';
import type { Flow } from '../../../../src/proxy/transport/flow.ts';
import { ListenerTls } from '../../../../src/proxy/transport/listener-tls.ts';
import { TargetTls } from '../../../../src/proxy/transport/target-tls.ts';
import { pemIn, TestAuthority } from '../../../test-authority.ts';
import { fakeRuntime, ManualClock, proxyConfig } from '../fakes.ts';
import { freePort, Loopback, request, until } from './loopback.ts';
import { closers } from './tcp-peers.ts';

const POD = '127.0.84.1';
/** The names of the targets resolve to this address. */
const FRONT = '127.0.84.2';
/** No target has this address. */
const EDGE = '127.0.84.3';

const authority = new TestAuthority();
const caDirectory = authority.directory;
const tlsOf = (name: string): object => ({ caDirectory, directory: authority.issue(name, `DNS:${name}`) });

afterAll(() => {
  authority.remove();
});

async function listen(server: Server, address: string): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, address, resolve));
  closers.push(() => server.close());
  return (server.address() as AddressInfo).port;
}

async function startPod(given: object[]): Promise<Loopback & { port: number }> {
  const { targets } = proxyConfig({ targets: given, routes: [] });
  const runtime = fakeRuntime(new ManualClock());
  const hosts = new TargetHosts(
    new WatchedNames(
      runtime,
      () => Promise.resolve([FRONT]),
      () => Promise.resolve(new Map()),
    ),
  );
  hosts.replace(targets);
  const targetTls = new TargetTls(runtime, hosts);
  await targetTls.replace(targets);
  closers.push(() => targetTls.replace([]));
  const directories = [authority.issue('pod', `IP:${POD}`)];
  const tls = new ListenerTls({ directories, clients: { directory: caDirectory } }, runtime);
  const port = await freePort(POD);
  const pod = new Loopback([
    { name: 'public', bind: POD, port, transports: ['TLS', 'WS', 'WSS'], tls, targetTls },
  ]);
  await pod.start();
  closers.push(() => pod.transports.close());
  return Object.assign(pod, { port });
}

/** A server that echoes, and notes for each read the name in the client's certificate and the one that it asked for. */
async function startServer(address: string, names: string): Promise<{ flow: Flow; seen: string[] }> {
  const seen: string[] = [];
  const options = {
    ...pemIn(authority.issue('server', names)),
    ca: authority.certificate,
    requestCert: true,
  };
  const server = createServer(options, (socket) => {
    const who = `${String(socket.getPeerX509Certificate()?.subjectAltName)} for ${String(socket.servername)}`;
    socket.on('error', () => undefined);
    socket.on('data', (bytes: Buffer) => {
      seen.push(who);
      socket.write(bytes);
    });
  });
  return {
    flow: { listener: 'public', transport: 'TLS', address, port: await listen(server, address) },
    seen,
  };
}

/** Whether the echo of a request comes back. */
async function reaches(pod: Loopback, flow: Flow): Promise<boolean> {
  const before = pod.received.length;
  const outcome = pod.send(flow, request('one'));
  await until(() => pod.received.length > before || outcome.failures > 0, 'an outcome');
  return outcome.failures === 0;
}

it('a target is trusted by the intermediate CA that has issued its certificate', async () => {
  const issuer = new TestAuthority('Intermediate', undefined, { issuer: authority });
  closers.push(() => issuer.remove());
  const server = createServer(pemIn(issuer.issue('server', `IP:${EDGE}`)), (socket) =>
    socket.on('error', () => undefined).pipe(socket),
  );
  const port = await listen(server, EDGE);
  const pod = await startPod([
    { name: 'pbx', addresses: [`${EDGE}:${port};transport=tls`], tls: { caDirectory: issuer.directory } },
  ]);
  expect(
    await reaches(pod, { listener: 'public', transport: 'TLS', address: EDGE, port, target: 'pbx' }),
  ).toBe(true);
});

describe('a server in the sources of a target', () => {
  const tenant = (name, tls = tlsOf(name)) => ({
    name,
    addresses: ['carrier.example:5061;transport=tls'],
    sources: [EDGE],
    tls,
  });
  const responseFrom = (port) =>
    request('one')
      .replace(/^.*\r\n/, 'SIP/2.0 200 OK\r\n')
      .replace(/Via: .*/, `Via: SIP/2.0/TLS ${EDGE}:${port};branch=z9hG4bK1`);

  it('gets the client certificate of the tenant whose call it has', async () => {
    const { flow, seen } = await startServer(EDGE, 'DNS:carrier.example');
    const pod = await startPod([tenant('one'), tenant('two')]);
    for (const target of ['two', 'one']) await reaches(pod, { ...flow, target });
    expect(seen).toEqual(['DNS:two for carrier.example', 'DNS:one for carrier.example']);
  });

  it('is refused if its certificate is for another name', async () => {
    const { flow } = await startServer(EDGE, 'DNS:other.example');
    expect(await reaches(await startPod([tenant('one')]), { ...flow, target: 'one' })).toBe(false);
  });

  it('is not taken for that target in a call that belongs to none', async () => {
    const { flow } = await startServer(EDGE, 'DNS:carrier.example');
    expect(await reaches(await startPod([tenant('one')]), flow)).toBe(false);
  });

  it.each([
    [['one'], ['DNS:one for carrier.example']],
    [['one', 'two'], []],
  ])(
    'gets a response over a new connection only if the certificate is clear: %j',
    async (names, expected) => {
      const { flow, seen } = await startServer(EDGE, 'DNS:carrier.example');
      const pod = await startPod(names.map((name) => tenant(name)));
      const outcome = pod.send({ ...flow, port: 40_000 }, responseFrom(flow.port));
      await until(() => seen.length + outcome.failures > 0, 'an outcome');
      expect(seen).toEqual(expected);
    },
  );
});

describe('a server of a dialog that its target does not list', () => {
  const addresses = ['carrier.example:5061;transport=tls'];

  it.each([
    ['its address', `IP:${EDGE}`, undefined, undefined],
    ['the name of the target', 'DNS:carrier.example', undefined, undefined],
    ['the name in its URI', 'DNS:edge.example', undefined, 'edge.example'],
    ['the configured server name', 'DNS:sbc.example', 'sbc.example', undefined],
    ['the name in its URI, beside a configured one', 'DNS:edge.example', 'sbc.example', 'edge.example'],
  ])('gets the client certificate if its own is for %s', async (_, names, configured, serverName) => {
    const { flow, seen } = await startServer(EDGE, names);
    const tls = { ...tlsOf('account'), ...(configured && { serverName: configured }) };
    const pod = await startPod([{ name: 'carrier', addresses, tls }]);
    expect(await reaches(pod, { ...flow, target: 'carrier', serverName })).toBe(true);
    expect(seen).toEqual([`DNS:account for ${configured ?? serverName ?? 'carrier.example'}`]);
  });

  it.each([
    ['another name', 'DNS:other.example', undefined, undefined],
    ['its address, although its URI has a name', `IP:${EDGE}`, undefined, 'edge.example'],
    ['its address, although a server name is configured', `IP:${EDGE}`, 'sbc.example', undefined],
  ])('is refused if its certificate is for %s', async (_, names, configured, serverName) => {
    const { flow } = await startServer(EDGE, names);
    const tls = { ...tlsOf('account'), ...(configured && { serverName: configured }) };
    const pod = await startPod([{ name: 'carrier', addresses, tls }]);
    expect(await reaches(pod, { ...flow, target: 'carrier', serverName })).toBe(false);
    expect(pod.drops).toEqual([expect.stringContaining('not for the name')]);
  });
});

describe('targets that share an address', () => {
  async function start(): Promise<{ pod: Loopback & { port: number }; flow: Flow; seen: string[] }> {
    const { flow, seen } = await startServer(FRONT, `IP:${FRONT}`);
    const addresses = [`${FRONT}:${String(flow.port)};transport=tls`];
    const pod = await startPod([
      { name: 'a', addresses, tls: tlsOf('a') },
      { name: 'b', addresses, tls: tlsOf('b') },
      { name: 'public-ca', addresses },
    ]);
    return { pod, flow, seen };
  }

  it('have a connection each, and what arrives over one is answered there', async () => {
    const { flow, pod, seen } = await start();
    for (const target of ['a', 'b', 'a']) await reaches(pod, { ...flow, target });
    expect(pod.received.map((each) => each.flow.target)).toEqual(['a', 'b', 'a']);
    await reaches(pod, pod.received[1]?.flow ?? flow);
    expect(seen.map((each) => each.split(' ')[0])).toEqual(['DNS:a', 'DNS:b', 'DNS:a', 'DNS:b']);
  });

  it('do not lend each other their authorities or their failures', async () => {
    const { flow, pod } = await start();
    expect(await reaches(pod, { ...flow, target: 'a' })).toBe(true);
    expect(await reaches(pod, { ...flow, target: 'public-ca' })).toBe(false);
    expect(pod.transports.tlsFailureOf({ ...flow, target: 'public-ca' })).toContain('not trusted');
    expect(pod.transports.tlsFailureOf({ ...flow, target: 'a' })).toBeUndefined();
  });

  it('do not send over a connection that the server has offered for reuse', async () => {
    const { flow, seen } = await startServer(FRONT, 'DNS:carrier.example');
    const addresses = [`carrier.example:${String(flow.port)};transport=tls`];
    const pod = await startPod(['a', 'b'].map((name) => ({ name, addresses, tls: tlsOf(name) })));
    const identity = pemIn(authority.issue('client', 'DNS:carrier.example'));
    const client = connect({ host: POD, port: pod.port, ca: authority.certificate, ...identity });
    closers.push(() => client.destroy());
    client.on('error', () => undefined);
    client.write(request('hello').replace(';branch', `:${String(flow.port)};alias;branch`));
    await until(() => pod.received.length === 1, 'the request of the server');
    await reaches(pod, { ...flow, target: 'b' });
    expect(seen).toEqual(['DNS:b for carrier.example']);
  });
});

it.each(['WS', 'WSS'] as const)(
  'each name behind an ingress gets its own WebSocket and Host: %s',
  async (transport) => {
    const names = ['one.example', 'two.example'];
    const identity = pemIn(authority.issue('ingress', 'DNS:one.example,DNS:two.example'));
    const server = transport === 'WS' ? createHttpServer() : createHttpsServer(identity);
    const hosts: unknown[] = [];
    new WebSocketServer({ server }).on('connection', (socket, { headers }) => {
      hosts.push(headers.host);
      socket.on('message', (data) => socket.send(data));
    });
    const port = await listen(server, FRONT);
    const addresses = names.map((name) => `${name}:${String(port)};transport=${transport}`);
    const pod = await startPod([{ name: 'pbx', addresses, tls: { caDirectory } }]);
    for (const serverName of [...names, undefined])
      await reaches(pod, { listener: 'public', transport, address: FRONT, port, target: 'pbx', serverName });
    expect(hosts).toEqual(names.map((name) => `${name}:${String(port)}`));
  },
);
