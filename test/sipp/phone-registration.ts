import { hash } from 'node:crypto';
import {
  answerDigest,
  buildRequest,
  H,
  parseDigestChallenge,
  type DigestChallenge,
  type HexHash,
} from '../../src/sip/index.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import type { Outcome } from '../../workbench/phones/phone-line.ts';
import type { Phone } from '../../workbench/phones/phone.ts';

/** An account at a registrar. */
export interface Account {
  user: string;
  domain: string;
  password: string;
}

const md5: HexHash = (text) => hash('md5', text);
const HASHES = {
  MD5: md5,
  'SHA-256': (text: string): string => hash('sha256', text),
  'SHA-512-256': (text: string): string => hash('sha512-256', text),
};

/** The registration of a phone (RFC 3261 §10.2). Like most phones, it uses a nonce until the registrar sends another one. */
export class PhoneRegistration {
  readonly #phone: Phone;
  readonly #account: Account;
  readonly #callId: string;
  readonly #tag: string;
  #cseq = 0;
  #challenge: DigestChallenge | undefined;
  #nonceCount = 0;

  constructor(phone: Phone, account: Account) {
    this.#phone = phone;
    this.#account = account;
    this.#callId = phone.word();
    this.#tag = phone.word();
  }

  /** Registers through `pod` for that many seconds, 0 to unregister. Answers one challenge. */
  async register(pod: SocketAddress, expiresSeconds = 600): Promise<Outcome> {
    const outcome = await this.#send(pod, expiresSeconds);
    const challenge = parseDigestChallenge(outcome.response?.get(H.WWWAuthenticate) ?? '');
    if (outcome.status !== 401 || challenge === undefined) return outcome;
    this.#challenge = challenge;
    this.#nonceCount = 0;
    return this.#send(pod, expiresSeconds);
  }

  #send(pod: SocketAddress, expiresSeconds: number): Promise<Outcome> {
    const { local, transport } = this.#phone;
    const { domain, user } = this.#account;
    const aor = `<sip:${user}@${domain}>`;
    const parameter =
      transport === 'UDP' ? '' : `;transport=${transport === 'WSS' ? 'ws' : transport.toLowerCase()}`;
    const text = buildRequest({
      method: 'REGISTER',
      uri: `sip:${domain}`,
      headers: [
        [H.Via, `SIP/2.0/${transport} ${hostPort(local)};branch=z9hG4bK${this.#phone.word()};rport`],
        [H.MaxForwards, '70'],
        [H.From, `${aor};tag=${this.#tag}`],
        [H.To, aor],
        [H.CallId, this.#callId],
        [H.CSeq, `${String(++this.#cseq)} REGISTER`],
        [H.Contact, `<sip:${user}@${hostPort(local)}${parameter}>`],
        [H.Expires, String(expiresSeconds)],
        ...(this.#challenge ? [[H.Authorization, this.#answer(this.#challenge)] as const] : []),
      ],
    });
    return new Promise((resolve) => {
      this.#phone.start(undefined, text, pod, {
        response: (response, isRepeat) => {
          if (response.status >= 200 && !isRepeat) resolve({ status: response.status, response });
        },
        timeout: () => {
          resolve({ status: 408 });
        },
      });
    });
  }

  #answer(challenge: DigestChallenge): string {
    const { domain, password, user } = this.#account;
    const request = {
      username: user,
      password,
      method: 'REGISTER',
      uri: `sip:${domain}`,
      body: '',
      nonceCount: ++this.#nonceCount,
      cnonce: this.#phone.word(),
    };
    return answerDigest(challenge, request, HASHES);
  }
}
