import { buildResponse, type HeaderLine, type SipMessage } from '../../../src/sip/index.ts';
import { proxyConfig } from './fakes.ts';
import { CALLER, message, requestText, TestPod } from './test-pod.ts';

/** The methods that a route passes on in three different ways. */
export const METHODS = ['INVITE', 'MESSAGE', 'SUBSCRIBE'] as const;

/** A pod with one route for {@link METHODS}, which leads to the first of its targets. */
export class RoutedPod extends TestPod {
  #requests = 0;

  constructor(targets: readonly ({ name: string } & Record<string, unknown>)[], route: object = {}) {
    const routes = [
      { from: 'public', match: { methods: METHODS }, to: targets[0]?.name, via: 'trunk', ...route },
    ];
    super(proxyConfig({ routes, targets }));
  }

  /** The caller sends a request with a new Call-ID. */
  begin(method: string, uri = 'sip:100@203.0.113.1'): void {
    this.#requests++;
    this.#sendAsCaller(method, uri);
  }

  /** The caller cancels its last request. */
  cancel(): void {
    this.#sendAsCaller('CANCEL', 'sip:100@203.0.113.1');
  }

  /** What the targets got, without ACKs and repeats, each as its address and Request-URI. */
  get attempts(): string[] {
    return this.#sentOn().map(([address, { requestUri }]) => `${address} ${requestUri}`);
  }

  /** The last request that a target got. */
  get last(): SipMessage {
    const [, request] = this.#sentOn().at(-1) ?? [];
    if (!request) throw new Error('no target has got a request');
    return request;
  }

  /** The final responses that the caller got, except to a CANCEL. */
  get finals(): SipMessage[] {
    const responses = this.sentTo(CALLER.address, 'SIP/2.0 ');
    return responses.filter(({ method, status }) => status >= 200 && method !== 'CANCEL');
  }

  get statuses(): number[] {
    return this.finals.map(({ status }) => status);
  }

  /** The target that got the last request responds. */
  reply(status: number, ...headers: HeaderLine[]): void {
    const toTag = status === 100 ? '' : `to-${String(this.attempts.length)}`;
    this.receive(buildResponse(this.last, status, { headers, toTag }), { ...CALLER, listener: 'trunk' });
  }

  #sendAsCaller(method: string, uri: string): void {
    const id = String(this.#requests);
    const text = requestText(method, uri, { branch: id });
    this.receive(text.replace('Call-ID: x', `Call-ID: ${id}\r\nEvent: presence`));
  }

  #sentOn(): [address: string, request: SipMessage][] {
    const requests = this.sent.filter(({ text }) => METHODS.some((method) => text.startsWith(method)));
    const addresses = new Map(requests.map(({ flow, text }) => [text, flow.address]));
    return [...addresses].map(([text, address]) => [address, message(text)]);
  }
}
