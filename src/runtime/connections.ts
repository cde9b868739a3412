import type { Socket } from 'node:net';
import { subscriberOf } from '../common/ip-address.ts';
import { SourceQueue } from '../common/source-queue.ts';
import { Tally } from '../common/tally.ts';

/** How many connections a server keeps. */
export interface ConnectionBounds {
  readonly perSource: number;
  readonly total: number;
}

interface Entry {
  readonly socket: Socket;
  /** The addresses are stored here, because a closed socket no longer reports them. */
  readonly address: string;
  readonly key: string;
  readonly source: string;
}

/**
 * The open connections of a server. Over a bound, an older one is closed for a new one: an idle one if possible, and of the source that
 * has most.
 */
export class Connections {
  bounds: ConnectionBounds;
  readonly #displaced: (address: string) => void;
  /** All connections, keyed by their two ends, so that a TLS socket finds the entry of the TCP socket below it. */
  readonly #all = new Map<string, Entry>();
  readonly #bySource = new Tally();
  readonly #idle = new SourceQueue<Entry>();
  /** Connections that are closed last, such as those with an open request. */
  readonly #busy = new SourceQueue<Entry>();

  /** `displaced` gets the address of each connection that is closed for a new one. */
  constructor(bounds: ConnectionBounds, displaced: (address: string) => void = () => undefined) {
    this.bounds = bounds;
    this.#displaced = displaced;
  }

  add(socket: Socket): void {
    const { remoteAddress: address } = socket;
    // A peer that has gone already has no address.
    if (address === undefined) {
      socket.destroy();
      return;
    }
    const source = subscriberOf(address);
    const entry = { socket, address, key: endsOf(socket), source };
    // The system has given these ports to a new connection before the end of the last one was seen.
    const former = this.#all.get(entry.key);
    if (former) this.#remove(former);
    if (this.#bySource.countOf(source) >= this.bounds.perSource)
      this.#close(this.#idle.oldestOf(source) ?? this.#busy.oldestOf(source));
    if (this.#all.size >= this.bounds.total) this.#close(this.#idle.next ?? this.#busy.next);
    this.#all.set(entry.key, entry);
    this.#bySource.add(source, 1);
    this.#idle.add(entry, source);
    socket.once('close', () => {
      this.#remove(entry);
    });
  }

  markBusy(socket: Socket): void {
    this.#move(socket, this.#idle, this.#busy);
  }

  markIdle(socket: Socket): void {
    this.#move(socket, this.#busy, this.#idle);
  }

  #move(socket: Socket, from: SourceQueue<Entry>, to: SourceQueue<Entry>): void {
    const entry = this.#all.get(endsOf(socket));
    if (entry === undefined) return;
    from.delete(entry);
    to.add(entry, entry.source);
  }

  #close(entry: Entry | undefined): void {
    if (entry === undefined) return;
    this.#remove(entry);
    this.#displaced(entry.address);
    entry.socket.destroy();
  }

  #remove(entry: Entry): void {
    if (this.#all.get(entry.key) !== entry) return;
    this.#all.delete(entry.key);
    this.#bySource.add(entry.source, -1);
    this.#idle.delete(entry);
    this.#busy.delete(entry);
  }
}

/** What tells the connections to one port apart. A TLS socket has the same as the socket below it. */
export function endsOf({ localAddress = '', remoteAddress = '', remotePort = 0 }: Socket): string {
  return `${localAddress} ${remoteAddress} ${String(remotePort)}`;
}
