import { addressPair } from '../../../../common/address-bytes.ts';
import { fnv1a } from '../../../../common/fnv.ts';
import type { PeerAddress } from '../../../../dialog/record/record.ts';

/** The kinds of payload. Collectors know kind 100 (log), although the specification does not list it. */
export const PAYLOAD = { sip: 1, log: 100 } as const;

/** The types of chunks in HEP version 3. */
const CHUNK = {
  family: 1,
  protocol: 2,
  sourceIPv4: 3,
  destinationIPv4: 4,
  sourceIPv6: 5,
  destinationIPv6: 6,
  sourcePort: 7,
  destinationPort: 8,
  seconds: 9,
  microseconds: 10,
  payloadKind: 11,
  senderId: 12,
  password: 14,
  payload: 15,
  correlationId: 17,
  senderName: 19,
} as const;
const FAMILY = { IPv4: 2, IPv6: 10 } as const;
const PROTOCOL = { TCP: 6, UDP: 17 } as const;
const MAGIC = 0x48_45_50_33;
/** The size of the header of a packet, and of each chunk. The length fields include it. */
const HEADER_BYTES = 6;
/** What fits into a datagram. The end of a longer payload is cut off. */
const MAX_PACKET_BYTES = 65_507;
/** The total size of all fixed-size chunks, with IPv6 addresses, plus the headers of the other chunks. */
const MAX_FIXED_BYTES = 141;
const MAX_CORRELATION_BYTES = 1024;

/** What one packet says. Its strings are Latin-1, with one character for each byte. */
export interface HepContent {
  readonly kind: (typeof PAYLOAD)[keyof typeof PAYLOAD];
  /** Milliseconds since 1970. */
  readonly atMs: number;
  readonly protocol: keyof typeof PROTOCOL;
  readonly source: PeerAddress;
  readonly destination: PeerAddress;
  readonly correlationId: string;
  readonly payload: string;
}

/** Writes the packets of one sender in HEP version 3. */
export class HepEncoder {
  readonly #name: string;
  readonly #id: number;
  readonly #password: string;
  #packet = Buffer.alloc(0);
  #at = 0;

  constructor(name: string, password = '') {
    this.#name = name;
    // Some collectors keep the number in a signed integer.
    this.#id = fnv1a(name) >>> 1;
    this.#password = Buffer.from(password).toString('latin1');
  }

  encode(content: HepContent): Buffer {
    const { atMs, kind, payload } = content;
    const correlationId = content.correlationId.slice(0, MAX_CORRELATION_BYTES);
    const others = MAX_FIXED_BYTES + this.#name.length + this.#password.length + correlationId.length;
    this.#packet = Buffer.allocUnsafe(Math.min(others + payload.length, MAX_PACKET_BYTES));
    this.#at = HEADER_BYTES;
    this.#addresses(content);
    this.#number(CHUNK.seconds, 4, Math.floor(atMs / 1000));
    this.#number(CHUNK.microseconds, 4, Math.floor((atMs % 1000) * 1000));
    this.#number(CHUNK.payloadKind, 1, kind);
    this.#number(CHUNK.senderId, 4, this.#id);
    this.#text(CHUNK.senderName, this.#name);
    this.#text(CHUNK.password, this.#password);
    this.#text(CHUNK.correlationId, correlationId);
    this.#text(CHUNK.payload, payload.slice(0, this.#packet.length - this.#at - HEADER_BYTES));
    this.#packet.writeUInt32BE(MAGIC, 0);
    this.#packet.writeUInt16BE(this.#at, 4);
    return this.#packet.subarray(0, this.#at);
  }

  #addresses({ destination, protocol, source }: HepContent): void {
    const [from, to] = addressPair(source.address, destination.address);
    const isIPv4 = from.length === 4;
    this.#number(CHUNK.family, 1, isIPv4 ? FAMILY.IPv4 : FAMILY.IPv6);
    this.#number(CHUNK.protocol, 1, PROTOCOL[protocol]);
    this.#packet.set(from, this.#chunk(isIPv4 ? CHUNK.sourceIPv4 : CHUNK.sourceIPv6, from.length));
    this.#packet.set(to, this.#chunk(isIPv4 ? CHUNK.destinationIPv4 : CHUNK.destinationIPv6, to.length));
    this.#number(CHUNK.sourcePort, 2, source.port);
    this.#number(CHUNK.destinationPort, 2, destination.port);
  }

  #number(type: number, bytes: 1 | 2 | 4, value: number): void {
    this.#packet.writeUIntBE(value, this.#chunk(type, bytes), bytes);
  }

  #text(type: number, text: string): void {
    if (text !== '') this.#packet.write(text, this.#chunk(type, text.length), 'latin1');
  }

  /** Writes the header of a chunk of vendor 0, and returns the position of its value. */
  #chunk(type: number, bytes: number): number {
    const start = this.#at;
    this.#packet.writeUInt32BE(type, start);
    this.#packet.writeUInt16BE(HEADER_BYTES + bytes, start + 4);
    this.#at += HEADER_BYTES + bytes;
    return start + HEADER_BYTES;
  }
}
