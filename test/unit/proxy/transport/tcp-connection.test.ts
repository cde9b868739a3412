import { expect, it } from '@jest/globals';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { TcpConnection } from '../../../../src/proxy/transport/tcp-connection.ts';
import { request, until } from './loopback.ts';

const PING = '\r\n\r\n';

/** A connection over a socket that counts its writes; messages are answered at once. */
function startEcho(messageMs = 10_000): { socket: Duplex; writes: string[] } {
  const writes: string[] = [];
  const socket = new Duplex({
    decodeStrings: false,
    read: () => undefined,
    write: (chunk: string, _encoding, done) => {
      writes.push(chunk);
      done();
    },
    writev: (chunks, done) => {
      writes.push(chunks.map(({ chunk }) => chunk as string).join(''));
      done();
    },
  });
  const connection: TcpConnection = new TcpConnection(
    Object.assign(socket, { setNoDelay: () => undefined }) as unknown as Socket,
    {
      message: (text) => {
        connection.send(text, undefined);
      },
      read: () => undefined,
      broken: () => undefined,
      closed: () => undefined,
    },
    { messageMs, unsentBytes: 1_000_000 },
  );
  return { socket, writes };
}

it('what one read of a busy trunk brings is answered by one write', async () => {
  const { socket, writes } = startEcho();
  const texts = Array.from({ length: 20 }, (_, index) => request(String(index)));
  socket.push(Buffer.from(texts.join('') + PING));
  await until(() => writes.length > 0, 'the answers');
  expect(writes).toEqual([`${texts.join('')}\r\n`]);
});

it('any number of keep-alives in one read gets one answer', async () => {
  const { socket, writes } = startEcho();
  socket.push(Buffer.from(PING.repeat(1000)));
  await until(() => writes.length > 0, 'the answer');
  expect(writes).toEqual(['\r\n']);
});

it('a peer that reads nothing has at most one answer to its keep-alives waiting', async () => {
  const { socket } = startEcho();
  socket.cork();
  for (let count = 0; count < 20; count++) {
    socket.push(Buffer.from(PING));
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(socket.writableLength).toBe(2);
});

it('a message that takes too long to arrive ends the connection, and a pause between messages does not', async () => {
  const { socket, writes } = startEcho(50);
  socket.push(Buffer.from(request('one')));
  await new Promise((resolve) => setTimeout(resolve, 100));
  expect([socket.destroyed, writes]).toEqual([false, [request('one')]]);
  socket.push(Buffer.from(request('two').slice(0, 20)));
  await until(() => socket.destroyed, 'the end of the connection');
});

it('what comes later is answered without waiting for more', async () => {
  const { socket, writes } = startEcho();
  for (const name of ['one', 'two', 'three']) {
    socket.push(Buffer.from(request(name)));
    await until(() => writes.at(-1) === request(name), `the answer to ${name}`);
  }
  expect(writes).toHaveLength(3);
});
