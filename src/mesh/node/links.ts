import type { Socket } from 'node:net';
import { connect, createServer, type ConnectionOptions, type Server } from 'node:tls';
import type { AddressLookup } from '../../runtime/address-lookup.ts';
import { Connections } from '../../runtime/connections.ts';
import { listenAt } from '../../runtime/listen.ts';
import { STALL_LIMIT_MS } from '../protocol/index.ts';
import { Dialler } from './dialler.ts';
import type { MeshIdentity, Introduction } from './introduction.ts';
import { KeyFailures } from './key-failures.ts';
import type { KeyRing } from './key-ring.ts';
import { Link, type LinkEnd, type LinkEvents } from './link.ts';
import { clientSettings, serverSettings } from './tls-settings.ts';

/** If two pods dial each other, and one stream is younger than this when the other opens, both were dialled at the same time. */
const CROSSED_MS = 1000;
/** Limit of accepted connections: this many for each peer, and some for guests and strangers. */
const CONNECTIONS_PER_PEER = 8;
const SPARE_CONNECTIONS = 64;

/** TCP and UDP address of a member's mesh. */
export interface MeshAddress {
  readonly address: string;
  readonly port: number;
}

/** Callbacks of the streams. */
export interface LinksEvents {
  opened(peer: Introduction): void;
  received(pod: string, bytes: Uint8Array): void;
  /** `remote`: the peer closed it; `error`: this end did, or the network failed. */
  closed(pod: string, how: 'remote' | 'error', why: string): void;
  /** A connection attempt was refused (ECONNREFUSED). */
  refused(pod: string): void;
  /** A connection failed before it became a stream. `from`: the pod, or the address if the pod is unknown. */
  rejected(from: string, how: LinkEnd, detail: string): void;
}

export interface LinksParts {
  readonly self: MeshIdentity;
  readonly keys: KeyRing;
  readonly bind: MeshAddress;
  /** The current peers; call `peersChanged` after a change. */
  readonly peers: ReadonlyMap<string, MeshAddress>;
  readonly lookup: AddressLookup;
  readonly nowMs: () => number;
  readonly random: () => number;
}

