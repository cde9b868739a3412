import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, jest, test } from '@jest/globals';
import { isFromOwner } from '../../../../src/proxy/admin/socket-owner.ts';

const NOBODY = 65_534;

/** Whether a server takes a client for its owner. */
async function judged(dial: (port: number) => { stop: () => void }): Promise<boolean> {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { stop } = dial(server.address()['port']);
  const [socket] = await once(server, 'connection');
  try {
    return await isFromOwner(socket);
  } finally {
    stop();
    socket.destroy();
    server.close();
  }
}

function ownClient(port: number) {
  const client = connect(port, '127.0.0.1').on('error', () => undefined);
  return { stop: () => client.destroy() };
}

/** Only root can start a process of another user. For anybody else, the server pretends to be one. */
function otherClient(port: number) {
  if (process.geteuid() !== 0) {
    const pretence = jest.spyOn(process, 'geteuid').mockReturnValue(NOBODY - 1);
    const { stop } = ownClient(port);
    return { stop: () => [stop(), pretence.mockRestore()] };
  }
  const child = spawn('bash', ['-c', `exec 3<>/dev/tcp/127.0.0.1/${port}; read -r`], {
    uid: NOBODY,
    cwd: '/',
  });
  return { stop: () => child.kill() };
}

test('a client of the own user is the owner, and one of another user is not', async () => {
  expect([await judged(ownClient), await judged(otherClient)]).toEqual([true, false]);
});

test('a client that has closed its socket is nobody, although the kernel lists it as root', async () => {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect(server.address()['port'], '127.0.0.1');
  const [[socket]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  await once(client.destroy(), 'close');
  expect(await isFromOwner(socket)).toBe(false);
  socket.destroy();
  server.close();
});
