import { WebSocket, WebSocketServer } from 'ws';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { connect as connectTls } from 'node:tls';
import { connect, type AddressInfo } from 'node:net';
import { createServer, get } from 'node:http';
import { ListenerTls } from '../../../../src/proxy/transport/listener-tls.ts';
import { DEFAULT_TCP_LIMITS, type TcpLimits } from '../../../../src/proxy/transport/tcp-limits.ts';
import { TestAuthority } from '../../../test-authority.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';
import { freePort, Loopback, request, until } from './loopback.ts';

const POD = '127.0.81.1';
/** The request of a browser, by hand. */
const UPGRADE = [
  'GET / HTTP/1.1',
  `Host: ${POD}`,
  'Upgrade: websocket',
  'Connection: Upgrade',
  'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==',
  'Sec-WebSocket-Version: 13',
  'Sec-WebSocket-Protocol: sip\r\n\r\n',
].join('\r\n');
const closers: (() => unknown)[] = [];
let authority: TestAuthority;
let directory: string;

beforeAll(() => {
  authority = new TestAuthority();
  directory = authority.issue('pod', `IP:${POD}`);
});

afterAll(() => {
  authority.remove();
});

afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

async function startPod(
  limits: Partial<TcpLimits> = {},
  origins?: readonly string[],
): Promise<Loopback & { port: number }> {
  const port = await freePort(POD);
  const tls = new ListenerTls({ directories: [directory] }, fakeRuntime(new ManualClock()));
  const transports = ['TCP', 'TLS', 'WS', 'WSS'] as const;
  const pod = new Loopback([{ name: 'web', bind: POD, port, transports, tls, ...(origins && { origins }) }], {
    ...DEFAULT_TCP_LIMITS,
    ...limits,
  });
  await pod.start();
  closers.push(() => pod.transports.close());
  return Object.assign(pod, { port });
}

interface Browser {
  socket: WebSocket;
  frames: { text: string; isBinary: boolean }[];
  pings: number;
}

async function browse(
  port: number,
  transport: 'WS' | 'WSS',
  subprotocol = 'sip',
  headers: Record<string, string> = {},
): Promise<Browser> {
  const socket = new WebSocket(`ws://${POD}:${String(port)}/`, subprotocol, {
    headers,
    createConnection: () =>
      transport === 'WSS'
        ? connectTls({ host: POD, port, ca: authority.certificate })
        : connect({ host: POD, port }),
  });
  const browser: Browser = { socket, frames: [], pings: 0 };
  closers.push(() => {
    socket.terminate();
  });
  socket.on('message', (data, isBinary) => {
    browser.frames.push({ text: data.toString('latin1'), isBinary });
  });
  await new Promise<void>((resolve, reject) => {
    socket.once('open', resolve);
    socket.once('error', reject);
  });
  socket.on('error', () => undefined);
  return browser;
}

function say({ socket }: Browser, text: string): void {
  socket.send(Buffer.from(text, 'latin1'), { binary: false });
}

describe.each(['WS', 'WSS'] as const)('a browser over %s', (transport) => {
  it('is not dialled for a response after its connection has closed', async () => {
    const pod = await startPod();
    const response = `SIP/2.0 200 OK\r\nVia: SIP/2.0/${transport} a.invalid;branch=z9hG4bK1\r\n\r\n`;
    pod.transports.send({ listener: 'web', transport, address: '127.0.0.1', port: 1 }, response);
    expect(pod.drops).toEqual(['unsendable']);
  });

  it('sends a message in each frame, and gets the answers on its connection', async () => {
    const pod = await startPod();
    const browser = await browse(pod.port, transport);
    say(browser, request('one'));
    say(browser, request('two'));
    await until(() => pod.received.length === 2, 'two messages');
    expect(pod.texts).toEqual([request('one'), request('two')]);
    expect(pod.flow).toMatchObject({ listener: 'web', transport, address: '127.0.0.1' });
    expect(pod.transports.hasConnection(pod.flow)).toBe(true);
    pod.transports.send(pod.flow, request('utf-8', 'Ã¼'));
    pod.transports.send(pod.flow, request('latin', 'ü'));
    await until(() => browser.frames.length === 2, 'two answers');
    expect(browser.frames).toEqual([
      { text: request('utf-8', 'Ã¼'), isBinary: false },
      { text: request('latin', 'ü'), isBinary: true },
    ]);
  });

  it('gets a CRLF for a keep-alive', async () => {
    const pod = await startPod();
    const browser = await browse(pod.port, transport);
    say(browser, '\r\n\r\n');
    await until(() => browser.frames.length === 1, 'the pong');
    expect(browser.frames).toEqual([{ text: '\r\n', isBinary: false }]);
    expect(pod.received).toEqual([]);
  });

  it('gets a pong for each ping', async () => {
    const { socket } = await browse((await startPod()).port, transport);
    for (let count = 0; count < 3; count++) {
      socket.ping();
      await new Promise<void>((resolve) => socket.once('pong', resolve));
    }
    expect(socket.readyState).toBe(WebSocket.OPEN);
  });
});