/** Keeps one stream with each peer, and accepts those of other pods. If two pods dial each other, both keep the same stream. */
export class Links {
  readonly keyFailures: KeyFailures;
  readonly #parts: LinksParts;
  readonly #events: LinksEvents;
  readonly #server: Server;
  /** Over the limit, a connection that has shown no key gives way to a new one, so that strangers cannot keep a peer out. */
  readonly #accepted = new Connections({ perSource: Infinity, total: SPARE_CONNECTIONS }, (address) => {
    this.#events.rejected(address, 'handshake', 'too many connections');
  });
  readonly #client: ConnectionOptions;
  readonly #diallers = new Map<string, Dialler>();
  readonly #open = new Map<string, Link>();
  /** All links, including those that are not introduced yet. */
  readonly #all = new Set<Link>();
  /** The timers that close the streams with silent peers. */
  readonly #givingUp = new Map<string, NodeJS.Timeout>();
  readonly #unflushed = new Set<Link>();
  readonly #linkEvents: LinkEvents;
  #started = false;
  #stopped = false;

  constructor(parts: LinksParts, events: LinksEvents) {
    this.#parts = parts;
    this.#events = events;
    this.keyFailures = new KeyFailures(parts.nowMs);
    this.#client = clientSettings(parts.keys);
    this.#server = createServer(serverSettings(parts.keys));
    this.#linkEvents = {
      opened: this.#opened.bind(this),
      received: (link, bytes) => {
        if (link.peer !== undefined && this.#open.get(link.peer.pod) === link)
          this.#events.received(link.peer.pod, bytes);
      },
      ended: this.#ended.bind(this),
    };
    this.peersChanged();
  }

  /** Dials new peers, and closes the streams with removed ones. */
  peersChanged(): void {
    const { peers, random, self } = this.#parts;
    const total = SPARE_CONNECTIONS + peers.size * CONNECTIONS_PER_PEER;
    this.#accepted.bounds = { perSource: Infinity, total };
    for (const [pod, dialler] of this.#diallers)
      if (!peers.has(pod)) {
        this.#diallers.delete(pod);
        dialler.stop();
        this.#open.get(pod)?.close('given-up');
      }
    for (const pod of peers.keys())
      if (!this.#diallers.has(pod)) {
        const dialler = new Dialler(() => this.#dial(pod), self.pod < pod, random);
        this.#diallers.set(pod, dialler);
        // A guest that becomes a peer introduces itself again.
        this.#open.get(pod)?.close('given-up');
        if (this.#started) dialler.start();
      }
  }

  /** Listens, then dials the peers. Rejects if the address cannot be bound. */
  async start(): Promise<void> {
    this.#server.on('connection', (socket: Socket) => {
      this.#accepted.add(socket);
    });
    this.#server.on('secureConnection', (socket) => {
      this.#accepted.markBusy(socket);
      this.#all.add(new Link(this.#parts.self, socket, undefined, this.#linkEvents));
    });
    this.#server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
      this.#events.rejected(socket.remoteAddress ?? '', 'handshake', error.code ?? error.message);
      // Node leaves a socket open when its handshake has timed out.
      socket.destroy();
    });
    await listenAt(this.#server, this.#parts.bind);
    this.#server.on('error', (error: Error) => {
      this.#events.rejected('', 'path', error.message);
    });
    this.#started = true;
    for (const dialler of this.#diallers.values()) dialler.start();
  }

  /** Stops listening, then closes all streams. Peers that dial again are refused, which proves that this process has ended. */
  stop(): void {
    this.#stopped = true;
    this.#server.close();
    for (const dialler of this.#diallers.values()) dialler.stop();
    this.flush();
    for (const link of this.#all) link.close('given-up');
  }

  /** Buffers bytes for a pod until the next `flush`; drops them if there is no stream. */
  write(pod: string, bytes: Uint8Array): void {
    const link = this.#open.get(pod);
    if (link === undefined) return;
    link.write(bytes);
    this.#unflushed.add(link);
  }

  /** Sends everything that was buffered. */
  flush(): void {
    if (this.#unflushed.size === 0) return;
    for (const link of this.#unflushed) link.flush();
    this.#unflushed.clear();
  }

  /** Closes the stream with a pod, then dials it again. */
  close(pod: string): void {
    this.#open.get(pod)?.close('given-up');
  }

  /**
   * A pod counts as dead, so its stream is closed after `STALL_LIMIT_MS`. A pod that has only stalled can read until then
   * what was sent meanwhile. Later, that would be outdated.
   */
  peerIsSilent(pod: string): void {
    const link = this.#open.get(pod);
    clearTimeout(this.#givingUp.get(pod));
    this.#givingUp.delete(pod);
    if (link === undefined) return;
    const giveUp = (): void => {
      this.#givingUp.delete(pod);
      link.close('given-up');
    };
    this.#givingUp.set(pod, setTimeout(giveUp, STALL_LIMIT_MS).unref());
  }

  /** A pod answers again. It keeps its stream, or is dialled at once. */
  peerIsBack(pod: string): void {
    clearTimeout(this.#givingUp.get(pod));
    this.#givingUp.delete(pod);
    this.#diallers.get(pod)?.peerIsBack();
  }

  /** Unsent bytes of all streams. */
  get waitingBytes(): number {
    let bytes = 0;
    for (const link of this.#open.values()) bytes += link.waitingBytes;
    return bytes;
  }

  #dial(pod: string): Link {
    const { peers, bind, lookup } = this.#parts;
    const at = peers.get(pod) ?? bind;
    const local = lookup.localAddressFor(at.address);
    const socket = connect({
      ...this.#client,
      host: at.address,
      port: at.port,
      lookup: lookup.all,
      ...(local !== undefined && { localAddress: local }),
    });
    const link = new Link(this.#parts.self, socket, pod, this.#linkEvents);
    this.#all.add(link);
    return link;
  }

  #opened(link: Link, peer: Introduction): void {
    const nowMs = this.#parts.nowMs();
    const former = this.#open.get(peer.pod);
    if (former !== undefined && !this.#replaces(link, former, nowMs)) {
      link.close('duplicate');
      return;
    }
    link.openedAtMs = nowMs;
    if (former !== undefined) {
      // Frames that the mesh still has for the former stream must not get into the new one.
      this.#open.delete(peer.pod);
      former.close('duplicate');
      this.#events.closed(peer.pod, 'error', 'duplicate');
    }
    this.#open.set(peer.pod, link);
    this.keyFailures.clear(peer.pod);
    this.#diallers.get(peer.pod)?.connected(link);
    this.#events.opened(peer);
  }

  /**
   * Whether a new stream replaces the open one. Normally the newer one wins. If both pods dialled at the same time, it is the one dialled by
   * the lower name, so that both ends agree.
   */
  #replaces(link: Link, former: Link, nowMs: number): boolean {
    const crossed =
      (link.dialled === undefined) !== (former.dialled === undefined) &&
      nowMs - former.openedAtMs < CROSSED_MS;
    if (!crossed || link.peer?.bootId !== former.peer?.bootId) return true;
    const peer = link.peer?.pod ?? '';
    return link.dialled === undefined ? peer < this.#parts.self.pod : this.#parts.self.pod < peer;
  }

  #ended(link: Link, how: LinkEnd, detail: string): void {
    this.#all.delete(link);
    this.#unflushed.delete(link);
    const pod = link.peer?.pod ?? link.dialled;
    if (pod !== undefined && this.#open.get(pod) === link) this.#lost(link, pod, how, detail);
    else if (!this.#stopped) this.#failed(link, how, detail);
  }

  #lost({ openedAtMs }: Link, pod: string, how: LinkEnd, detail: string): void {
    this.#open.delete(pod);
    this.#events.closed(
      pod,
      how === 'remote' ? 'remote' : 'error',
      detail === '' ? how : `${how}: ${detail}`,
    );
    if (!this.#stopped) this.#diallers.get(pod)?.lost(how === 'remote', this.#parts.nowMs() - openedAtMs);
  }

  #failed(link: Link, how: LinkEnd, detail: string): void {
    if (link.dialled !== undefined) this.#diallers.get(link.dialled)?.failed(link, how);
    if (how === 'handshake' && link.dialled !== undefined) this.keyFailures.note(link.dialled, detail);
    if (how === 'refused' && link.dialled !== undefined) this.#events.refused(link.dialled);
    else if (how !== 'duplicate') this.#events.rejected(link.dialled ?? '', how, detail);
  }
}
