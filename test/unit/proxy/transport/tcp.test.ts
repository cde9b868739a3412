import { describe, expect, it, jest } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { Worker } from 'node:worker_threads';
import { BURST } from '../../../../src/proxy/transport/message-batches.ts';
import { systemClock } from '../../../../src/runtime/clock.ts';
import { freePort, Loopback, request, until } from './loopback.ts';
import { closers, dial, flowTo, PEER, POD, startPeer, startPod } from './tcp-peers.ts';

describe.each([
  [POD, PEER],
  ['::1', '::1'],
])('TCP on %s', (address, peerAddress) => {
  it('closes the accepted connections that hold most when all together hold too much', async () => {
    const pod = await startPod({ bufferedBytes: 50_000 });
    const sizes = [30_000, 10_000, 25_000];
    const dialled = await Promise.all(sizes.map(() => dial(pod.port)));
    const closed: number[] = [];
    for (const [index, { socket }] of dialled.entries()) {
      socket.on('close', () => closed.push(index));
      socket.write(`INVITE sip:a@b SIP/2.0\r\nX: ${'x'.repeat(sizes[index] ?? 0)}`);
    }
    await until(() => closed.length === 2, 'two closed connections');
    expect(closed.sort()).toEqual([0, 2]);
  });

  it('delivers each message with its flow, and answers on the same connection', async () => {
    const pod = await startPod({}, address);
    const { socket, peer } = await dial(pod.port, address);
    socket.write(Buffer.from(request('one') + request('two', 'é'), 'latin1'));
    await until(() => pod.received.length === 2, 'two messages');
    expect(pod.texts).toEqual([request('one'), request('two', 'é')]);
    expect(pod.flow).toEqual(flowTo(socket.localPort ?? 0, peerAddress));
    expect(pod.transports.hasConnection(flowTo(socket.localPort ?? 0, peerAddress))).toBe(true);
    expect(pod.transports.isConnected(pod.flow)).toBe(true);
    pod.transports.send(pod.flow, request('answer'));
    await until(() => peer.received === request('answer'), 'the answer');
    expect(peer.sockets).toHaveLength(1);
  });

  it('opens a connection from the address of the listener, and reuses it', async () => {
    const pod = await startPod({}, address);
    const peer = await startPeer(peerAddress);
    pod.transports.send(flowTo(peer.port, peerAddress), request('one'));
    pod.transports.send(flowTo(peer.port, peerAddress), request('two'));
    expect(pod.transports.isConnected(flowTo(peer.port, peerAddress))).toBe(false);
    await until(() => peer.received === request('one') + request('two'), 'both requests');
    expect(peer.sockets).toHaveLength(1);
    expect(peer.sockets[0]?.remoteAddress).toBe(address);
    peer.sockets[0]?.write(request('back'));
    await until(() => pod.received.length === 1, 'an answer on it');
    expect(pod.received).toEqual([{ text: request('back'), flow: flowTo(peer.port, peerAddress) }]);
  });
});

describe('a stream', () => {
  it('is read however it is split', async () => {
    const pod = await startPod();
    const { socket } = await dial(pod.port);
    socket.setNoDelay(true);
    for (const char of request('slow', 'body')) {
      socket.write(char);
      await new Promise((resolve) => setImmediate(resolve));
    }
    await until(() => pod.received.length === 1, 'the message');
    expect(pod.texts).toEqual([request('slow', 'body')]);
  });

  it('gets a CRLF for a keep-alive', async () => {
    const pod = await startPod();
    const { socket, peer } = await dial(pod.port);
    socket.write('\r\n\r\n');
    await until(() => peer.received === '\r\n', 'the pong');
    expect(pod.received).toEqual([]);
  });

  it.each([
    ['no-content-length', 'GET / HTTP/1.1\r\nHost: pod\r\n\r\n'],
    ['headers-too-large', '\x16\x03\x01'.repeat(20_000)],
    ['bad-content-length', request('x').replace(/: 0\r/, ': x\r')],
  ])('that does not carry SIP is closed as %s, and other connections stay open', async (reason, bytes) => {
    const pod = await startPod();
    const { socket } = await dial(pod.port);
    const other = await dial(pod.port);
    socket.write(Buffer.from(request('good') + bytes + request('lost'), 'latin1'));
    await until(() => socket.destroyed, 'the end of the connection');
    expect(pod.texts).toEqual([request('good')]);
    expect(pod.drops).toEqual([reason]);
    other.socket.write(request('other'));
    await until(() => pod.received.length === 2, 'a message on the other connection');
    expect(pod.texts[1]).toBe(request('other'));
  });
});