describe('a client that floods its WebSocket', () => {
  const MASK = [0, 0, 0, 0];

  it.each([
    ['keep-alives', [0x81, 0x84, ...MASK, 13, 10, 13, 10]],
    ['empty messages', [0x81, 0x80, ...MASK]],
    ['pings', [0x89, 0x80, ...MASK]],
    ['pongs', [0x8a, 0x80, ...MASK]],
  ])('with %s gets few answers, and is disconnected and counted', async (_what, frame) => {
    const pod = await startPod();
    const stream = connect({ host: POD, port: pod.port });
    stream.on('error', () => undefined);
    stream.write(UPGRADE);
    await new Promise((resolve) => stream.once('data', resolve));
    const before = stream.bytesRead;
    stream.write(Buffer.alloc(5_000 * frame.length, Buffer.from(frame)));
    await until(() => stream.destroyed, 'the end');
    expect(pod.drops).toEqual(['ws_keep_alive_limit']);
    expect(stream.bytesRead - before).toBeLessThan(100);
  });
});

describe('a WebSocket listener', () => {
  it('has all transports on one port', async () => {
    const pod = await startPod();
    const plain = connect({ host: POD, port: pod.port });
    const secure = connectTls({ host: POD, port: pod.port, ca: authority.certificate });
    closers.push(() => {
      plain.destroy();
      secure.destroy();
    });
    plain.write(request('plain'));
    secure.write(request('secure'));
    say(await browse(pod.port, 'WS'), request('ws'));
    say(await browse(pod.port, 'WSS'), request('wss'));
    await until(() => pod.received.length === 4, 'four messages');
    expect(pod.received.map(({ flow }) => flow.transport).sort()).toEqual(['TCP', 'TLS', 'WS', 'WSS']);
  });

  it('refuses clients that do not speak SIP', async () => {
    const pod = await startPod();
    await expect(browse(pod.port, 'WS', 'chat')).rejects.toThrow('400');
    expect(pod.drops).toEqual(['ws_subprotocol']);
    const status = await new Promise((resolve) => {
      get({ host: POD, port: pod.port }, (response) => {
        response.resume();
        resolve(response.statusCode);
      });
    });
    expect(status).toBe(426);
  });

  it('accepts only pages from the listed origins, and clients that are not browsers', async () => {
    const pod = await startPod({}, ['https://phone.example']);
    await expect(browse(pod.port, 'WSS', 'sip', { Origin: 'https://evil.example' })).rejects.toThrow('403');
    expect(pod.drops).toEqual(['ws_origin']);
    say(await browse(pod.port, 'WSS', 'sip', { Origin: 'https://phone.example' }), request('page'));
    say(await browse(pod.port, 'WSS'), request('program'));
    await until(() => pod.received.length === 2, 'two messages');
  });

  it.each([
    ['of one frame', [0x81, 0xfe, 0x10, 0, 1, 2, 3, 4, 5]],
    ['whose last fragment is missing', [0x01, 0x81, 1, 2, 3, 4, 5]],
  ])('closes a connection whose message %s never ends, and counts what it holds', async (_what, bytes) => {
    const pod = await startPod({ messageMs: 100 });
    const browser = await browse(pod.port, 'WS');
    const stream = connect({ host: POD, port: pod.port });
    stream.on('error', () => undefined);
    stream.write(UPGRADE);
    await new Promise((resolve) => stream.once('data', resolve));
    stream.write(Buffer.from(bytes));
    await until(() => stream.destroyed, 'the end');
    expect(pod.drops).toEqual(['tcp_message_timeout']);
    say(browser, request('other'));
    await until(() => pod.received.length === 1, 'a message on another connection');
  });

  it('closes connections whose incomplete messages take too much memory', async () => {
    const pod = await startPod({ bufferedBytes: 10_000 });
    const stream = connect({ host: POD, port: pod.port });
    stream.on('error', () => undefined);
    stream.write(UPGRADE);
    await new Promise((resolve) => stream.once('data', resolve));
    stream.write(Buffer.concat([Buffer.from([0x81, 0xfe, 0xf0, 0, 1, 2, 3, 4]), Buffer.alloc(20_000)]));
    await until(() => stream.destroyed, 'the end');
    expect(pod.drops).toEqual(['tcp_buffer_limit 127.0.0.1']);
  });

  it('counts all that was read together with the start of a frame', async () => {
    const pod = await startPod({ bufferedBytes: 10_000 });
    const stream = connect({ host: POD, port: pod.port });
    stream.on('error', () => undefined);
    stream.write(UPGRADE);
    await new Promise((resolve) => stream.once('data', resolve));
    const whole = Buffer.concat([Buffer.from([0x81, 0xfe, 0x40, 0, 0, 0, 0, 0]), Buffer.alloc(0x4000)]);
    stream.write(Buffer.concat([whole, Buffer.from([0x81])]));
    await until(() => stream.destroyed, 'the end');
    expect(pod.drops).toEqual(['tcp_buffer_limit 127.0.0.1']);
  });

  it.each([
    ['is malformed', 'GET / NOTHING\r\n\r\n'],
    ['has no end', `GET / HTTP/1.1\r\nX: ${'x'.repeat(9000)}`],
    ['has no key', UPGRADE.replace('Key', 'Lock')],
    ['is followed by others', 'GET / HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(100)],
  ])('answers a request that %s with 400, and counts it', async (_, text) => {
    const pod = await startPod();
    const stream = connect({ host: POD, port: pod.port });
    stream.write(text);
    expect(String(await new Promise((resolve) => stream.once('data', resolve)))).toMatch(/^HTTP\/1.1 400/);
    await until(() => stream.destroyed, 'the end');
    expect(pod.drops).toEqual(['ws_request']);
  });

  it('closes a connection with a message that is too long, and one whose request never ends', async () => {
    const pod = await startPod({ handshakeMs: 200 });
    const browser = await browse(pod.port, 'WSS');
    say(browser, request('long', 'x'.repeat(70_000)));
    const slow = connect({ host: POD, port: pod.port });
    slow.on('error', () => undefined);
    slow.write('GET / HTTP/1.1\r\n');
    const trickle = setInterval(() => slow.write('X: y\r\n'), 20);
    closers.push(() => {
      clearInterval(trickle);
    });
    await until(() => slow.destroyed && browser.socket.readyState === 3, 'the end of both');
    expect(pod.received).toEqual([]);
    expect(pod.drops.sort()).toEqual(['handshake_timeout', 'ws_frame']);
  });
});

describe('a WebSocket to a target', () => {
  it('is opened for the first message, and kept', async () => {
    const pod = await startPod();
    const frames: string[] = [];
    const http = createServer();
    const server = new WebSocketServer({ noServer: true, handleProtocols: () => 'sip' });
    http.on('upgrade', (upgrade, socket, head) => {
      server.handleUpgrade(upgrade, socket, head, (webSocket) => {
        webSocket.on('message', (data) => {
          frames.push(data.toString('latin1'));
          webSocket.send(Buffer.from(request('back')), { binary: false });
        });
        closers.push(() => {
          webSocket.terminate();
        });
      });
    });
    await new Promise<void>((resolve) => http.listen(0, POD, resolve));
    closers.push(() => http.close());
    const { port } = http.address() as AddressInfo;
    const flow = { listener: 'web', transport: 'WS', address: POD, port } as const;
    pod.transports.send(flow, request('one'));
    pod.transports.send(flow, request('two'));
    await until(() => pod.received.length === 2, 'two answers');
    expect(frames).toEqual([request('one'), request('two')]);
    expect(pod.flow).toEqual(flow);
  });

  it('fails if nobody listens there', async () => {
    const pod = await startPod();
    const flow = { listener: 'web', transport: 'WS', address: POD, port: await freePort(POD) } as const;
    const outcome = pod.send(flow, request('one'));
    await until(() => outcome.failures > 0, 'the failure');
    expect(outcome.failures).toBe(1);
  });
});
