import type { Socket } from 'node:net';
import { constants, type X509Certificate } from 'node:crypto';
import {
  createSecureContext,
  createServer,
  type SecureContext,
  type SecureContextOptions,
  type Server,
  type TLSSocket,
} from 'node:tls';
import type { ListenerConfig } from '../../schema/config/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { CertificateAndKey } from './certificate-directory.ts';
import {
  authorityFiles,
  identityFiles,
  missingIn,
  type CertificateFiles,
  type MissingCertificate,
} from './certificate-files.ts';
import { ClientPurposes } from './client-purposes.ts';
import type { RefuseSocket } from './sockets.ts';
import { isForDomain, TLS_SETTINGS } from './tls-identity.ts';

type TlsConfig = NonNullable<ListenerConfig['tls']>;

/** Settings for `ClientPurposes`, which needs the client's chain. A resumed session has only the client's certificate. */
const WITHOUT_RESUMPTION: SecureContextOptions = {
  ...TLS_SETTINGS,
  secureOptions: (TLS_SETTINGS.secureOptions ?? 0) | constants.SSL_OP_NO_TICKET,
};

/** The results of the TLS handshake on an accepted connection. */
export interface TlsEvents {
  readonly refused: RefuseSocket;
  secure(socket: TLSSocket): void;
}

/** The server side of TLS with one set of settings. Renewed certificates count for new connections; open ones stay. */
export class TlsServer {
  readonly #identities: readonly CertificateFiles<CertificateAndKey>[];
  readonly #authorities: CertificateFiles<string> | undefined;
  readonly #clients: TlsConfig['clients'];
  #purposes: ClientPurposes | undefined;
  #contexts: readonly { identity: CertificateAndKey; context: SecureContext }[] = [];
  #server: Server | undefined;

  constructor({ directories, clients }: TlsConfig, runtime: Runtime) {
    const changed = (): void => {
      this.#renew();
    };
    this.#identities = directories.map((directory) => identityFiles(directory, changed, runtime));
    this.#authorities = clients && authorityFiles(clients.directory, changed, runtime);
    this.#clients = clients;
  }

  /** Whether clients can connect. */
  get isReady(): boolean {
    return this.#contexts.length > 0;
  }

  /** Directories without a valid certificate. */
  get missing(): readonly MissingCertificate[] {
    return missingIn(this.#files);
  }

  /** Reads the files and follows them. */
  async start(events: TlsEvents): Promise<void> {
    this.#server = createServer({
      ...TLS_SETTINGS,
      requestCert: this.#authorities !== undefined,
      // The certificate is checked in 'secureConnection' below, where the client's address is still known.
      rejectUnauthorized: false,
      SNICallback: (name, use) => {
        use(null, this.#contextFor(name));
      },
    });
    this.#server.on('secureConnection', (socket) => {
      const problem = this.#problemOf(socket);
      if (problem === undefined) {
        events.secure(socket);
        return;
      }
      events.refused('tls_client', socket, problem);
      socket.destroy();
    });
    this.#server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
      // ECONNRESET means that either side has closed the connection, as a health check does. That is not a fault.
      if (error.code !== 'ECONNRESET') events.refused('tls_handshake', socket, error);
    });
    await Promise.all(this.#files.map((files) => files.start()));
  }

  /** Begins the handshake on a connection whose bytes have not been read. */
  accept(socket: Socket): void {
    this.#server?.emit('connection', socket);
  }

  stop(): void {
    for (const files of this.#files) files.stop();
  }

  get #files(): readonly CertificateFiles<unknown>[] {
    return this.#authorities ? [...this.#identities, this.#authorities] : this.#identities;
  }

  #renew(): void {
    const ca = this.#authorities?.value;
    // Without the CA certificates no client can be verified, so TLS stays unready.
    if (this.#authorities && ca === undefined) return;
    const others = this.#clients?.otherPurposes;
    this.#purposes = others && ca !== undefined ? new ClientPurposes(others, ca) : undefined;
    const settings = others ? WITHOUT_RESUMPTION : TLS_SETTINGS;
    const options = this.#identities.flatMap(({ value }) =>
      value === undefined
        ? []
        : [{ identity: value, ...settings, cert: value.cert, key: value.key, ...(ca && { ca }) }],
    );
    this.#contexts = options.map(({ identity, ...each }) => ({
      identity,
      context: createSecureContext(each),
    }));
    // The first certificate is the default, for clients that send no SNI.
    if (options[0]) this.#server?.setSecureContext(options[0]);
  }

  #contextFor(name: string): SecureContext | undefined {
    const named = this.#contexts.find(({ identity }) => isForDomain(identity.certificate, name));
    return (named ?? this.#contexts[0])?.context;
  }

  /** What is wrong with a client; undefined if the listener accepts it. */
  #problemOf(socket: TLSSocket): Error | undefined {
    if (this.#authorities === undefined) return undefined;
    const certificate = socket.getPeerX509Certificate();
    if (certificate === undefined) return new Error('the client has no certificate');
    const problem = socket.authorized
      ? undefined
      : this.#chainProblem(String(socket.authorizationError), certificate);
    if (problem !== undefined) return new Error(problem);
    if (this.#clients?.names?.some((name) => isForDomain(certificate, name)) !== false) return undefined;
    return new Error(`the certificate is for ${certificate.subjectAltName ?? 'no name'}`);
  }

  /** What is wrong with a chain that OpenSSL has refused with this error; undefined if the listener accepts it anyway. */
  #chainProblem(error: string, certificate: X509Certificate): string | undefined {
    if (error !== 'INVALID_PURPOSE') return error;
    if (this.#purposes) return this.#purposes.problemOf(certificate);
    return `${error}: the certificate is not for clientAuth; see tls.clients.otherPurposes`;
  }
}