it('lets the system probe idle connections, whoever has opened them', async () => {
  const pod = await startPod();
  const peer = await startPeer();
  const { socket } = await dial(pod.port);
  socket.write(request('in'));
  pod.transports.send(flowTo(peer.port), request('out'));
  const portOf = (address = ''): number => parseInt(address.split(':')[1] ?? '', 16);
  // proc(5): the columns are number, local and remote address, state, queues, and timer, which is 02 for keep-alives.
  const probed = (): number[] =>
    readFileSync('/proc/self/net/tcp', 'latin1')
      .split('\n')
      .map((line) => line.trim().split(/\s+/))
      .filter(([, , , , , timer]) => timer?.startsWith('02:'))
      .map(([, local, remote]) => (portOf(local) === pod.port ? pod.port : portOf(remote)));
  await until(() => [pod.port, peer.port].every((port) => probed().includes(port)), 'both timers');
  expect(pod.drops).toEqual([]);
});

describe('a failure', () => {
  it('to connect is reported once to each sender', async () => {
    const pod = await startPod();
    const port = await freePort(PEER);
    const first = pod.send(flowTo(port), request('one'));
    const second = pod.send(flowTo(port), request('two'));
    await until(() => first.failures > 0 && second.failures > 0, 'both failures');
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect([first.failures, second.failures]).toEqual([1, 1]);
    expect(pod.transports.hasConnection(flowTo(port, PEER))).toBe(false);
  });

  it('to connect in time is reported', async () => {
    const blocked = new Worker(
      `const { parentPort } = require('node:worker_threads');
       const server = require('node:net').createServer();
       server.listen({ port: 0, host: '${PEER}', backlog: 1 }, () => {
         parentPort.postMessage(server.address().port);
         setImmediate(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0));
       });`,
      { eval: true },
    );
    closers.push(() => blocked.terminate());
    const port = await new Promise<number>((resolve) => blocked.once('message', resolve));
    // Fills the queue of connections that nobody accepts.
    for (let index = 0; index < 4; index += 1) {
      const filler = connect({ host: PEER, port, localAddress: POD });
      filler.on('error', () => undefined);
      closers.push(() => {
        filler.destroy();
      });
    }
    await new Promise((resolve) => setTimeout(resolve, 50));
    const pod = await startPod({ connectMs: 150 });
    const outcome = pod.send(flowTo(port), request('one'));
    await until(() => outcome.failures === 1, 'the failure');
    expect(outcome.failures).toBe(1);
  });

  it('to send to an address of the other family is reported, without an exception', async () => {
    const pod = await startPod();
    const outcome = pod.send(flowTo(await freePort('::1'), '::1'), request('one'));
    await until(() => outcome.failures === 1, 'the failure');
    expect(outcome.failures).toBe(1);
  });

  it('of a peer to read is reported, and costs bounded memory', async () => {
    const pod = await startPod({ unsentBytes: 100_000 });
    const peer = await startPeer();
    pod.transports.send(flowTo(peer.port), request('first'));
    await until(() => peer.received !== '', 'the connection');
    peer.sockets[0]?.pause();
    const outcomes = Array.from({ length: 400 }, () =>
      pod.send(flowTo(peer.port), request('x', 'y'.repeat(60_000))),
    );
    await until(() => outcomes.some(({ failures }) => failures > 0), 'a failure');
    expect(pod.drops[0]).toBe('tcp_unsent_limit');
    expect(outcomes.every(({ failures }) => failures <= 1)).toBe(true);
  });
});

it('more than a peer may leave unread can be sent in one turn to a peer that reads', async () => {
  const pod = await startPod({ unsentBytes: 20_000 });
  const peer = await startPeer();
  pod.transports.send(flowTo(peer.port), request('first'));
  await until(() => peer.received !== '', 'the connection');
  for (let index = 0; index < 10; index += 1) {
    pod.transports.send(flowTo(peer.port), request(String(index), 'y'.repeat(4000)));
  }
  await until(() => peer.received.length > 40_000, 'all of it');
  expect(pod.drops).toEqual([]);
});

