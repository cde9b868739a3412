import * as http from 'node:http';
import * as https from 'node:https';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { TLSSocket } from 'node:tls';
import { CLOSED_BY_PEER } from '../runtime/closed-by-peer.ts';
import type { KubeError } from './api.ts';
import type { ApiAccess, ApiConnections } from './credentials/access.ts';
import { KubeconfigConnections } from './credentials/kubeconfig-connections.ts';
import { TokenConnections } from './credentials/token-connections.ts';
import { errorOfResponse, retryAfterMs, unreachable } from './kube-error.ts';

/** Total time for a request, with its retries. */
const REQUEST_TIMEOUT_MS = 30_000;
/** Time until the response of a watch must start. */
const STREAM_START_TIMEOUT_MS = 10_000;
/** Time for a connection to be established, with its TLS handshake. */
const CONNECT_TIMEOUT_MS = 10_000;
/** The longest Retry-After that is waited for. With a longer one, the caller gets the error and decides. */
const MAX_PAUSE_MS = 5_000;
const MAX_ATTEMPTS = 4;
const HTTP_UNAUTHORIZED = 401;
/** The User-Agent. It appears in the server's audit log, and as the manager of patched fields. */
const USER_AGENT = 'rehome';
/** Pauses are prolonged randomly by up to this fraction, so that clients do not return all at once. */
const JITTER = 0.5;

export interface TransportConfig extends ApiAccess {
  /** Returns a number in [0, 1). */
  random: () => number;
  /** Default: `REQUEST_TIMEOUT_MS`. */
  requestTimeoutMs?: number;
  /** Default: `CONNECT_TIMEOUT_MS`. */
  connectTimeoutMs?: number;
}

export interface ApiRequest {
  method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Path with the query. */
  path: string;
  /** Sent as JSON. */
  body?: unknown;
  contentType?: string;
  /** Whether to retry after a 429 if the server names a pause; default: true. */
  retriesOn429?: boolean;
}

/** Sends HTTP requests to the API server over persistent connections. */
export class HttpTransport {
  readonly #server: URL;
  readonly #random: () => number;
  readonly #answerTimeoutMs: number;
  readonly #connectTimeoutMs: number;
  readonly #connections: ApiConnections;
  readonly #newRequest: typeof http.request;
  #isClosed = false;

  constructor({ random, requestTimeoutMs, connectTimeoutMs, ...access }: TransportConfig) {
    this.#server = new URL(access.server);
    this.#random = random;
    this.#answerTimeoutMs = requestTimeoutMs ?? REQUEST_TIMEOUT_MS;
    this.#connectTimeoutMs = connectTimeoutMs ?? CONNECT_TIMEOUT_MS;
    const { kubeconfig } = access;
    this.#connections =
      kubeconfig === undefined ? new TokenConnections(access) : new KubeconfigConnections(kubeconfig);
    this.#newRequest = this.#server.protocol === 'https:' ? https.request : http.request;
  }

