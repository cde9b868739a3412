import type { X509Certificate } from 'node:crypto';
import { defaultPort } from '../../common/transport.ts';
import { headerParam, parseMessage, SipMessage } from '../../sip/index.ts';
import type { MessageConnection } from './tcp-connection.ts';
import { isForDomain } from './tls-identity.ts';

interface Alias {
  readonly certificate: X509Certificate;
  /** Where the client would take connections; undefined until it has sent a request. */
  port: number | undefined;
}

/** Connection reuse (RFC 5923): the TLS connections that trunks have opened, and over which they also want requests. */
export class ConnectionAliases {
  readonly #aliases = new Map<MessageConnection, Alias>();
  readonly #certificates = new WeakMap<MessageConnection, X509Certificate>();

  /** A client has opened a connection with this certificate, which was verified. */
  add(connection: MessageConnection, certificate: X509Certificate): void {
    this.#aliases.set(connection, { certificate, port: undefined });
    this.#certificates.set(connection, certificate);
  }

  /** Whether the client of a connection has a certificate for this domain, with or without an alias. */
  isFor(connection: MessageConnection, domain: string): boolean {
    const certificate = this.#certificates.get(connection);
    return certificate !== undefined && isForDomain(certificate, domain);
  }

  /** Reads from a client's first message whether it wants requests over this connection: `alias` in Via (RFC 5923 §5). */
  note(connection: MessageConnection, text: string): void {
    const alias = this.#aliases.get(connection);
    if (alias === undefined || alias.port !== undefined) return;
    const message = parseMessage(text);
    if (!(message instanceof SipMessage)) return;
    const [via = ''] = message.vias;
    if (message.isRequest && headerParam(via, 'alias') !== undefined)
      alias.port = message.via?.port ?? defaultPort('TLS');
    else this.#aliases.delete(connection);
  }

  /** An open connection that can be reused instead of opening a new one to this port of one of the domains. */
  find(port: number, domains: readonly string[]): MessageConnection | undefined {
    for (const [connection, alias] of this.#aliases)
      if (
        alias.port === port &&
        connection.isOpen &&
        domains.some((each) => isForDomain(alias.certificate, each))
      )
        return connection;
    return undefined;
  }

  delete(connection: MessageConnection): void {
    this.#aliases.delete(connection);
  }
}
