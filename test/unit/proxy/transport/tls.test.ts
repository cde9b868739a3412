import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { cpSync } from 'node:fs';
import { connect as connectTcp, type AddressInfo } from 'node:net';
import { connect, createServer, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { TargetHosts } from '../../../../src/proxy/transport/dns/target-hosts.ts';
import { WatchedNames } from '../../../../src/proxy/transport/dns/watched-names.ts';
import { ListenerTls } from '../../../../src/proxy/transport/listener-tls.ts';
import { TargetTls } from '../../../../src/proxy/transport/target-tls.ts';
import { DEFAULT_TCP_LIMITS, type TcpLimits } from '../../../../src/proxy/transport/tcp-limits.ts';
import type { TargetConfig } from '../../../../src/schema/config/proxy-config.ts';
import { pause } from '../../../../workbench/until.ts';
import { pemIn, TestAuthority } from '../../../test-authority.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';
import { freePort, Loopback, request, until } from './loopback.ts';

const POD = '127.0.79.1';
const closers: (() => unknown)[] = [];
let authority: TestAuthority;

beforeAll(() => {
  authority = new TestAuthority();
  authority.issue('sip', 'DNS:sip.example.com');
  authority.issue('other', 'DNS:*.example.net');
});

afterAll(() => {
  authority.remove();
});

afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

interface PodOptions {
  directories?: string[];
  clients?: { directory: string; names?: string[] };
  transports?: ('TCP' | 'TLS')[];
  limits?: Partial<TcpLimits>;
}

async function startPod(options: PodOptions = {}): Promise<Loopback & { port: number }> {
  const { clients, limits, transports = ['TLS'] } = options;
  const directories = options.directories ?? ['sip', 'other'].map((name) => `${authority.directory}/${name}`);
  const tls = new ListenerTls({ directories, ...(clients && { clients }) }, fakeRuntime(new ManualClock()));
  const port = await freePort(POD);
  const binding = { name: 'public', bind: POD, port, transports, tls };
  const pod = new Loopback([binding], { ...DEFAULT_TCP_LIMITS, ...limits });
  await pod.start();
  closers.push(() => pod.transports.close());
  return Object.assign(pod, { port });
}

interface Client {
  socket: TLSSocket;
  received: string;
}

/** Resolves when the handshake is over, or rejects. */
async function dial(
  port: number,
  options: ConnectionOptions & { localAddress?: string } = {},
): Promise<Client> {
  const socket = connect({
    host: POD,
    port,
    servername: 'sip.example.com',
    ca: authority.certificate,
    ...options,
  });
  const client = { socket, received: '' };
  socket.on('data', (bytes: Buffer) => {
    client.received += bytes.toString('latin1');
  });
  closers.push(() => {
    socket.destroy();
  });
  await new Promise<void>((resolve, reject) => {
    socket.once('secureConnect', resolve);
    socket.once('error', reject);
  });
  socket.on('error', () => undefined);
  return client;
}

/** Tries again until the handshake succeeds. */
async function dialUntil(port: number, options: ConnectionOptions): Promise<void> {
  while ((await dial(port, options).catch(() => undefined)) === undefined) await pause(20);
}

function subjectOf({ socket }: Client): string | undefined {
  return socket.getPeerX509Certificate()?.subjectAltName;
}

describe('a TLS listener', () => {
  it('delivers each message with its flow, and answers on the same connection', async () => {
    const pod = await startPod();
    const client = await dial(pod.port);
    client.socket.write(request('one') + request('two'));
    await until(() => pod.received.length === 2, 'two messages');
    expect(pod.flow).toMatchObject({ listener: 'public', transport: 'TLS', port: client.socket.localPort });
    expect(pod.transports.hasConnection(pod.flow)).toBe(true);
    pod.transports.send(pod.flow, request('answer'));
    await until(() => client.received === request('answer'), 'the answer');
  });

  it('shows the certificate for the name that the client asks for, or else the first one', async () => {
    const { port } = await startPod();
    expect(subjectOf(await dial(port))).toBe('DNS:sip.example.com');
    expect(subjectOf(await dial(port, { servername: 'a.example.net' }))).toBe('DNS:*.example.net');
    const unnamed = { servername: '', checkServerIdentity: (): undefined => undefined };
    expect(subjectOf(await dial(port, unnamed))).toBe('DNS:sip.example.com');
  });

  it('has TCP on the same port if both are listed', async () => {
    const pod = await startPod({ transports: ['TCP', 'TLS'] });
    const { socket } = await dial(pod.port);
    const plain = connectTcp({ host: POD, port: pod.port });
    closers.push(() => plain.destroy());
    plain.write(request('plain'));
    await until(() => pod.received.length === 1, 'a message over TCP');
    socket.write(request('secret'));
    await until(() => pod.received.length === 2, 'a message over TLS');
    expect(pod.received.map(({ flow }) => flow.transport)).toEqual(['TCP', 'TLS']);
  });

  it('speaks no TLS below 1.2', async () => {
    const { drops, port, refused } = await startPod();
    const old = { minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT@SECLEVEL=0' } as const;
    await expect(dial(port, old)).rejects.toThrow();
    await until(() => drops.includes('tls_handshake'), 'a count');
    expect(refused).toEqual(['127.0.0.1']);
    expect((await dial(port, { maxVersion: 'TLSv1.2' })).socket.getProtocol()).toBe('TLSv1.2');
  });

  it('closes connections that do not speak TLS, or do not finish the handshake in time', async () => {
    const pod = await startPod({ limits: { handshakeMs: 100 } });
    const plain = connectTcp({ host: POD, port: pod.port });
    plain.write(request('plain'));
    const silent = connectTcp({ host: POD, port: pod.port });
    const slow = connectTcp({ host: POD, port: pod.port });
    slow.write(Buffer.from([0x16, 3, 1]));
    const trickle = setInterval(() => slow.write(Buffer.from([1])), 20);
    closers.push(() => {
      clearInterval(trickle);
    });
    for (const socket of [plain, silent, slow]) socket.on('error', () => undefined);
    await until(() => [plain, silent, slow].every(({ destroyed }) => destroyed), 'the end of all three');
    expect(pod.drops.sort()).toEqual(['handshake_timeout', 'handshake_timeout', 'wrong_transport']);
    expect(pod.received).toEqual([]);
  });

  it('counts connections in their handshake against the limits', async () => {
    const pod = await startPod({ limits: { connectionsPerSource: 1 } });
    const silent = connectTcp({ host: POD, port: pod.port });
    closers.push(() => silent.destroy());
    await new Promise<void>((resolve) => silent.once('connect', resolve));
    await expect(dial(pod.port)).rejects.toThrow();
    expect(pod.drops).toEqual(['tcp_source_limit 127.0.0.1']);
    silent.destroy();
    await dialUntil(pod.port, {});
  });

  it('limits the rate of handshakes of each source', async () => {
    const pod = await startPod({ limits: { handshakesPerSecond: 0.001 } });
    await dial(pod.port);
    await expect(dial(pod.port)).rejects.toThrow();
    await dial(pod.port, { localAddress: '127.0.79.2' });
    expect(pod.drops).toEqual(['tls_rate_limit']);
  });

  it('uses renewed certificates for new connections, and leaves open ones alone', async () => {
    const directory = authority.issue('renewed', 'DNS:old.example.com');
    const pod = await startPod({ directories: [directory] });
    const before = await dial(pod.port, { servername: 'old.example.com' });
    cpSync(authority.issue('next', 'DNS:new.example.com'), directory, { recursive: true });
    await dialUntil(pod.port, { servername: 'new.example.com' });
    before.socket.write(request('still'));
    await until(() => pod.received.length === 1, 'a message on the old connection');
    expect(pod.texts).toEqual([request('still')]);
  });
});

describe('a TLS listener that demands client certificates', () => {
  let trunk: { cert: string; key: string };
  let stranger: { cert: string; key: string };

  beforeAll(() => {
    trunk = pemIn(authority.issue('trunk', 'URI:sip:trunk.example,DNS:unrelated.example'));
    const another = new TestAuthority();
    stranger = pemIn(another.issue('trunk', 'DNS:trunk.example'));
    another.remove();
  });

  /** Whether a message of a client with this certificate arrives. */
  async function isHeard(identity: object, names?: string[]): Promise<boolean> {
    const clients = { directory: authority.directory, ...(names && { names }) };
    const pod = await startPod({ clients });
    const client = await dial(pod.port, { ...identity, maxVersion: 'TLSv1.3' }).catch(() => undefined);
    client?.socket.write(request('hello'));
    await until(() => pod.received.length + pod.drops.length > 0, 'the message or a refusal');
    expect(pod.refused).toEqual(pod.drops.map(() => '127.0.0.1'));
    return pod.received.length === 1;
  }

  it('accepts those of its authorities', async () => {
    expect(await isHeard(trunk)).toBe(true);
    expect(await isHeard({})).toBe(false);
    expect(await isHeard(stranger)).toBe(false);
  });

  it('accepts only the listed names', async () => {
    expect(await isHeard(trunk, ['other.example', 'Trunk.example'])).toBe(true);
    expect(await isHeard(trunk, ['example'])).toBe(false);
  });
});

describe('a connection that a trunk has opened', () => {
  /** How many requests to `domain`, port 5061, leave over the connection of a trunk that sends this Via parameter. */
  async function sentBack(parameter: string, domain: string): Promise<boolean> {
    const runtime = fakeRuntime(new ManualClock());
    const directories = [`${authority.directory}/sip`];
    const tls = new ListenerTls({ directories, clients: { directory: authority.directory } }, runtime);
    const targetTls = new TargetTls(runtime, new TargetHosts(new WatchedNames(runtime)));
    const port = await freePort(POD);
    const pod = new Loopback([{ name: 'public', bind: POD, port, transports: ['TLS'], tls, targetTls }]);
    await pod.start();
    closers.push(() => pod.transports.close());
    const client = await dial(port, pemIn(authority.issue('reuse', 'DNS:trunk.example')));
    client.socket.write(request('one').replace(';branch', `:5061${parameter};branch`));
    await until(() => pod.received.length === 1, 'the first request');
    const flow = { listener: 'public', transport: 'TLS', address: '127.0.79.9', port: 5061 } as const;
    const outcome = pod.send({ ...flow, serverName: domain }, request('two'));
    await until(() => client.received !== '' || outcome.failures > 0, 'an outcome');
    return client.received === request('two');
  }

  it('carries requests to the trunk if the trunk wants that, and its certificate is for the domain', async () => {
    expect(await sentBack(';alias', 'trunk.example')).toBe(true);
    expect(await sentBack('', 'trunk.example')).toBe(false);
    expect(await sentBack(';alias', 'other.example')).toBe(false);
  });
});

describe('a TLS connection to a target', () => {
  interface Server {
    port: number;
    received: string;
    client: string | undefined;
  }

  /** A server with the certificate of `sip.example.com`, which asks for one of the client. */
  async function startServer(): Promise<Server> {
    const state: Server = { port: 0, received: '', client: undefined };
    const identity = pemIn(`${authority.directory}/sip`);
    const options = { ...identity, requestCert: true, rejectUnauthorized: false };
    const server = createServer(options, (socket) => {
      state.client = socket.getPeerX509Certificate()?.subjectAltName;
      socket.on('error', () => undefined);
      socket.on('data', (bytes: Buffer) => {
        state.received += bytes.toString('latin1');
      });
    });
    await new Promise<void>((resolve) => server.listen(0, POD, resolve));
    closers.push(() => server.close());
    state.port = (server.address() as AddressInfo).port;
    return state;
  }

  /** Sends one request; whether it arrived, and what the server saw of the certificate. */
  async function call(tls: TargetConfig['tls'], serverName?: string): Promise<Server & { drops: string[] }> {
    const server = await startServer();
    const runtime = fakeRuntime(new ManualClock());
    const targetTls = new TargetTls(runtime, new TargetHosts(new WatchedNames(runtime)));
    await targetTls.replace([
      {
        name: 'trunk',
        addresses: [{ address: POD, port: server.port, transport: 'TLS' }],
        ...(tls && { tls }),
      },
    ]);
    closers.push(() => targetTls.replace([]));
    const binding = {
      name: 'public',
      bind: POD,
      port: await freePort(POD),
      transports: ['TLS'],
      targetTls,
    } as const;
    const pod = new Loopback([binding]);
    await pod.start();
    closers.push(() => pod.transports.close());
    const flow = { listener: 'public', transport: 'TLS', address: POD, port: server.port } as const;
    const outcome = pod.send({ ...flow, ...(serverName !== undefined && { serverName }) }, request('one'));
    await until(() => server.received !== '' || outcome.failures > 0, 'an outcome');
    return { ...server, drops: pod.drops };
  }

  it('needs a certificate for the name, from an authority that the config names', async () => {
    const caDirectory = authority.directory;
    const served = await call({ caDirectory, serverName: 'sip.example.com' });
    expect(served).toMatchObject({ received: request('one'), drops: [] });
    const misnamed = await call({ caDirectory, serverName: 'other.example.com' });
    expect(misnamed).toMatchObject({ received: '', drops: [expect.stringContaining('other.example.com')] });
  });

  it('trusts only public authorities without a config, and none if the file is missing', async () => {
    expect((await call(undefined, 'sip.example.com')).received).toBe('');
    expect((await call({ caDirectory: '/nowhere', serverName: 'sip.example.com' })).received).toBe('');
  });

  it('shows the certificate that the target demands', async () => {
    const directory = authority.issue('pod', 'DNS:pod.example.com');
    const tls = { directory, caDirectory: authority.directory, serverName: 'sip.example.com' };
    expect((await call(tls)).client).toBe('DNS:pod.example.com');
  });
});

it('a phone connects while unfinished ClientHellos fill the memory for handshakes', async () => {
  const pod = await startPod({ limits: { handshakeBytes: 400_000 } });
  const flood = Array.from({ length: 10 }, () => {
    const socket = connectTcp({ host: POD, port: pod.port, localAddress: '127.0.79.2' });
    closers.push(() => socket.destroy());
    socket.on('error', () => undefined).resume();
    socket.write(Buffer.from('16030140000101ffb80303', 'hex'));
    return socket;
  });
  await until(() => flood.filter(({ destroyed }) => destroyed).length === 8, 'the end of all but two');
  const phone = await dial(pod.port);
  phone.socket.write(request('one'));
  await until(() => pod.received.length === 1, 'the request');
  expect(pod.drops).toEqual(new Array(9).fill('handshake_limit 127.0.79.2'));
});
