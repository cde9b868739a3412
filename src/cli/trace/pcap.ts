import { addressPair } from '../../common/address-bytes.ts';
import { sumOf } from '../../common/sum.ts';
import type { Ladder, LadderMessage } from '../../schema/reports/ladder.ts';

/** Says that the file is big-endian, with times in microseconds. */
const MAGIC = 0xa1_b2_c3_d4;
const VERSION = [2, 4] as const;
const SNAP_LENGTH = 262_144;
const LINK_ETHERNET = 1;
const ETHER_TYPE = { IPv4: 0x08_00, IPv6: 0x86_dd } as const;
const UDP = 17;
const UDP_HEADER_BYTES = 8;
const IPV4_HEADER_BYTES = 20;
const HOP_LIMIT = 64;
/** What fits into a datagram. The end of a longer message is cut off. */
const MAX_PAYLOAD_BYTES = 65_507;

/**
 * The messages of ladders as a pcap file, in the order of their times and with their retransmissions. Each is one UDP
 * datagram between its real addresses and ports, whatever its transport: over TCP, analysers would take the decrypted
 * text at the port of TLS or WebSocket for damaged records of those protocols. It uses no
 * Buffer, because the page of `rehome ui` runs it too.
 */
export function pcapOf(ladders: readonly Ladder[]): Uint8Array<ArrayBuffer> {
  const messages = ladders.flatMap(({ rows }) => rows.filter((row) => row.kind === 'message'));
  const packets = messages.flatMap((message) => {
    const frame = frameOf(message);
    return [message.atMs, ...message.repeatsAtMs].map((atMs) => ({ atMs, frame }));
  });
  packets.sort((one, other) => one.atMs - other.atMs);
  return joined([
    uint32s(MAGIC),
    uint16s(...VERSION),
    uint32s(0, 0, SNAP_LENGTH, LINK_ETHERNET),
    ...packets.flatMap(({ atMs, frame }) => [recordHeader(atMs, frame.length), frame]),
  ]);
}

function recordHeader(atMs: number, length: number): Uint8Array {
  return uint32s(Math.floor(atMs / 1000), Math.floor((atMs % 1000) * 1000), length, length);
}

function frameOf(message: LadderMessage): Uint8Array {
  const [from, to] = addressPair(message.source.address, message.destination.address);
  const addresses = Uint8Array.of(...from, ...to);
  const datagram = datagramOf(message, addresses);
  const [etherType, ipHeader] =
    from.length === 4
      ? [ETHER_TYPE.IPv4, ipv4Header(addresses, datagram.length)]
      : [ETHER_TYPE.IPv6, ipv6Header(addresses, datagram.length)];
  const macAddresses = new Uint8Array(12);
  return joined([macAddresses, uint16s(etherType), ipHeader, datagram]);
}

/** RFC 768. The pseudo header of IPv6 has the same sum as that of IPv4 with longer addresses (RFC 8200 §8.1). */
function datagramOf(
  { destination, encoding, source, text }: LadderMessage,
  addresses: Uint8Array,
): Uint8Array {
  const bytes =
    encoding === 'utf8'
      ? new TextEncoder().encode(text)
      : Uint8Array.from(text, (each) => each.charCodeAt(0));
  const payload = bytes.subarray(0, MAX_PAYLOAD_BYTES);
  const length = UDP_HEADER_BYTES + payload.length;
  const header = uint16s(source.port, destination.port, length);
  const sum = checksum(addresses, uint16s(UDP, length), header, payload);
  return joined([header, uint16s(sum === 0 ? 0xff_ff : sum), payload]);
}

/** RFC 791 §3.1. */
function ipv4Header(addresses: Uint8Array, payloadBytes: number): Uint8Array {
  const start = uint16s(0x45_00, IPV4_HEADER_BYTES + payloadBytes, 0, 0, (HOP_LIMIT << 8) | UDP);
  return joined([start, uint16s(checksum(start, addresses)), addresses]);
}

/** RFC 8200 §3. */
function ipv6Header(addresses: Uint8Array, payloadBytes: number): Uint8Array {
  return joined([uint16s(0x60_00, 0, payloadBytes, (UDP << 8) | HOP_LIMIT), addresses]);
}

/** RFC 1071. */
function checksum(...parts: Uint8Array[]): number {
  let sum = joined(parts).reduce((total, byte, at) => total + (at % 2 === 0 ? byte << 8 : byte), 0);
  while (sum > 0xff_ff) sum = (sum & 0xff_ff) + (sum >>> 16);
  return ~sum & 0xff_ff;
}

function uint16s(...values: number[]): Uint8Array {
  return Uint8Array.from(values.flatMap((value) => [value >>> 8, value & 0xff]));
}

function uint32s(...values: number[]): Uint8Array {
  return uint16s(...values.flatMap((value) => [value >>> 16, value & 0xff_ff]));
}

function joined(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const all = new Uint8Array(sumOf(parts, ({ length }) => length));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
