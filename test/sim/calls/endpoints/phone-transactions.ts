import { writeHopByHop, type SipText } from './sip-text.ts';

/** Time, chance and a socket: simulated, or real. Addresses are host:port. */
export interface PhoneSurroundings {
  readonly address: string;
  readonly after: (delayMs: number, run: () => void) => void;
  readonly random: () => number;
  readonly send: (message: SipText, to: string) => void;
}

/** Gets the responses to a request; undefined if no final one came in time. */
export type OnResponse = (response: SipText | undefined) => void;

interface Client {
  readonly request: SipText;
  readonly to: string;
  readonly onResponse: OnResponse;
  /** The last status; 0 before the first response. */
  status: number;
}

const T1_MS = 500;
const T2_MS = 4_000;
const TIMEOUT_MS = 64 * T1_MS;

/** The transactions of a user agent (RFC 3261 §17, RFC 6026). */
export class PhoneTransactions {
  readonly #around: PhoneSurroundings;
  readonly #clients = new Map<string, Client>();
  /** The last response to each request that was received; undefined before the first. */
  readonly #servers = new Map<string, SipText | undefined>();

  constructor(around: PhoneSurroundings) {
    this.#around = around;
  }

  /** Whether a request has no final response yet. */
  get isWaiting(): boolean {
    return [...this.#clients.values()].some(({ status }) => status < 200);
  }

  request(request: SipText, to: string, onResponse: OnResponse): void {
    const client: Client = { request, to, onResponse, status: 0 };
    const isInvite = request.method === 'INVITE';
    this.#clients.set(keyOf(request), client);
    this.#around.send(request, to);
    this.repeat(request, to, {
      isNeeded: () => client.status < (isInvite ? 100 : 200),
      longestMs: isInvite ? Infinity : T2_MS,
      timedOut: () => {
        this.#clients.delete(keyOf(request));
        onResponse(undefined);
      },
    });
  }

  /** Stops waiting for the final response to an INVITE (RFC 3261 §9.1). */
  giveUpLater(invite: SipText): void {
    this.#around.after(TIMEOUT_MS, () => {
      const client = this.#clients.get(keyOf(invite));
      if (!client || client.status >= 200) return;
      this.#clients.delete(keyOf(invite));
      client.onResponse(undefined);
    });
  }

  respond(request: SipText, response: SipText, to: string): void {
    this.#servers.set(keyOf(request), response);
    this.#around.send(response, to);
    if (request.method !== 'INVITE' || response.status < 300) return;
    const ack = keyOf(request, 'ACK');
    this.repeat(response, to, { isNeeded: () => !this.#servers.has(ack) });
  }

  /** Sends a message again and again, at growing intervals. Over TCP, only a 2xx and a reliable 1xx are repeated. */
  repeat(
    message: SipText,
    to: string,
    how: { isNeeded: () => boolean; longestMs?: number; timedOut?: () => void },
  ): void {
    const { isNeeded, longestMs = T2_MS, timedOut } = how;
    const isRepeated = !message.isOverTcp || (!message.isRequest && message.status < 300);
    const wait = (intervalMs: number, leftMs: number): void => {
      this.#around.after(Math.min(intervalMs, leftMs), () => {
        if (!isNeeded()) return;
        if (leftMs <= intervalMs) {
          timedOut?.();
          return;
        }
        if (isRepeated) this.#around.send(message, to);
        wait(Math.min(2 * intervalMs, longestMs), leftMs - intervalMs);
      });
    };
    wait(T1_MS, TIMEOUT_MS);
  }

  /** Returns whether the message is a new request, which the user agent has to handle. */
  receive(message: SipText, from: string): boolean {
    if (!message.isRequest) {
      this.#receiveResponse(message);
      return false;
    }
    const key = keyOf(message);
    if (!this.#servers.has(key)) {
      this.#servers.set(key, undefined);
      return true;
    }
    const response = this.#servers.get(key);
    if (response) this.#around.send(response, from);
    return message.method === 'ACK';
  }

  #receiveResponse(response: SipText): void {
    const client = this.#clients.get(keyOf(response));
    if (!client) return;
    const { request, status, to } = client;
    const isInvite = request.method === 'INVITE';
    const wasAccepted = status >= 200 && status < 300;
    if (isInvite && response.status >= 300 && !wasAccepted)
      this.#around.send(writeHopByHop('ACK', request, response.get('To')), to);
    if (status >= 200 && !(isInvite && wasAccepted && response.isSuccess)) return;
    client.status = response.status;
    client.onResponse(response);
  }
}

function keyOf(message: SipText, method = message.method): string {
  return `${message.branch} ${method}`;
}
