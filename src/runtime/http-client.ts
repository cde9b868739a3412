import http, { type ClientRequest, type IncomingHttpHeaders } from 'node:http';
import https, { type AgentOptions, type RequestOptions } from 'node:https';
import net, { type Socket, type TcpNetConnectOpts } from 'node:net';
import tls from 'node:tls';
import { urlToHttpOptions } from 'node:url';
import { BoundedMap } from '../common/bounded-map.ts';
import { sortedBy } from '../common/order.ts';
import { lookupWith, SYSTEM_NAMES, type FindAddresses } from './address-lookup.ts';
import { CLOSED_BY_PEER } from './closed-by-peer.ts';
import { trusting } from './trusted-authorities.ts';
import { VERSION } from './version.ts';

/** The usual limit on all that a server sends for one request, with headers, trailers and the framing of chunks. */
const MAX_RESPONSE_BYTES = 128 * 1024;
const MAX_INTERIM_RESPONSES = 8;
const MAX_SILENT_ADDRESSES = 256;

/** How a connection is opened. */
export interface ConnectionTerms {
  /** The CA certificates, as PEM. */
  readonly ca?: string | undefined;
  /** How long the caller waits for the whole exchange. The caller enforces that itself. */
  readonly timeoutMs?: number | undefined;
}

export interface HttpRequest extends ConnectionTerms, Pick<RequestOptions, 'method' | 'signal'> {
  readonly body?: string | Buffer | undefined;
  readonly headers?: Readonly<Record<string, string>>;
  /** A bearer token. */
  readonly token?: string | undefined;
  /** Gives the Authorization header, if that covers the TLS connection. It is called after the handshake. */
  readonly sign?: (connection: tls.TLSSocket) => string;
  readonly maxBytes?: number;
  /** Whether the request is repeated at once if the server has closed a kept-alive connection. */
  readonly repeats?: boolean;
}

/** How a request has ended. `status` is 0 if no response has begun, and `error` says why there is no whole one. */
export interface HttpOutcome {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  readonly error: Error | undefined;
}

/** A server has sent more than a request allows. */
export class ExcessError extends Error {}

/** The client for hooks, CDR receivers and the control API. It reuses connections, bounds responses, and follows no redirects. */
export class HttpClient {
  readonly #lookup: net.LookupFunction;
  /** The addresses that have let an attempt time out, each with the number of that attempt. They are tried last. */
  readonly #silent = new BoundedMap<string, number>({ count: MAX_SILENT_ADDRESSES });
  #timeouts = 0;
  readonly #agents: { plain: http.Agent; secure: https.Agent };

