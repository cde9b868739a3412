import { createSocket } from 'node:dgram';
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { trusting } from '../../../../runtime/trusted-authorities.ts';
import { collectorOf, type HepSettings } from '../../../../schema/config/capture-settings.ts';

/** A collector that does not accept a connection, or takes no data, for this long has failed. */
const STALL_MS = 10_000;

/** What a socket to the collector reports. */
export interface SocketEvents {
  /** The socket can take packets, at first or again. */
  readonly ready: () => void;
  /** The kernel has taken this many packets, or refused them. */
  readonly written: (packets: number, error: Error | null | undefined) => void;
  /** The socket is of no more use. This may be reported more than once. */
  readonly failed: (error: Error) => void;
}

/** One socket to one address of the collector. */
export interface CollectorSocket {
  readonly isReady: boolean;
  send(packets: readonly Buffer[]): void;
  close(): void;
}

/** Opens a socket to an address that the collector's name has. It does not keep the process running. */
export function openSocket(settings: HepSettings, address: string, events: SocketEvents): CollectorSocket {
  const { address: host, port } = collectorOf(settings);
  const { ca, serverName = host, transport = 'UDP' } = settings;
  if (transport === 'UDP') return datagramSocket(address, port, events);
  const tcp = connect({
    host: address,
    port,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: STALL_MS,
  });
  if (transport === 'TCP') return streamSocket(tcp, 'connect', events);
  // RFC 6066 §3: an address is no server name. The certificate is then checked against `host`.
  const name = isIP(serverName) === 0 ? { servername: serverName } : { host: serverName };
  return streamSocket(connectTls({ socket: tcp, ...trusting(ca), ...name }), 'secureConnect', events);
}

/** Opens a UDP socket. It is connected, so that the kernel reports when nobody listens at the port. */
function datagramSocket(address: string, port: number, events: SocketEvents): CollectorSocket {
  const socket = createSocket(isIP(address) === 6 ? 'udp6' : 'udp4').unref();
  let isConnected = false;
  const written = (error: Error | null): void => {
    events.written(1, error);
    if (error) events.failed(error);
    else events.ready();
  };
  socket.on('error', events.failed);
  socket.once('connect', () => {
    isConnected = true;
    events.ready();
  });
  socket.connect(port, address);
  return {
    get isReady() {
      return isConnected && socket.getSendQueueCount() === 0;
    },
    send: (packets) => {
      for (const packet of packets) socket.send(packet, written);
    },
    close: () => socket.close(),
  };
}

function streamSocket(
  socket: Socket,
  opened: 'connect' | 'secureConnect',
  events: SocketEvents,
): CollectorSocket {
  let isOpen = false;
  // Whatever the collector says is read and ignored, so that the end of the connection is seen.
  socket.unref().setTimeout(STALL_MS).resume();
  socket.once(opened, () => {
    isOpen = true;
    events.ready();
  });
  socket.on('timeout', () => {
    if (!isOpen || socket.writableLength > 0) events.failed(new Error('the collector does not respond'));
  });
  socket.on('error', events.failed);
  socket.on('end', () => {
    events.failed(new Error('the collector has closed the connection'));
  });
  return {
    get isReady() {
      return isOpen && socket.writableLength === 0;
    },
    send: (packets) =>
      socket.write(Buffer.concat(packets), (error) => {
        events.written(packets.length, socket.destroyed ? new Error('closed') : error);
        events.ready();
      }),
    close: () => socket.destroy(),
  };
}
