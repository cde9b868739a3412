import { encode, type MessageType } from '../../common/codec.ts';

const MAGIC_LENGTH = 4;
const CHECKSUM_LENGTH = 4;

/** Encodes a file that starts with `magic` and ends with a checksum. */
export function encodeCheckedFile<T>(magic: number, type: MessageType<T>, value: T): Uint8Array {
  const message = encode(type, value, MAGIC_LENGTH);
  const file = new Uint8Array(message.length + CHECKSUM_LENGTH);
  file.set(message);
  const view = new DataView(file.buffer);
  view.setUint32(0, magic);
  view.setUint32(message.length, checksum(file.subarray(0, message.length)));
  return file;
}

/**
 * The message in such a file; undefined if the file is damaged or of another kind. Zeros may follow the checksum, if a
 * power cut came after the file was extended, and before it was overwritten.
 */
export function contentOf(magic: number, file: Uint8Array): Uint8Array | undefined {
  const view = new DataView(file.buffer, file.byteOffset, file.byteLength);
  const zerosFrom = file.findLastIndex((byte) => byte !== 0) + 1;
  // The checksum itself may end in zeros.
  const lastEnd = Math.min(zerosFrom, file.length - CHECKSUM_LENGTH);
  for (let end = Math.max(MAGIC_LENGTH, zerosFrom - CHECKSUM_LENGTH); end <= lastEnd; end++)
    if (view.getUint32(0) === magic && view.getUint32(end) === checksum(file.subarray(0, end)))
      return file.subarray(MAGIC_LENGTH, end);
  return undefined;
}

/** CRC-32 as in gzip (RFC 1952 §8). */
function checksum(bytes: Uint8Array): number {
  let crc = 0xffff_ffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb8_8320 : 0);
  }
  return ~crc >>> 0;
}
