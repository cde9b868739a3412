import { MessageDeadline } from './message-deadline.ts';
import type { FarEnd } from './tcp-connection.ts';
import type { TcpLimits } from './tcp-limits.ts';

/** A message to the far end of a connection. */
export interface OutgoingMessage {
  readonly text: string;
  readonly to: FarEnd;
  readonly failed: () => void;
  /** Whether the request has failed, or was sent again over another connection. */
  isSettled: boolean;
}

const NO_RESPONSE = /^(ACK |SIP\/)/;

/** The requests that were sent over one connection since the far end last sent a message. */
export class UnansweredRequests {
  readonly #invites: MessageDeadline;
  readonly #others: MessageDeadline;
  #requests: OutgoingMessage[] = [];
  #hasHeard = false;

  /** `silent` is called when the far end has sent nothing for too long. */
  constructor({ inviteMs, requestMs }: TcpLimits, silent: () => void) {
    this.#invites = new MessageDeadline(inviteMs, silent);
    this.#others = new MessageDeadline(requestMs, silent);
  }

  /** Ignores messages that get no response. */
  add(request: OutgoingMessage): void {
    if (NO_RESPONSE.test(request.text)) return;
    this.#requests.push(request);
    const isUrgent = this.#hasHeard && request.text.startsWith('INVITE ');
    (isUrgent ? this.#invites : this.#others).watch(true);
  }

  /** Called for each message of the far end. */
  heard(): void {
    this.#hasHeard = true;
    if (this.#requests.length > 0) this.take();
  }

  /** Removes and returns the requests. */
  take(): readonly OutgoingMessage[] {
    const requests = this.#requests;
    this.#requests = [];
    this.#invites.stop();
    this.#others.stop();
    return requests;
  }
}
