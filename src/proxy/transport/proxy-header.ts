import { MAX_PORT } from '../../common/host-port.ts';
import { canonicalHost, isIPv4, isIPv6 } from '../../common/ip-address.ts';
import type { PeerAddress } from '../../dialog/record/record.ts';

// The PROXY protocol of HAProxy (doc/proxy-protocol.txt): §2.1 is version 1, a line of text, and §2.2 the binary version 2.

/** The longest header of version 2 that is read, with its TLVs, in bytes. */
const MAX_BINARY_BYTES = 4_096;
/** The longest header of version 1, with its CRLF. */
const MAX_LINE_BYTES = 107;

const LINE_START = Buffer.from('PROXY ');
const LINE = /^PROXY (?:UNKNOWN(?: .*)?|TCP([46]) (\S+) (\S+) (0|[1-9]\d{0,4}) (0|[1-9]\d{0,4}))$/s;

const SIGNATURE = Buffer.from('\r\n\r\n\0\r\nQUIT\n');
/** Positions in a binary header. */
const COMMAND_AT = 12;
const PROTOCOL_AT = 13;
const LENGTH_AT = 14;
const ADDRESSES_AT = 16;
/** Values of the byte that has the version (2) and the command. */
const LOCAL = 0x20;
const PROXY = 0x21;
/** The length of an address, by the protocol byte: TCP over IPv4, and TCP over IPv6. */
const ADDRESS_BYTES: ReadonlyMap<number, number> = new Map([
  [0x11, 4],
  [0x21, 16],
]);
/** The highest family and protocol that are assigned: UNIX sockets, and datagrams. */
const LAST_FAMILY = 3;
const LAST_PROTOCOL = 2;

/** What a load balancer sends before the bytes of its client. */
export interface ProxyHeader {
  /** In bytes. */
  readonly length: number;
  /** Undefined if the connection is the balancer's own, as for a health check, or if it does not know the client. */
  readonly client: PeerAddress | undefined;
}

/** Whether the first bytes of a connection are those of a header. */
export function beginsProxyHeader(bytes: Buffer): boolean {
  return [LINE_START, SIGNATURE].some((start) => bytes.length >= start.length && mayBegin(bytes, start));
}

/** Reads the header at the start of a connection; undefined if more bytes are needed. */
export function parseProxyHeader(bytes: Buffer): ProxyHeader | Error | undefined {
  if (mayBegin(bytes, LINE_START)) return parseLine(bytes);
  if (mayBegin(bytes, SIGNATURE)) return parseBinary(bytes);
  return new Error('the connection does not begin with a PROXY header');
}

function mayBegin(bytes: Buffer, start: Buffer): boolean {
  return bytes.subarray(0, start.length).equals(start.subarray(0, bytes.length));
}

function parseLine(bytes: Buffer): ProxyHeader | Error | undefined {
  const text = bytes.toString('latin1', 0, MAX_LINE_BYTES);
  const end = text.indexOf('\r\n');
  if (end === -1) return text.length < MAX_LINE_BYTES ? undefined : new Error('the PROXY header is too long');
  const match = LINE.exec(text.slice(0, end));
  if (!match) return new Error('the PROXY header is malformed');
  const [, family, source = '', destination = '', ...ports] = match;
  const length = end + 2;
  if (family === undefined) return { length, client: undefined };
  const isAddress = family === '4' ? isIPv4 : isIPv6;
  if (!isAddress(source) || !isAddress(destination) || ports.some((port) => Number(port) > MAX_PORT))
    return new Error('the PROXY header has an invalid address or port');
  return { length, client: { address: canonicalHost(source), port: Number(ports[0]) } };
}

function parseBinary(bytes: Buffer): ProxyHeader | Error | undefined {
  if (bytes.length < ADDRESSES_AT) return undefined;
  const command = bytes.readUInt8(COMMAND_AT);
  const length = ADDRESSES_AT + bytes.readUInt16BE(LENGTH_AT);
  if (command !== LOCAL && command !== PROXY)
    return new Error('the PROXY header has an unknown version or command');
  if (length > MAX_BINARY_BYTES) return new Error('the PROXY header is too long');
  if (bytes.length < length) return undefined;
  if (command === LOCAL) return { length, client: undefined };
  const client = clientIn(bytes.readUInt8(PROTOCOL_AT), bytes.subarray(ADDRESSES_AT, length));
  return client instanceof Error ? client : { length, client };
}

/**
 * Reads the client from the address block of version 2. It has both addresses, then both ports, then TLVs, which are
 * ignored.
 */
function clientIn(protocol: number, block: Buffer): PeerAddress | Error | undefined {
  if (protocol >> 4 > LAST_FAMILY || (protocol & 0xf) > LAST_PROTOCOL)
    return new Error('the PROXY header has an unknown protocol');
  const size = ADDRESS_BYTES.get(protocol);
  if (size === undefined) return undefined;
  if (block.length < 2 * size + 4) return new Error('the PROXY header is too short for its addresses');
  const source = block.subarray(0, size);
  const address = size === 4 ? source.join('.') : source.toString('hex').replace(/.{4}(?!$)/g, '$&:');
  return { address: canonicalHost(address), port: block.readUInt16BE(2 * size) };
}
