import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';

/** The values of a packet's chunks, by their types. */
export type HepChunks = ReadonlyMap<number, Buffer>;

/** Reads one packet of HEP version 3; throws if its lengths do not add up. */
export function chunksOf(packet: Buffer): HepChunks {
  if (packet.toString('latin1', 0, 4) !== 'HEP3' || packet.readUInt16BE(4) !== packet.length)
    throw new Error('not a HEP packet');
  const chunks = new Map<number, Buffer>();
  for (let at = 6; at < packet.length; at += packet.readUInt16BE(at + 4)) {
    const end = at + packet.readUInt16BE(at + 4);
    if (packet.readUInt16BE(at) !== 0 || end < at + 6 || end > packet.length)
      throw new Error('malformed chunk');
    chunks.set(packet.readUInt16BE(at + 2), packet.subarray(at + 6, end));
  }
  return chunks;
}

/** What tests look at in a packet. */
export interface HepPacket {
  kind: number | undefined;
  protocol: number | undefined;
  sender: string;
  correlationId: string;
  payload: string;
}

/** Where a collector listens; on a free port of 127.0.0.1 by default. */
interface Place {
  address?: string;
  port?: number;
  tls?: { cert: string; key: string };
}

/** A HEP collector that keeps what it gets. */
export class HepCollector {
  readonly packets: HepPacket[] = [];
  readonly connections: Socket[] = [];
  port = 0;
  #close: () => void = () => undefined;

  static async start(transport: 'UDP' | 'TCP' | 'TLS', place: Place = {}): Promise<HepCollector> {
    const collector = new HepCollector();
    const { address = '127.0.0.1', port = 0, tls = {} } = place;
    const accept = collector.#accept.bind(collector);
    const server =
      transport === 'UDP'
        ? createSocket('udp4', collector.#add.bind(collector)).bind(port, address)
        : (transport === 'TLS' ? createTlsServer(tls, accept) : createServer(accept)).listen(port, address);
    await once(server, 'listening');
    collector.port = (server.address() as AddressInfo).port;
    collector.#close = () => server.close();
    return collector;
  }

  get payloads(): string[] {
    return this.packets.map(({ payload }) => payload);
  }

  stop(): void {
    for (const connection of this.connections) connection.destroy();
    this.#close();
    this.#close = () => undefined;
  }

  #accept(connection: Socket): void {
    let unread = Buffer.alloc(0);
    this.connections.push(connection);
    connection.on('error', () => connection.destroy());
    connection.on('data', (data: Buffer) => {
      unread = Buffer.concat([unread, data]);
      while (unread.length >= 6 && unread.length >= unread.readUInt16BE(4)) {
        this.#add(unread.subarray(0, unread.readUInt16BE(4)));
        unread = unread.subarray(unread.readUInt16BE(4));
      }
    });
  }

  #add(packet: Buffer): void {
    const chunks = chunksOf(packet);
    const text = (type: number): string => chunks.get(type)?.toString() ?? '';
    const [kind, protocol] = [chunks.get(11)?.[0], chunks.get(2)?.[0]];
    this.packets.push({ kind, protocol, sender: text(19), correlationId: text(17), payload: text(15) });
  }
}
