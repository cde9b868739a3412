import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import net from 'node:net';
import tls from 'node:tls';
import { urlToHttpOptions } from 'node:url';
import { lookupWith, type HostNames } from '../../runtime/address-lookup.ts';
import { FileError } from '../../runtime/text-file.ts';
import { VERSION } from '../../runtime/version.ts';
import type { HttpReceiverSettings } from '../../schema/config/cdr-settings.ts';
import { connectionErrorText } from '../transport/handshake-errors.ts';
import { limitResponse } from '../transport/response-limit.ts';
import { readAuthorities, readToken } from '../transport/service-files.ts';
import type { CdrReceiver, DeliveryFailure } from './cdr-delivery.ts';

/** The status codes that blame the body. */
const REFUSALS: ReadonlySet<number> = new Set([400, 409, 413, 422]);
/** Shorter than the 5 s after which many servers close an idle connection. */
const KEEP_ALIVE = { keepAlive: true, timeout: 4_000 };

/** Posts CDRs as lines of JSON. It follows no redirects. */
export class HttpReceiver implements CdrReceiver {
  readonly #settings: HttpReceiverSettings;
  readonly #protocol: typeof http | typeof https;
  readonly #agent: http.Agent;
  readonly #lookup: net.LookupFunction;
  #checking: net.Socket | undefined;

  constructor(settings: HttpReceiverSettings, names: HostNames) {
    names.keep([urlToHttpOptions(new URL(settings.url)).hostname ?? '']);
    this.#lookup = lookupWith(names.find);
    this.#settings = settings;
    this.#protocol = settings.url.startsWith('https:') ? https : http;
    this.#agent = new this.#protocol.Agent(KEEP_ALIVE);
  }

  send(lines: readonly string[], done: (failure?: DeliveryFailure) => void): void {
    this.#post(`${lines.join('\n')}\n`).then(done, (error: unknown) => {
      done({ error: connectionErrorText(error as Error), isUnsent: isUnsent(error) });
    });
  }

  /** Checks the receiver by only connecting to it, since a receiver need not understand a request without CDRs. */
  check(done: (failure?: DeliveryFailure) => void): void {
    this.#connect().then(done.bind(undefined, undefined), (error: unknown) => {
      done({ error: connectionErrorText(error as Error), isUnsent: true });
    });
  }

  close(): void {
    this.#agent.destroy();
    this.#checking?.destroy(new Error('closed'));
  }

  async #connect(): Promise<void> {
    const { caFile, tokenFile, url } = this.#settings;
    if (tokenFile !== undefined) readToken(tokenFile);
    const isSecure = this.#protocol === https;
    const { hostname, port } = urlToHttpOptions(new URL(url));
    const where = { host: hostname ?? '', port: Number(port ?? (isSecure ? 443 : 80)), lookup: this.#lookup };
    const socket = isSecure
      ? tls.connect({
          ...where,
          servername: net.isIP(where.host) === 0 ? where.host : '',
          ...(caFile !== undefined && { ca: readAuthorities(caFile) }),
        })
      : net.connect(where);
    this.#checking = socket;
    await once(socket, isSecure ? 'secureConnect' : 'connect');
    socket.destroy();
  }

  #post(body: string): Promise<DeliveryFailure | undefined> {
    const { caFile, tokenFile, url } = this.#settings;
    return new Promise((resolve, reject) => {
      const request = this.#protocol.request(url, {
        method: 'POST',
        agent: this.#agent,
        lookup: this.#lookup,
        ...(caFile !== undefined && { ca: readAuthorities(caFile) }),
        headers: {
          'content-type': 'application/x-ndjson',
          'user-agent': `rehome/${VERSION}`,
          ...(tokenFile !== undefined && { authorization: `Bearer ${readToken(tokenFile)}` }),
        },
      });
      request.on('error', reject).on('response', (response) => {
        response.resume().on('close', resolve.bind(undefined, failureOf(response)));
      });
      limitResponse(request, () => request.destroy());
      request.end(body);
    });
  }
}

/**
 * Whether an error proves that the batch never reached the receiver. Other errors, such as a reset, may be the
 * receiver's reaction to a CDR.
 */
function isUnsent(error: unknown): boolean {
  const { code = '', syscall = '' } = error as NodeJS.ErrnoException;
  const isOfConnecting = error instanceof AggregateError || syscall === 'connect' || code === 'ENOTFOUND';
  return isOfConnecting || error instanceof FileError || /CERT|^UNABLE_TO_/.test(code);
}

function failureOf({ headers, statusCode = 0 }: IncomingMessage): DeliveryFailure | undefined {
  if (statusCode >= 200 && statusCode < 300) return undefined;
  const after = headers['retry-after'] ?? '';
  // RFC 9110 §10.2.3: seconds or a date.
  const retryAfterMs = /^\d+$/.test(after) ? Number(after) * 1_000 : Date.parse(after) - Date.now() || 0;
  return { error: `HTTP status ${String(statusCode)}`, isRefusal: REFUSALS.has(statusCode), retryAfterMs };
}
