import { randomBytes } from 'node:crypto';
import type { IncomingMessage, Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { TEXT_TYPE } from '../../runtime/content-types.ts';
import { areEqualSecrets } from '../../runtime/equal-secrets.ts';
import { failureText } from '../../runtime/failure-text.ts';
import { endServer, listenAt } from '../../runtime/listen.ts';
import { openHttpServer } from '../../runtime/open-http-server.ts';
import { UsageError } from '../../runtime/usage-error.ts';

const ADDRESS = '127.0.0.1';
/** The allowed values of Host. Any port is allowed, because a tunnel may end at another one. */
const LOOPBACK_HOST = /^(?:127\.0\.0\.1|localhost|\[::1\])(?::\d{1,5})?$/;
const SECRET_BYTES = 24;
/** Requests that may wait for pods at the same time. */
const MAX_OPEN_REQUESTS = 8;
/** The idle timeout of a connection, in ms. It is longer than a search may wait for the API server and the pods. */
const IDLE_MS = 120_000;

const HEADERS = {
  'Cache-Control': 'no-store',
  'Content-Security-Policy': [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
  ].join('; '),
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
};

/** What the server sends for a path. */
export interface Content {
  type: string;
  body: string;
}

/** Answers a query, and rejects a wrong one with UsageError. `signal` is aborted when the page no longer waits. */
export type Resource = (query: URLSearchParams, signal: AbortSignal) => Content | Promise<Content>;

/** What the server offers, by the path below its secret. */
export type Resources = ReadonlyMap<string, Resource>;

interface Reply extends Content {
  status: number;
}

/** Serves resources on loopback, for reading only, and only to those who know its URL. */
export class UiServer {
  readonly #resources: Resources;
  readonly #secret = randomBytes(SECRET_BYTES).toString('base64url');
  readonly #server: Server;
  #openRequests = 0;

  constructor(resources: Resources) {
    this.#resources = resources;
    this.#server = openHttpServer((request, response) => {
      const closed = new AbortController();
      response.once('close', () => {
        closed.abort();
      });
      void this.#reply(request, closed.signal).then(({ status, type, body }) => {
        response.writeHead(status, { ...HEADERS, Allow: 'GET', 'Content-Type': type }).end(body);
      });
    });
    this.#server.setTimeout(IDLE_MS);
  }

  /** Resolves to the URL of the page. Port 0 is any free port. */
  async listen(port: number): Promise<string> {
    await listenAt(this.#server, { address: ADDRESS, port });
    return `http://${ADDRESS}:${(this.#server.address() as AddressInfo).port}/${this.#secret}/`;
  }

  close(): Promise<void> {
    return endServer(this.#server);
  }

  async #reply(request: IncomingMessage, signal: AbortSignal): Promise<Reply> {
    if (!isFromOwnPage(request)) return refusal(403, 'other sites may not read this page');
    if (request.method !== 'GET') return refusal(405, 'this page is read-only');
    const { pathname, searchParams } = new URL(`http://${ADDRESS}/${request.url?.slice(1) ?? ''}`);
    const [, secret = '', ...path] = pathname.split('/');
    if (path.length === 0 || !areEqualSecrets(secret, this.#secret))
      return refusal(403, 'open the whole URL that "rehome ui" has printed; it changes with each start');
    const resource = this.#resources.get(path.join('/'));
    if (resource === undefined) return refusal(404, 'no such page');
    if (this.#openRequests >= MAX_OPEN_REQUESTS) return refusal(429, 'too many requests wait for pods');
    this.#openRequests += 1;
    try {
      return { ...(await resource(searchParams, signal)), status: 200 };
    } catch (error) {
      return refusal(error instanceof UsageError ? 400 : 502, failureText(error));
    } finally {
      this.#openRequests -= 1;
    }
  }
}

/**
 * Whether Host and Origin are those of this server. A site that lets its own name resolve to loopback (DNS rebinding)
 * still has that name in Host.
 */
function isFromOwnPage({ headers: { host = '', origin } }: IncomingMessage): boolean {
  return LOOPBACK_HOST.test(host) && (origin === undefined || origin === `http://${host}`);
}

function refusal(status: number, why: string): Reply {
  return { status, type: TEXT_TYPE, body: `${why}\n` };
}
