import { EventQueue } from './event-queue.ts';

/** How reliable network and disks are. Ranges are in ms, probabilities in [0, 1]. */
export interface Conditions {
  delayMs: [number, number];
  /** Probabilities for each datagram. */
  loss: number;
  duplicate: number;
  reorder: number;
  diskMs: [number, number];
}

export const RELIABLE: Conditions = {
  delayMs: [0.2, 0.6],
  loss: 0,
  duplicate: 0,
  reorder: 0,
  diskMs: [0.5, 3],
};

/** A node as the network sees it. */
export interface Endpoint {
  /** Its address. */
  readonly name: string;
  /** Name in the mesh, which two endpoints may share. */
  readonly pod: string;
  /** Number of the current process; 0 if none is running. */
  readonly process: number;
  /** Addresses of the peers that it wants streams with. */
  readonly peers: ReadonlySet<string>;
  datagram(from: string, bytes: Uint8Array): void;
  bytes(from: string, bytes: Uint8Array): void;
  /** `stream`: number to pass to `sendBytes`. */
  opened(peer: string, stream: number): void;
  closed(peer: string, how: 'remote' | 'error'): void;
  refused(peer: string): void;
}

interface Stream {
  number: number;
  open: boolean;
  ends: [string, string];
  /** Ends that have not been notified of its end. */
  unnotified: Set<string>;
  /** Bytes in transit, by sender. */
  queues: Map<string, { bytes: Uint8Array; atMs: number }[]>;
}

const STREAM_REOPEN_MS: [number, number] = [5, 60];
/** One-way trips of the handshakes of TCP and TLS. */
const HANDSHAKE_TRIPS = 5;
/** The largest packet that passes a path with a wrong MTU. */
const SMALL_BYTES = 1_400;
const REFUSAL_MS: [number, number] = [0.2, 3];

/** A simulated network: unreliable datagrams, ordered streams, and connections that can be cut in one or both directions. */
export class Network {
  nowMs = 0;
  conditions: Conditions = RELIABLE;
  readonly events: EventQueue = new EventQueue();
  readonly random: () => number;
  readonly endpoints: Map<string, Endpoint> = new Map<string, Endpoint>();
  readonly #streams = new Map<string, Stream>();
  #numbers = 0;
  /** Total bytes sent on streams. */
  streamBytes = 0;

  /** The most bytes that were in transit in one direction of a stream. */
  peakBytesInTransit = 0;
  /** "a>b": packets from a do not reach b. */
  readonly #cut = new Set<string>();

  /** The pairs whose cut has not broken their stream. */
  readonly #hanging = new Set<string>();

  /** The nodes whose paths pass only small packets. */
  readonly #lowMtu = new Set<string>();

  /** The site of each node that has one. */
  readonly sites: Map<string, string> = new Map<string, string>();
  /** The delay between two sites, each way and in addition to that of `conditions`. */
  siteDelayMs: (from: string, to: string) => number = () => 0;

  constructor(random: () => number) {
    this.random = random;
  }

  /** A random number in a range. */
  between([low, high]: [number, number]): number {
    return low + (high - low) * this.random();
  }

  /** Schedules an action. */
  after(delayMs: number, run: () => void): void {
    this.events.put(this.nowMs + delayMs, run);
  }

  /** Whether packets from one node reach another. */
  reaches(from: string, to: string): boolean {
    return this.#cut.size === 0 || !this.#cut.has(`${from}>${to}`);
  }

  /** Drops all packets from one node to another. Their stream breaks some time later. */
  cut(from: string, to: string): void {
    this.#cut.add(`${from}>${to}`);
    this.after(this.between([100, 1500]), () => {
      if (!this.reaches(from, to)) this.breakStream(from, to);
    });
  }

  /** Like `cut`, but TCP goes on trying: the stream hangs, and neither end learns that the other one has closed it. */
  hang(from: string, to: string): void {
    this.#cut.add(`${from}>${to}`);
    this.#hanging.add(pairOf(from, to));
  }

