import { WebSocket } from 'ws';
import { afterAll, describe, expect, it } from '@jest/globals';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { ListenerTls } from '../../../../src/proxy/transport/listener-tls.ts';
import { LoadBalancers } from '../../../../src/proxy/transport/load-balancers.ts';
import { DEFAULT_TCP_LIMITS, type TcpLimits } from '../../../../src/proxy/transport/tcp-limits.ts';
import type { BoundListener } from '../../../../src/proxy/transport/handshakes.ts';
import { pause } from '../../../../workbench/until.ts';
import { TestAuthority } from '../../../test-authority.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';
import { freePort, Loopback, request, until } from './loopback.ts';
import { closers } from './tcp-peers.ts';

const POD = '127.0.85.1';
const BALANCER = '127.0.85.2';
const CLIENT = '127.0.85.3';

const authority = new TestAuthority();
const directories = [authority.issue('pod', `IP:${BALANCER}`)];

afterAll(() => {
  authority.remove();
});

type Pod = Loopback & { port: number };

async function startPod(binding: Partial<BoundListener> = {}, limits: Partial<TcpLimits> = {}): Promise<Pod> {
  const port = await freePort(POD);
  const listener: BoundListener = {
    name: 'public',
    bind: POD,
    port,
    transports: ['TCP', 'TLS', 'WS', 'WSS'],
    tls: new ListenerTls({ directories }, fakeRuntime(new ManualClock())),
    proxyProtocol: { from: [BALANCER] },
    ...binding,
  };
  const pod = new Loopback([listener], { ...DEFAULT_TCP_LIMITS, ...limits });
  await pod.start();
  closers.push(() => pod.transports.close());
  return Object.assign(pod, { port });
}

function headerOf(client: string, port = 40_000): string {
  return `PROXY TCP4 ${client} ${POD} ${String(port)} 5060\r\n`;
}

function dial({ port }: Pod, first: string, localAddress = BALANCER): Socket {
  const socket = connect({ host: POD, port, localAddress, noDelay: true });
  closers.push(() => socket.destroy());
  socket.on('error', () => undefined).write(first, 'latin1');
  return socket.resume();
}

/** Returns the port of a balancer that sends the header on its own, or in one segment with the first bytes of the client. */
async function startBalancer(pod: Pod, isJoined: boolean): Promise<number> {
  const server = createServer((client) => {
    const onward = dial(pod, isJoined ? '' : headerOf(CLIENT));
    client.on('error', () => undefined);
    client.once('data', (bytes: Buffer) => {
      onward.write(Buffer.concat([Buffer.from(isJoined ? headerOf(CLIENT) : ''), bytes]));
      client.pipe(onward).pipe(client);
    });
    closers.push(() => client.destroy());
  });
  await new Promise<void>((resolve) => server.listen(0, BALANCER, resolve));
  closers.push(() => server.close());
  return (server.address() as AddressInfo).port;
}

/** Sends a request through a balancer, and returns what comes back. */
function send(transport: string, port: number): string[] {
  const received: string[] = [];
  const note = (bytes: Buffer): number => received.push(bytes.toString());
  const options = { host: BALANCER, port, ca: authority.certificate };
  if (transport.startsWith('WS')) {
    const socket = new WebSocket(`${transport.toLowerCase()}://${BALANCER}:${String(port)}`, 'sip', options);
    socket.on('error', () => undefined).on('message', note);
    socket.on('open', () => socket.send(request('one')));
  } else {
    const socket = transport === 'TLS' ? connectTls(options) : connect(options);
    socket.on('error', () => undefined).on('data', note);
    socket.write(request('one'));
  }
  return received;
}

describe.each(['TCP', 'TLS', 'WS', 'WSS'] as const)(
  'a client behind a load balancer, over %s',
  (transport) => {
    it.each([
      ['before its first bytes', false],
      ['together with its first bytes', true],
    ])('is known by the header that comes %s, and gets the answer', async (_, isJoined) => {
      const pod = await startPod({ transports: [transport] });
      const received = send(transport, await startBalancer(pod, isJoined));
      await until(() => pod.received.length === 1, 'the request');
      expect(pod.flow).toEqual({ listener: 'public', transport, address: CLIENT, port: 40_000 });
      pod.send(pod.flow, request('back'));
      await until(() => received.length > 0, 'the answer');
      expect(received).toEqual([request('back')]);
    });
  },
);