  /**
   * Resolves to the body of the response. Rejects with `KubeError` for an error status, or with `Unreachable` without a response.
   * Retries if the server is overloaded and names a pause, and once with new credentials if it rejects the current ones.
   */
  async request(request: ApiRequest): Promise<string> {
    // AbortSignal accepts whole numbers only.
    const signal = AbortSignal.timeout(Math.ceil(this.#answerTimeoutMs));
    for (let attempts = 1; ; attempts++) {
      const outcome = await this.#attempt(request, signal);
      if (typeof outcome === 'string') return outcome;
      const pauseMs = this.#pauseMs(request, outcome, attempts);
      if (pauseMs === undefined) throw outcome;
      await sleep(pauseMs);
      if (signal.aborted) throw outcome;
    }
  }

  /** Opens a streamed response, which `signal` ends. Rejects like `request`. */
  async stream(path: string, signal: AbortSignal): Promise<http.IncomingMessage> {
    const start = new AbortController();
    const timer = setTimeout(() => {
      start.abort(new Error(`no response within ${String(STREAM_START_TIMEOUT_MS)} ms`));
    }, STREAM_START_TIMEOUT_MS);
    try {
      const either = AbortSignal.any([signal, start.signal]);
      const response = await this.#send({ method: 'GET', path }, 'watch', either);
      if (response.statusCode !== 200) await textOf(response);
      return response;
    } catch (error) {
      throw unreachable(start.signal.aborted ? start.signal.reason : error);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Closes all connections; pending requests fail. */
  close(): void {
    this.#isClosed = true;
    this.#connections.close();
  }

  async #attempt(request: ApiRequest, signal: AbortSignal): Promise<string | KubeError> {
    try {
      return await textOf(await this.#send(request, 'request', signal));
    } catch (error) {
      return unreachable(
        signal.aborted ? new Error(`no response within ${String(this.#answerTimeoutMs)} ms`) : error,
      );
    }
  }

  /** Delay before the next attempt, or undefined if there is none. */
  #pauseMs({ retriesOn429 = true }: ApiRequest, error: KubeError, attempts: number): number | undefined {
    if (error.reason === 'Unauthorized') return attempts === 1 ? 0 : undefined;
    const { retryAfterMs: pauseMs } = error;
    if (pauseMs === undefined || !retriesOn429 || attempts >= MAX_ATTEMPTS || pauseMs > MAX_PAUSE_MS)
      return undefined;
    return pauseMs * (1 + this.#random() * JITTER);
  }

  async #send(
    request: ApiRequest,
    purpose: 'request' | 'watch',
    signal: AbortSignal,
  ): Promise<http.IncomingMessage> {
    const { method, path, body, contentType = 'application/json' } = request;
    const payload = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
    const options = await this.#connections.optionsFor(purpose);
    const headers = {
      ...options.headers,
      accept: 'application/json',
      'user-agent': USER_AGENT,
      ...(payload === undefined ? {} : { 'content-type': contentType, 'content-length': payload.length }),
    };
    const url = new URL(this.#server.pathname.replace(/\/$/, '') + path, this.#server);
    const response = await this.#exchange(url, { ...options, method, headers, signal }, payload);
    if (response.statusCode === HTTP_UNAUTHORIZED) this.#connections.renew(options);
    return response;
  }

  /**
   * Sends one HTTP request. A server may close an idle connection just when it is reused; a GET is then repeated on
   * another connection (RFC 9112 §9.3.1).
   */
  #exchange(url: URL, options: https.RequestOptions, payload?: Buffer): Promise<http.IncomingMessage> {
    return new Promise((resolve, reject) => {
      let isAnswered = false;
      const outgoing = this.#newRequest(url, options, (response) => {
        isAnswered = true;
        resolve(response);
      });
      outgoing.once('error', (error: NodeJS.ErrnoException) => {
        const wasClosed = !isAnswered && outgoing.reusedSocket && CLOSED_BY_PEER.has(error.code);
        if (wasClosed && options.method === 'GET' && !this.#isClosed) resolve(this.#exchange(url, options));
        else reject(error);
      });
      outgoing.once('socket', (socket) => {
        limitConnecting(socket, this.#connectTimeoutMs);
      });
      outgoing.end(payload);
    });
  }
}

/** Destroys a socket that does not connect in time. */
function limitConnecting(socket: Socket, limitMs: number): void {
  if (!socket.connecting) return;
  const timer = setTimeout(() => {
    socket.destroy(new Error(`no connection within ${String(limitMs)} ms`));
  }, limitMs);
  const stop = (): void => {
    clearTimeout(timer);
  };
  socket.once(socket instanceof TLSSocket ? 'secureConnect' : 'connect', stop).once('close', stop);
}

async function textOf(response: http.IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of response) chunks.push(chunk as Buffer);
  const text = Buffer.concat(chunks).toString('utf8');
  const code = response.statusCode ?? 0;
  if (code >= 200 && code <= 299) return text;
  throw errorOfResponse(code, text, retryAfterMs(response.headers['retry-after']));
}
