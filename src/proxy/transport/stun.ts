import { addressBytes, twoBytes } from '../../common/address-bytes.ts';
import { plainAddress } from '../../common/ip-address.ts';
import type { PeerAddress } from '../../dialog/record/record.ts';

/** RFC 5389 §6, §15.2. */
const BINDING_REQUEST = '\x00\x01';
const BINDING_SUCCESS = 0x0101;
const XOR_MAPPED_ADDRESS = 0x0020;
const MAGIC_COOKIE = '\x21\x12\xa4\x42';
const HEADER_BYTES = 20;
/** Where the magic cookie begins; the transaction id follows it. */
const COOKIE_AT = 4;
const ATTRIBUTE_HEADER_BYTES = 4;

/** Whether a datagram is a STUN Binding request. No SIP message begins with a zero byte (RFC 5626 §8). */
export function isBindingRequest(datagram: string): boolean {
  if (!datagram.startsWith(BINDING_REQUEST) || !datagram.startsWith(MAGIC_COOKIE, COOKIE_AT)) return false;
  const length = 256 * datagram.charCodeAt(2) + datagram.charCodeAt(3);
  return length % 4 === 0 && datagram.length === HEADER_BYTES + length;
}

/** The shortest success response to a Binding request: it has only the address that the request came from. */
export function bindingResponse(request: string, { address, port }: PeerAddress): string {
  const ids = Buffer.from(request.slice(COOKIE_AT, HEADER_BYTES), 'latin1');
  const masked = (bytes: readonly number[]): number[] => bytes.map((byte, at) => byte ^ ids.readUInt8(at));
  const host = addressBytes(plainAddress(address));
  const family = host.length === 4 ? 1 : 2;
  const value = [0, family, ...masked(twoBytes(port)), ...masked(host)];
  return String.fromCharCode(
    ...twoBytes(BINDING_SUCCESS),
    ...twoBytes(ATTRIBUTE_HEADER_BYTES + value.length),
    ...ids,
    ...twoBytes(XOR_MAPPED_ADDRESS),
    ...twoBytes(value.length),
    ...value,
  );
}
