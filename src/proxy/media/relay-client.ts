import { formatHostPort, MAX_PORT } from '../../common/host-port.ts';
import { isIPv6 } from '../../common/ip-address.ts';
import type { PeerAddress } from '../../dialog/record/record.ts';
import type { FindAddresses } from '../../runtime/address-lookup.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { Runtime } from '../base/runtime.ts';
import { UdpSocket } from '../transport/udp-socket.ts';
import type { RelayChannel, RelayProtocol, RelaySettled } from './engines/relay-channel.ts';

/** The interval at which an unanswered command is retransmitted, in ms. A relay executes it only once. */
const REPEAT_MS = 250;
const MAX_SENT = 4;
const COOKIE_DIGITS = 16;
/** Ends the cookie of the ping that goes ahead of a command. */
const AHEAD = '-ping';

interface Open {
  readonly relay: PeerAddress;
  readonly text: string;
  /** Parses a datagram with this command's cookie, and settles the command if it is a valid reply. */
  readonly receive: (text: string) => void;
  readonly giveUp: () => void;
  wasWorking: boolean;
  sent: number;
  timer: TimerEntry | undefined;
}

/** Sends commands to media relays over UDP. */
export class RelayClient implements RelayChannel {
  readonly #runtime: Runtime;
  readonly #find: FindAddresses | undefined;
  readonly #open = new Map<string, Open>();
  readonly #sockets = new Map<4 | 6, Promise<UdpSocket>>();

  constructor(runtime: Runtime, find?: FindAddresses) {
    this.#find = find;
    this.#runtime = runtime;
  }

  ask<Command, Reply>(
    relay: PeerAddress,
    protocol: RelayProtocol<Command, Reply>,
    command: Command,
    settled: RelaySettled<Reply>,
  ): void {
    const cookie = this.#runtime.random.hex(COOKIE_DIGITS);
    const settle = (reply?: Reply): void => {
      this.#open.delete(cookie);
      if (open.timer) this.#runtime.wheel.clear(open.timer);
      settled(reply, open.wasWorking);
    };
    const receive = (text: string): void => {
      const reply = protocol.read(text);
      if (reply !== undefined) settle(reply);
    };
    const text = `${cookie} ${protocol.write(command)}`;
    const open: Open = { relay, text, receive, giveUp: settle, wasWorking: false, sent: 0, timer: undefined };
    this.#open.set(cookie, open);
    const ping = protocol.pingAhead?.(command);
    if (ping !== undefined) this.#transmit(`${cookie}${AHEAD} ${protocol.write(ping)}`, relay);
    this.#send(open);
  }

  /** Gives up all open commands, and closes the sockets. */
  async close(): Promise<void> {
    for (const open of this.#open.values()) open.giveUp();
    const sockets = [...this.#sockets.values()];
    this.#sockets.clear();
    for (const socket of sockets) await (await socket).close();
  }

  #send(open: Open): void {
    if (open.sent === MAX_SENT) {
      open.giveUp();
      return;
    }
    open.sent++;
    open.timer = this.#runtime.wheel.set(REPEAT_MS, () => {
      this.#send(open);
    });
    this.#transmit(open.text, open.relay);
  }

  #transmit(text: string, relay: PeerAddress): void {
    // The port may come from another pod. Node throws for an invalid one, which would lose the other datagrams of the turn.
    if (relay.port < 1 || relay.port > MAX_PORT) return;
    this.#socketFor(relay.address).then(
      (socket) => {
        socket.send(text, relay, undefined);
      },
      // A failure to open the socket counts as a lost datagram. The next datagram tries again.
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
    const socket = new UdpSocket(
      family,
      {
        message: (text) => {
          this.#receive(text);
        },
        error: () => undefined,
      },
      this.#find,
    );
    await socket.bind(family === 6 ? '::' : '0.0.0.0', 0);
    return socket;
  }

  /** Matches a datagram to its command by the cookie, which only the relay knows. Other datagrams are dropped unparsed. */
  #receive(text: string): void {
    const open = this.#open.get(text.slice(0, COOKIE_DIGITS));
    if (!open) return;
    if (text.startsWith(AHEAD, COOKIE_DIGITS)) open.wasWorking = true;
    else open.receive(text.slice(COOKIE_DIGITS + 1));
  }
}

/** A relay as logs and metrics name it. */
export function nameOfRelay({ address, port }: PeerAddress): string {
  return formatHostPort(address, port);
}