  /** Undoes `cut` and `hang`. */
  heal(from: string, to: string): void {
    this.#hanging.delete(pairOf(from, to));
    this.#cut.delete(`${from}>${to}`);
    const stream = this.#streams.get(pairOf(from, to));
    if (stream !== undefined) this.#deliver(stream, from, to);
    this.reopen(from, to);
  }

  /** Drops the large packets from and to a node. A stream hangs from its first large write on. */
  lowerMtu(node: string): void {
    this.#lowMtu.add(node);
  }

  /** Undoes `lowerMtu`. */
  restoreMtu(node: string): void {
    this.#lowMtu.delete(node);
    for (const stream of this.#streams.values()) {
      const [a, b] = stream.ends;
      this.#deliver(stream, a, b);
      this.#deliver(stream, b, a);
    }
  }

  #passes(from: string, to: string, { length }: Uint8Array): boolean {
    const isTooLarge = length > SMALL_BYTES && (this.#lowMtu.has(from) || this.#lowMtu.has(to));
    return !isTooLarge && this.reaches(from, to);
  }

  /** Drops all packets between two sites, in both directions. */
  cutSites(a: string, b: string): void {
    for (const [from, to] of [...this.pairs(a, b), ...this.pairs(b, a)]) this.cut(from, to);
  }

  /** Undoes `cutSites`. */
  healSites(a: string, b: string): void {
    for (const [from, to] of [...this.pairs(a, b), ...this.pairs(b, a)]) this.heal(from, to);
  }

  /** The nodes of a site. */
  nodesIn(site: string): string[] {
    return [...this.sites].filter(([, each]) => each === site).map(([name]) => name);
  }

  /** Each node of one site with each node of another. */
  pairs(from: string, to: string): [string, string][] {
    return this.nodesIn(from).flatMap((a) => this.nodesIn(to).map((b): [string, string] => [a, b]));
  }

