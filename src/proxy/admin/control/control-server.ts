import type { Socket } from 'node:net';
import type { TLSSocket, TlsOptions } from 'node:tls';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { Connections } from '../../../runtime/connections.ts';
import { endServer, listenAt } from '../../../runtime/listen.ts';
import type { Logger } from '../../../runtime/logger.ts';
import type { ControlProblem, ControlReport } from '../../../schema/reports/control.ts';

const MAX_BODY_BYTES = 4 * 1024 * 1024;
/** The limit for the body of a number table. The largest valid table is smaller. */
const MAX_TABLE_BYTES = 32 * 1024 * 1024;
const TABLE_PATH = /^\/v1\/numbers\/([\da-f]+)$/;
/** How much of a refused body is read: closing a connection with unread data resets it, and the client may lose the response. */
const MAX_UNUSED_BYTES = 1024 * 1024;
/**
 * Limits on connections. Above a limit, the oldest connection without a signed request is closed, so that no other
 * client can keep the operator out.
 */
const BOUNDS = { perSource: 16, total: 64 };
const REQUEST_LIMIT_MS = 10_000;
/** How long an idle connection is kept, in ms: longer than the longest wait for a report. */
const IDLE_LIMIT_MS = 120_000;
/** Longest wait for a change of the report, in seconds. */
const MAX_WAIT_SECONDS = 60;

/** A request that the pod refuses. */
export class Refused {
  readonly status: number;
  readonly problem: ControlProblem;

  constructor(status: number, code: ControlProblem['code'], message: string) {
    this.status = status;
    this.problem = { code, message };
  }
}

/** What the requests of the control API do. */
export interface ControlActions {
  /** Applies a desired state: a parsed JSON document. */
  put(body: unknown): Promise<ControlReport | Refused>;
  /** The report, as soon as its version differs from `since`, or after `waitMs`. */
  report(since: string, waitMs: number): Promise<ControlReport>;
  /** Takes and gives number tables, by their digests. */
  readonly tables: {
    put(digest: string, bytes: Buffer): Promise<Refused | undefined>;
    get(digest: string): Buffer | Refused;
  };
  /** Whether an operator that may control this pod has signed the connection. */
  isOperator(connection: TLSSocket, authorization: string): boolean;
  /** Reports that a client without a mesh key or without the key of an operator was refused. */
  stranger(reason: string, address: string): void;
  /** Reports that a connection of this address was closed to make room for a new one. */
  displaced(address: string): void;
}

/** The HTTPS server of the control API: TLS with the keys of the mesh, and requests that an operator has signed. */
export class ControlServer {
  readonly #server: Server;
  readonly #actions: ControlActions;
  readonly #log: Logger;
  readonly #connections: Connections;

