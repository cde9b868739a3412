import { BackOff } from '../../../../common/back-off.ts';
import { MINUTE_MS } from '../../../../common/time-units.ts';
import type { FindAddresses } from '../../../../runtime/address-lookup.ts';
import type { TimerEntry } from '../../../../runtime/timing-wheel.ts';
import { collectorOf, type HepSettings } from '../../../../schema/config/capture-settings.ts';
import type { Runtime } from '../../../base/runtime.ts';
import { handshakeErrorText } from '../../../transport/handshake-errors.ts';
import { openSocket, type CollectorSocket, type SocketEvents } from './collector-socket.ts';

const MAX_RETRY_MS = 5_000;
/** How often the address in use is compared with those of the name. A socket that lasts this long counts as a success. */
const CHECK_MS = 10_000;

/** Keeps a socket to the collector: it follows the name in DNS, and after a failure it tries the next address. */
export class CollectorLink {
  readonly #runtime: Runtime;
  readonly #settings: HepSettings;
  readonly #events: Omit<SocketEvents, 'failed'>;
  readonly #find: FindAddresses;
  readonly #backOff: BackOff;
  #current: { socket: CollectorSocket; address: string } | undefined;
  #timer: TimerEntry | undefined;
  #attempts = 0;
  #loggedAtMs = -Infinity;
  #isClosed = false;

  constructor(
    runtime: Runtime,
    settings: HepSettings,
    events: Omit<SocketEvents, 'failed'>,
    find: FindAddresses,
  ) {
    this.#runtime = runtime;
    this.#settings = settings;
    this.#events = events;
    this.#find = find;
    this.#backOff = new BackOff(() => runtime.random.next());
    void this.#connect();
  }

  /** The socket, if it can take packets now. */
  get ready(): CollectorSocket | undefined {
    const socket = this.#current?.socket;
    return socket?.isReady === true ? socket : undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.#disconnect();
  }

  async #connect(): Promise<void> {
    try {
      const addresses = await this.#find(collectorOf(this.#settings).address);
      if (!this.#isClosed) this.#open(addresses[this.#attempts++ % addresses.length] ?? '');
    } catch (error) {
      this.#retry(error as Error);
    }
  }

  #open(address: string): void {
    const failed = (error: Error): void => {
      if (this.#current?.socket === socket) this.#retry(error);
    };
    const socket = openSocket(this.#settings, address, { ...this.#events, failed });
    this.#current = { socket, address };
    this.#checkLater();
  }

  #checkLater(): void {
    this.#timer = this.#runtime.wheel.set(CHECK_MS, () => void this.#check());
  }

  /** Reconnects if DNS no longer lists the address in use. While DNS fails, that address stays in use. */
  async #check(): Promise<void> {
    const current = this.#current;
    this.#backOff.reset();
    const addresses = await this.#find(collectorOf(this.#settings).address).catch(() => undefined);
    if (!current || current !== this.#current) return;
    if (addresses === undefined || addresses.includes(current.address)) {
      this.#checkLater();
      return;
    }
    this.#disconnect();
    await this.#connect();
  }

  #retry(error: Error): void {
    if (this.#isClosed) return;
    this.#disconnect();
    this.#timer = this.#runtime.wheel.set(this.#backOff.next(MAX_RETRY_MS), () => void this.#connect());
    const { log, monotonicMs } = this.#runtime;
    if (monotonicMs() < this.#loggedAtMs + MINUTE_MS) return;
    this.#loggedAtMs = monotonicMs();
    log.warn('cannot send to the HEP collector; trying again', {
      code: 'HEP_COLLECTOR',
      collector: this.#settings.address,
      error: handshakeErrorText(error),
    });
  }

  #disconnect(): void {
    this.#runtime.wheel.clear(this.#timer);
    this.#current?.socket.close();
    this.#current = undefined;
  }
}
