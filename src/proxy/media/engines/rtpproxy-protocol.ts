import { MAX_PORT } from '../../../common/host-port.ts';
import { isIPv4, isIPv6 } from '../../../common/ip-address.ts';
import type { RelayProtocol } from './relay-channel.ts';
import type { RelayFailure } from './relay-engine.ts';

/** The longest reply that is needed has a port and an IPv6 address, or five counters. */
const MAX_REPLY_LENGTH = 200;
/** One line of printable characters. */
const REPLY = /^([ -~]+)[\r\n\0]*$/;
const PORT_REPLY = /^(\d{1,5})(?: (\S+)(?: 6)?)?$/;
/** Seconds until the session expires, packets from the endpoint that was named first, and from the other one. */
const COUNTERS_REPLY = /^-?\d+ (\d{1,15}) (\d{1,15})(?: |$)/;

/** The errors that a correct command can get. */
const ERRORS = new Map<string, RelayFailure>([
  ['E11', { kind: 'failed', reason: 'the interface external needs a relay with two addresses' }],
  ['E12', { kind: 'failed', reason: 'the interface internal needs a relay with two addresses' }],
  ['E15', { kind: 'failed', reason: 'interfaces with labels need RTPProxy 3.2' }],
  ['E31', { kind: 'failed', reason: 'no interface has this label' }],
  ['E36', { kind: 'failed', reason: 'no interface has the IP version of the endpoint' }],
  ['E71', { kind: 'full', reason: 'no free port' }],
  ['E72', { kind: 'full', reason: 'no free port' }],
  ['E98', { kind: 'full', reason: 'overloaded' }],
  ['E99', { kind: 'full', reason: 'shutting down' }],
]);

export const NO_SESSION: RelayFailure = { kind: 'failed', reason: 'no session' };

/** The control protocol of RTPProxy over UDP: a command and its reply are words on one line. */
export const CONTROL: RelayProtocol<string, string> = {
  write: (command) => command,
  read: (text) => (text.length > MAX_REPLY_LENGTH ? undefined : REPLY.exec(text)?.[1]),
};

/** A port of the relay. It names no address if it listens on all. */
export interface RelayPort {
  readonly port: number;
  readonly address: string | undefined;
}

/** The reply to an update (U) or a lookup (L). */
export function portIn(reply: string): RelayPort | RelayFailure {
  const [, digits, address] = PORT_REPLY.exec(reply) ?? [];
  const port = Number(digits);
  if (port === 0) return NO_SESSION;
  if (port <= MAX_PORT && (address === undefined || isIPv4(address) || isIPv6(address)))
    return { port, address };
  const known = ERRORS.get(reply);
  if (known) return { ...known, reason: `${reply}: ${known.reason}` };
  return { kind: 'failed', reason: `no port and IP address in the reply: ${reply}` };
}

/** The packets from both endpoints in the reply to a query (Q); 0 after an error. */
export function packetsIn(reply: string): [number, number] {
  const [, first = 0, second = 0] = COUNTERS_REPLY.exec(reply) ?? [];
  return [Number(first), Number(second)];
}
