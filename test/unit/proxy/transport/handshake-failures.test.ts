import { afterAll, afterEach, expect, test } from '@jest/globals';
import { createServer as createTcpServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { createServer, type TlsOptions } from 'node:tls';
import { TargetHosts } from '../../../../src/proxy/transport/dns/target-hosts.ts';
import { WatchedNames } from '../../../../src/proxy/transport/dns/watched-names.ts';
import type { Flow } from '../../../../src/proxy/transport/flow.ts';
import { TargetTls } from '../../../../src/proxy/transport/target-tls.ts';
import { DEFAULT_TCP_LIMITS } from '../../../../src/proxy/transport/tcp-limits.ts';
import type { TargetConfig } from '../../../../src/schema/config/proxy-config.ts';
import { pemIn, TestAuthority } from '../../../test-authority.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';
import { freePort, Loopback, request, until } from './loopback.ts';

const HOST = '127.0.79.3';
const NAME = 'sip.example.com';
const authority = new TestAuthority();
const stranger = new TestAuthority('Stranger');
const TRUSTING = { caDirectory: authority.directory, serverName: NAME };
const own = pemIn(authority.issue('own', `DNS:${NAME}`));
const closers: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

afterAll(() => {
  authority.remove();
  stranger.remove();
});

function tlsServer(options: TlsOptions): Server {
  return createServer(options, (socket) => {
    socket.on('error', () => undefined).on('data', () => socket.write(request('back')));
  });
}

function tcpServer(react: (socket: Socket) => unknown): Server {
  return createTcpServer((socket) => socket.on('error', () => undefined).on('data', () => react(socket)));
}

interface Trunk {
  clock: ManualClock;
  flow: Flow;
  pod: Loopback;
  targetTls: TargetTls;
}

/** A pod whose listener has only UDP, and its target at a server. */
async function trunkTo(server: Server, tls: TargetConfig['tls']): Promise<Trunk> {
  await new Promise<void>((resolve) => server.listen(0, HOST, resolve));
  closers.push(() => server.close());
  const address = { address: HOST, port: (server.address() as AddressInfo).port, transport: 'TLS' } as const;
  const clock = new ManualClock();
  const runtime = fakeRuntime(clock);
  const targetTls = new TargetTls(runtime, new TargetHosts(new WatchedNames(runtime)));
  await targetTls.replace([
    { name: 'carrier', addresses: [address], ...(tls && { tls }) },
    // Its settings must not count for another port of the same host.
    { name: 'other', addresses: [{ ...address, port: 1 }], tls: { serverName: 'other.example' } },
  ]);
  closers.push(() => targetTls.replace([]));
  const binding = { name: 'public', bind: HOST, port: await freePort(HOST), targetTls };
  const pod = new Loopback([{ ...binding, transports: ['UDP'] }], {
    ...DEFAULT_TCP_LIMITS,
    connectMs: 30_000,
  });
  await pod.start();
  closers.push(() => pod.transports.close());
  return { clock, flow: { listener: 'public', ...address, target: 'carrier' }, pod, targetTls };
}

async function failureOf({ flow, pod, targetTls }: Trunk): Promise<string | undefined> {
  pod.send(flow, request('one'));
  await until(() => targetTls.failures.reports.length > 0, 'a failure');
  return targetTls.failures.reports[0]?.why;
}

const demanding = { ...own, requestCert: true, ca: authority.certificate };
const unknown = { ...TRUSTING, directory: stranger.issue('pod', 'DNS:pod.example') };

test.each<[string, () => Server, TargetConfig['tls']]>([
  ['its certificate is not trusted (unable to', () => tlsServer(own), { serverName: NAME }],
  [
    `its certificate is for DNS:${NAME}, not for the name ${HOST}`,
    () => tlsServer(own),
    { caDirectory: authority.directory },
  ],
  [
    'its certificate has expired',
    () => tlsServer(pemIn(authority.issue('old', `DNS:${NAME}`, [-9, -2]))),
    TRUSTING,
  ],
  [
    'it does not speak TLS at this port',
    () => tcpServer((socket) => socket.write('SIP/2.0 400 Bad\r\n\r\n')),
    TRUSTING,
  ],
  ['it closes the connection during the handshake', () => tcpServer((socket) => socket.destroy()), TRUSTING],
  ['it requires a client certificate (', () => tlsServer(demanding), TRUSTING],
  [
    'it requires a client certificate, or',
    () => tlsServer({ ...demanding, maxVersion: 'TLSv1.2' }),
    TRUSTING,
  ],
  ['client certificate', () => tlsServer(demanding), unknown],
])('a failed handshake is reported with "%s"', async (cause, server, tls) => {
  expect(await failureOf(await trunkTo(server(), tls))).toContain(cause);
});

test('the cause is known by the time that sending fails', async () => {
  const { flow, pod } = await trunkTo(tlsServer(own), { serverName: NAME });
  const cause = await new Promise((resolve) => {
    pod.transports.send(flow, request('one'), () => {
      resolve(pod.transports.tlsFailureOf(flow));
    });
  });
  expect(cause).toContain('not trusted');
});

test('a server that stays silent is reported while the handshake is open', async () => {
  const { flow, pod } = await trunkTo(
    tcpServer(() => undefined),
    TRUSTING,
  );
  pod.send(flow, request('one'));
  await until(() => pod.transports.tlsFailureOf(flow) !== undefined, 'a connection');
  expect(pod.transports.tlsFailureOf(flow)).toContain('does not answer the handshake');
});

test('the names that a server chooses are reported short and printable', async () => {
  const names = Array.from({ length: 200 }, (_, index) => `DNS:\u001b[2J${String(index)}.example`);
  const trunk = await trunkTo(tlsServer(pemIn(authority.issue('many', names.join()))), TRUSTING);
  for (const text of [await failureOf(trunk), ...trunk.pod.drops]) expect(text).toMatch(/^[ -~]{100,250}$/);
});

test('a failure is forgotten after five minutes, and when the target changes', async () => {
  const trunk = await trunkTo(tlsServer(own), { serverName: NAME });
  const { clock, flow, targetTls } = trunk;
  await failureOf(trunk);
  expect(targetTls.failures.reports).toMatchObject([
    { target: 'carrier', address: `${HOST}:${String(flow.port)}` },
  ]);
  clock.advance(301_000);
  expect(targetTls.failures.reports).toEqual([]);
  await failureOf(trunk);
  await targetTls.replace([{ name: 'carrier', addresses: [flow], tls: TRUSTING }]);
  expect(targetTls.failures.reports).toEqual([]);
});

test('a listener with only UDP gets requests over the TLS connection that it has opened, and opens none for TCP', async () => {
  const { flow, pod, targetTls } = await trunkTo(tlsServer(own), TRUSTING);
  pod.send(flow, request('one'));
  await until(() => pod.received.length > 0, 'a request of the target');
  expect(pod.received).toEqual([{ text: request('back'), flow }]);
  expect(targetTls.failures.reports).toEqual([]);
  pod.send({ ...flow, transport: 'TCP' }, request('two'));
  expect(pod.drops).toEqual(['unsendable']);
});
