import { H, headerParam, uriOf, type HeaderLine, type SipMessage } from '../../src/sip/index.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import type { OpenSocket } from '../../workbench/phones/phone-socket.ts';
import type { OutsideRule } from '../../workbench/phones/phone.ts';
import { isRight, type Account } from './digest-check.ts';

/** The registrar of a carrier, whose calls are those of a phone: demands a password, and lists all Contacts of the account (RFC 3261 §10.3). */
export class Carrier {
  readonly #account: Account;
  readonly #contacts = new Set<string>();
  readonly #connections = new Set<string>();
  readonly #forgotten = new Set<string>();
  /** REGISTERs without or with wrong credentials. */
  refused = 0;
  /** REGISTERs that were accepted. */
  accepted = 0;

  constructor(account: Account) {
    this.#account = account;
  }

  /** URIs to which the carrier sends the calls for the account. */
  get contacts(): string[] {
    return [...this.#contacts];
  }

  /** Behind a firewall, which may forget connections. Everything for a pod leaves over the connection that the pod has opened. */
  behindFirewall(open: OpenSocket): OpenSocket {
    return async (at, use) => {
      const ofPods = new Map<string, SocketAddress>();
      const socket = await open(at, {
        ...use,
        receive: (text, from) => {
          const connection = hostPort(from);
          this.#connections.add(connection);
          if (this.#forgotten.has(connection)) return;
          ofPods.set(from.address, from);
          use.receive(text, from);
        },
      });
      return {
        ...socket,
        send: (text, to) => {
          socket.send(text, ofPods.get(to.address) ?? to);
        },
      };
    };
  }

  /** From now on, what comes over the current connections is dropped, and nobody is told. */
  forgetConnections(): void {
    for (const connection of this.#connections) this.#forgotten.add(connection);
  }

  /** Answers REGISTER. */
  readonly rule: OutsideRule = (request) => {
    if (request.method !== 'REGISTER') return undefined;
    const status = this.#isAllowed(request) ? 200 : 401;
    const headers = status === 200 ? this.#register(request) : this.#challenge();
    return { status, parts: { toTag: 'carrier', headers } };
  };

  #isAllowed(request: SipMessage): boolean {
    const credentials = request.get(H.Authorization);
    return credentials !== undefined && isRight(request, credentials, this.#account);
  }

  #challenge(): HeaderLine[] {
    this.refused++;
    return [
      [H.WWWAuthenticate, `Digest realm="${this.#account.realm}", nonce="n", algorithm=SHA-256, qop="auth"`],
    ];
  }

  #register(request: SipMessage): HeaderLine[] {
    this.accepted++;
    for (const contact of request.list(H.Contact)) {
      if (headerParam(contact, 'expires') === '0') this.#contacts.delete(uriOf(contact));
      else this.#contacts.add(uriOf(contact));
    }
    return this.contacts.map((uri) => [H.Contact, `<${uri}>;expires=600`]);
  }
}
