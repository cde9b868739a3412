import type { Socket } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { ListenerConfig } from '../../schema/config/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MissingCertificate } from './certificate-files.ts';
import { TlsServer, type TlsEvents } from './tls-server.ts';

/** The TLS of one listener, whose settings may change. New settings take over when all their files are valid; open connections stay. */
export class ListenerTls {
  readonly #runtime: Runtime;
  #settings: ListenerConfig['tls'];
  #inUse: TlsServer | undefined;
  /** The server for the newest settings, while it waits for its files. */
  #next: TlsServer | undefined;
  /** Undefined before the start. */
  #events: TlsEvents | undefined;

  constructor(settings: ListenerConfig['tls'], runtime: Runtime) {
    this.#runtime = runtime;
    this.#settings = settings;
    this.#inUse = settings && new TlsServer(settings, runtime);
  }

  /** Whether the listener offers TLS to clients. */
  get isOn(): boolean {
    return this.#server() !== undefined;
  }

  /** False while it offers TLS without a valid certificate. */
  get isReady(): boolean {
    return this.#server()?.isReady !== false;
  }

  /** Directories of the newest settings without a valid certificate. */
  get missing(): readonly MissingCertificate[] {
    return (this.#next ?? this.#inUse)?.missing ?? [];
  }

  /** Reads the files and follows them. */
  async start(events: TlsEvents): Promise<void> {
    this.#events = events;
    await this.#inUse?.start(events);
  }

  replace(settings: ListenerConfig['tls']): void {
    if (isDeepStrictEqual(settings, this.#settings)) return;
    this.#settings = settings;
    const isServing = this.#events !== undefined && this.isReady;
    this.#next?.stop();
    const next = settings && new TlsServer(settings, this.#runtime);
    this.#next = next;
    if (!next || !isServing) this.#switch();
    if (this.#events) void next?.start(this.#events);
  }

  /** Begins the handshake on a connection whose bytes have not been read. */
  accept(socket: Socket): void {
    this.#server()?.accept(socket);
  }

  stop(): void {
    this.#inUse?.stop();
    this.#next?.stop();
  }

  #server(): TlsServer | undefined {
    if (this.#next?.missing.length === 0) this.#switch();
    return this.#inUse;
  }

  #switch(): void {
    this.#inUse?.stop();
    this.#inUse = this.#next;
    this.#next = undefined;
  }
}
