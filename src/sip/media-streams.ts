import { MAX_PORT } from '../common/host-port.ts';
import { isIPv4, isIPv6 } from '../common/ip-address.ts';

const MEDIA_LINE = /^m=\S+ +(\d{1,5})(?:\/\d+)? +(\S+)/;
/** Some endpoints put an IPv6 address into brackets, as in a URI (RFC 5118 §4.6). */
const CONNECTION_LINE = /^c=IN +IP([46]) +\[?([^\s\]]*)/m;

/** Where an endpoint wants its media (RFC 8866 §5.7). */
export interface Connection {
  readonly family: 4 | 6;
  /** An IP address; undefined for anything else, such as a name. */
  readonly address: string | undefined;
}

/** A media description (RFC 8866 §5.14). */
export interface MediaStream {
  /** The `m=` line and the lines that belong to it. */
  readonly text: string;
  /** 0 if the stream is refused, or its port cannot be read. */
  readonly port: number;
  readonly protocol: string;
  /** From the stream's own `c=` line, or else from the session-level `c=` line. */
  readonly connection: Connection | undefined;
}

/** A session description in its parts. */
export interface MediaStreams {
  /** The lines before the first stream. */
  readonly session: string;
  readonly streams: readonly MediaStream[];
}

export function parseStreams(sdp: string): MediaStreams {
  let start = nextStream(sdp, 0);
  const session = sdp.slice(0, start);
  const shared = connectionIn(session);
  const streams: MediaStream[] = [];
  while (start < sdp.length) {
    const text = sdp.slice(start, nextStream(sdp, start));
    const line = MEDIA_LINE.exec(text);
    const port = Number(line?.[1] ?? 0);
    streams.push({
      text,
      port: port > MAX_PORT ? 0 : port,
      protocol: line?.[2] ?? '',
      connection: connectionIn(text) ?? shared,
    });
    start += text.length;
  }
  return { session, streams };
}

/** Where the next `m=` line begins, or else the description ends. */
function nextStream(sdp: string, from: number): number {
  return sdp.indexOf('\nm=', from) + 1 || sdp.length;
}

/** The IP version of the first stream that is not refused; undefined without one. */
export function mediaFamilyOf(sdp: string): 4 | 6 | undefined {
  return parseStreams(sdp).streams.find(({ port }) => port !== 0)?.connection?.family;
}

/** Parses the first `c=` line. Some endpoints mix up IP4 and IP6, so the family is taken from the address itself. */
function connectionIn(lines: string): Connection | undefined {
  const line = CONNECTION_LINE.exec(lines);
  const address = line?.[2];
  if (address === undefined) return undefined;
  if (isIPv4(address)) return { family: 4, address };
  if (isIPv6(address)) return { family: 6, address };
  return { family: line?.[1] === '6' ? 6 : 4, address: undefined };
}
