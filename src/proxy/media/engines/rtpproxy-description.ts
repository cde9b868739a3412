import { isIPv6 } from '../../../common/ip-address.ts';
import type { PeerAddress } from '../../../dialog/record/record.ts';
import { flat, type MediaStream, type MediaStreams } from '../../../sip/index.ts';

/**
 * Attributes that would lead past the relay: ICE (RFC 8839), other addresses (RFC 3605, RFC 4570, RFC 6947), and one port for several
 * streams (RFC 9143). The relay takes RTCP at the next port, which is the default.
 */
const BYPASSING =
  /^a=(?:candidate:|remote-candidates:|end-of-candidates|ice-|rtcp:|source-filter:|altc:|group:BUNDLE|bundle-only).*\r?\n?/gm;
const CONNECTION = /^c=.*/gm;
const ORIGIN_ADDRESS = /^(o=\S+ \S+ \S+ )IN .*/m;
const PORT = /^(m=\S+ +)\S+/;
/** The lines of a stream that come before its connection (RFC 8866 §5). */
const BEFORE_CONNECTION = /^m=.*(\r?\n)(?:i=.*\r?\n)?/;
/** The address of a call on hold in RFC 2543 (RFC 3264 §8.4). */
const ON_HOLD = '0.0.0.0';

/** Whether the media of a stream can pass through the relay, which forwards only UDP. */
export function isRelayable({ port, protocol }: MediaStream): boolean {
  return port !== 0 && !/^(?:TCP|SCTP)\b/i.test(protocol);
}

/**
 * A description as the other endpoint gets it. `ports` has the port of the relay for each stream, by its index. A
 * relayable stream without such a port is refused.
 */
export function relayedDescription(
  { session, streams }: MediaStreams,
  ports: ReadonlyMap<number, PeerAddress>,
): string {
  const [first] = ports.values();
  const own = firstConnection(session);
  const shared = own === undefined || first === undefined ? own : connectionLine(first.address);
  const head = session
    .replace(CONNECTION, () => shared ?? '')
    .replace(ORIGIN_ADDRESS, (line, start: string) => (first ? start + addressField(first.address) : line));
  const texts = streams.map((stream, index) => {
    if (stream.port !== 0 && !isRelayable(stream))
      return withConnection(stream.text, firstConnection(stream.text) ?? own, shared);
    const { address, port } = ports.get(index) ?? { address: first?.address ?? ON_HOLD, port: 0 };
    const isOnHold = port !== 0 && stream.connection?.address === ON_HOLD;
    const text = stream.text.replace(PORT, (_, start: string) => `${start}${port}`);
    return withConnection(text, connectionLine(isOnHold ? ON_HOLD : address), shared);
  });
  return flat((head + texts.join('')).replace(BYPASSING, ''));
}

/** The lines of a stream with this connection, which needs no line if it is the `shared` one of the session. */
function withConnection(text: string, line: string | undefined, shared: string | undefined): string {
  if (line === undefined) return text;
  if (firstConnection(text) !== undefined) return text.replace(CONNECTION, () => line);
  if (line === shared) return text;
  return text.replace(BEFORE_CONNECTION, (before, lineBreak: string) => before + line + lineBreak);
}

function firstConnection(lines: string): string | undefined {
  return lines.match(CONNECTION)?.[0];
}

function connectionLine(address: string): string {
  return `c=${addressField(address)}`;
}

function addressField(address: string): string {
  return `IN IP${isIPv6(address) ? 6 : 4} ${address}`;
}
