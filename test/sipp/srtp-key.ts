import { createCipheriv, createHmac, randomBytes } from 'node:crypto';

const SUITE = 'AES_CM_128_HMAC_SHA1_80';
const TAG_BYTES = 10;

/** A master key that authenticates SRTP packets (RFC 3711 §4.2). Their payloads are noise, so nothing is encrypted. */
export class SrtpKey {
  readonly line: string;
  readonly #authentication: Buffer;

  constructor(master: Buffer = randomBytes(30)) {
    this.line = `a=crypto:1 ${SUITE} inline:${master.toString('base64')}`;
    const counter = Buffer.concat([master.subarray(16), Buffer.alloc(2)]);
    counter[7] ^= 1;
    const cipher = createCipheriv('aes-128-ctr', master.subarray(0, 16), counter);
    this.#authentication = cipher.update(Buffer.alloc(20));
  }

  static in(sdp: string): SrtpKey {
    return new SrtpKey(Buffer.from(new RegExp(`${SUITE} inline:(\\S+)`).exec(sdp)?.[1] ?? '', 'base64'));
  }

  /** `wraps`: how often the sequence number has wrapped. */
  signed(packet: Buffer, wraps: number): Buffer {
    const hmac = createHmac('sha1', this.#authentication)
      .update(packet)
      .update(Buffer.from([0, 0, 0, wraps]));
    return Buffer.concat([packet, hmac.digest().subarray(0, TAG_BYTES)]);
  }

  accepts(packet: Buffer, wraps: number): boolean {
    return this.signed(packet.subarray(0, -TAG_BYTES), wraps).equals(packet);
  }
}
