import { buildRequest, H, uriOf, withTag, type HeaderLine, type SipMessage } from '../../src/sip/index.ts';
import { addressOfUri, hostPort } from '../../workbench/phones/phone-address.ts';
import type { Phone } from '../../workbench/phones/phone.ts';

const EVENT_METHODS: ReadonlySet<string> = new Set(['SUBSCRIBE', 'NOTIFY']);

/** One end of a subscription (RFC 6665), on a phone of its own. It answers the requests of the other end with 200. */
export class EventEnd {
  /** SUBSCRIBE and NOTIFY requests of the other end. */
  readonly received: SipMessage[] = [];
  readonly #phone: Phone;
  readonly #tag: string;
  #callId: string;
  #local: string;
  #remote: string;
  /** URI of the other end's last Contact. */
  #target: string;
  #cseq = 0;

  /** `target`: the URI to subscribe to, '' for the notifier; `account`: user@host of the subscriber. */
  constructor(phone: Phone, target = '', account = `lamp@${hostPort(phone.local)}`) {
    this.#phone = phone;
    this.#tag = phone.word();
    this.#callId = phone.word();
    this.#local = `<sip:${account}>`;
    this.#remote = `<${target}>`;
    this.#target = target;
    phone.outsideRule = (request): ReturnType<NonNullable<Phone['outsideRule']>> => {
      if (!EVENT_METHODS.has(request.method)) return undefined;
      if (request.toTag !== '' && request.callId !== this.#callId) return undefined;
      this.#receive(request);
      const headers: HeaderLine[] = [this.#contact()];
      const expires = request.get(H.Expires);
      if (expires !== undefined) headers.push([H.Expires, expires]);
      return { status: 200, parts: { headers, toTag: this.#tag } };
    };
  }

  /** host:port that this end sends to. */
  get farAddress(): string {
    const at = addressOfUri(this.#target);
    return at ? hostPort(at) : '';
  }

  subscribe(expires: number): Promise<number> {
    return this.#send('SUBSCRIBE', [[H.Expires, String(expires)]]);
  }

  notify(state: string): Promise<number> {
    return this.#send('NOTIFY', [[H.SubscriptionState, state]]);
  }

  #receive(request: SipMessage): void {
    this.received.push(request);
    this.#callId = request.callId;
    this.#local = request.to;
    this.#remote = request.from;
    this.#target = uriOf(request.get(H.Contact) ?? '');
  }

  #contact(): HeaderLine {
    return [H.Contact, `<sip:lamp@${hostPort(this.#phone.local)}>`];
  }

  /** Resolves to the status, 408 without a response. */
  #send(method: string, headers: readonly HeaderLine[]): Promise<number> {
    const phone = this.#phone;
    const to = addressOfUri(this.#target);
    if (!to) throw new Error(`no address in ${this.#target}`);
    const text = buildRequest({
      method,
      uri: this.#target,
      headers: [
        [H.Via, `SIP/2.0/${phone.transport} ${hostPort(phone.local)};branch=z9hG4bK${phone.word()};rport`],
        [H.MaxForwards, '70'],
        [H.From, withTag(this.#local, this.#tag)],
        [H.To, this.#remote],
        [H.CallId, this.#callId],
        [H.CSeq, `${String(++this.#cseq)} ${method}`],
        this.#contact(),
        [H.Event, 'dialog'],
        ...headers,
      ],
    });
    return new Promise((resolve) => {
      phone.start(undefined, text, to, {
        response: (response, isRepeat) => {
          if (response.status < 200 || isRepeat) return;
          if (response.status < 300) {
            this.#remote = response.to;
            this.#target = uriOf(response.get(H.Contact) ?? this.#target);
          }
          resolve(response.status);
        },
        timeout: () => {
          resolve(408);
        },
      });
    });
  }
}