  /** `options` apply to each connection. Their `timeout` closes an idle one. */
  constructor(options: AgentOptions, find: FindAddresses = SYSTEM_NAMES.find) {
    this.#lookup = lookupWith(async (host) =>
      sortedBy(await find(host), (address) => [this.#silent.get(address) ?? 0]),
    );
    const kept = { ...options, keepAlive: true };
    this.#agents = { plain: new http.Agent(kept), secure: new https.Agent(kept) };
  }

  /** Sends a request, and calls `done` once. Returns a function that aborts the request. */
  send(url: string, given: HttpRequest, done: (outcome: HttpOutcome) => void): () => void {
    const { body, headers, maxBytes = MAX_RESPONSE_BYTES, method, sign, signal, token } = given;
    const [protocol, pool] = url.startsWith('https:')
      ? [https, this.#agents.secure]
      : [http, this.#agents.plain];
    const chunks: Buffer[] = [];
    let head = { status: 0, headers: {} };
    let isOver = false;
    let request: ClientRequest;
    const end = (error?: Error): void => {
      if (isOver) return;
      isOver = true;
      if (error) request.destroy();
      done({ ...head, body: Buffer.concat(chunks), error });
    };
    const attempt = (agent: http.Agent | false): void => {
      request = protocol.request(url, { ...this.#connectionOptions(given), agent, headers, method, signal });
      if (!request.reusedSocket) request.once('socket', (socket) => this.#watch(socket));
      request.setHeader('user-agent', `rehome/${VERSION}`);
      if (token !== undefined) request.setHeader('authorization', `Bearer ${token}`);
      request.on('response', (response) => {
        head = { status: response.statusCode ?? 0, headers: response.headers };
        response
          .on('data', (chunk: Buffer) => chunks.push(chunk))
          .on('end', end)
          .on('error', end);
      });
      request.on('error', (error: NodeJS.ErrnoException) => {
        const isStale =
          !isOver && head.status === 0 && request.reusedSocket && CLOSED_BY_PEER.has(error.code);
        // The other idle connections may be stale, too, so the second attempt opens a new connection.
        if (isStale && given.repeats === true) attempt(false);
        else end(error);
      });
      limitResponse(request, maxBytes, end);
      if (sign)
        whenSecure(request, (connection) => request.setHeader('authorization', sign(connection)).end(body));
      else request.end(body);
    };
    attempt(pool);
    return () => {
      isOver = true;
      request.destroy();
    };
  }

  /** Connects to the server of a URL without sending a request: over TLS with `isSecure`, and otherwise over TCP alone. */
  connect(url: string, terms: ConnectionTerms, isSecure = false): Socket {
    const { hostname, port, protocol } = urlToHttpOptions(new URL(url));
    const host = hostname ?? '';
    const to = {
      host,
      port: Number(port ?? (protocol === 'https:' ? 443 : 80)),
      ...this.#connectionOptions(terms),
    };
    return this.#watch(
      isSecure ? tls.connect({ ...to, servername: net.isIP(host) ? '' : host }) : net.connect(to),
    );
  }

  /** Closes all connections; their requests end with an error. */
  close(): void {
    this.#agents.plain.destroy();
    this.#agents.secure.destroy();
  }

  /**
   * Node abandons each address of a name but the last after 250 ms, which a far server cannot meet. Here an address gets
   * half of the time: a server that takes longer to connect has no time left to answer.
   */
  #connectionOptions({
    ca,
    timeoutMs,
  }: ConnectionTerms): Pick<TcpNetConnectOpts, 'autoSelectFamilyAttemptTimeout' | 'lookup'> &
    tls.SecureContextOptions {
    return {
      ...trusting(ca),
      lookup: this.#lookup,
      ...(timeoutMs !== undefined && { autoSelectFamilyAttemptTimeout: Math.ceil(timeoutMs / 2) }),
    };
  }

  #watch(socket: Socket): Socket {
    return socket.on('connectionAttemptTimeout', (address) => {
      this.#silent.set(address, ++this.#timeouts);
    });
  }
}

/** Calls `refuse` if a server sends too many bytes, headers included, or too many interim (1xx) responses. */
function limitResponse(request: ClientRequest, maxBytes: number, refuse: (error: ExcessError) => void): void {
  let interim = 0;
  let bytes = 0;
  const count = ({ length }: Buffer): void => {
    bytes += length;
    if (bytes > maxBytes) refuse(new ExcessError(`more than ${String(maxBytes)} bytes with all headers`));
  };
  request.on('information', () => {
    if (interim++ === MAX_INTERIM_RESPONSES)
      refuse(new ExcessError(`more than ${String(MAX_INTERIM_RESPONSES)} interim responses`));
  });
  request.once('socket', (socket) => {
    socket.off('data', closeIdle).on('data', count);
    request.once('close', () => socket.off('data', count).on('data', closeIdle));
  });
}

/** Closes a kept-alive connection on which bytes arrive while no request is open. */
function closeIdle(this: Socket): void {
  this.destroy();
}

function whenSecure(request: ClientRequest, act: (connection: tls.TLSSocket) => void): void {
  request.once('socket', (socket) => {
    const connection = socket as tls.TLSSocket;
    if (connection.getPeerFinished()) act(connection);
    else connection.once('secureConnect', act.bind(undefined, connection));
  });
}
