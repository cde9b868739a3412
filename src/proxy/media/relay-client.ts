import { formatHostPort } from '../../common/host-port.ts';
import { isIPv6 } from '../../common/ip-address.ts';
import { isPlainObject } from '../../common/plain-object.ts';
import type { PeerAddress } from '../../dialog/record.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { Runtime } from '../base/runtime.ts';
import { UdpSocket } from '../transport/udp-socket.ts';
import { decode, encode, type Bencodable } from './bencode.ts';
import { qualityIn, type MediaQuality } from './media-quality.ts';

/** A command of the ng protocol. */
export interface RelayCommand {
  readonly command: 'ping' | 'offer' | 'answer' | 'query' | 'delete';
  readonly [argument: string]: Bencodable;
}

/** A relay's answer. */
export interface RelayReply {
  /** `ok` or `pong`; otherwise why the relay did nothing, or '' if the reply lacks it. */
  readonly result: string;
  /** The relay's own words for an error. */
  readonly reason?: string;
  /** The session description for the other endpoint. */
  readonly sdp: string;
  /** What the relay has measured; in the reply to `delete`. */
  readonly quality: MediaQuality;
}

/**
 * Gets the reply, or undefined if there is none within a second. `wasWorking` then says that the relay still answered when a session
 * description reached it, so that this description may be the cause.
 */
export type RelaySettled = (reply: RelayReply | undefined, wasWorking?: boolean) => void;

/** Carries commands to media relays: `RelayClient`, or that of a simulation. */
export interface RelayChannel {
  /** Calls `settled` once. */
  ask(relay: PeerAddress, command: RelayCommand, settled?: RelaySettled): void;
  close(): Promise<void>;
}

/** A relay executes a repeated command once, so a lost one is sent again. */
const REPEAT_MS = 250;
const MAX_SENT = 4;
const COOKIE_DIGITS = 16;
const MAX_REASON_LENGTH = 200;
/** Ends the cookie of the ping that goes ahead of a session description. */
const AHEAD = '-ping';
const PING = encode({ command: 'ping' });

interface Open {
  readonly relay: PeerAddress;
  readonly text: string;
  readonly settled: RelaySettled;
  wasWorking: boolean;
  sent: number;
  timer: TimerEntry | undefined;
}

/**
 * Sends commands to media relays by the ng protocol of rtpengine: bencode over UDP, after a cookie. Its JSON form takes only UTF-8, which
 * a session description need not be (RFC 8866 §6.10).
 */
export class RelayClient implements RelayChannel {
  readonly #runtime: Runtime;
  readonly #open = new Map<string, Open>();
  readonly #sockets = new Map<4 | 6, Promise<UdpSocket>>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  ask(relay: PeerAddress, command: RelayCommand, settled: RelaySettled = () => undefined): void {
    const cookie = this.#runtime.random.hex(COOKIE_DIGITS);
    const text = `${cookie} ${encode(command)}`;
    const open: Open = { relay, text, settled, wasWorking: false, sent: 0, timer: undefined };
    this.#open.set(cookie, open);
    if ('sdp' in command) this.#transmit(`${cookie}${AHEAD} ${PING}`, relay);
    this.#send(cookie, open);
  }

  /** Waits for no more answers. */
  async close(): Promise<void> {
    for (const cookie of this.#open.keys()) this.#settle(cookie, undefined);
    const sockets = [...this.#sockets.values()];
    this.#sockets.clear();
    for (const socket of sockets) await (await socket).close();
  }

  #send(cookie: string, open: Open): void {
    if (open.sent === MAX_SENT) {
      this.#settle(cookie, undefined);
      return;
    }
    open.sent++;
    open.timer = this.#runtime.wheel.set(REPEAT_MS, () => {
      this.#send(cookie, open);
    });
    this.#transmit(open.text, open.relay);
  }

  #transmit(text: string, relay: PeerAddress): void {
    this.#socketFor(relay.address).then(
      (socket) => {
        socket.send(text, relay, undefined);
      },
      // Like a lost datagram: the next one opens a socket again.
      () => undefined,
    );
  }

  #socketFor(address: string): Promise<UdpSocket> {
    const family = isIPv6(address) ? 6 : 4;
    const known = this.#sockets.get(family);
    if (known) return known;
    const opened = this.#newSocket(family);
    this.#sockets.set(family, opened);
    opened.catch(() => this.#sockets.delete(family));
    return opened;
  }

  async #newSocket(family: 4 | 6): Promise<UdpSocket> {
    const socket = new UdpSocket(family, {
      message: (text) => {
        this.#receive(text);
      },
      error: () => undefined,
    });
    await socket.bind(family === 6 ? '::' : '0.0.0.0', 0);
    return socket;
  }

  /** Nobody but the relay knows the cookie, so nothing else is parsed. */
  #receive(text: string): void {
    const cookie = text.slice(0, COOKIE_DIGITS);
    const open = this.#open.get(cookie);
    if (!open) return;
    if (text.startsWith(AHEAD, COOKIE_DIGITS)) {
      open.wasWorking = true;
      return;
    }
    const reply = parseReply(text.slice(COOKIE_DIGITS + 1));
    if (reply) this.#settle(cookie, reply);
  }

  #settle(cookie: string, reply: RelayReply | undefined): void {
    const open = this.#open.get(cookie);
    if (!open) return;
    this.#open.delete(cookie);
    if (open.timer) this.#runtime.wheel.clear(open.timer);
    open.settled(reply, open.wasWorking);
  }
}

/** Undefined if the text is not a reply. */
function parseReply(text: string): RelayReply | undefined {
  const reply: unknown = decode(text);
  if (!isPlainObject(reply)) return undefined;
  const { result, sdp, 'error-reason': reason } = reply;
  return {
    result: textIn(result),
    reason: textIn(reason),
    sdp: typeof sdp === 'string' ? sdp : '',
    quality: qualityIn(reply),
  };
}

/** Words of a relay, which are UTF-8; '' for any other value. */
function textIn(value: unknown): string {
  return typeof value === 'string' ? Buffer.from(value.slice(0, MAX_REASON_LENGTH), 'latin1').toString() : '';
}

/** A relay as logs and metrics name it. */
export function nameOfRelay({ address, port }: PeerAddress): string {
  return formatHostPort(address, port);
}
