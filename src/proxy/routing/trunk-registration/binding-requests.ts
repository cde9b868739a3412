import type { SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { Credentials } from '../targets/credentials.ts';
import { LogIn } from '../targets/log-in.ts';
import { writeRegister, type BindingChange, type RegisteringTarget } from './register-request.ts';

/** Maximum number of Contacts that are removed in a row. */
const MAX_REMOVED = 16;

export interface BindingRequestsParts {
  readonly credentials: Credentials;
  readonly listeners: Listeners;
  readonly transactions: Transactions;
}

/** Where the requests go, and for how long. */
export interface BindingRequestsStart {
  readonly target: RegisteringTarget;
  readonly flow: Flow;
  readonly isWanted: () => boolean;
}

/** Gets the final response to a request, or undefined without one. */
type Done = (response: SipMessage | undefined) => void;

/**
 * The REGISTERs that do not name this pod's Contact: the question for the bindings, and the removal of another Contact.
 * They have a Call-ID of their own, since some registrars find the binding to remove by its Call-ID.
 */
export class BindingRequests {
  /** The digest authentication of the last request. */
  logIn: LogIn;
  readonly #parts: BindingRequestsParts;
  readonly #start: BindingRequestsStart;
  readonly #ids: { callId: string; fromTag: string };
  #cseq = 0;

  constructor({ random }: Runtime, parts: BindingRequestsParts, start: BindingRequestsStart) {
    this.#parts = parts;
    this.#start = start;
    this.#ids = { callId: random.hex(32), fromTag: random.hex(16) };
    this.logIn = new LogIn(parts.credentials);
  }

  /** Asks for the bindings (RFC 3261 §10.2.3). */
  list(done: Done): void {
    this.#begin(undefined, done);
  }

  /** Removes each Contact by a request of its own (RFC 3261 §10.2.2). `done` gets the last 2xx. */
  remove(contacts: readonly string[], done: Done, success?: SipMessage): void {
    const [contact, ...others] = contacts.slice(0, MAX_REMOVED);
    if (contact === undefined) done(success);
    else
      this.#begin({ contact, expiresSeconds: 0 }, (response) => {
        this.remove(others, done, response && response.status < 300 ? response : success);
      });
  }

  #begin(change: BindingChange | undefined, done: Done): void {
    this.logIn = new LogIn(this.#parts.credentials);
    this.#send(this.logIn, change, done);
  }

  #send(logIn: LogIn, change: BindingChange | undefined, done: Done): void {
    const { listeners, transactions } = this.#parts;
    const { flow, isWanted, target } = this.#start;
    const finish: Done = (response) => {
      if (isWanted()) done(response);
    };
    const hop = isWanted() && listeners.newHop(flow.listener, flow.transport);
    if (!hop) {
      finish(undefined);
      return;
    }
    hop.credentials = logIn.credentials;
    const text = writeRegister(target, hop, { ...this.#ids, cseq: ++this.#cseq, change });
    // `hasNext` limits the wait for a registrar that ignores such requests.
    transactions.openClient(
      {
        text,
        method: 'REGISTER',
        branch: hop.branch,
        flow,
        isProbe: true,
        hasNext: true,
        mayRetransmit: isWanted,
      },
      {
        response: (response) => {
          if (response.status < 200) return;
          if (logIn.next(response, { text, flow }) === 'repeat') this.#send(logIn, change, done);
          else finish(response);
        },
        failed: finish.bind(undefined, undefined),
      },
    );
  }
}
