import { readFile } from 'node:fs/promises';
import { SocketAddress, type Socket } from 'node:net';
import { endianness } from 'node:os';

/** The kernel's tables of TCP sockets. A client with an IPv4 address may be in either. */
const TABLES = ['/proc/self/net/tcp', '/proc/self/net/tcp6'];
const ROOT = 0;

const results = new WeakMap<Socket, Promise<boolean>>();

/** Whether the other end of a connection is on this machine, and belongs to root or to the user of this process. */
export function isFromOwner(socket: Socket): Promise<boolean> {
  const result =
    results.get(socket) ?? userAtOtherEnd(socket).then((uid) => uid === ROOT || uid === process.geteuid?.());
  results.set(socket, result);
  return result;
}

async function userAtOtherEnd({
  localAddress,
  localPort,
  remoteAddress,
  remotePort,
}: Socket): Promise<number | undefined> {
  const ends = [`${plain(remoteAddress)} ${remotePort}`, `${plain(localAddress)} ${localPort}`].join();
  const port = `:${(remotePort ?? 0).toString(16).toUpperCase().padStart(4, '0')} `;
  for (const table of TABLES) {
    const lines = (await readFile(table, 'latin1').catch(() => '')).split('\n');
    for (const line of lines.filter((each) => each.includes(port))) {
      const { 1: own = '', 2: far = '', 7: uid, 9: inode } = line.split(' ').filter(Boolean);
      // A socket that its process has closed has no inode, and is listed as root's.
      if (inode !== '0' && [own, far].map(endOf).join() === ends) return Number(uid);
    }
  }
  return undefined;
}

/** An address and port of such a table, whose address consists of words in the byte order of the machine. */
function endOf(field: string): string {
  const [hex = '', port = ''] = field.split(':');
  const bytes = Buffer.from(hex, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  const address =
    bytes.length === 4
      ? bytes.join('.')
      : new SocketAddress({ address: bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:'), family: 'ipv6' })
          .address;
  return `${plain(address)} ${parseInt(port, 16)}`;
}

function plain(address = ''): string {
  return address.replace(/^::ffff:(?=\d+\.)|%.*/g, '');
}