  constructor(tls: TlsOptions, actions: ControlActions, log: Logger) {
    this.#actions = actions;
    this.#log = log;
    this.#connections = new Connections(BOUNDS, (address) => {
      actions.displaced(address);
    });
    const limits = { requestTimeout: REQUEST_LIMIT_MS, headersTimeout: REQUEST_LIMIT_MS };
    this.#server = createServer({ ...tls, ...limits }, (request, response) => {
      this.#serve(request, response).catch((error: unknown) => {
        this.#failed(request, response, error);
      });
    });
    this.#server.keepAliveTimeout = IDLE_LIMIT_MS;
    this.#server.on('connection', (socket) => {
      // The cast is safe, since the server listens on TCP.
      this.#connections.add(socket as Socket);
    });
    this.#server.on('tlsClientError', (error, { remoteAddress = '' }) => {
      actions.stranger(error.message, remoteAddress);
    });
  }

  /** Listens. Rejects if the address is taken. */
  async start(bind: { readonly address: string; readonly port: number }): Promise<void> {
    await listenAt(this.#server, bind);
  }

  async stop(): Promise<void> {
    await endServer(this.#server);
  }

  /**
   * Whether an operator has signed the request. If so, its connection is marked, so that other clients cannot displace
   * it.
   */
  #isOperator({ headers, socket }: IncomingMessage): boolean {
    if (!this.#actions.isOperator(socket as TLSSocket, headers.authorization ?? '')) return false;
    this.#connections.markBusy(socket);
    return true;
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = URL.parse(request.url ?? '', 'https://pod');
    const answer = await this.#answer(request, url);
    if (answer instanceof Refused) send(response, answer.status, answer.problem);
    else send(response, 200, answer);
  }

  async #answer(request: IncomingMessage, url: URL | null): Promise<ControlReport | Buffer | Refused> {
    if (!this.#isOperator(request)) {
      this.#actions.stranger(
        'the request has no signature of an operator',
        request.socket.remoteAddress ?? '',
      );
      await bodyOf(request, 0);
      return new Refused(401, 'CONTROL_SIGNATURE', 'the request has no signature of an operator of this pod');
    }
    const path = url?.pathname ?? '';
    if (path === '/v1/state') return request.method === 'PUT' ? this.#put(request) : wrongMethod('PUT');
    if (url?.pathname === '/v1/report')
      return request.method === 'GET' ? this.#report(url.searchParams) : wrongMethod('GET');
    const digest = TABLE_PATH.exec(path)?.[1];
    if (digest !== undefined) return this.#table(request, digest);
    return new Refused(404, 'CONTROL_PATH', 'the API has /v1/state, /v1/report and /v1/numbers/DIGEST');
  }

  async #table(request: IncomingMessage, digest: string): Promise<ControlReport | Buffer | Refused> {
    const { tables } = this.#actions;
    if (request.method === 'GET') return tables.get(digest);
    if (request.method !== 'PUT') return wrongMethod('GET and PUT');
    const bytes = await bodyOf(request, MAX_TABLE_BYTES);
    if (bytes === undefined)
      return new Refused(413, 'CONTROL_TOO_LARGE', `a number table has at most ${MAX_TABLE_BYTES} bytes`);
    return (await tables.put(digest, bytes)) ?? this.#actions.report('', 0);
  }

  async #put(request: IncomingMessage): Promise<ControlReport | Refused> {
    const text = await bodyOf(request, MAX_BODY_BYTES);
    if (text === undefined)
      return new Refused(413, 'CONTROL_TOO_LARGE', `a state has at most ${MAX_BODY_BYTES} bytes`);
    let body: unknown;
    try {
      body = JSON.parse(text.toString());
    } catch (error) {
      return new Refused(400, 'CONTROL_BODY', `the body is not JSON: ${(error as Error).message}`);
    }
    return this.#actions.put(body);
  }

  async #report(query: URLSearchParams): Promise<ControlReport> {
    const wait = Number(query.get('wait') ?? 0);
    const seconds = wait > 0 ? Math.min(wait, MAX_WAIT_SECONDS) : 0;
    return this.#actions.report(query.get('since') ?? '', seconds * 1000);
  }

  #failed(request: IncomingMessage, response: ServerResponse, error: unknown): void {
    // The client closed the connection before its body was complete.
    if (request.destroyed && !request.complete) return;
    this.#log.error('control request failed', {
      code: 'CONTROL_FAILED',
      url: request.url,
      error: String(error),
      stack: (error as Error).stack,
    });
    response.destroy();
  }
}

function wrongMethod(method: string): Refused {
  return new Refused(405, 'CONTROL_METHOD', `${method} only`);
}

/** The body of a request; undefined if it is longer than `maxBytes`. */
async function bodyOf(request: IncomingMessage, maxBytes: number): Promise<Buffer | undefined> {
  const chunks: Buffer[] = [];
  let length = 0;
  // The response needs the connection, which the default iterator would close.
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length <= maxBytes) chunks.push(chunk);
    else if (length > maxBytes + MAX_UNUSED_BYTES) break;
  }
  return length > maxBytes ? undefined : Buffer.concat(chunks);
}

function send(response: ServerResponse, status: number, body: ControlReport | ControlProblem | Buffer): void {
  if (response.destroyed) return;
  const isBytes = Buffer.isBuffer(body);
  const content = isBytes ? body : `${JSON.stringify(body)}\n`;
  response.writeHead(status, {
    'Content-Type': isBytes ? 'application/octet-stream' : 'application/json',
    'Content-Length': Buffer.byteLength(content),
    'Cache-Control': 'no-store',
    // The rest of the body may be unread, so the connection cannot be reused.
    ...([401, 413].includes(status) && { Connection: 'close' }),
  });
  response.end(content);
}
