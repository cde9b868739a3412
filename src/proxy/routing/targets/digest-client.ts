import { hash } from 'node:crypto';
import { BoundedMap } from '../../../common/bounded-map.ts';
import {
  answerDigest,
  type DigestChallenge,
  type DigestHashes,
  type HexHash,
  type SipMessage,
} from '../../../sip/index.ts';
import type { RandomSource } from '../../base/runtime.ts';
import type { NonceUse } from '../../cluster/registered-trunks/registered-servers.ts';
import type { DigestIdentity } from './credential-files.ts';

/** Servers choose the nonces, so the number of those that are counted is bounded. */
const MAX_NONCES = 1_000;
const CNONCE_DIGITS = 16;

export const HASHES: DigestHashes = {
  MD5: hashOfBytes('md5'),
  'SHA-256': hashOfBytes('sha256'),
  'SHA-512-256': hashOfBytes('sha512-256'),
};

/** A challenge that has been answered. */
interface UsedNonce extends NonceUse {
  /** Missing if another pod has answered the challenge, and has only reported its nonce count. */
  readonly challenge?: DigestChallenge;
}

/** Computes the answers to digest challenges, and counts the uses of each nonce (RFC 7616 §3.4). */
export class DigestClient {
  readonly #random: RandomSource;
  /** The nonces that have been used, by a hash of realm and nonce. */
  readonly #used = new BoundedMap<string, UsedNonce>({ count: MAX_NONCES });

  constructor(random: RandomSource) {
    this.#random = random;
  }

  /** The value of Authorization or Proxy-Authorization with which `request` is sent again. */
  answer(challenge: DigestChallenge, identity: DigestIdentity, request: SipMessage): string {
    const { body, method, requestUri: uri } = request;
    const { cnonce, nonceCount } = this.#use(challenge);
    const username = bytesOf(identity.username, challenge);
    const password = bytesOf(identity.password, challenge);
    return answerDigest(challenge, { username, password, method, uri, body, nonceCount, cnonce }, HASHES);
  }

  /** The challenge that an earlier answer was for, if it is still known. The answer does not repeat all of it. */
  challengeOf(answered: DigestChallenge): DigestChallenge {
    return this.#used.get(keyOf(answered))?.challenge ?? answered;
  }

  /** How far the nonce of a challenge has been used. */
  useOf(challenge: DigestChallenge): NonceUse | undefined {
    const used = this.#used.get(keyOf(challenge));
    return used && { key: used.key, cnonce: used.cnonce, nonceCount: used.nonceCount };
  }

  /** Continues the count of a nonce where another pod has left it. */
  resume(use: NonceUse): void {
    if (use.nonceCount > (this.#used.get(use.key)?.nonceCount ?? 0)) this.#used.set(use.key, use);
  }

  #use(challenge: DigestChallenge): UsedNonce {
    const key = keyOf(challenge);
    const former = this.#used.get(key);
    const cnonce = former?.cnonce ?? this.#random.hex(CNONCE_DIGITS);
    const used = { key, challenge, cnonce, nonceCount: (former?.nonceCount ?? 0) + 1 };
    this.#used.set(key, used);
    return used;
  }
}

function keyOf({ nonce, realm }: DigestChallenge): string {
  return hash('sha256', `${realm}\n${nonce}`, 'base64');
}

function hashOfBytes(algorithm: string): HexHash {
  return (text) => hash(algorithm, Buffer.from(text, 'latin1'));
}

/** A user name or password in UTF-8, with one character for each byte. */
function bytesOf(text: string, { isUtf8 }: DigestChallenge): string {
  return Buffer.from(isUtf8 ? text.normalize('NFC') : text).toString('latin1');
}