describe('a lost connection', () => {
  function response(sentBy: string): string {
    return `SIP/2.0 200 OK\r\nVia: SIP/2.0/TCP ${sentBy};branch=z9hG4bK1\r\nCSeq: 1 BYE\r\nContent-Length: 0\r\n\r\n`;
  }

  it('is replaced by a new one to sent-by for a response', async () => {
    const pod = await startPod();
    const peer = await startPeer();
    const { socket } = await dial(pod.port);
    socket.write(request('one'));
    await until(() => pod.received.length === 1, 'the request');
    const { flow } = pod;
    socket.end();
    await until(() => !pod.transports.hasConnection(flowTo(flow.port, flow.address)), 'the end');
    const text = response(`there.example:${String(peer.port)}`);
    pod.transports.send(flow, text);
    await until(() => peer.received === text, 'the response');
    expect(peer.sockets).toHaveLength(1);
  });

  it('is not replaced for a response to a registered phone whose Via shows a NAT', async () => {
    const pod = await startPod();
    const peer = await startPeer();
    const flow = { ...flowTo(1), registeredAs: 'alice' };
    const direct = response(`${flow.address}:${String(peer.port)}`);
    for (const text of [response(`192.168.1.5:${String(peer.port)}`), direct])
      pod.transports.send(flow, text);
    await until(() => peer.received.endsWith(direct), 'the response to the phone without NAT');
    expect(peer.received).toBe(direct);
  });

  it('is replaced by a TLS connection for a response whose Via says TLS', async () => {
    const pod = await startPod();
    const peer = await startPeer();
    const text = response(`there.example:${String(peer.port)}`).replace('/TCP', '/TLS');
    pod.transports.send(flowTo(peer.port), text);
    await until(() => peer.received !== '', 'the handshake');
    expect(peer.received.slice(0, 2)).toBe('\x16\x03');
  });

  it('is replaced by a new one to where a request was to go', async () => {
    const pod = await startPod();
    const peer = await startPeer();
    pod.transports.send(flowTo(peer.port), request('one'));
    await until(() => peer.received !== '', 'the first request');
    peer.sockets[0]?.destroy();
    await until(() => !pod.transports.hasConnection(flowTo(peer.port, PEER)), 'the end');
    pod.transports.send(flowTo(peer.port), request('two'));
    await until(() => peer.received.endsWith(request('two')), 'the second request');
    expect(peer.sockets).toHaveLength(2);
  });

  it('is replaced when requests over it get no answer, and they are sent again, once', async () => {
    const pod = await startPod({ requestMs: 50 });
    const peer = await startPeer();
    const other = await startPeer();
    pod.send(flowTo(other.port), request('acknowledged').replaceAll('MESSAGE', 'ACK'));
    await until(() => other.received !== '', 'an ACK, which gets no answer');
    const outcomes = ['one', 'two'].map((name) => pod.send(flowTo(peer.port), request(name)));
    await until(() => peer.received === (request('one') + request('two')).repeat(2), 'both again');
    expect(pod.drops).toEqual(['tcp_silent']);
    peer.sockets[0]?.write(request('late'));
    await until(() => pod.texts.includes(request('late')), 'a late response');
    expect([peer.sockets.length, other.sockets.length]).toEqual([2, 1]);
    expect(outcomes).toEqual([{ failures: 0 }, { failures: 0 }]);
    pod.transports.send(flowTo(peer.port), request('three'), () => undefined);
    await until(
      () => peer.sockets[0]?.destroyed === true,
      'the end of the connection that was replaced first',
    );
  });

  it('that a client has opened and closes fails only the requests without an answer', async () => {
    const pod = await startPod();
    const { socket, peer } = await dial(pod.port);
    socket.write(request('hello'));
    await until(() => pod.received.length === 1, 'the first message');
    const answered = pod.send(pod.flow, request('one'));
    socket.write(request('answer'));
    await until(() => pod.received.length === 2, 'the answer');
    const unanswered = pod.send(pod.flow, request('two'));
    await until(() => peer.received.endsWith(request('two')), 'the second request');
    socket.destroy();
    await until(() => unanswered.failures > 0, 'the failure');
    expect([answered.failures, unanswered.failures]).toEqual([0, 1]);
  });

  it('of a peer that closes it without an answer is replaced at once', async () => {
    const pod = await startPod();
    const peer = await startPeer();
    const outcome = pod.send(flowTo(peer.port), request('one'));
    await until(() => peer.received !== '', 'the request');
    peer.sockets[0]?.destroy();
    await until(() => peer.received === request('one').repeat(2), 'the same request');
    peer.sockets[1]?.write(request('answer'));
    await until(() => pod.received.length === 1, 'the answer');
    peer.sockets[1]?.destroy();
    await until(() => !pod.transports.hasConnection(flowTo(peer.port)), 'the end');
    expect([peer.sockets.length, outcome.failures]).toEqual([2, 0]);
  });

  it('gets an INVITE again sooner than other requests, once the peer has sent something', async () => {
    const pod = await startPod({ inviteMs: 50 });
    const peer = await startPeer();
    const invite = request('one').replaceAll('MESSAGE', 'INVITE');
    pod.send(flowTo(peer.port), request('one'));
    await until(() => peer.received !== '', 'a request');
    peer.sockets[0]?.write(request('answer'));
    await until(() => pod.received.length === 1, 'the answer');
    pod.send(flowTo(peer.port), invite);
    await until(() => peer.received === request('one') + invite.repeat(2), 'the INVITE again');
    expect(peer.sockets).toHaveLength(2);
  });

  it('is closed by the pod when it carries nothing for long', async () => {
    const pod = await startPod({ idleMs: 60 });
    const { socket } = await dial(pod.port);
    const peer = await startPeer();
    pod.transports.send(flowTo(peer.port), request('one'));
    await until(() => socket.destroyed && peer.sockets[0]?.destroyed === true, 'the end of both');
    expect(pod.drops).toEqual([]);
  });

  it.each([0, 3_600_000])('stays open during a silent call, with a limit of %d ms', async (idleInUseMs) => {
    const pod = await startPod({ idleMs: 500, idleInUseMs });
    const { socket, peer } = await dialAndUse(pod);
    const unused = await dial(pod.port);
    await until(() => unused.socket.destroyed, 'the end of a later connection without a call');
    pod.transports.send(flowTo(socket.localPort), request('bye'));
    await until(() => peer.received.endsWith(request('bye')), 'the last request');
    expect(socket.destroyed).toBe(false);
  });

  it('is closed by the pod when it has been silent for longer than any call', async () => {
    const pod = await startPod({ idleMs: 500, idleInUseMs: 600 });
    const { socket } = await dialAndUse(pod);
    await until(() => socket.destroyed, 'its end');
    expect(pod.drops).toEqual([]);
  });
});

