import { connect, isIP } from 'node:net';
import type { Client, Connection } from 'pg';
import { isSocket, type Database, type DatabaseHost } from './database.ts';
import { LoginWatch, type ServerMessage } from './login-rules.ts';

/** The limit on what a server may send for one transaction. */
const MAX_ANSWER_BYTES = 1024 * 1024;
/**
 * Sets timeouts by which the server gives up before the pod does, since a waiting session on the server does not notice
 * that its client is gone.
 */
const LIMITS: Statement = {
  text: "SELECT set_config('lock_timeout', '3s', true), set_config('statement_timeout', '10s', true)",
};
const CANCEL_CODE = 80_877_102;
const CANCEL_MS = 2_000;

export interface Statement {
  readonly text: string;
  readonly values?: string[];
}

/** One attempt to connect to a server: at a resolved address, with or without TLS. */
export interface Attempt extends DatabaseHost {
  readonly hasTls: boolean;
  readonly timeoutMs: number | undefined;
}

/** One connection to PostgreSQL. It keeps no state between transactions, so a pooler may be in between. */
export class Session {
  /** Whether the server has accepted the socket. */
  isReached = false;
  isClosed = false;
  readonly #client: Client;
  readonly #attempt: Attempt;
  readonly #login: LoginWatch | undefined;
  #answerBytes = 0;
  #isBusy = false;
  #key: readonly [process: number, secret: number] | undefined;

  constructor(
    NewClient: typeof Client,
    { channelBinding, password, startup, tls }: Database,
    attempt: Attempt,
  ) {
    const { address, hasTls, name, port, timeoutMs } = attempt;
    this.#attempt = attempt;
    this.#login = channelBinding === 'require' ? new LoginWatch() : undefined;
    this.#client = new NewClient({
      ...startup,
      host: address,
      port,
      password: () =>
        password ?? Promise.reject(new Error('the server asks for a password, and there is none')),
      ssl: hasTls && {
        ...tls.options,
        host: name,
        ...(!isIP(name) && { servername: name }),
      },
      sslnegotiation: tls.isDirect ? 'direct' : 'postgres',
      enableChannelBinding: hasTls && channelBinding !== 'disable',
      connectionTimeoutMillis: timeoutMs,
      keepAlive: true,
    });
    const { connection } = this.#client.on('error', this.close.bind(this));
    connection.on('connect', this.#reached.bind(this)).on('sslconnect', this.#reached.bind(this));
    connection.on('backendKeyData', ({ processID, secretKey }: { processID: number; secretKey: number }) => {
      this.#key = [processID, secretKey];
    });
  }

  /** Connects and logs in. */
  open(): Promise<void> {
    const { connection } = this.#client;
    return new Promise((resolve, reject) => {
      // The event `message` fires before the library answers the message, so an objection comes in time.
      const watch = (message: ServerMessage): void => {
        if (this.#login?.isEvasion(message) !== true) return;
        reject(
          new Error('the server logs in without channel binding, which channel_binding=require forbids'),
        );
        this.close();
      };
      connection.on('message', watch);
      this.#client.connect().then(() => {
        connection.off('message', watch);
        resolve();
      }, reject);
    });
  }

  /**
   * Runs statements as one transaction, and resolves to the first value of the last row. They are sent at once and without BEGIN, so no
   * transaction waits for a pod, and each mode of a pooler allows them.
   */
  run(...statements: Statement[]): Promise<string> {
    let value = '';
    this.#answerBytes = 0;
    this.#isBusy = true;
    const running = new Promise<string>((resolve, reject) => {
      this.#client.query({
        submit: (connection: Connection) => {
          submit(connection, [LIMITS, ...statements]);
        },
        handleDataRow: ({ fields }: { fields: (string | null)[] }) => (value = fields[0] ?? ''),
        handleCommandComplete: () => undefined,
        handleError: reject,
        handleReadyForQuery: () => {
          resolve(value);
        },
      });
    });
    return running.finally(() => (this.#isBusy = false));
  }

  /**
   * Destroys the socket, after cancelling a running statement. It sends no Terminate message, since the server may
   * hang.
   */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    const destroy = (): void => void this.#client.connection.stream.destroy();
    if (this.#isBusy && this.#key) this.#cancel(this.#key, destroy);
    else destroy();
  }

  /**
   * Sends a CancelRequest, since no timeout ends a commit that waits for a standby. `then` closes the session
   * afterwards, because a pooler passes the request on only while the session's connection is open.
   */
  #cancel(key: readonly number[], then: () => void): void {
    const { address, port } = this.#attempt;
    const request = Buffer.alloc(16);
    for (const [index, word] of [request.length, CANCEL_CODE, ...key].entries())
      request.writeInt32BE(word, 4 * index);
    const to = isSocket(address) ? { path: `${address}/.s.PGSQL.${port}` } : { host: address, port };
    connect({ ...to, signal: AbortSignal.timeout(CANCEL_MS) })
      .on('error', () => undefined)
      .on('close', then)
      .write(request);
  }

  #reached(): void {
    const { stream } = this.#client.connection;
    this.isReached = true;
    stream.on('data', ({ length }: Buffer) => {
      this.#answerBytes += length;
      if (this.#answerBytes > MAX_ANSWER_BYTES) stream.destroy();
    });
  }
}

function submit(connection: Connection, statements: readonly Statement[]): void {
  connection.stream.cork();
  for (const { text, values = [] } of statements) {
    connection.parse({ name: '', text, types: [] }, true);
    connection.bind({ values }, true);
    connection.execute({}, true);
  }
  connection.sync();
  connection.stream.uncork();
}
