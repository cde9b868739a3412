import { describe, expect, it } from '@jest/globals';
import { connect } from 'node:net';
import { request, until, type Loopback } from './loopback.ts';
import { closers, dial, flowTo, PEER, POD, startPeer, startPod, type Peer } from './tcp-peers.ts';

describe('too many connections', () => {
  it('are refused, counted with their address, and leave room for those that the pod makes', async () => {
    const pod = await startPod({ connections: 1 });
    const peer = await startPeer();
    const other = await startPeer();
    const first = await dial(pod.port);
    first.socket.write(request('one'));
    await until(() => pod.received.length === 1, 'the first connection');
    const second = await dial(pod.port);
    await until(() => second.socket.destroyed, 'the refusal');
    pod.transports.send(flowTo(peer.port), request('out'));
    await until(() => peer.received === request('out'), 'a request of the pod');
    const outcome = pod.send(flowTo(other.port), request('out'));
    await until(() => outcome.failures === 1, 'the failure');
    expect(pod.drops).toEqual([`tcp_connection_limit ${PEER}`, `tcp_connection_limit ${PEER}`]);
    first.socket.end();
    await until(() => !pod.transports.hasConnection(flowTo(pod.flow.port, PEER)), 'room');
    const third = await dial(pod.port);
    third.socket.write(request('three'));
    await until(() => pod.received.length === 2, 'a connection in that room');
  });

  it('from one address are refused, and others are accepted', async () => {
    const pod = await startPod({ connectionsPerSource: 1 });
    const first = await dial(pod.port);
    first.socket.write(request('one'));
    await until(() => pod.received.length === 1, 'the first connection');
    const second = await dial(pod.port);
    await until(() => second.socket.destroyed, 'the refusal');
    expect(pod.drops).toEqual([`tcp_source_limit ${PEER}`]);
    const other = connect({ host: POD, port: pod.port, localAddress: '127.0.78.3' });
    closers.push(() => {
      other.destroy();
    });
    other.write(request('other'));
    await until(() => pod.received.length === 2, 'a message from another address');
  });
});

describe('a connection that the pod opens for a response', () => {
  function respond(pod: Loopback, { port }: Peer): void {
    const via = `Via: SIP/2.0/TCP ${PEER}:${String(port)};branch=z9hG4bK1`;
    pod.transports.send(flowTo(1), `SIP/2.0 403 Forbidden\r\n${via}\r\nContent-Length: 0\r\n\r\n`);
  }

  it.each([
    ['tcp_connection_limit', { connections: 1 }],
    ['tcp_source_limit', { connectionsPerSource: 1 }],
  ])('counts towards %s, and leaves room for requests', async (reason, limits) => {
    const pod = await startPod(limits);
    const [first, second, trunk] = [await startPeer(), await startPeer(), await startPeer()];
    respond(pod, first);
    respond(pod, second);
    pod.transports.send(flowTo(trunk.port), request('out'));
    expect(pod.drops).toEqual([`${reason} ${PEER}`]);
    await until(() => first.received !== '' && trunk.received !== '', 'a response and the request');
    expect(pod.transports.isConnected(flowTo(first.port))).toBe(false);
  });

  it('counts towards the buffer limit', async () => {
    const pod = await startPod({ bufferedBytes: 10_000 });
    const peer = await startPeer();
    respond(pod, peer);
    await until(() => peer.received !== '', 'the response');
    peer.sockets[0]?.write(`INVITE sip:a@b SIP/2.0\r\nX: ${'x'.repeat(20_000)}`);
    await until(() => pod.drops.length > 0, 'a limit');
    expect(pod.drops).toEqual([`tcp_buffer_limit ${PEER}`]);
  });
});

it('what a silent peer leaves unread counts towards the buffer limit', async () => {
  const pod = await startPod({ bufferedBytes: 50_000, unsentBytes: Infinity });
  const { socket } = await dial(pod.port);
  socket.pause();
  socket.write(request('one'));
  await until(() => pod.received.length === 1, 'the connection');
  pod.transports.send(pod.flow, request('large', 'x'.repeat(32_000_000)));
  await until(() => pod.drops.length > 0, 'the limit');
  expect(pod.drops).toEqual([`tcp_buffer_limit ${PEER}`]);
});

it.each([
  ['403 Forbidden', 'INVITE', false],
  ['100 Trying', 'INVITE', false],
  ['200 OK', 'OPTIONS', false],
  ['200 OK', 'CANCEL', false],
  ['180 Ringing', 'INVITE', true],
  ['200 OK', 'REGISTER', true],
])(
  'a connection that got %s for %s stays when a full listener gets another source: %s',
  async (status, method, stays) => {
    const pod = await startPod({ connections: 1 });
    const first = await dial(pod.port);
    first.socket.write(request('one'));
    await until(() => pod.received.length === 1, 'the first connection');
    pod.transports.send(pod.flow, `SIP/2.0 ${status}\r\nCSeq: 1 ${method}\r\nContent-Length: 0\r\n\r\n`);
    const other = connect({ host: POD, port: pod.port, localAddress: '127.0.78.3' }).resume();
    closers.push(() => other.destroy());
    await until(() => (stays ? other : first.socket).destroyed, 'the end of a connection');
    expect(pod.drops).toEqual([`tcp_connection_limit ${stays ? '127.0.78.3' : PEER}`]);
  },
);

it('a connection that the pod has opened for a request counts towards the buffer limit', async () => {
  const pod = await startPod({ bufferedBytes: 10_000 });
  const peer = await startPeer();
  pod.transports.send(flowTo(peer.port), request('out'));
  await until(() => peer.received !== '', 'the request');
  peer.sockets[0]?.write(`SIP/2.0 200 OK\r\nX: ${'x'.repeat(20_000)}`);
  await until(() => pod.drops.length > 0, 'a limit');
  expect(pod.drops).toEqual([`tcp_buffer_limit ${PEER}`]);
});
