import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { WebSocket } from 'ws';
import { LiveConfig } from '../../../../src/proxy/base/live-config.ts';
import type { Runtime } from '../../../../src/proxy/base/runtime.ts';
import { TargetHosts } from '../../../../src/proxy/transport/dns/target-hosts.ts';
import { WatchedNames } from '../../../../src/proxy/transport/dns/watched-names.ts';
import type { Flow } from '../../../../src/proxy/transport/flow.ts';
import { followNetworkSettings, newTransports } from '../../../../src/proxy/transport/pod-network.ts';
import { TargetTls } from '../../../../src/proxy/transport/target-tls.ts';
import type { Transports } from '../../../../src/proxy/transport/transports.ts';
import { systemClock } from '../../../../src/runtime/clock.ts';
import { MemoryBudget } from '../../../../src/runtime/memory-budget.ts';
import type { ProxyConfig } from '../../../../src/schema/config/proxy-config.ts';
import { TestAuthority } from '../../../test-authority.ts';
import { fakeRuntime, ManualClock, proxyConfig } from '../fakes.ts';
import { freePort, request, until } from './loopback.ts';

const POD = '127.0.83.1';

let authority: TestAuthority;
let live: LiveConfig;
let port: number;
let received: Flow[];
let runtime: Runtime;
let transports: Transports;

beforeAll(() => {
  authority = new TestAuthority();
  for (const name of ['old', 'new']) authority.issue(name, `DNS:${name}.example.com`);
});

afterAll(() => {
  authority.remove();
});

afterEach(async () => {
  jest.restoreAllMocks();
  await transports.close();
});

function configOf(listener: object, others: object = {}): ProxyConfig {
  const listeners = [{ name: 'public', bind: POD, port, transports: ['TCP', 'TLS', 'WS'], ...listener }];
  const routes = [{ from: 'public', to: 'trunk', via: 'public' }];
  const targets = [{ name: 'trunk', addresses: [`${POD}:5999;transport=tls`] }];
  return proxyConfig({ listeners, routes, targets, ...others });
}

async function start(listener: object = {}): Promise<void> {
  [port, received, runtime] = [await freePort(POD), [], fakeRuntime(new ManualClock())];
  live = new LiveConfig(configOf(listener), runtime);
  const targetHosts = new TargetHosts(new WatchedNames(runtime));
  const targetTls = new TargetTls(runtime, targetHosts);
  transports = newTransports(live.current, runtime, { memory: new MemoryBudget(), targetHosts, targetTls });
  followNetworkSettings({ targetTls, transports }, live);
  await transports.start((_text, flow) => received.push(flow));
}

/** Resolves to the flow on which the pod gets a request over this connection. */
async function carry(socket: Socket, before = ''): Promise<Flow> {
  const count = received.length;
  socket.on('error', () => undefined).write(before + request('a'));
  await until(() => received.length > count, 'a request');
  return received[count];
}

/** Resolves to a connection, and the name in the certificate of the pod. */
async function dialTls(): Promise<[TLSSocket, string]> {
  const socket = connectTls({
    host: POD,
    port,
    ca: authority.certificate,
    checkServerIdentity: () => undefined,
  });
  await once(socket, 'secureConnect');
  return [socket.on('error', () => undefined), socket.getPeerX509Certificate().subjectAltName];
}

test.each([
  ['12h', 13 * 3_600_000],
  ['720h', 2 ** 31 - 1],
  ['0s', 0],
])(
  'with a calls.maxDuration of %s, a connection in use may be silent for %d ms',
  async (maxDuration, idleInUseMs) => {
    await start();
    live.replace(configOf({}, { calls: { maxDuration: '1h' } }));
    const setLimits = jest.spyOn(transports, 'setLimits');
    live.replace(configOf({}, { calls: { maxDuration } }));
    expect(setLimits).toHaveBeenCalledWith(expect.objectContaining({ idleInUseMs }));
  },
);

test.each(['connections', 'connectionsPerSource'])(
  'a lowered limits.%s refuses new connections, and keeps open ones',
  async (name) => {
    await start();
    const open = [connect(port, POD), connect(port, POD)];
    for (const socket of open) await carry(socket);
    live.replace(configOf({}, { limits: { [name]: 1 } }));
    await once(connect(port, POD).resume(), 'close');
    for (const socket of open) await carry(socket);
    expect(received).toHaveLength(4);
  },
);

test('proxyProtocol counts for new connections', async () => {
  await start();
  const open = connect(port, POD);
  const { address } = await carry(open);
  live.replace(configOf({ proxyProtocol: { from: [address] } }));
  const header = `PROXY TCP4 192.0.2.7 ${POD} 1234 5060\r\n`;
  expect((await carry(connect(port, POD), header)).address).toBe('192.0.2.7');
  expect((await carry(open)).address).toBe(address);
});

test('origins count for new WebSockets', async () => {
  await start();
  const open = (): Promise<unknown> =>
    once(new WebSocket(`ws://${POD}:${String(port)}`, 'sip', { origin: 'https://old.example' }), 'open');
  await open();
  live.replace(configOf({ origins: ['https://new.example'] }));
  await expect(open()).rejects.toThrow('403');
});

test('new tls settings take over when their files are valid, and open connections stay', async () => {
  const withCertificate = (name: string): object => ({
    tls: { directories: [`${authority.directory}/${name}`] },
  });
  await start(withCertificate('old'));
  const [open] = await dialTls();

  live.replace(configOf(withCertificate('absent')));
  expect((await dialTls())[1]).toBe('DNS:old.example.com');
  expect([transports.uncertified, transports.missingCertificates.length]).toEqual([[], 1]);

  live.replace(configOf(withCertificate('new')));
  await until(() => transports.missingCertificates.length === 0, 'the new files');
  expect((await dialTls())[1]).toBe('DNS:new.example.com');
  expect(await runtime.metrics.text()).not.toContain(`${authority.directory}/old`);

  live.replace(configOf({}));
  await expect(dialTls()).rejects.toThrow();
  expect((await carry(open)).transport).toBe('TLS');
});

test('the batches of a busy pod follow sip.batchDelay', async () => {
  await start();
  live.replace(configOf({}, { sip: { batchDelay: '3ms' } }));
  const after = jest.spyOn(systemClock, 'after');
  jest.spyOn(systemClock, 'nowMs').mockReturnValue(0);
  await carry(connect(port, POD), request('b').repeat(50));
  expect(after).toHaveBeenCalledWith(3, expect.any(Function));
});

test('a listener that changes before it opens still resolves names through the cache of the pod', async () => {
  [port, runtime] = [await freePort(POD), fakeRuntime(new ManualClock())];
  live = new LiveConfig(configOf({ transports: ['UDP'] }), runtime);
  const targetHosts = new TargetHosts(new WatchedNames(runtime));
  const find = jest.spyOn(targetHosts, 'find').mockResolvedValue([POD]);
  const targetTls = new TargetTls(runtime, targetHosts);
  transports = newTransports(live.current, runtime, { memory: new MemoryBudget(), targetHosts, targetTls });
  transports.adjust(configOf({ transports: ['UDP'], sources: ['192.0.2.1'] }).listeners);
  await transports.start(() => undefined);

  transports.send({ listener: 'public', transport: 'UDP', address: 'localhost', port: 5999 }, request('a'));

  await until(() => find.mock.calls.length > 0, 'the lookup');
  expect(find).toHaveBeenCalledWith('localhost');
});
