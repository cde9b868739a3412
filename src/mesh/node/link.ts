import type { TLSSocket } from 'node:tls';
import { CLOSED_BY_PEER } from '../../runtime/closed-by-peer.ts';
import {
  encodeIntroduction,
  readIntroduction,
  type MeshIdentity,
  type Introduction,
} from './introduction.ts';
import { TlsRecords } from './tls-records.ts';

/** Time limit for the TCP connection. The kernel of a stalled pod accepts it at once. */
const CONNECT_TIMEOUT_MS = 2000;
/**
 * Time limit from the TCP connection to the peer's introduction. It is long, because pods that are short of CPU would
 * otherwise use up their time on handshakes that they give up.
 */
export const HANDSHAKE_TIMEOUT_MS = 10_000;
/** Unsent bytes after which a peer counts as too slow; it has to resume on a new stream. */
const MAX_WAITING_BYTES = 8 * 1024 * 1024;
const KEEP_ALIVE_MS = 5000;

/** Why a stream, or an attempt to open one, ended; docs/reference/errors.md explains each value. */
export type LinkEnd =
  | 'remote'
  | 'refused'
  | 'handshake'
  | 'stranger'
  | 'timeout'
  | 'overflow'
  | 'duplicate'
  | 'given-up'
  | 'path';

/** Callbacks of a link. */
export interface LinkEvents {
  /** Both ends have introduced themselves. */
  opened(link: Link, peer: Introduction): void;
  received(link: Link, bytes: Buffer): void;
  /** Called exactly once. `detail` is the code of the system or of the TLS library, if there is one. */
  ended(link: Link, how: LinkEnd, detail: string): void;
}

/** A TLS stream with another pod. */
export class Link {
  /** The pod that this process dialled; undefined for an accepted connection. */
  readonly dialled: string | undefined;
  /** The other end; undefined before its introduction. */
  peer: Introduction | undefined;
  /** When the stream was opened. */
  openedAtMs = 0;
  readonly #self: MeshIdentity;
  readonly #socket: TLSSocket;
  readonly #events: LinkEvents;
  #deadline: NodeJS.Timeout | undefined;
  #unread: Buffer = Buffer.alloc(0);
  #unflushed: Uint8Array[] = [];
  #unflushedLength = 0;
  #state: 'handshake' | 'secure' | 'ended' = 'handshake';

  constructor(self: MeshIdentity, socket: TLSSocket, dialled: string | undefined, events: LinkEvents) {
    this.#self = self;
    this.#socket = socket;
    this.#events = events;
    this.dialled = dialled;
    this.#listen();
    if (dialled === undefined) {
      this.#giveUpAfter(HANDSHAKE_TIMEOUT_MS);
      this.#becomeSecure();
    } else {
      this.#giveUpAfter(CONNECT_TIMEOUT_MS);
      socket.once('connect', this.#giveUpAfter.bind(this, HANDSHAKE_TIMEOUT_MS));
      socket.once('secureConnect', this.#becomeSecure.bind(this));
    }
  }

  /** Bytes that are not sent yet. */
  get waitingBytes(): number {
    return this.#socket.writableLength + this.#unflushedLength;
  }

  /** Buffers bytes until the next `flush`. */
  write(bytes: Uint8Array): void {
    if (this.#state === 'ended') return;
    if (this.waitingBytes + bytes.length > MAX_WAITING_BYTES) {
      this.close('overflow');
      return;
    }
    this.#unflushed.push(bytes);
    this.#unflushedLength += bytes.length;
  }

  /** Sends the buffered bytes in one write. */
  flush(): void {
    const parts = this.#unflushed;
    this.#unflushed = [];
    this.#unflushedLength = 0;
    if (this.#state === 'ended' || parts[0] === undefined) return;
    this.#socket.write(parts.length === 1 ? parts[0] : Buffer.concat(parts));
  }

  /** Ends the stream. */
  close(how: LinkEnd, detail = ''): void {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    clearTimeout(this.#deadline);
    this.#socket.destroy();
    this.#events.ended(this, how, detail);
  }

  #giveUpAfter(delayMs: number): void {
    clearTimeout(this.#deadline);
    this.#deadline = setTimeout(this.close.bind(this, 'timeout'), delayMs);
  }

  #listen(): void {
    const socket = this.#socket;
    // The 'end' handler destroys the socket. Without this option, Node first replaces `socket.write`, and V8 discards the compiled code of all streams.
    socket.allowHalfOpen = true;
    socket.setNoDelay(true);
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    const records = new TlsRecords((bytes) => {
      this.#read(bytes);
    });
    socket.on('data', (bytes: Buffer) => {
      records.add(bytes);
    });
    socket.on('end', () => {
      records.flush();
      this.close('remote', 'end');
    });
    socket.on('error', (error: NodeJS.ErrnoException) => {
      records.flush();
      this.close(this.#classify(error.code ?? ''), error.code ?? error.message);
    });
    socket.on('close', () => {
      this.close('path', 'close');
    });
  }

  #becomeSecure(): void {
    if (this.#state === 'ended') return;
    this.#state = 'secure';
    if (this.dialled !== undefined) this.#introduce(this.dialled);
  }

  #introduce(receiver: string): void {
    this.#socket.write(encodeIntroduction(this.#self, receiver));
  }

  #read(bytes: Buffer): void {
    if (this.#state === 'ended') return;
    if (this.peer === undefined) this.#readIntroduction(bytes);
    else this.#events.received(this, bytes);
  }

  #readIntroduction(bytes: Buffer): void {
    this.#unread = this.#unread.length === 0 ? bytes : Buffer.concat([this.#unread, bytes]);
    const read = readIntroduction(this.#unread);
    if (read === 'incomplete') return;
    if (read === 'malformed' || !this.#isExpected(read.introduction)) {
      this.close('stranger');
      return;
    }
    clearTimeout(this.#deadline);
    this.peer = read.introduction;
    if (this.dialled === undefined) this.#introduce(read.introduction.pod);
    this.#events.opened(this, read.introduction);
    if (read.rest.length > 0) this.#read(read.rest);
  }

  #isExpected(introduction: Introduction): boolean {
    const { cluster, pod, receiver } = introduction;
    if (cluster !== this.#self.cluster || receiver !== this.#self.pod) return false;
    return (this.dialled ?? pod) === pod;
  }

  #classify(code: string): LinkEnd {
    if (code === 'ECONNREFUSED') return 'refused';
    if (CLOSED_BY_PEER.has(code)) return 'remote';
    return this.#state === 'secure' ? 'path' : 'handshake';
  }
}
