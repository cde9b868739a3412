import { formatHostPort } from '../../common/host-port.ts';
import type { Relay } from './relay-setup.ts';

/** The ports for RTP, which are below those that Linux gives to outgoing connections. */
export const RTP_PORTS = { min: 20_000, max: 29_999 };
export const RELAY_CONFIG = '/etc/rtpengine/rtpengine.conf';

/** The file `rtpengine.conf` of a relay; undefined if its addresses are not known. */
export function rtpengineFile({ host, interfaces, port }: Relay): string | undefined {
  if (!interfaces) return undefined;
  return `[rtpengine]
# The control port has no authentication, so let only the proxies reach it.
listen-ng = ${formatHostPort(host, port)}
# The addresses for the servers and for the trunk. Behind NAT, the public address follows a "!".
interface = private/${interfaces.private};public/${interfaces.public}
port-min = ${RTP_PORTS.min}
port-max = ${RTP_PORTS.max}
# A call that no proxy ends is freed after so many seconds: without packets, on hold, and without an answer.
timeout = 60
silent-timeout = 3600
offer-timeout = 300
# Packets are marked for expedited forwarding, and need no kernel module.
tos = 184
table = -1
`;
}