  /** Undoes all cuts. */
  healAll(): void {
    for (const pair of [...this.#cut]) {
      const [from = '', to = ''] = pair.split('>');
      this.heal(from, to);
    }
  }

  /** Sends a datagram, which may be lost, duplicated or delayed. */
  sendDatagram(from: string, to: string, bytes: Uint8Array): void {
    const { loss, duplicate, reorder } = this.conditions;
    const copies = this.random() < duplicate ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      if (this.random() < loss || !this.#passes(from, to, bytes)) continue;
      const late = this.random() < reorder ? this.between([5, 80]) : 0;
      this.after(this.#delayMs(from, to) + late, () => {
        const endpoint = this.endpoints.get(to);
        if (endpoint !== undefined && endpoint.process !== 0) endpoint.datagram(this.#podAt(from), bytes);
      });
    }
  }

  /** Sends bytes on a stream; they are lost if it has ended. */
  sendBytes(from: string, to: string, part: { stream: number; bytes: Uint8Array }): void {
    const stream = this.#streams.get(pairOf(from, to));
    const queue = stream?.queues.get(from);
    if (stream?.open !== true || queue === undefined || stream.number !== part.stream) return;
    const { bytes } = part;
    this.streamBytes += bytes.length;
    const atMs = Math.max(this.nowMs + this.#delayMs(from, to), queue.at(-1)?.atMs ?? 0);
    queue.push({ bytes, atMs });
    const inTransit = queue.reduce((sum, each) => sum + each.bytes.length, 0);
    this.peakBytesInTransit = Math.max(this.peakBytesInTransit, inTransit);
    this.events.put(atMs, () => {
      this.#deliver(stream, from, to);
    });
  }

  /** Breaks a stream. Bytes in transit are lost, and both ends see an error. */
  breakStream(from: string, to: string): void {
    const stream = this.#streams.get(pairOf(from, to));
    if (stream?.open !== true) return;
    stream.open = false;
    for (const end of stream.ends) this.#notifyClosed(stream, end, 'error');
    this.reopen(from, to);
  }

  /** Closes a stream from one end. */
  closeFrom(from: string, to: string): void {
    const stream = this.#streams.get(pairOf(from, to));
    if (stream?.open !== true) return;
    stream.open = false;
    stream.unnotified.delete(from);

    if (!this.#hanging.has(pairOf(from, to))) this.#notifyClosed(stream, to, 'remote');
    this.reopen(from, to);
  }

  /** A process has started, so streams with it can be opened. */
  started(name: string): void {
    for (const other of this.endpoints.keys()) if (other !== name) this.reopen(name, other);
  }

  /** A process has ended. Its kernel closes the streams and refuses new ones, unless the host died, too (`silent`). */
  ended(name: string, silent: boolean): void {
    for (const stream of this.#streams.values()) {
      if (!stream.open || !stream.ends.includes(name)) continue;
      const other = stream.ends[0] === name ? stream.ends[1] : stream.ends[0];
      stream.unnotified.delete(name);
      if (silent) {
        stream.open = false;
        this.after(this.between([2000, 6000]), () => {
          this.#notifyClosed(stream, other, 'error');
        });
      } else this.#refuse(stream, name, other);
    }
  }

  /** Delivers what the process sent before it ended, then the end of the stream, then a refused connection. */
  #refuse(stream: Stream, name: string, other: string): void {
    const lastMs = stream.queues.get(name)?.at(-1)?.atMs ?? this.nowMs;
    this.events.put(Math.max(lastMs, this.nowMs + this.#delayMs(name, other)), () => {
      stream.open = false;
      this.reopen(name, other);
      if (!this.reaches(name, other) || !stream.unnotified.has(other)) return;
      this.#notifyClosed(stream, other, 'remote');
      this.after(this.between(REFUSAL_MS) + 2 * this.#wanMs(name, other), () => {
        if (this.endpoints.get(name)?.process === 0) this.endpoints.get(other)?.refused(this.#podAt(name));
      });
    });
  }

  #notifyClosed(stream: Stream, end: string, how: 'remote' | 'error'): void {
    if (!stream.unnotified.delete(end)) return;
    const other = stream.ends[0] === end ? stream.ends[1] : stream.ends[0];
    this.endpoints.get(end)?.closed(this.#podAt(other), how);
  }

  /** Delivers bytes that are due, unless the connection is cut. */
  #deliver(stream: Stream, from: string, to: string): void {
    const queue = stream.queues.get(from) ?? [];
    while (stream.open && queue[0]?.atMs <= this.nowMs && this.#passes(from, to, queue[0].bytes)) {
      const part = queue.shift();
      if (part !== undefined) this.endpoints.get(to)?.bytes(this.#podAt(from), part.bytes);
    }
  }

  /** Opens a stream after a while if one end wants it and there is none; the other end may have a guest then. */
  reopen(from: string, to: string): void {
    this.after(this.between(STREAM_REOPEN_MS) + HANDSHAKE_TRIPS * this.#wanMs(from, to), () => {
      const [a, b] = [this.#running(from), this.#running(to)];
      if (a === undefined || b === undefined || !(a.peers.has(to) || b.peers.has(from))) return;
      const old = this.#streams.get(pairOf(from, to));
      if (old?.open === true) return;
      if (!this.reaches(from, to) || !this.reaches(to, from)) return;
      if (old !== undefined) for (const end of old.ends) this.#notifyClosed(old, end, 'error');
      this.#streams.set(pairOf(from, to), {
        number: ++this.#numbers,
        open: true,
        ends: [from, to],
        unnotified: new Set([from, to]),
        queues: new Map([
          [from, []],
          [to, []],
        ]),
      });
      a.opened(b.pod, this.#numbers);
      b.opened(a.pod, this.#numbers);
    });
  }

  #delayMs(from: string, to: string): number {
    return this.between(this.conditions.delayMs) + this.#wanMs(from, to);
  }

  #wanMs(from: string, to: string): number {
    const [a, b] = [this.sites.get(from), this.sites.get(to)];
    return a === undefined || b === undefined || a === b ? 0 : this.siteDelayMs(a, b);
  }

  #podAt(address: string): string {
    return this.endpoints.get(address)?.pod ?? address;
  }

  #running(name: string): Endpoint | undefined {
    const end = this.endpoints.get(name);
    return end?.process === 0 ? undefined : end;
  }
}

function pairOf(a: string, b: string): string {
  return a < b ? `${a}|${b}` : `${b}|${a}`;
}