describe('a listener whose load balancer terminates TLS', () => {
  const terminated = (transports: string[]): Partial<BoundListener> => ({
    transports,
    tls: new ListenerTls(undefined, fakeRuntime(new ManualClock())),
    proxyProtocol: { from: [BALANCER], terminatesTls: true },
  });

  it.each([
    ['TCP', 'TLS', ['TLS']],
    ['TCP', 'TLS', ['TLS', 'WSS']],
    ['WS', 'WSS', ['WSS']],
  ])('takes its %s for %s, with the transports %j', async (plain, transport, transports) => {
    const pod = await startPod(terminated(transports));
    const received = send(plain, await startBalancer(pod, true));
    await until(() => pod.received.length === 1, 'the request');
    expect(pod.flow).toEqual({ listener: 'public', transport, address: CLIENT, port: 40_000 });
    pod.send(pod.flow, request('back'));
    await until(() => received.length > 0, 'the answer');
    expect(received).toEqual([request('back')]);
  });

  it('refuses plain text from anyone else', async () => {
    const pod = await startPod(terminated(['TLS']));
    const socket = dial(pod, request('one'), CLIENT);
    await until(() => socket.closed, 'the refusal');
    expect([pod.received, pod.drops]).toEqual([[], ['wrong_transport']]);
  });
});

describe('a listener behind a load balancer', () => {
  it('reads a header that comes in pieces', async () => {
    const pod = await startPod();
    const socket = dial(pod, '');
    for (const piece of (headerOf(CLIENT) + request('one')).match(/.{1,9}/gs) ?? []) {
      socket.write(piece);
      await pause(1);
    }
    await until(() => pod.received.length === 1, 'the request');
    expect(pod.received).toMatchObject([{ text: request('one'), flow: { address: CLIENT } }]);
  });

  it('takes a health check for a connection of the balancer, and counts none', async () => {
    const pod = await startPod();
    const checks = ['', 'PROXY UNKNOWN\r\n'].map((first) => dial(pod, first).end());
    dial(pod, `\r\n\r\n\0\r\nQUIT\n\x20\0\0\0${request('check')}`);
    await until(() => pod.received.length === 1 && checks.every(({ closed }) => closed), 'all checks');
    expect([pod.flow.address, pod.drops]).toEqual([BALANCER, []]);
  });

  it('closes and counts connections of the balancer with a bad header, none, or a late one', async () => {
    const pod = await startPod({}, { handshakeMs: 100 });
    const sockets = [headerOf('nobody') + request('one'), request('two'), 'PROXY '].map((first) =>
      dial(pod, first),
    );
    await until(() => sockets.every(({ closed }) => closed), 'the end of all');
    expect([pod.received, pod.drops]).toEqual([[], new Array(3).fill('proxy_header')]);
    expect(new Set(pod.refused)).toEqual(new Set([BALANCER]));
  });

  it('lets others connect directly, but not with a header', async () => {
    const pod = await startPod();
    const socket = dial(pod, headerOf('127.0.85.9') + request('one'), CLIENT);
    await until(() => socket.closed, 'the refusal');
    expect([pod.received, pod.drops, pod.refused]).toEqual([[], ['proxy_header'], [CLIENT]]);
    dial(pod, request('two'), CLIENT);
    await until(() => pod.received.length === 1, 'the direct request');
    expect(pod.flow.address).toBe(CLIENT);
  });

  it('limits the connections of each client, not those of the balancer', async () => {
    const pod = await startPod({}, { connectionsPerSource: 1 });
    for (const client of [CLIENT, '127.0.85.4']) dial(pod, headerOf(client) + request('one'));
    await until(() => pod.received.length === 2, 'both clients');
    dial(pod, headerOf(CLIENT, 40_001));
    await until(() => pod.drops.length > 0, 'the refusal');
    expect(pod.drops).toEqual([`tcp_source_limit ${CLIENT}`]);
  });

  it('limits the handshakes of each client, and names it in refusals', async () => {
    const pod = await startPod({}, { handshakesPerSecond: 0.001 });
    const hello = '\x16\x03\x01\0\x04junk';
    const attempts = [
      [CLIENT, hello],
      [CLIENT, hello],
      ['127.0.85.4', hello],
      ['127.0.85.5', 'GET junk\r\n\r\n'],
    ] as const;
    for (const [index, [client, bytes]] of attempts.entries()) {
      dial(pod, headerOf(client) + bytes);
      await until(() => pod.drops.length > index, 'a refusal');
    }
    expect(pod.drops).toEqual(['tls_handshake', 'tls_rate_limit', 'tls_handshake', 'ws_request']);
    expect(pod.refused).toEqual(attempts.map(([client]) => client));
  });
});

it('the oldest connection gives way if 1,000 wait for their header', () => {
  const refusals: string[] = [];
  const balancers = new LoadBalancers([BALANCER], 10_000, { refuse: (reason) => refusals.push(reason) });
  const sockets = Array.from({ length: 1_001 }, () => new PassThrough());
  for (const socket of sockets) {
    closers.push(() => socket.destroy());
    balancers.findClient(socket, { address: BALANCER, port: 1 }, () => undefined);
  }
  expect(sockets.filter(({ destroyed }) => destroyed)).toEqual([sockets[0]]);
  expect(refusals).toEqual(['proxy_header']);
});