async function dialAndUse(pod: Awaited<ReturnType<typeof startPod>>): ReturnType<typeof dial> {
  const dialled = await dial(pod.port);
  dialled.socket.write(request('first'));
  await until(() => pod.received.length === 1, 'a request');
  pod.transports.send(pod.flow, request('back'));
  await until(() => dialled.peer.received !== '', 'a request of the pod');
  return dialled;
}

it.each(['peer', 'pod'])(
  'messages that wait in a batch are answered if the %s closes their connection',
  async (who) => {
    // The clock stands still, so that no batch is ever due.
    const spies = [
      jest.spyOn(systemClock, 'nowMs').mockReturnValue(0),
      jest.spyOn(systemClock, 'after').mockReturnValue(),
    ];
    for (const spy of spies) closers.push(spy.mockRestore.bind(spy));
    const port = await freePort(POD);
    const pod = new Loopback([{ name: 'public', bind: POD, port, transports: ['TCP'] }], undefined, 8);
    await pod.start((text, flow) => pod.send(flow, text));
    closers.push(() => pod.transports.close());
    const { socket, peer } = await dial(port);
    const texts = Array.from({ length: 2 * BURST }, (_, index) => request(String(index)));
    socket.write(`${texts.join('')}\r\n\r\n`);
    const early = `${texts.slice(0, BURST).join('')}\r\n`;
    await until(() => peer.received.length >= early.length, 'the answer to the keep-alive');
    expect(peer.received).toBe(early);
    if (who === 'peer') socket.end();
    else await pod.transports.close();
    await until(() => socket.destroyed, 'the end of the connection');
    expect(peer.received).toBe(early + texts.slice(BURST).join(''));
  },
);

it('close ends every connection and frees the port', async () => {
  const pod = await startPod();
  const { socket } = await dial(pod.port);
  await pod.transports.close();
  await until(() => socket.destroyed, 'the end of the connection');
  const again = new Loopback([{ name: 'public', bind: POD, port: pod.port, transports: ['TCP'] }]);
  await again.start();
  await again.transports.close();
  expect(again.drops).toEqual([]);
});

it('a connection that is opened ahead of a request carries it, and a refusal is reported', async () => {
  const pod = await startPod();
  const peer = await startPeer();
  const open = (port: number): Promise<boolean> =>
    new Promise((resolve) => {
      pod.transports.open(flowTo(port), resolve);
    });
  expect([await open(peer.port), await open(await freePort(PEER))]).toEqual([true, false]);
  pod.send(flowTo(peer.port), request('one'));
  await until(() => peer.received !== '', 'the request');
  expect([peer.received, peer.sockets.length]).toEqual([request('one'), 1]);
});
